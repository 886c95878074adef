#include "agent/controllers/clusters/member_replacer.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/replace/remote_move.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/move_names.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

bool keeps_its_host(json old, json next) {
  const auto before = placement::read_create_rules(old), after = placement::read_create_rules(next);
  if (!before || !after) return false;
  for (const char* rules : {"constraints", "affinities", "whitelists"}) {
    const std::string label = std::string("com.docker.swarm.") + rules;
    if (member_at(old, {"Labels", label}) != member_at(next, {"Labels", label})) return false;
  }
  const auto is_within = [](const auto& some, const auto& all) {
    return std::ranges::all_of(
        some, [&all](const auto& each) { return std::ranges::contains(all, each); });
  };
  return is_within(after->volumes, before->volumes) && is_within(after->folders, before->folders);
}

asio::awaitable<Result<json>> MemberReplacer::begin(json request) {
  constexpr std::int64_t replaced_at_once = 8;
  const std::string id = find_text(request, "id");
  json body = member_at(request, {"body"});
  if (!is_hex(id) || !member_at(body, {"Labels"}).is_object() ||
      !member_at(body, {"HostConfig"}).is_object())
    co_return Error(errc::bad_request, "replace needs a container's id and a create body");
  const HostDaemon own = daemons_.own();
  const auto inspection = co_await own.inspect(id);
  if (!inspection) co_return inspection.error();
  json old = member_at(*inspection, {"Config"});
  old["HostConfig"] = member_at(*inspection, {"HostConfig"});
  if (auto rules = placement::read_create_rules(body); !rules) co_return rules.error();
  give_swarm_id(body, herd_.random);
  body["Labels"][replaces_label] = id;
  const std::string owner = find_text(body["Labels"], trust::owner_label);
  // Only a create claims quota.
  const bool needs_quota =
      !quota_of(herd_, owner).empty() && !lacking(asked_by(old), asked_by(body)).empty();
  if (!seen_in(*inspection).runs || needs_quota || !herd_.own_status().schedulable ||
      !keeps_its_host(old, body) || reservations_.why_not(arriving_mark, body))
    co_return json::object();
  MoveStatus move = mover_.new_move(id, owner);
  move.user = principal_of(herd_, move.owner);
  move.options.image = move.image = find_text(body, "Image");
  move.options.order = MoveOrder::stop_first;
  move.options.parallel = replaced_at_once;
  move.options.specification = std::move(body);
  co_return mover_.begin({std::move(move)}).front();
}

asio::awaitable<Result<bool>> replace_member(Herd& herd, std::string host, std::string id,
                                             json body, std::function<bool()> is_wanted) {
  const auto agents = herd.nodes.named(host);
  if (agents.empty()) co_return Error(errc::peer_lost, host + " does not answer");
  json request{{"id", id}, {"body", std::move(body)}};
  const auto begun = co_await ask_step(herd, agents.front(), "replace", std::move(request),
                                       herd.settings.task_timeout);
  if (begun ? begun->empty() : begun.error().docker_status == 400) co_return false;
  if (!begun) co_return begun.error();
  if (find_text(*begun, "state") == "failed")
    co_return Error(errc::busy, find_text(*begun, "error"));
  const std::function<bool(const json&)> waits = [&is_wanted](const json&) { return is_wanted(); };
  const auto row = co_await follow_move(herd, agents.front(), id, waits);
  if (!row) co_return row.error();
  const std::string state = find_text(*row, "state");
  if (state == "updated") co_return true;
  if (state != "failed") co_return Error(errc::busy, find_text(*row, "remark"));
  co_return Error(errc::docker_refused,
                  "it was rolled back to its old settings: " + find_text(*row, "error"));
}

}  // namespace dockherd::agent
