#include "http_api/audit.hpp"

namespace dockherd::http_api {

namespace {

constexpr std::size_t longest_action = 256;
constexpr std::size_t longest_name = 128;

bool is_refusal(int status) {
  return status == 401 || status == 403 || status == 429;
}

}  // namespace

std::string audit_line(const Caller& caller, const AuditEntry& entry) {
  std::string line = "call user=" + loggable(caller.name());
  line += " role=";
  line += to_string(caller.principal.role);
  line += " from=" + loggable(caller.address.empty() ? "local" : caller.address);
  line += " action=" + loggable(entry.action, longest_action);
  if (!entry.container.empty()) line += " container=" + loggable(entry.container, longest_name);
  if (!entry.node.empty()) line += " node=" + loggable(entry.node, longest_name);
  return line + " status=" + std::to_string(entry.status);
}

bool is_change(std::string_view method, std::string_view path) {
  if (method != "GET" && method != "HEAD" && method != "OPTIONS") return true;
  return path.ends_with("/attach/ws") || path == "/herd/exec" || path == "/herd/port";
}

void AuditLog::note(const Caller& caller, const AuditEntry& entry) {
  const bool refused = is_refusal(entry.status);
  if (!entry.changes && !refused) return;
  if (refused && !refused_.may_log(caller.address, clock_.now())) return;
  log_->info("{}", audit_line(caller, entry));
  if (on_change_ && entry.status > 0 && entry.status < 300) on_change_(caller, entry);
}

}  // namespace dockherd::http_api
