// Rewrites the HTTP requests that a local program sends on one connection, so that they reach the
// herd with the user's token. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace dockherd::cli {

struct RewriteRules {
  std::string host;   ///< For the header Host.
  std::string token;  ///< Empty: none is sent.
  /// For a TCP port, which other users and web pages can reach. Clients must then send this key as
  /// their token. Without it they get only the web UI's files.
  std::string key = {};
  /// Returns whether a request for this target may be redirected to an address with the key.
  std::function<bool(std::string_view target)> redeem_link = {};
};

/// The path that opens the web UI, signed in with that key.
std::string sign_in_path(const std::string& key);

class RequestRewriter {
 public:
  explicit RequestRewriter(RewriteRules rules) : rules_(std::move(rules)) {}

  /// Takes the client's next bytes, and returns those for the herd.
  std::string feed(std::string_view bytes);
  /// If this is not empty, send it to the client and close the connection.
  const std::string& response() const { return response_; }

 private:
  std::string rewrite_head(std::string_view text);
  void respond(std::string_view status, const std::string& headers = "");

  RewriteRules rules_;
  std::string unread_, response_;
  std::uint64_t body_left_ = 0;
};

}  // namespace dockherd::cli
