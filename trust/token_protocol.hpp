// The token of a browser's WebSocket, which cannot send Authorization but can name protocols. Pure.
#pragma once

#include <string_view>

namespace dockherd::trust {

/// "dockherd.token.TOKEN" among the names in Sec-WebSocket-Protocol.
inline constexpr std::string_view token_protocol = "dockherd.token.";

/// The token, or nothing.
std::string_view token_in_protocols(std::string_view protocols);

}  // namespace dockherd::trust
