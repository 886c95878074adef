// The certificates in the answer to list-routes. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/json_reader.hpp"

namespace dockherd::cli {

/// Each certificate in that answer once, by its name.
std::map<std::string, json> certificates_in(const json& routes);

/// "until 2027-03-01", "pending", "none", and the like.
std::string certificate_text(const json& certificate);

}  // namespace dockherd::cli
