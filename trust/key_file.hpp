// Reads a ZeroMQ certificate without ZeroMQ's libraries, so that the client can do it too. Pure.
#pragma once

#include <optional>

#include "trust/herd_key.hpp"

namespace dockherd::trust {

/// From the line `secret-key = "…"`, whose value is in Z85 (ZeroMQ's RFCs 4 and 32).
std::optional<Secret> secret_key_in(std::string_view certificate);

Error unusable_key_file(const std::filesystem::path& file, const std::string& why);

}  // namespace dockherd::trust
