// A file, or a folder with all that is in it, as bytes that configs can hold. It is no tar archive,
// because a host unpacks it as root, and so must know that no entry leads out of its folder. Pure.
//
// The first line is a JSON list with [NAME, KIND, MODE, USER, GROUP, SIZE] for each entry. The
// contents follow in that order.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/tar_writer.hpp"

namespace dockherd::model {

/// The first is the file or the folder itself, and has no name. The others follow their folders,
/// and are called by their paths below the first: "css", "css/site.css".
using BundledFiles = std::vector<ArchivedFile>;

/// Of a task's secrets, configs and bundles together.
inline constexpr std::size_t most_file_bytes_of_a_task = 8u << 20;
/// What a host's memory needs for a file at least.
inline constexpr std::size_t bytes_of_a_bundled_file = 1'024;

/// Without the times of the files, so that equal contents give equal bytes.
std::string bundle_of(const BundledFiles& files);
Result<BundledFiles> files_in_bundle(std::string_view bundle);

}  // namespace dockherd::model
