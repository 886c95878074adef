// Which files of an image's archive a host does not need, as it has these layers. Pure.
//
// Docker's classic image store looks a layer up by its place in the stack before it opens the
// layer's file (moby, image/tarexport/load.go). So the files of a known base may be missing.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd::engine_api {

/// An image's layers from the bottom up, by their diff ids: "sha256:…".
using Layers = std::vector<std::string>;

/// RootFS.Layers of an image's inspection.
Layers layers_in(std::string_view inspection);

/// How many layers the two have in common from the bottom up.
std::size_t common_base(const Layers& one, const Layers& other);

/// The names that the first `known` layers may have in the archive of `docker save`. The archive's
/// own list comes last, so they are computed. `epoch` is the start of 1970 in the daemon's time
/// zone, as "1970-01-01T00:00:00Z". A wrong name costs bytes only: that layer is sent.
std::set<std::string> layer_files(const Layers& layers, std::size_t known, std::string_view epoch);

}  // namespace dockherd::engine_api
