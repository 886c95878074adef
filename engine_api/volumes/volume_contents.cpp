#include "engine_api/volumes/volume_contents.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/herd/event_query.hpp"
#include "trust/ownership.hpp"

namespace dockherd::engine_api {
namespace {

/// Before Docker 23 a daemon refuses to count while it counts for another client.
constexpr std::chrono::milliseconds count_again_after{200};
constexpr int most_counts = 10;

}  // namespace

placement::VolumeHome recorded_home(const json& record) {
  const json& labels = member_at(record, {"Labels"});
  if (find_text(labels, trust::owner_label) != herd_as_owner) return {};
  return placement::read_home(find_text(labels, placement::home_label));
}

std::optional<VolumeUsages> read_volume_usages(const HostAnswer& answer) {
  const auto object = answer.status == 200 ? ObjectText::sliced(answer.body) : std::nullopt;
  const auto entries = object ? elements_of(object->find("Volumes")) : std::nullopt;
  if (!entries) return std::nullopt;
  VolumeUsages usages;
  std::map<std::string, placement::VolumeHome> recorded;
  for (const std::string_view entry : *entries) {
    const auto volume = parse_json(entry);
    if (!volume) return std::nullopt;
    const std::string name = find_text(*volume, "Name");
    if (name.starts_with(home_record_prefix))
      recorded[name.substr(home_record_prefix.size())] = recorded_home(*volume);
    if (is_own_volume(name)) continue;
    const json& size = member_at(*volume, {"UsageData", "Size"});
    usages[name] = {size.is_number_integer() ? size.get<std::int64_t>() : -1,
                    amount_at(*volume, {"UsageData", "RefCount"}) > 0,
                    placement::read_home(text_at(*volume, {"Labels", placement::home_label}))};
  }
  for (const auto& [name, home] : recorded) {
    if (usages.contains(name)) usages[name].home.take_newer(home);
  }
  return usages;
}

asio::awaitable<std::vector<std::optional<VolumeUsages>>> volume_usages(ApiContext& context,
                                                                        std::vector<HerdNode> hosts,
                                                                        TimePoint deadline) {
  const NodeCall call("GET", "/system/df?type=volume");
  auto answers = co_await call_nodes(context, hosts, call, deadline);
  std::vector<std::optional<VolumeUsages>> usages;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    for (int count = 1;
         answers[i].status == 500 && count < most_counts && context.clock.now() < deadline;
         ++count) {
      co_await context.clock.sleep_for(count_again_after);
      answers[i] = co_await call_host(context, hosts[i], call, deadline);
    }
    co_await context.turns.next();
    usages.push_back(read_volume_usages(answers[i]));
  }
  co_return usages;
}

asio::awaitable<void> remove_home_record(ApiContext& context, std::vector<HerdNode> hosts,
                                         std::string volume) {
  NodeCall removal(
      "DELETE", "/volumes/" + docker_client::url_encode(std::string(home_record_prefix) + volume));
  co_await call_nodes(context, std::move(hosts), std::move(removal), change_deadline(context));
}

asio::awaitable<bool> record_home(ApiContext& context, std::vector<HerdNode> hosts,
                                  std::string volume, std::string home,
                                  placement::VolumeHome before) {
  // The newest counts, and the last one may be of a host whose clock is ahead.
  const placement::VolumeHome chosen{
      std::move(home), std::max(event_time_text(context.wall_nano()), before.chosen_when + "1")};
  json record{{"Name", std::string(home_record_prefix) + volume},
              {"Labels", {{placement::home_label, chosen.label()}}}};
  trust::set_owner(record, herd_as_owner);
  co_await remove_home_record(context, hosts, std::move(volume));
  NodeCall create("POST", "/volumes/create");
  create.body = dump_json(record);
  const auto answers =
      co_await call_nodes(context, std::move(hosts), std::move(create), change_deadline(context));
  co_return std::ranges::all_of(answers, [&chosen](const HostAnswer& each) {
    // A daemon answers with the volume that is there, if it could not be removed.
    const auto made = parse_json(each.status == 201 ? each.body : "");
    return made && recorded_home(*made).label() == chosen.label();
  });
}

json volume_conflicts(const std::map<std::string, VolumeUsages>& by_host) {
  struct Found {
    placement::VolumeHome home;
    std::map<std::string, std::int64_t> sizes;
    std::vector<std::string> mounted;
  };
  std::map<std::string, Found> volumes;
  for (const auto& [host, usages] : by_host) {
    for (const auto& [name, usage] : usages) {
      Found& found = volumes[name];
      found.home.take_newer(usage.home);
      if (usage.bytes > 0) found.sizes[host] = usage.bytes;
      if (usage.is_mounted) found.mounted.push_back(host);
    }
  }
  json conflicts = json::array();
  for (const auto& [name, found] : volumes) {
    const bool is_astray = found.sizes.size() == 1 && found.mounted.empty() &&
                           by_host.contains(found.home.host) &&
                           !found.sizes.contains(found.home.host);
    if (found.sizes.size() > 1 || is_astray)
      conflicts.push_back({{"Name", name},
                           {"Home", found.home.host},
                           {"Sizes", found.sizes},
                           {"Mounted", found.mounted}});
  }
  return conflicts;
}

}  // namespace dockherd::engine_api
