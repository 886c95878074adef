// Replaces a running member whose settings have changed. The old one runs again if the new one
// fails (agent/runtime/replace).
#pragma once

#include "agent/controllers/workloads/cluster.hpp"
#include "agent/runtime/replace/mover.hpp"
#include "agent/state/reservations.hpp"

namespace dockherd::agent {

/// Whether a container of the create body `next` belongs on the host of one of `old`: it has the
/// same placement rules, and no further volumes or folders. Pure.
bool keeps_its_host(json old, json next);

/// On the member's host.
class MemberReplacer {
 public:
  MemberReplacer(Herd& herd, const Daemons& daemons, const Reservations& reservations, Mover& mover)
      : herd_(herd), daemons_(daemons), reservations_(reservations), mover_(mover) {}

  /// The step "replace", with the member's `id` and the new create `body`. Returns the row of the
  /// update that has started, or an empty object when this host cannot take the new member.
  asio::awaitable<Result<json>> begin(json request);

 private:
  Herd& herd_;
  const Daemons& daemons_;
  const Reservations& reservations_;
  Mover& mover_;
};

/// On the leader: has the member's host replace it, and waits while `is_wanted`. False when nothing
/// was done because the new member has to be placed again, or the host's agent is of release 0.2.
asio::awaitable<Result<bool>> replace_member(Herd& herd, std::string host, std::string id,
                                             json body, std::function<bool()> is_wanted);

}  // namespace dockherd::agent
