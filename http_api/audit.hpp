// The record of who did what: one line for each call that changes something, and one for each that
// was refused. Never what a call carried: bodies, queries and headers hold secrets.
#pragma once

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

/// Writes the lines, but only a few for repeated refusals. Owner: the server.
class AuditLog {
 public:
  AuditLog(Logger log, const Clock& clock) : log_(std::move(log)), clock_(clock) {}

  void note(const Caller& caller, const AuditEntry& entry);

 private:
  Logger log_;
  const Clock& clock_;
  http::LogThrottle refused_;
};

}  // namespace dockherd::http_api
