// One call of Swarm mode's API, and what all its handlers need. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/text.hpp"
#include "engine_api/herd/swarm_port.hpp"

namespace dockherd::agent {

using engine_api::SwarmAnswer;

struct SwarmCall : engine_api::SwarmRequest {
  /// Takes the path apart: "/services/web/update" has the kind "services", the name "web" and the
  /// action "update". In "/services/create" and "/swarm/init" the action is the second part.
  explicit SwarmCall(engine_api::SwarmRequest request);

  bool is(std::string_view wanted_method, bool is_named,
          std::string_view wanted_action = "") const {
    return method == wanted_method && name.empty() != is_named && action == wanted_action;
  }
  /// Operators see only their own.
  bool sees(const std::string& owner) const {
    return caller.role != trust::Role::operator_ || owner == caller.name;
  }
  /// Fails unless the query's `version` is that index.
  Result<void> check_version(std::int64_t index) const;

  std::string kind, name, action;
  /// For a restored service of an earlier release, which keeps using operators' objects with a
  /// warning.
  bool predates_owner_checks = false;
};

/// Takes the variables out of a service, a task, or a list of them.
void drop_variables(json& view);

Error swarm_refusal(int status, std::string message);
inline Error no_such_page() {
  return {errc::not_found, "page not found"};
}

/// Finds an object by its id, its name or the beginning of its id, as Docker does. `describe` gives
/// the id and the name of an element; an empty id hides it.
template <typename Objects, typename Describe>
auto find_object(const Objects& objects, const std::string& kind, const std::string& reference,
                 Describe describe) -> Result<const typename Objects::value_type*> {
  const typename Objects::value_type* named = nullptr;
  std::vector<const typename Objects::value_type*> beginning;
  for (const auto& each : objects) {
    const auto [id, name] = describe(each);
    if (id.empty()) continue;
    if (id == reference) return &each;
    if (name == reference) named = &each;
    if (!reference.empty() && id.starts_with(reference)) beginning.push_back(&each);
  }
  if (named != nullptr) return named;
  if (beginning.size() == 1) return beginning.front();
  const std::string what = kind + " " + shortened(reference, 120);
  if (beginning.empty()) return Error(errc::not_found, what + " not found");
  return Error(errc::bad_request,
               what + " is ambiguous (" + std::to_string(beginning.size()) + " matches found)");
}

using IdAndName = std::pair<std::string_view, std::string_view>;

}  // namespace dockherd::agent
