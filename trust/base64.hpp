// Base64 with padding (RFC 4648, section 4), in which Docker's API has bytes. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace dockherd::trust {

std::string to_base64(std::string_view bytes);
/// Line ends are ignored, as dockerd ignores them. Nothing for other text.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace dockherd::trust
