// Port: finds out who a caller is.
#pragma once

#include <chrono>
#include <string_view>

#include "base/error.hpp"
#include "http_api/caller.hpp"

namespace dockherd::http_api {

/// What a request says of its sender. Borrowed from its head and its connection.
struct Credentials {
  std::string_view authorization;     ///< The header; empty without one.
  std::string_view certificate_name;  ///< From a certificate that has been verified; else empty.
  std::string_view address;           ///< Without its port.
  bool to_agents_port = false;
  bool to_unix_socket = false;
  std::string_view user;  ///< The user for whom an agent says that it asks.
  std::string_view role;
  std::chrono::system_clock::time_point now;
};

class Authenticator {
 public:
  virtual ~Authenticator() = default;

  /// Fails when the caller is unknown. The error is for our logs. It has no secrets, but the caller
  /// must not learn which part was wrong.
  virtual Result<Caller> authenticate(const Credentials& credentials) = 0;
};

}  // namespace dockherd::http_api
