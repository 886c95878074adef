// Container names are unique over the herd, also when two hosts are asked for one at the same
// moment: before a create or a rename, a host asks the agent that is the arbiter of this name.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"
#include "agent/state/herd.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

/// Notice to the arbiter of a name: {"name", "token", "used"}.
inline constexpr std::string_view topic_name_released = "name-released";

class NameClaims {
 public:
  using Ticket = engine_api::HerdPort::NameTicket;
  /// Whether the names of a lost host's containers are taken: it may come back with them.
  enum class LostHosts { keep_names, give_names };
  /// What becomes of a claim when this agent is gone before it has released it. It has to stay
  /// if another host may still be pulling an image for the container.
  enum class IfAgentIsGone { stays, ends_soon };

  explicit NameClaims(Herd& herd) : herd_(herd) {
    // A container in the directory protects its name itself, without a claim.
    herd.events.name_seen.connect([this](const std::string& name) { claims_.erase(name); });
    herd.events.peer_departed.connect([this](const DepartedPeer& peer) { on_departed(peer.id); });
    herd.events.on_notice(topic_name_released, [this](const NodeId&, const std::string& body) {
      return released(body);
    });
  }
  NameClaims(const NameClaims&) = delete;
  NameClaims& operator=(const NameClaims&) = delete;

  /// See HerdPort::claim_name().
  asio::awaitable<Result<std::shared_ptr<Ticket>>> claim(
      std::string name, LostHosts lost = LostHosts::keep_names,
      IfAgentIsGone if_gone = IfAgentIsGone::stays);

  /// As the arbiter: 200, or 409 with Docker's message.
  ActionReply decide(const NodeId& from, const ClaimNameAction& action);
  /// As the arbiter: takes the notice that a claim has ended.
  Result<void> released(const std::string& notice);

 private:
  struct Claim {
    std::string token;
    TimePoint until;
    std::optional<NodeId> ends_with;
  };
  class Held;

  void release(const NodeId& arbiter, const std::string& name, const std::string& token, bool used);
  void end_claim(const std::string& name, const std::string& token, bool used);
  void on_departed(const NodeId& agent);
  std::optional<Error> taken(const std::string& name) const;
  std::optional<Error> taken_by_lost_host(const std::string& name) const;

  Herd& herd_;
  std::map<std::string, Claim> claims_;
  // Tickets hold a weak pointer to this: at shutdown, one may be destroyed after the claims.
  std::shared_ptr<NameClaims*> alive_ = std::make_shared<NameClaims*>(this);
};

}  // namespace dockherd::agent
