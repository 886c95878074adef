// Which images are on which hosts. Pure.
#pragma once

#include <functional>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::cli {

/// The herd's inspection of an image, by name or id; null when there is none.
using InspectImage = std::function<json(const std::string& image)>;

/// A row for each name that an image has on any host, and one for each image without a name: Name,
/// ID (a list when the hosts have several), Size, Hosts, and Missing: the hosts that lack it, or
/// have an outdated image under that name. `answer` is that of list-images for all hosts.
std::vector<json> image_rows(const json& answer, bool whole, const InspectImage& inspect = nullptr);

}  // namespace dockherd::cli
