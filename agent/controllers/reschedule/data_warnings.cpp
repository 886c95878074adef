#include "agent/controllers/reschedule/data_warnings.hpp"

#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/volumes/volume_contents.hpp"

namespace dockherd::agent {
namespace {

constexpr std::chrono::seconds choice_look{2};

}  // namespace

void DataWarnings::listed(const docker_client::ContainerSummary& summary) {
  if (summary.names.empty() || !asks_for_rescheduling(summary.labels)) return;
  const bool is_old = is_superseded(summary.names.front(), summary.id);
  const json labels = summary.labels;
  const std::vector<std::string> ids = superseded_ids(find_text(labels, supersedes_label));
  const std::string old_host = ids.empty() ? "" : find_text(labels, started_empty_label);
  if (!is_old && old_host.empty()) {
    parties_.erase(summary.id);
    return herd_.warn_of(summary.id, "", fault_kinds::data, "");
  }
  auto entry = parse_json(summary.raw);
  if (!entry) return;
  Party& party = parties_[summary.id];
  party.entry = *std::move(entry);
  party.old_host = is_old ? "" : old_host;
  party.old_id = is_old ? "" : ids.back();
  party.created = summary.created;
  if (!std::exchange(is_watching_, true)) herd_.tasks.spawn("data warnings", watch());
}

asio::awaitable<void> DataWarnings::watch() {
  while (!parties_.empty()) {
    auto all = parties_;
    for (auto& [id, party] : all) {
      if (!party.data)
        party.data = co_await local_data_of(docker_, party.entry,
                                            herd_.clock.now() + limits::docker_inspect_timeout);
      const std::string warning = co_await warning_for(id, party);
      if (!parties_.contains(id)) continue;
      parties_[id].data = party.data;
      herd_.warn_of(id, text_at(party.entry, {"Labels", trust::owner_label}), fault_kinds::data,
                    warning);
    }
    co_await herd_.clock.sleep_for(choice_look);
  }
  is_watching_ = false;
}

/// Only a named volume is the same one on both hosts.
asio::awaitable<std::string> DataWarnings::warning_for(std::string id, Party party) {
  if (party.data->empty()) co_return std::string();
  const bool is_old = party.old_id.empty();
  const std::string advice =
      party.data->named_volumes.empty()
          ? ". Copy what you need from " + join(party.data->things) +
                " there, and then: docker rm " + (is_old ? id : party.old_id).substr(0, 12)
          : ". Choose one with: dockherd volume keep HOST/" + party.data->named_volumes.front();
  if (is_old) co_return "it has the data from before it was rescheduled" + advice;
  const bool is_unchosen = co_await is_open(party);
  if (!is_unchosen) co_return std::string();
  co_return "it was rescheduled with empty volumes; its data is on " + party.old_host + advice;
}

/// Whoever removes the old container has chosen, too. While its host is away, only a record of the
/// volume's home that is younger than the successor tells of a choice.
asio::awaitable<bool> DataWarnings::is_open(Party successor) {
  if (herd_.directory.resolve(successor.old_id).found()) co_return true;
  for (const NodeId& node : herd_.nodes.named(successor.old_host)) {
    if (herd_.nodes.find(node)->daemon_up) co_return false;
  }
  if (successor.data->named_volumes.empty()) co_return true;
  docker_client::DockerRequest request(
      "GET",
      "/volumes/" + docker_client::url_encode(std::string(home_record_prefix) +
                                              successor.data->named_volumes.front()),
      herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request).as_own_look());
  const auto record = parse_json(response ? response->body : "");
  co_return !record ||
      engine_api::recorded_home(*record).chosen_when < std::to_string(successor.created);
}

}  // namespace dockherd::agent
