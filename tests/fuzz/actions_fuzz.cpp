// Any text as an action, of a client and of an agent: an error that says something, or an action
// that reads the same when it is written again for another agent.
#include "agent/actions/actions.hpp"

#include "tests/fuzz/fuzz_target.hpp"

namespace actions_fuzz {

namespace {

using namespace dockherd;
using namespace dockherd::agent;

/// Only what agents send each other can be written.
std::optional<std::string> written(const Action& action) {
  if (const auto* act = std::get_if<ContainerAction>(&action)) {
    return act->select ? std::nullopt : std::optional(encode_action(*act));
  }
  if (const auto* list = std::get_if<ListAction>(&action)) return encode_action(*list);
  if (const auto* pool = std::get_if<CordonAction>(&action)) return encode_action(*pool);
  if (const auto* move = std::get_if<MoveAction>(&action)) return encode_action(*move);
  if (const auto* create = std::get_if<CreateOneAction>(&action)) return encode_action(*create);
  if (const auto* image = std::get_if<HasImageAction>(&action)) return encode_action(*image);
  if (const auto* room = std::get_if<RoomForAction>(&action)) return encode_action(*room);
  if (const auto* status = std::get_if<StatusAction>(&action)) return encode_action(*status);
  if (const auto* name = std::get_if<ClaimNameAction>(&action)) return encode_action(*name);
  if (const auto* usage = std::get_if<UsageAction>(&action)) return encode_action(*usage);
  if (const auto* quota = std::get_if<ClaimQuotaAction>(&action)) return encode_action(*quota);
  if (const auto* key = std::get_if<ClaimKeyAction>(&action)) return encode_action(*key);
  if (const auto* found = std::get_if<FindKeyAction>(&action)) return encode_action(*found);
  return std::nullopt;
}

bool is_between_agents(const Action& action) {
  return std::holds_alternative<CreateOneAction>(action) ||
         std::holds_alternative<NodeInfoAction>(action) ||
         std::holds_alternative<HasImageAction>(action) ||
         std::holds_alternative<RoomForAction>(action) ||
         std::holds_alternative<StatusAction>(action) ||
         std::holds_alternative<ClaimNameAction>(action) ||
         std::holds_alternative<UsageAction>(action) ||
         std::holds_alternative<ClaimQuotaAction>(action) ||
         std::holds_alternative<ClaimKeyAction>(action) ||
         std::holds_alternative<FindKeyAction>(action);
}

void check(std::string_view text, ActionOrigin origin) {
  const auto action = decode_action(text, origin);
  if (!action) return fuzz::require(!action.error().message.empty());
  fuzz::require(origin == ActionOrigin::agent || !is_between_agents(*action));
  if (const auto* act = std::get_if<ContainerAction>(&*action)) (void)extra_time(*act);
  const auto sent = written(*action);
  if (!sent) return;
  const auto received = decode_action(*sent, ActionOrigin::agent);
  fuzz::require(received && received->index() == action->index());
  fuzz::require(written(*received) == sent);
}

}  // namespace

void run_input(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  check(text, ActionOrigin::client);
  check(text, ActionOrigin::agent);
}

const dockherd::fuzz::Target target("actions", run_input);

}  // namespace actions_fuzz
