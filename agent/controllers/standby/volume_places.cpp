#include "agent/controllers/standby/volume_places.hpp"

#include <fmt/chrono.h>
#include "agent/runtime/replace/move_plan.hpp"
#include "agent/runtime/replace/volume_copy.hpp"
#include "base/event_time.hpp"
#include "base/own_volumes.hpp"
#include "base/words.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

std::string kept_name(const std::string& volume, const std::string& host, std::int64_t when) {
  std::string name = fmt::format("{}-from-{}-{:%Y%m%d-%H%M%S}", volume, host,
                                 fmt::gmtime(static_cast<std::time_t>(when)));
  // Otherwise it would be hidden from lists.
  if (is_own_volume(name)) name.insert(0, "kept-");
  for (char& letter : name) {
    if (!is_alphanumeric({&letter, 1}, "_.-")) letter = '-';
  }
  return name;
}

std::string home_label_for(const Herd& herd, const std::string& host) {
  const std::chrono::nanoseconds now = herd.clock.wall_now().time_since_epoch();
  return placement::VolumeHome{host, event_time_text(now.count())}.label();
}

std::string owner_in_labels(const placement::VolumeLabels& labels) {
  const auto owner = labels.find(std::string(trust::owner_label));
  return owner == labels.end() ? "" : owner->second;
}

asio::awaitable<Result<void>> VolumePlaces::remove_if_half_created(std::string volume) {
  const auto there = co_await own_.find("/volumes/" + volume);
  if (!there) co_return there.error();
  if (there->is_null() || !is_plain_volume(*there) || !member_at(*there, {"Labels"}).empty())
    co_return Result<void>();
  const auto contents = co_await tool_.ask("is-empty " + data_path(volume));
  if (!contents) co_return contents.error();
  if (contents->number("is_empty") == 0) co_return Result<void>();
  // Docker refuses while a container mounts it, and then it is somebody's.
  const auto removed = co_await own_.remove("/volumes/" + volume);
  if (!removed && removed.error().docker_status == 0) co_return removed;
  co_return Result<void>();
}

/// A restore and a failover may have the same second, as hosts' clocks differ.
asio::awaitable<Result<std::string>> VolumePlaces::name_without_data(std::string wanted) {
  for (int number = 1;; ++number) {
    const std::string name = number == 1 ? wanted : wanted + "-" + std::to_string(number);
    const auto contents = co_await tool_.ask("is-empty " + data_path(name));
    if (!contents) co_return contents.error();
    if (contents->number("is_empty") != 0) co_return name;
  }
}

asio::awaitable<Result<std::string>> VolumePlaces::keep(std::string path, std::string volume,
                                                        std::string owner, std::string kept) {
  const auto contents = co_await tool_.ask("is-empty " + path);
  if (!contents) co_return contents.error();
  const bool has_any = contents->number("is_empty") == 0;
  Result<void> done;
  if (has_any) {
    const auto free_name = co_await name_without_data(kept);
    if (!free_name) co_return free_name;
    kept = *free_name;
    json body{{"Name", kept}, {"Labels", {{placement::kept_label, volume}}}};
    if (!owner.empty()) trust::set_owner(body, owner);
    done = co_await remove_if_half_created(kept);
    if (done) done = co_await own_.post("/volumes/create", std::move(body));
    // That also succeeds for a volume which exists.
    if (done) {
      const placement::VolumeLabels labels{{std::string(trust::owner_label), owner}};
      done = co_await check_place(own_, kept, labels);
    }
  }
  // An empty volume may have lost its folder in a crash, and gets it back by this.
  if (done && (has_any || path.ends_with("/_data")))
    done = co_await tool_.tell("move " + path + " " + data_path(kept));
  if (!done) co_return done.error();
  co_return has_any ? kept : "";
}

asio::awaitable<Result<std::string>> VolumePlaces::empty(std::string volume,
                                                         placement::VolumeLabels labels,
                                                         std::string home, std::string kept) {
  const auto there = co_await own_.find("/volumes/" + volume);
  if (!there) co_return there.error();
  Result<std::string> kept_as = std::string();
  if (!there->is_null()) {
    const std::string owner = text_at(*there, {"Labels", trust::owner_label});
    kept_as = co_await keep(data_path(volume), volume, owner, kept);
    if (!kept_as) co_return kept_as;
    if (auto done = co_await tool_.mark(volume, ""); !done) co_return done.error();
    // Docker refuses while a container mounts it, and 20.10 also after a power cut.
    const auto removed = co_await own_.remove("/volumes/" + volume);
    if (!removed && removed.error().docker_status == 0) co_return removed.error();
  }
  if (!home.empty()) labels[std::string(placement::home_label)] = home;
  const json body{{"Name", volume}, {"Labels", labels}};
  if (auto done = co_await own_.post("/volumes/create", body); !done) co_return done.error();
  co_return kept_as;
}

asio::awaitable<Result<void>> check_place(HostDaemon own, std::string volume,
                                          placement::VolumeLabels labels) {
  const auto there = co_await own.find("/volumes/" + volume);
  if (!there) co_return there.error();
  if (there->is_null()) co_return Result<void>();
  if (!is_plain_volume(*there))
    co_return Error(errc::declined, "it has a different kind of volume named " + volume);
  if (text_at(*there, {"Labels", trust::owner_label}) != owner_in_labels(labels))
    co_return Error(errc::declined, "it has another user's volume " + volume);
  co_return Result<void>();
}

asio::awaitable<Result<void>> announce_home(const Daemons& daemons, std::string volume) {
  engine_api::ApiContext& api = daemons.api();
  const std::vector<engine_api::HerdNode> nodes = daemons.hosts().nodes();
  const engine_api::NodeCall of_volume("GET", "/volumes/" + volume),
      of_record("GET", "/volumes/" + std::string(home_record_prefix) + volume);
  const auto volumes = co_await engine_api::call_nodes(api, nodes, of_volume, api.task_deadline());
  const auto records = co_await engine_api::call_nodes(api, nodes, of_record, api.task_deadline());
  placement::VolumeHome before;
  std::vector<engine_api::HerdNode> holders;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (volumes[i].status != 200) continue;
    holders.push_back(nodes[i]);
    before.take_newer(placement::read_home(home_of_volume(json_or_null(volumes[i].body))));
    before.take_newer(engine_api::recorded_home(json_or_null(records[i].body)));
  }
  const bool is_recorded = co_await engine_api::record_home(
      api, std::move(holders), volume, daemons.hosts().self().view.name, before);
  if (is_recorded) co_return Result<void>();
  co_return Error(errc::not_sent, "not all hosts have learnt where the volume " + volume + " is");
}

}  // namespace dockherd::agent
