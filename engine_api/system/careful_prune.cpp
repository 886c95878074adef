#include "engine_api/system/careful_prune.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/durations.hpp"
#include "base/event_time.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/docker_status.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/list_query.hpp"
#include "engine_api/system/merge_prune.hpp"
#include "engine_api/volumes/volume_contents.hpp"

namespace dockherd::engine_api {

namespace {

constexpr const char* anonymous_label = "com.docker.volume.anonymous";

bool candidate_has_label(const PruneCandidate& candidate, const std::string& wanted) {
  const auto equals = wanted.find('=');
  const auto found = candidate.labels.find(wanted.substr(0, equals));
  if (found == candidate.labels.end()) return false;
  return equals == std::string::npos ||
         (found->is_string() && found->get<std::string>() == wanted.substr(equals + 1));
}

/// Filters of a prune that can be applied here.
struct PruneFilters {
  bool known = false;  ///< There are no other filters.
  std::vector<std::string> with;
  std::vector<std::string> without;
  std::optional<std::int64_t> until;

  bool take(const PruneCandidate& candidate) const {
    const auto has = [&candidate](const std::string& label) {
      return candidate_has_label(candidate, label);
    };
    return known && candidate.prunable && (!until || candidate.created <= *until) &&
           std::ranges::all_of(with, has) && std::ranges::none_of(without, has);
  }
};

/// A flag as daemons read it from filters; nothing when they would refuse it.
std::optional<bool> flag_in(const std::vector<std::string>& values) {
  if (values.empty()) return false;
  const auto has = [&values](const char* one, const char* other) {
    return std::ranges::any_of(
        values, [one, other](const std::string& value) { return value == one || value == other; });
  };
  const bool yes = has("1", "true");
  if (yes == has("0", "false")) return std::nullopt;
  return yes;
}

/// A time as daemons read it from the filter until: a duration before now, seconds since 1970, or a
/// date with its zone.
std::optional<std::int64_t> time_until(const std::string& text, std::int64_t now_nano) {
  if (const auto time = read_event_time(text)) return time;
  if (const auto ago = duration_of(text)) return now_nano - std::chrono::nanoseconds(*ago).count();
  const auto date = docker_client::parse_docker_time(text).time_since_epoch();
  if (date <= date.zero()) return std::nullopt;
  return std::chrono::nanoseconds(date).count();
}

PruneFilters read_prune_filters(const ApiRequest& request, bool anonymous_only,
                                std::int64_t now_nano) {
  PruneFilters wanted;
  auto filters = read_filters(query_value(request.query, "filters").value_or(""));
  if (!filters) return wanted;
  wanted.with = take_filter(*filters, "label");
  wanted.without = take_filter(*filters, "label!");
  std::optional<bool> all = true;
  if (anonymous_only) all = flag_in(take_filter(*filters, "all"));
  if (all && !*all) wanted.with.emplace_back(anonymous_label);
  const auto until = request.route.path == "/volumes/prune" ? std::vector<std::string>()
                                                            : take_filter(*filters, "until");
  if (until.size() == 1) wanted.until = time_until(until.front(), now_nano);
  wanted.known = all && filters->empty() && (until.empty() || wanted.until);
  return wanted;
}

/// The error when hosts did not answer: nobody else knows what they use, so nothing may be removed.
std::optional<std::string> silent_hosts(const std::vector<PrunedHost>& hosts) {
  std::vector<std::string> silent;
  for (const PrunedHost& host : hosts)
    if (!host.candidates) silent.push_back(host.node.view.name);
  if (silent.empty()) return std::nullopt;
  return join(silent) + " did not answer and may use what would be removed";
}

std::set<std::string> used_names(const std::vector<PrunedHost>& hosts) {
  std::set<std::string> used;
  for (const PrunedHost& host : hosts) {
    for (const PruneCandidate& candidate : *host.candidates) {
      if (candidate.used) used.insert({candidate.name, candidate.needs});
    }
  }
  return used;
}

/// Removes each with a request of its own, and notes it in `answer` as a daemon's prune would.
asio::awaitable<json> remove_each(ApiContext& context, HerdNode node, std::string folder,
                                  std::vector<PruneCandidate> things, std::string removed_list,
                                  json answer, TimePoint deadline) {
  if (folder == "/volumes" && !things.empty()) {
    auto usages = co_await volume_usages(context, std::vector(1, node), deadline);
    for (PruneCandidate& volume : things) {
      if (usages.front()) volume.bytes = (*usages.front())[volume.name].bytes;
    }
  }
  json& removed = answer[removed_list] = json::array();
  std::int64_t bytes = 0;
  for (const PruneCandidate& thing : things) {
    NodeCall call("DELETE", folder + "/" + docker_client::url_encode(thing.name));
    const auto done = co_await call_node(context, node, std::move(call), deadline);
    if (!done || !done->ok()) continue;
    removed.push_back(thing.name);
    bytes += std::max<std::int64_t>(thing.bytes, 0);
    if (node.self && folder == "/containers")
      context.herd.changed(thing.name, ContainerChange::removed);
  }
  if (answer.contains("SpaceReclaimed")) answer["SpaceReclaimed"] = bytes;
  co_return answer;
}

}  // namespace

std::optional<PruneCandidate> read_candidate(const json& element) {
  const json* name = find_member(element, "Name");
  if (name == nullptr || !name->is_string()) return std::nullopt;
  PruneCandidate candidate;
  candidate.name = name->get<std::string>();
  const json* labels = find_member(element, "Labels");
  if (labels != nullptr && labels->is_object()) candidate.labels = *labels;
  candidate.created =
      std::chrono::nanoseconds(
          docker_client::parse_docker_time(find_text(element, "Created")).time_since_epoch())
          .count();
  return candidate;
}

asio::awaitable<Merged> prune_carefully(ApiContext& context, ApiRequest& request,
                                        std::vector<PrunedHost> hosts, std::string removed_list,
                                        json other_members, TimePoint deadline) {
  if (const auto silent = silent_hosts(hosts)) {
    Merged refused;
    refused.status = 503;
    refused.body = docker_message(*silent);
    co_return refused;
  }
  const std::string folder = request.route.path.substr(0, request.route.path.rfind('/'));
  const std::set<std::string> used = used_names(hosts);
  std::vector<HostAnswer> answers;
  std::vector<std::string> left_alone;
  for (const PrunedHost& host : hosts) {
    const PruneFilters filters =
        read_prune_filters(request, host.anonymous_only, context.wall_nano());
    const bool would_take_too_much =
        std::ranges::any_of(*host.candidates, [&](const PruneCandidate& each) {
          return !each.used && (used.contains(each.name) ||
                                (each.is_spared && (!filters.known || filters.take(each))));
        });
    if (!would_take_too_much && host.daemon_may_prune) {
      NodeCall prune("POST", request.target(request.route.path, request.query));
      auto pruned = co_await call_host(context, host.node, std::move(prune), deadline);
      answers.push_back(std::move(pruned));
      continue;
    }
    if (!filters.known) {
      left_alone.push_back(host.node.view.name +
                           " (this filter cannot exclude what other hosts or the herd still need)");
    }
    std::vector<PruneCandidate> things = *host.candidates;
    std::erase_if(things, [&](const PruneCandidate& each) {
      return each.is_spared || used.contains(each.name) || !filters.take(each);
    });
    const json body = co_await remove_each(context, host.node, folder, std::move(things),
                                           removed_list, other_members, deadline);
    answers.push_back(HostAnswer{host.node.view.name, 200, dump_json(body)});
  }
  Merged merged = merge_prunes(answers);
  std::move(left_alone.begin(), left_alone.end(), std::back_inserter(merged.left_out));
  co_return merged;
}

}  // namespace dockherd::engine_api
