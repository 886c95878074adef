#include "engine_api/system/prune_volumes.hpp"

#include <map>
#include <set>

#include "base/json_path.hpp"
#include "base/own_volumes.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/create_on_all_hosts.hpp"
#include "engine_api/system/careful_prune.hpp"
#include "engine_api/volumes/merge_volumes.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "placement/volume_policy.hpp"

namespace dockherd::engine_api {

namespace {

/// From this version on, daemons prune only anonymous volumes, which they label since then, unless
/// all are asked for.
constexpr docker_client::ApiVersion anonymous_only_since{1, 42};

bool prunes_anonymous_only(const std::string& api_version) {
  const auto version = docker_client::ApiVersion::parse(api_version);
  return version && *version >= anonymous_only_since;
}

/// Daemons do not prune volumes that a plugin keeps or that are mounted from elsewhere.
bool is_prunable(const json& volume) {
  return find_text(volume, "Driver") == "local" && member_at(volume, {"Options"}).empty();
}

std::optional<std::vector<PruneCandidate>> volumes_in(const HostAnswer& answer, bool used) {
  const auto parsed = parse_json(answer.body);
  const json* list = parsed ? find_member(*parsed, "Volumes") : nullptr;
  if (answer.status != 200 || list == nullptr) return std::nullopt;
  if (!list->is_array() && !list->is_null()) return std::nullopt;
  std::vector<PruneCandidate> volumes;
  for (const json& element : *list) {
    auto volume = read_candidate(element);
    if (!volume) continue;
    volume->used = used;
    volume->prunable = is_prunable(element);
    volumes.push_back(std::move(*volume));
  }
  return volumes;
}

/// Decides by the API version that the client asked for, or by the daemon's own when it named none.
void choose_volumes(const ApiContext& context, const ApiRequest& request, PrunedHost& host) {
  const std::string& spoken = host.node.api_version;
  const std::string own = spoken.empty() ? context.herd.api_version() : spoken;
  host.anonymous_only =
      prunes_anonymous_only(request.route.version.empty() ? own : request.route.version);
  // An older daemon would remove named volumes, too.
  host.daemon_may_prune = !host.anonymous_only || prunes_anonymous_only(own);
}

/// Spares the herd's own volumes, and those whose data is on a host that is away: their label is
/// what keeps a container from starting on them without a word.
void spare_volumes(std::vector<PrunedHost>& hosts, bool spares_own) {
  std::map<std::string, placement::VolumeHome> homes;
  std::set<std::string> present;
  for (const PrunedHost& host : hosts) {
    if (!host.candidates) return;
    present.insert(host.node.view.name);
    for (const PruneCandidate& volume : *host.candidates) {
      const bool is_record = volume.name.starts_with(home_record_prefix);
      if (is_record && find_text(volume.labels, trust::owner_label) != herd_as_owner) continue;
      homes[volume.name.substr(is_record ? home_record_prefix.size() : 0)].take_newer(
          placement::read_home(find_text(volume.labels, placement::home_label)));
    }
  }
  for (PrunedHost& host : hosts) {
    for (PruneCandidate& volume : *host.candidates) {
      const std::string& home = homes[volume.name].host;
      const bool is_kept = find_member(volume.labels, placement::kept_label) != nullptr;
      volume.is_spared = is_own_volume(volume.name) || is_kept
                             ? spares_own
                             : !home.empty() && !present.contains(home);
    }
  }
}

/// The volumes whose home is in a record.
std::set<std::string> with_home_records(const std::vector<PrunedHost>& hosts) {
  std::set<std::string> names;
  for (const PrunedHost& host : hosts) {
    if (!host.candidates) continue;
    for (const PruneCandidate& volume : *host.candidates) {
      if (volume.name.starts_with(home_record_prefix))
        names.insert(volume.name.substr(home_record_prefix.size()));
    }
  }
  return names;
}

}  // namespace

asio::awaitable<Merged> prune_volumes(ApiContext& context, ApiRequest& request,
                                      TimePoint deadline) {
  const std::vector<HerdNode> nodes = context.herd.nodes();
  const TimePoint listed_by = change_deadline(context);
  std::vector<PrunedHost> hosts(nodes.begin(), nodes.end());
  for (PrunedHost& host : hosts) {
    host.candidates.emplace();
    choose_volumes(context, request, host);
  }
  for (const bool used : {false, true}) {
    const std::string filters = used ? R"({"dangling":["false"]})" : R"({"dangling":["true"]})";
    NodeCall call("GET", "/volumes?filters=" + docker_client::url_encode(filters));
    const auto answers = co_await call_nodes(context, nodes, std::move(call), listed_by);
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      auto volumes = volumes_in(answers[i], used);
      if (!volumes) hosts[i].candidates.reset();
      if (!hosts[i].candidates) continue;
      for (PruneCandidate& volume : *volumes) hosts[i].candidates->push_back(std::move(volume));
    }
  }
  spare_volumes(hosts, !asks_for_own_volumes(query_value(request.query, "filters").value_or("")));
  const std::set<std::string> recorded = with_home_records(hosts);
  json space{{"SpaceReclaimed", 0}};
  Merged pruned = co_await prune_carefully(context, request, std::move(hosts), "VolumesDeleted",
                                           std::move(space), deadline);
  const auto removed = strings_in(member_at(json_or_null(pruned.body), {"VolumesDeleted"}));
  for (const std::string& name : removed) {
    if (recorded.contains(name)) co_await remove_home_record(context, nodes, name);
  }
  co_return pruned;
}

}  // namespace dockherd::engine_api
