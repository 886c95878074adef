// A network of the herd: one name, and on each host an id of its own.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// What all hosts say of one network.
struct NetworkSearch {
  std::string name;  ///< Empty: nobody has it.
  /// For daemons: what was asked for, or the name if that was the herd's id.
  std::string reference;
  bool local = true;  ///< Each host has its own; else several hosts share one.
  std::vector<HerdNode> nodes;
  std::vector<HostAnswer> answers;  ///< Of `nodes`, in order, to GET /networks/{id}; 200: found.

  std::vector<HerdNode> holders() const;
};

/// Finds a network by name, by the herd's id or a prefix of it, or by the id or a prefix of the id
/// that any host gave it. `fields` go to the daemons.
asio::awaitable<NetworkSearch> find_network(ApiContext& context, std::string reference,
                                            Query fields);

/// Replaces the herd's ids in the filter `network` of a query by names: no daemon knows these ids.
asio::awaitable<void> name_filtered_networks(ApiContext& context, Query& query);

/// Creates the networks that a container is to join on those of `hosts` that lack them, as another
/// host has them: a host may have joined the herd after they were created. Networks that no host
/// has are left for the daemon to refuse. Returns the answers of the hosts where it failed.
asio::awaitable<std::vector<HostAnswer>> ensure_networks(ApiContext& context,
                                                         std::vector<HerdNode> hosts,
                                                         std::vector<std::string> networks);

/// Creates a network on this host as another host has it. If none has, it is created from
/// `definition`, which is an earlier create_body_of() or empty. Returns the failures.
asio::awaitable<std::vector<HostAnswer>> restore_network(ApiContext& context, std::string name,
                                                         std::string definition);

/// Whether the network inspected connects several hosts. Pure.
bool is_herd_wide(std::string_view inspection);

/// The body of POST /networks/create that creates a network like the one inspected. Pure.
std::string create_body_of(std::string_view inspection, bool with_addresses);

}  // namespace dockherd::engine_api
