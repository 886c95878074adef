// Containers that are to run again elsewhere when their host is lost: which ones ask for it, what
// is needed to create them again, which agents keep that, and which side of a split acts. Pure.
//
// The rule of a split: a side acts only when it has more than half of the hosts that it knows,
// those it lost within the last hour included; with exactly half, when it has the host of the
// lowest name. So never more than one side acts, and no container is recreated by both.
#pragma once

#include <cstddef>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/json_reader.hpp"
#include "base/move_names.hpp"

namespace dockherd::agent {

/// The ids of the containers that this one replaces, the newest last, with commas between.
inline constexpr const char* supersedes_label = "dockherd.supersedes";

/// On a container that was rescheduled without its data: the host that has the data.
inline constexpr const char* started_empty_label = "dockherd.started-empty";

/// How many agents keep a container's specification besides its owner: two of them may be lost
/// together with the owner.
inline constexpr std::size_t specification_holders = 3;

/// Whether a container has the policy by a label: com.docker.swarm.reschedule-policies, or
/// reschedule:POLICY as the docker command writes it.
bool has_reschedule_policy(const std::map<std::string, std::string>& labels,
                           std::string_view policy);
/// Whether it has either of those that reschedule.
bool asks_for_rescheduling(const std::map<std::string, std::string>& labels);

/// Takes supersedes_label and started_empty_label out of a create body: no request may bring them.
void drop_supersedes(json& body);

/// Classic Swarm's label for an id that stays the same when a container is recreated elsewhere.
inline constexpr const char* swarm_id_label = "com.docker.swarm.id";

/// Adds swarm_id_label to a create body that asks for rescheduling, unless it has one.
void give_swarm_id(json& body, std::mt19937_64& random);

/// What is needed to create a container again.
struct Specification {
  std::string id;    ///< The container that it describes.
  std::string name;  ///< Without the slash.
  std::string body;  ///< Docker's create body. Its label supersedes_label names `id`.
  bool runs = false;
  std::vector<NodeId> holders;  ///< The agents that have this; the first one present acts.

  bool operator==(const Specification&) const = default;
};

/// Out of GET /containers/ID/json. What the daemon made up for this host alone (the hostname of the
/// id, addresses, aliases of the id) is left out. `cpus`: the host's, if it is known.
Result<Specification> specification_of(const json& inspection, std::int64_t cpus = 0);

std::string encode_specification(const Specification& specification);
/// Errors name the member.
Result<Specification> decode_specification(const std::string& text);

/// Those of `agents` that are to keep the container's specification, in the order in which they are
/// to act: by the hash of id and agent, so that all agree without asking.
std::vector<NodeId> holders_of(const std::string& container, const std::vector<NodeId>& agents);

/// Whether the hosts `here` are the larger side of a split from those `lost`. The store asks too.
bool may_reschedule(const std::vector<std::string>& here, const std::vector<std::string>& lost);

/// The ids in supersedes_label.
std::vector<std::string> superseded_ids(std::string_view label);

}  // namespace dockherd::agent
