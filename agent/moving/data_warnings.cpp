#include "agent/moving/data_warnings.hpp"

#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/own_volumes.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {
namespace {

constexpr std::chrono::seconds choice_look{2};

}  // namespace

std::vector<std::string> volumes_mounted(const json& container) {
  std::vector<std::string> names;
  for (const json& mount : member_at(container, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume") names.push_back(find_text(mount, "Name"));
  }
  return names;
}

void DataWarnings::listed(const docker_client::ContainerSummary& summary) {
  if (summary.names.empty() || !asks_for_rescheduling(summary.labels)) return;
  const bool is_old = is_superseded(summary.names.front(), summary.id);
  if (!is_old && !summary.labels.contains(started_empty_label))
    return herd_.warn_of(summary.id, "", "data", "");
  const auto entry = parse_json(summary.raw);
  const std::vector<std::string> volumes =
      entry ? volumes_mounted(*entry) : std::vector<std::string>();
  if (volumes.empty()) return;
  const json& labels = member_at(*entry, {"Labels"});
  const std::string owner = find_text(labels, trust::owner_label);
  if (is_old) {
    successors_.erase(summary.id);
    return herd_.warn_of(
        summary.id, owner, "data",
        "it has the data from before it was rescheduled. Choose by: dockherd volume keep HOST/" +
            volumes.front());
  }
  const std::vector<std::string> ids = superseded_ids(find_text(labels, supersedes_label));
  if (ids.empty()) return;
  successors_[summary.id] = {owner, find_text(labels, started_empty_label), ids.back(),
                             volumes.front(), summary.created};
  if (!std::exchange(is_watching_, true)) herd_.tasks.spawn("data warnings", watch());
}

asio::awaitable<void> DataWarnings::watch() {
  while (!successors_.empty()) {
    const auto all = successors_;
    for (const auto& [id, each] : all) {
      const bool is_unchosen = co_await is_open(each);
      if (!successors_.contains(id)) continue;
      herd_.warn_of(id, each.owner, "data",
                    is_unchosen
                        ? "it was rescheduled and began empty; its data is on " + each.old_host +
                              ". Choose by: dockherd volume keep HOST/" + each.volume
                        : "");
    }
    co_await herd_.clock.sleep_until(herd_.clock.now() + choice_look);
  }
  is_watching_ = false;
}

/// Whoever removes the old container has chosen, too. While its host is away, only a record of the
/// volume's home that is younger than the successor tells of a choice.
asio::awaitable<bool> DataWarnings::is_open(Successor successor) {
  if (herd_.directory.resolve(successor.old_id).found()) co_return true;
  for (const NodeId& node : herd_.nodes.named(successor.old_host)) {
    if (herd_.nodes.find(node)->daemon_up) co_return false;
  }
  docker_client::DockerRequest request(
      "GET",
      "/volumes/" + docker_client::url_encode(std::string(home_record_prefix) + successor.volume),
      herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request).as_own_look());
  const auto record = parse_json(response ? response->body : "");
  co_return !record ||
      engine_api::recorded_home(*record).chosen_when < std::to_string(successor.created);
}

}  // namespace dockherd::agent
