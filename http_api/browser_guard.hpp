// Keeps web pages of others from driving the herd through a visitor's browser. Pure.
#pragma once

#include <string_view>

namespace dockherd::http_api {

/// Whether callers have to say who they are, by a token or a certificate, or anybody is let in.
enum class Callers { known, anybody };

/// What a request's Origin says of the page that sends it.
enum class Origin {
  trusted,      ///< A page of this very host, or no page at all: a program sends none.
  another,      ///< A page of somebody else.
  by_any_name,  ///< A page of the host that the request names, but anybody may own such a name.
};

/// Checks a request by these headers (empty when absent). A browser sends Origin with every POST
/// and WebSocket (Fetch standard, 3.1), and it must name this very host. If anybody is let in, that
/// name must also be an address or "localhost", because the owner of any other name can make it
/// resolve to a loopback address (DNS rebinding). If callers are known, such a page gains nothing:
/// the browser does not send the token that it keeps for this host, or the certificate, to that
/// name. The content type cannot be checked instead, because actions are accepted with any.
Origin check_origin(std::string_view origin, std::string_view host, Callers callers);

}  // namespace dockherd::http_api
