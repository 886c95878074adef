// The common part of prunes that a daemon cannot be left to do: several hosts have a network or
// volume of the same name, and what one host uses stays on all. So does what the herd still needs.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// A container, network or volume as one host has it.
struct PruneCandidate {
  std::string name;
  json labels = json::object();
  bool used = false;
  bool prunable = true;      ///< The host's daemon removes this kind in a prune.
  std::string needs;         ///< The network that this one takes its configuration from.
  bool is_spared = false;    ///< Its daemon would remove it, and the herd needs it.
  std::int64_t created = 0;  ///< Nanoseconds since 1970.
  std::int64_t bytes = 0;
};

/// Reads name and labels; the caller fills in the rest. Nothing when the element has no name.
std::optional<PruneCandidate> read_candidate(const json& element);

/// One host, and how it is to be pruned.
struct PrunedHost {
  explicit PrunedHost(HerdNode host) : node(std::move(host)) {}

  HerdNode node;
  std::optional<std::vector<PruneCandidate>> candidates;  ///< None: the host did not answer.
  bool anonymous_only = false;                            ///< Volumes that a user has named stay.
  bool daemon_may_prune = true;  ///< Its daemon's own prune would remove no more than is wanted.
};

/// Does a prune for the herd and returns the answer. Usually each daemon prunes its own host. But
/// when it would remove something that is spared, or that other hosts use, the host's other unused
/// things are removed one by one. That works with the filters label and label!, with all for
/// volumes, and with until for containers and networks; with any other filter such a host is left
/// as it is, and the answer says so. When a host does not say what it uses, nothing is removed. In
/// a daemon's answer to such a prune, the member `removed_list` has the names of what was removed,
/// beside `other_members`.
asio::awaitable<Merged> prune_carefully(ApiContext& context, ApiRequest& request,
                                        std::vector<PrunedHost> hosts, std::string removed_list,
                                        json other_members, TimePoint deadline);

}  // namespace dockherd::engine_api
