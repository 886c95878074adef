#include "agent/runtime/create_refusals.hpp"

#include <vector>

#include "base/text.hpp"

namespace dockherd::agent {

Error nowhere_to_go(const Herd& herd) {
  std::vector<std::string> why;
  for (const auto& [node, status] : herd.nodes.nodes()) {
    why.push_back(status.hostname + " (" + status.state() + ")");
  }
  return {errc::declined, "no host takes new containers: " + join(why)};
}

/// Docker keeps names unique on each host. dockherd keeps them unique in the whole herd, as far as
/// this agent knows, because a name of two containers is of no use to anybody.
std::optional<Error> name_conflict(const Herd& herd, const std::string& name) {
  if (name.empty()) return std::nullopt;
  const Resolution holders = herd.directory.named(name);
  if (holders.candidates.empty()) return std::nullopt;
  const ContainerLocation& holder = holders.candidates.front();
  const std::string hostname = herd.hostname_of(holder.node);
  Error error(errc::docker_refused, "Conflict. The container name \"/" + name +
                                        "\" is already in use by container \"" + holder.id +
                                        "\" on " + hostname +
                                        ". You have to remove (or rename) that container to be "
                                        "able to reuse that name.");
  error.docker_status = 409;
  error.field = "name";
  error.node = hostname;
  return error;
}

Error shown_to(const trust::Principal& caller, Error error) {
  if (caller.is_admin() || error.docker_status != 409) return error;
  error.message = "Conflict. The container name is already in use. You have to use another name.";
  error.node.clear();
  return error;
}

}  // namespace dockherd::agent
