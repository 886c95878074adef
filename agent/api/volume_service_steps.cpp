// The part of VolumeService that answers other agents.
#include "agent/api/volume_service.hpp"
#include "agent/controllers/standby/volume_steps.hpp"

namespace dockherd::agent {

asio::awaitable<Result<json>> VolumeService::switch_over(std::string volume, std::string to,
                                                         MoveProgress& progress) {
  const auto done = co_await handover_.switch_over(std::move(volume), std::move(to), progress);
  if (!done) co_return done.error();
  co_return json::object();
}

asio::awaitable<Result<json>> VolumeService::take_step(json body) {
  const std::string operation = find_text(body, "operation"), volume = find_text(body, "volume");
  if (operation == "status") co_return json(list_.own_status());
  if (operation == "wait") co_return co_await operations_.look_at(find_text(body, "id"));
  VolumeOperations::Work work;
  if (operation == "switch-over")
    work = std::bind_front(&VolumeService::switch_over, this, volume, find_text(body, "to"));
  if (operation == "back-up")
    work = std::bind_front(&Backups::back_up, &backups_, volume, find_text(body, "secret"),
                           find_text(body, "user"));
  if (operation == "restore") {
    const auto order = struct_from<RestoreOrder>(body, "a restore");
    if (!order) co_return order.error();
    work = std::bind_front(&Restorer::restore, &restorer_, *order);
  }
  if (work) co_return operations_.begin(std::move(work));
  co_return co_await take_step_on_copy(operation, std::move(body));
}

asio::awaitable<Result<json>> VolumeService::take_step_on_copy(std::string operation, json body) {
  const auto found = co_await group_referred_to(herd_, book_, body);
  if (!found) co_return found.error();
  const GroupVersion& group = *found;
  if (operation == "receive") {
    const auto epoch = static_cast<std::int64_t>(amount_at(body, {"epoch"}));
    const auto container = co_await copies_.receive(group, epoch, find_text(body, "users"));
    if (!container) co_return container.error();
    json answer;
    answer["container"] = *container;
    co_return answer;
  }
  if (operation == "copy") {
    const bool is_fresh = member_at(body, {"fresh"}) == true;
    const auto report = co_await copies_.report(group, is_fresh);
    if (!report) co_return report.error();
    co_return json(*report);
  }
  if (operation == "use-copy" && group->moving_to == herd_.settings.hostname) {
    if (auto done = co_await copies_.promote(group, group->epoch + 1, 0); !done)
      co_return done.error();
    co_return json::object();
  }
  if (operation != "save-copy")
    co_return bad_field("operation", "it does not support the step " + quote_json(operation));
  VolumeOperations::Work save = [this, group, body](MoveProgress&) {
    return backups_.save_copy(group, find_text(body, "secret"),
                              member_at(body, {"scheduled"}) == true);
  };
  co_return operations_.begin(std::move(save));
}

}  // namespace dockherd::agent
