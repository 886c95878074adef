// Finds the hosts on which a container may be created. Asks them for what its rules need to know.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <vector>

#include "docker_client/slots.hpp"
#include "engine_api/containers/copies_under_way.hpp"
#include "engine_api/herd/api_context.hpp"
#include "placement/create_rules.hpp"
#include "placement/placement_filter.hpp"

namespace dockherd::engine_api {

struct HostChoice {
  std::vector<std::string> eligible;   ///< Ids of the hosts that may have it; never empty.
  std::vector<std::string> preferred;  ///< Those of them that are asked first, if any.
  std::string preference;              ///< Why these come first; may be empty.
  std::vector<placement::FilterOutcome::Refusal> refusals;  ///< Why each of the others may not.
  std::vector<placement::HostFacts> facts;
  placement::CreateRules rules;  ///< As far as they have counted, with its linked networks.
};

/// What decides about the host besides a container's rules and the containers that it depends on.
/// With `none`, existing volumes and networks do not: copies that are spread have a volume of their
/// own on each host, and need not be where the first one's is.
enum class Ties { volumes_and_networks, none };

/// Finds the hosts for creates.
class HostFinder {
 public:
  explicit HostFinder(ApiContext& context)
      : context_(context),
        checked_(context.tasks.executor(), limits::awaiting_a_verdict, 0),
        look_at_all_(context.tasks.executor(), limits::looks_at_all_containers,
                     limits::awaiting_a_verdict),
        place_copy_(context.tasks.executor(), 1, limits::awaiting_a_verdict) {}

  /// Finds the hosts for a container, and creates the networks that it needs there. An error says
  /// why no host fits, as "no host fits: h1: cordoned; h2: constraint node==h3 not met".
  /// `body` is Docker's, and outlives the call.
  asio::awaitable<Result<HostChoice>> find(placement::CreateRules rules, const json& body,
                                           std::string only_of,
                                           Ties ties = Ties::volumes_and_networks);

  /// To be called when the container has been created on `host`, which becomes the home of its
  /// volumes that were empty. Returns warnings for the user. `choice` outlives the call.
  asio::awaitable<std::vector<std::string>> settle(const HostChoice& choice, std::string host);

 private:
  asio::awaitable<Result<placement::FilterOutcome>> check_with_data(HostChoice& choice);
  asio::awaitable<Result<placement::FilterOutcome>> check(
      const placement::CreateRules& rules, const std::vector<placement::HostFacts>& facts);
  asio::awaitable<void> prefer_range(HostChoice& choice,
                                     std::map<std::string, std::string> addresses);
  void prefer_linked_hosts(HostChoice& choice) const;
  void leave_out_older(HostChoice& choice, const json& body) const;
  void leave_out_full(HostChoice& choice) const;
  asio::awaitable<void> bring_networks(HostChoice& choice, std::vector<std::string> networks);

  ApiContext& context_;
  docker_client::Slots checked_;  // Creates whose hosts are being checked, piece by piece.
  /// Creates whose rules are about every container of the herd. Only a few at once, because each
  /// holds what is known of all containers.
  docker_client::Slots look_at_all_;
  docker_client::Slots place_copy_;  // Copies of services are placed one after the other.
  CopiesUnderWay copies_;
};

}  // namespace dockherd::engine_api
