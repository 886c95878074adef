// Port: what the HTTP side needs of the cluster.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <utility>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "http_api/audit_entry.hpp"
#include "http_api/caller.hpp"

namespace dockherd::http_api {

/// The answer to a JSON action.
struct ActionReply {
  ActionReply(int http_status, std::string json_text, std::optional<errc> why = std::nullopt)
      : status(http_status), body(std::move(json_text)), code(why) {}

  int status;                ///< HTTP status for the client: 200, 207, 4xx, 5xx.
  std::string body;          ///< A complete JSON document.
  std::optional<errc> code;  ///< Why it failed, as `body` says.
  AuditEntry record;         ///< What was done, as far as that is known.
};

class ActionApi {
 public:
  virtual ~ActionApi() = default;

  /// Carries out the JSON action in `request` (a document as received, within
  /// limits::http_body_bytes), here or on the hosts that it concerns. Always answers: errors are
  /// replies. What `caller` may not do is refused. Ends before the action's own deadline.
  /// Cancellation by the caller (client gone) does not undo what has begun.
  virtual asio::awaitable<ActionReply> execute_action(std::string request, Caller caller) = 0;

  /// A short text for `GET /`: program, version, where to read on.
  virtual std::string greeting() const = 0;
};

}  // namespace dockherd::http_api
