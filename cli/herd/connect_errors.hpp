// Errors of curl: which ones mean that a request did not reach its host, and what helps. Pure.
#pragma once

#include <curl/curl.h>

#include <optional>
#include <string>
#include <string_view>

namespace dockherd::cli {

/// Whether the error means that no part of the request was sent.
bool is_unreached(CURLcode result);

/// What to do when TLS is the cause, as half a sentence: "name by --tls-ca …". `reason` is curl's
/// error message.
std::optional<std::string> tls_advice(CURLcode result, std::string_view reason);

}  // namespace dockherd::cli
