#include "agent/swarm/swarm_roles.hpp"

#include "base/text.hpp"

namespace dockherd::agent {

Result<void> check_role(const SwarmCall& call) {
  using trust::Role;
  struct Rule {
    std::string_view method, path;
    Role lowest;
  };
  static constexpr Rule rules[] = {
      {"GET", "/swarm", Role::monitor},
      {"GET", "/nodes", Role::monitor},
      {"GET", "/nodes/*", Role::monitor},
      {"GET", "/services", Role::monitor},
      {"GET", "/services/*", Role::monitor},
      {"GET", "/tasks", Role::monitor},
      {"GET", "/tasks/*", Role::monitor},
      {"GET", "/secrets", Role::monitor},
      {"GET", "/secrets/*", Role::monitor},
      {"GET", "/configs", Role::monitor},
      {"GET", "/configs/*", Role::monitor},
      {"GET", "/projects/*", Role::monitor},
      {"GET", "/services/*/logs", Role::viewer},
      {"GET", "/tasks/*/logs", Role::viewer},
      {"POST", "/swarm/plan", Role::operator_},
      {"POST", "/swarm/deploy", Role::operator_},
      {"POST", "/swarm/lookup", Role::operator_},
      {"POST", "/projects/*/run", Role::operator_},
      {"POST", "/projects/*/releases", Role::operator_},
      {"DELETE", "/projects/*/releases", Role::operator_},
      {"POST", "/projects/*/rollback", Role::operator_},
      {"POST", "/services/create", Role::operator_},
      {"POST", "/services/*/update", Role::operator_},
      {"DELETE", "/services/*", Role::operator_},
      {"POST", "/secrets/create", Role::operator_},
      {"POST", "/secrets/*/update", Role::operator_},
      {"DELETE", "/secrets/*", Role::operator_},
      {"POST", "/configs/create", Role::operator_},
      {"POST", "/configs/*/update", Role::operator_},
      {"DELETE", "/configs/*", Role::operator_},
      {"POST", "/swarm/init", Role::admin},
      {"POST", "/swarm/leave", Role::admin},
      {"POST", "/swarm/update", Role::admin},
      {"GET", "/swarm/backup", Role::admin},
      {"POST", "/swarm/backup", Role::admin},
      {"POST", "/nodes/*/update", Role::admin},
      {"DELETE", "/nodes/*", Role::admin},
  };
  const std::string path = "/" + call.kind + (call.name.empty() ? "" : "/*") +
                           (call.action.empty() ? "" : "/" + call.action);
  Role lowest = Role::admin;
  for (const Rule& rule : rules) {
    if (rule.method == call.method && rule.path == path) lowest = rule.lowest;
  }
  if (call.caller.role >= lowest) return {};
  return swarm_refusal(403, call.caller.rights_text() + " does not permit " + call.method + " " +
                                shortened(call.path, 200));
}

}  // namespace dockherd::agent
