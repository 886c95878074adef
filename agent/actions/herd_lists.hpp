// Lists of several hosts merged into one answer. Pure: each host's answer in, one document out.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"
#include "agent/state/node_table.hpp"
#include "base/error.hpp"
#include "bus/event_bus.hpp"

namespace dockherd::agent {

/// What one host answered.
struct NodeAnswer {
  NodeAnswer(const NodeId& id, std::string name, Result<bus::Reply> answer)
      : node(id), hostname(std::move(name)), reply(std::move(answer)) {}

  /// What it said: an envelope when the status is 200.
  const std::string& body() const { return known ? *known : reply->body; }

  NodeId node;
  std::string hostname;
  Result<bus::Reply> reply;
  std::shared_ptr<const std::string> known;  ///< Set by ListMemory: replaces the reply's body.
};

/// Whether it is an envelope with a list.
bool has_list(const NodeAnswer& answer);
/// The list in such an envelope, as text.
std::string_view list_in(std::string_view envelope);

/// The error when no host has a list, as the first host gives it; nothing when one has a list.
std::optional<ActionReply> nobody_lists(const std::vector<NodeAnswer>& answers);

/// {"dockerInstance", "error"} for each host that gave no list, and each that is lost. If asked
/// for, lost hosts also have `containers` with their ids and names.
std::vector<std::string> missing_hosts(const std::vector<NodeAnswer>& answers,
                                       const std::vector<LostNode>& lost, TimePoint now,
                                       bool with_containers = false);

/// The answer to a list of every agent, in the shapes asked for: `Response.Body` with every entry,
/// `containers` (or `images`) with one envelope per host; and `missing` with each host that did not
/// answer, or that was lost, and why. When no host has a list, the status and error are those of
/// the first: an empty list would say that there is nothing.
ActionReply merge_lists(const std::vector<NodeAnswer>& answers, const std::vector<LostNode>& lost,
                        const ListAction& action, std::string_view hostname, TimePoint now);

/// A name that containers of several hosts have.
struct SharedName {
  std::string name;
  std::vector<std::pair<std::string, std::string>> containers;  ///< Hostname, id.
  bool more = false;                                            ///< There are others.
};

struct SharedNames {
  std::vector<SharedName> shown;
  std::size_t not_shown = 0;  ///< How many more names there are.
};

/// The answer to list-nodes: a row per host; those that did not answer or were lost have a row that
/// says so, and stand in `missing` too. `names`: the name collisions that this host sees.
ActionReply merge_nodes(const std::vector<NodeAnswer>& answers, const std::vector<LostNode>& lost,
                        const SharedNames& names, std::string_view hostname, TimePoint now);

/// Adds `round_trip_ms` to a host's row of list-nodes: how long it took to ask for it.
std::string with_round_trip(std::string_view row, double milliseconds);

}  // namespace dockherd::agent
