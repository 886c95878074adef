// The record of who did what: one line for each call that changes something, and one for each that
// was refused. Never what a call carried: bodies, queries and headers hold secrets.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/log.hpp"
#include "http/log_throttle.hpp"
#include "http_api/audit_entry.hpp"
#include "http_api/caller.hpp"

namespace dockherd::http_api {

/// The line without time and level: "call user=ann role=operator from=10.0.0.1 action=…". Pure.
std::string audit_line(const Caller& caller, const AuditEntry& entry);

/// Whether a call of Docker's API changes something, or hands over a container's terminal. Pure.
bool is_change(std::string_view method, std::string_view path);

using ChangeListener = std::function<void(const Caller& caller, const AuditEntry& entry)>;

/// Writes the lines, but only a few for repeated refusals. Owner: the server.
class AuditLog {
 public:
  /// `on_change` is told of each change that has succeeded; it may be empty.
  AuditLog(Logger log, const Clock& clock, ChangeListener on_change = {})
      : log_(std::move(log)), clock_(clock), on_change_(std::move(on_change)) {}

  void note(const Caller& caller, const AuditEntry& entry);

 private:
  Logger log_;
  const Clock& clock_;
  ChangeListener on_change_;
  http::LogThrottle refused_;
};

}  // namespace dockherd::http_api
