// Quotas hold over the whole herd, also when several agents are asked for containers of one user at
// the same moment: before a create, an agent asks the one agent that is the arbiter of this user.
// The arbiter asks every agent what the user has there, adds what it has granted and not yet heard
// the end of, and refuses what goes beyond the quota.
//
// If an agent of the herd does not say what the user has there, the arbiter refuses (503): better
// no container than one too many. What a lost host has is not counted until it is back.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <string>

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"
#include "agent/state/herd.hpp"
#include "agent/state/reservations.hpp"

namespace dockherd::agent {

/// Notice to the arbiter of a user, {"user", "token"}: the containers that were granted are counted
/// by their owner, or were not created.
inline constexpr std::string_view topic_quota_released = "quota-released";

class QuotaArbiter {
 public:
  QuotaArbiter(Herd& herd, Reservations& reservations) : herd_(herd), reservations_(reservations) {
    herd.events.on_notice(topic_quota_released, [this](const NodeId&, const std::string& body) {
      return released(body);
    });
  }
  QuotaArbiter(const QuotaArbiter&) = delete;
  QuotaArbiter& operator=(const QuotaArbiter&) = delete;

  /// A granted claim. It holds as long as this object lives.
  class Grant {
   public:
    virtual ~Grant() = default;
    /// A container may exist that is not counted yet: the arbiter keeps the claim for a while.
    virtual void in_doubt() = 0;
  };

  /// Asks for `instances` containers with this body. Null for a user without a quota. Fails with
  /// 403, with what is used and what the quota is, or with 503.
  asio::awaitable<Result<std::shared_ptr<Grant>>> claim(trust::Principal user, const json& body,
                                                        std::uint32_t instances);

  /// Whether such a claim would be granted now; claims nothing.
  asio::awaitable<Result<void>> would_grant(trust::Principal user, json body,
                                            std::uint32_t instances);

  /// The same for an amount.
  asio::awaitable<Result<void>> has_room(std::string user, Resources more);

  /// Fails when the user has more than the quota already.
  asio::awaitable<Result<void>> is_within(std::string user, trust::Quota quota);

  /// As the arbiter.
  asio::awaitable<ActionReply> decide(ClaimQuotaAction action, TimePoint deadline);
  Result<void> released(const std::string& notice);

  /// As any host: what the user has here.
  asio::awaitable<ActionReply> usage(UsageAction action, TimePoint deadline);

 private:
  struct Claim {
    Resources asked;
    TimePoint until;
  };
  struct InHerd {
    Resources used;
    Resources being_made;
  };
  class Held;

  void release(const NodeId& arbiter, const std::string& user, const std::string& token);
  Result<void> weigh(const std::string& user, const InHerd& found,
                     const std::map<std::string, Claim>& granted, const Resources& asked) const;
  asio::awaitable<Result<InHerd>> usage_in_herd(std::string user, TimePoint deadline);

  Herd& herd_;
  Reservations& reservations_;
  std::map<std::string, std::map<std::string, Claim>> claims_;  // User -> token -> claim.
  std::shared_ptr<QuotaArbiter*> alive_ = std::make_shared<QuotaArbiter*>(this);
};

}  // namespace dockherd::agent
