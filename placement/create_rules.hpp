// Reads from the body of POST /containers/create which hosts the container may go to. Must not know
// hosts: placement_filter applies the rules, reservation holds what is reserved.
//
// Rules are written as Classic Swarm's users write them:
//
//   Env     constraint:node==h2   affinity:image!=~redis*   whitelist:node==h1|h2
//           reschedule:on-node-failure
//   Labels  the same text, split at its first "=" as the docker command does with --label:
//           {"constraint:node": "=h2", "constraint:storage!": "ssd"}
//   Labels  com.docker.swarm.constraints, .affinities, .whitelists and .reschedule-policies, each a
//           JSON list of such texts: Classic Swarm stored them there, and so do we
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "placement/reservation.hpp"
#include "placement/rule_expression.hpp"

namespace dockherd::placement {

/// The policies that run a container on another host when its own is lost. The second waits for the
/// host when the container has data there.
inline constexpr std::string_view reschedule_always = "on-node-failure",
                                  reschedule_if_stateless = "if-stateless";

struct CreateRules {
  std::vector<RuleExpression> constraints;
  std::vector<RuleExpression> affinities;
  std::vector<RuleExpression> whitelists;
  std::string reschedule_policy;  ///< One of the two above, "off", or empty.

  /// Containers that the daemon needs to create or start this one, as the client names them (id,
  /// prefix, name, node/name): those whose network, IPC, PIDs or volumes it shares, and --link.
  std::vector<std::string> dependencies;
  /// Containers that it is linked to on a user-defined network; the daemon does not need them.
  std::vector<std::string> soft_dependencies;
  /// Named volumes of the local driver.
  std::vector<std::string> volumes;
  /// Folders and files of the host that it mounts, but none that is_system_path().
  std::vector<std::string> folders;
  /// Networks by name or id; not bridge, host and the like.
  std::vector<std::string> networks;
  /// Those of them that lead to all hosts. read_create_rules() does not know: its caller sets it.
  std::set<std::string> linked_networks;
  /// Those that lead to all hosts, but only by address. They count as networks that do not.
  std::set<std::string> nameless_networks;
  std::string project;  ///< Compose's; empty: none.
  std::string service;  ///< Compose's, and which of the service's copies this is, from 1.
  std::uint32_t copy = 1;
  std::string image;
  Reservation reservation;

  /// Wherever it is, it reaches all that are in its networks.
  bool reaches_all_hosts() const {
    return !networks.empty() && std::ranges::all_of(networks, [this](const std::string& network) {
      return linked_networks.contains(network);
    });
  }

  /// The request says where it may go.
  bool has_own_rules() const {
    return !constraints.empty() || !affinities.empty() || !whitelists.empty();
  }
};

/// Whether each host has its own of that path as a part of its system, as /var/run/docker.sock.
bool is_system_path(std::string_view path);

/// Whether an item of Env is a rule, and no variable.
bool is_placement_rule(std::string_view text);

/// Reads the rules and leaves in `body` what the daemon shall get. Rules in Env and in labels of
/// the docker command's form move to the labels com.docker.swarm.*, so that the container keeps
/// them. Where the body refers to a container as node/name, only the name stays, which the daemon
/// knows. Everything else stays as it is, unknown keys, too. A rule that is not understood, or a
/// list that is longer than any container needs, is a bad_request that names it; `body` may then be
/// half changed. Any other wrong type is left for the daemon to refuse.
Result<CreateRules> read_create_rules(json& body);

/// Reads from the body of POST /volumes/create which hosts the volume may go to: the constraints
/// and whitelists in its labels, which are written and stored like those of containers.
Result<CreateRules> read_volume_rules(json& body);

/// The first digits of the id of the container that the new one is to replace; empty when there is
/// none. Compose v2 creates the new one, as "ID_NAME" and with a label of its own, before it
/// removes the old one, whose volumes are on its host and whose ports and memory will be free. So
/// does the herd, by replaces_label.
std::string replaced_container(const json& body, std::string_view name);

}  // namespace dockherd::placement
