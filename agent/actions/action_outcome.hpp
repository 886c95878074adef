// Finds out what came of an action about a container, also when its answer never arrived: by what
// the daemon says of the container afterwards. Pure.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/actions/replies.hpp"

namespace dockherd::agent {

enum class ActOutcome {
  done,
  not_done,   ///< The action may be repeated, which is harmless even if the first is under way.
  under_way,  ///< Not decided yet: look again later.
  gone,       ///< There is no such container any more.
  unclear,    ///< The container's state does not tell.
};

/// Whether something may have been changed although this answer is a failure.
bool is_in_doubt(const ActionReply& reply);

/// Whether the action surely ends the container's process. Other signals than KILL may be ignored.
bool ends_process(const ContainerAction& action);

/// `inspection`: the answer to inspect-container, asked of the container's owner by its id.
ActOutcome outcome_of(const ContainerAction& action, const ActionReply& inspection);

}  // namespace dockherd::agent
