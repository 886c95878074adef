#include "agent/controllers/standby/volume_steps.hpp"

#include "agent/store/agent_steps.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds record_look{20};

}  // namespace

std::optional<engine_api::HerdNode> working_host(const Daemons& daemons, const std::string& name) {
  for (engine_api::HerdNode& node : daemons.hosts().nodes()) {
    if (node.view.name == name && node.runs_services && node.daemon_up) return std::move(node);
  }
  return std::nullopt;
}

asio::awaitable<Result<json>> ask_about_volume(Herd& herd, std::string host, std::string operation,
                                               json fields, Duration limit) {
  fields["operation"] = std::move(operation);
  const std::set<std::string> hosts{host};
  const auto answers = co_await ask_hosts(herd, hosts, volume_step, std::move(fields), limit);
  if (answers.empty()) co_return Error(errc::not_sent, host + " is away");
  const Result<json>& answer = answers.begin()->second;
  if (answer || answer.error().message.starts_with(host + ": ")) co_return answer;
  co_return of_host(host, answer.error());
}

json reference_to(const KnownGroup& group) {
  return {{"key", group.key()}, {"stamp", group.record->stamp}};
}

asio::awaitable<Result<GroupVersion>> group_referred_to(Herd& herd, const VolumeBook& book,
                                                        json fields) {
  const auto stamp = struct_from<Stamp>(member_at(fields, {"stamp"}), "stamp");
  if (!stamp) co_return stamp.error();
  for (const TimePoint deadline = herd.clock.now() + herd.settings.task_timeout;;) {
    const GroupVersion group = book.find(find_text(fields, "key"));
    if (group != nullptr && group->record->stamp >= *stamp) co_return group;
    if (herd.clock.now() > deadline)
      co_return Error(errc::declined, "it has not heard of the volume's record");
    co_await herd.clock.sleep_for(record_look);
  }
}

}  // namespace dockherd::agent
