// What `docker login` has stored on this machine, and the settings of the docker command.
#pragma once

#include <string>
#include <vector>

namespace dockherd::cli {

/// The header X-Registry-Auth for the image's registry; none when the user has not logged in there.
std::vector<std::string> registry_headers(const std::string& image);

}  // namespace dockherd::cli
