#include "agent/actions/action_outcome.hpp"

#include "base/json_path.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

namespace {

/// `State` of an inspection; null when there is none.
json state_in(const json& inspection) {
  const json* state = find_member(inspection, "State");
  return state != nullptr && state->is_object() ? *state : json();
}

ActOutcome done_if(bool done) {
  return done ? ActOutcome::done : ActOutcome::not_done;
}

/// A container that does not run may have been started and have ended.
ActOutcome outcome_of_start(const json& state) {
  if (member_at(state, {"Running"}) == true) return ActOutcome::done;
  const bool never_ran = find_text(state, "StartedAt").starts_with("0001-");
  return never_ran ? ActOutcome::not_done : ActOutcome::unclear;
}

}  // namespace

bool is_in_doubt(const ActionReply& reply) {
  Summary one;
  count(reply, one);
  return one.unknown > 0;
}

bool ends_process(const ContainerAction& action) {
  if (action.operation == ContainerOperation::stop) return true;
  const std::string signal = action.signal.value_or("KILL");
  return action.operation == ContainerOperation::kill &&
         (signal == "KILL" || signal == "SIGKILL" || signal == "9");
}

ActOutcome outcome_of(const ContainerAction& action, const ActionReply& inspection) {
  const bool removes = action.operation == ContainerOperation::remove ||
                       action.operation == ContainerOperation::shutdown;
  if (inspection.status == 404) return removes ? ActOutcome::done : ActOutcome::gone;
  const json state = inspection.status == 200 ? state_in(docker_body_in(inspection.body)) : json();
  if (!state.is_object()) return ActOutcome::under_way;  // The container's host cannot tell yet.
  switch (action.operation) {
    case ContainerOperation::remove:
    case ContainerOperation::shutdown:
      return find_text(state, "Status") == "removing" ? ActOutcome::under_way
                                                      : ActOutcome::not_done;
    case ContainerOperation::stop:
      return done_if(member_at(state, {"Running"}) != true);
    case ContainerOperation::kill:
      // Another signal than KILL leaves no trace that could be read.
      return !ends_process(action) ? ActOutcome::unclear
                                   : done_if(member_at(state, {"Running"}) != true);
    case ContainerOperation::pause:
      return done_if(member_at(state, {"Paused"}) == true);
    case ContainerOperation::unpause:
      return done_if(member_at(state, {"Paused"}) != true);
    case ContainerOperation::start:
      return outcome_of_start(state);
    case ContainerOperation::restart:
    case ContainerOperation::inspect:
      break;
  }
  return ActOutcome::unclear;
}

}  // namespace dockherd::agent
