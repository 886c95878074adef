// Makes herd-wide networks, and brings them to hosts that join later. In both cases one
// request at a time chooses the hosts' ranges: the herd's check of names sees to that.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"

namespace dockherd::engine_api {

using NetworkClaim = std::shared_ptr<HerdPort::NameTicket>;

/// Waits, for some seconds at most, until all agents have told whether they connect networks. A
/// network that is planned before that would stay host-local for good.
asio::awaitable<void> wait_for_starting_agents(ApiContext& context);

/// Waits until no other request creates the network of that name. The claim ends with the ticket.
asio::awaitable<Result<NetworkClaim>> claim_network(ApiContext& context, std::string name);

/// POST /networks/create on all hosts of the order: as one network if it can be, else as one that
/// is host-local. The answer's "Warning" says why it is less than one network. The caller holds
/// the claim.
asio::awaitable<HostAnswer> create_network(ApiContext& context, MakeOrder order, json body);

/// Creates a network on hosts that lack it. `inspection` is that of a host that has it or, with
/// `may_be_gone`, that had it. Returns the failures. The caller holds the claim.
asio::awaitable<std::vector<HostAnswer>> extend_network(ApiContext& context,
                                                        std::vector<HerdNode> hosts,
                                                        std::string inspection,
                                                        bool may_be_gone = false);

}  // namespace dockherd::engine_api
