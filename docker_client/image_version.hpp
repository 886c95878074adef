// Tells whether two images have the same files and settings. Pure.
#pragma once

#include <string>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"

namespace dockherd::docker_client {

/// The same for the inspections of images that run alike. Their ids differ between the two kinds of
/// store, and between hosts that have each imported one archive.
std::string version_key(const ObjectText& image);

/// Whether the images of two inspections have the same files and settings.
bool run_alike(std::string_view one, std::string_view other);

/// Whether they were also built at the same time. Reproducible builds all have one time, so that
/// alone is not enough.
bool is_same_build(json one, json other);

}  // namespace dockherd::docker_client
