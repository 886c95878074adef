#include "agent/controllers/reschedule/superseded_watcher.hpp"

#include <algorithm>

#include "agent/runtime/away_hosts.hpp"
#include "agent/runtime/local_data.hpp"
#include "agent/state/notice_codec.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds retire_timeout{30};
constexpr std::chrono::seconds retire_again_after{5};
constexpr std::chrono::seconds grace{10};
/// Longer than a create and its start take. (An image is pulled before.)
constexpr std::chrono::seconds surely_left{20};

docker_client::DockerRequest no_restart_request(const std::string& id, TimePoint deadline) {
  return docker_client::DockerRequest("POST", "/containers/" + id + "/update", deadline)
      .with_body(R"({"RestartPolicy":{"Name":"no"}})");
}

docker_client::DockerRequest rename_request(const std::string& id, const std::string& name,
                                            TimePoint deadline) {
  return {"POST", "/containers/" + id + "/rename?name=" + docker_client::url_encode(name),
          deadline};
}

}  // namespace

SupersededWatcher::SupersededWatcher(Herd& herd, docker_client::Docker& docker,
                                     DockerWatcher& watcher)
    : herd_(herd), docker_(docker), watcher_(watcher), data_warnings_(herd, docker) {
  herd.events.container_listed.connect(std::bind_front(&SupersededWatcher::listed, this));
  herd.events.container_removed.connect(std::bind_front(&SupersededWatcher::removed, this));
  herd.events.peer_joined.connect(std::bind_front(&SupersededWatcher::on_joined, this));
  herd.events.session_renewed.connect(std::bind_front(&SupersededWatcher::on_joined, this));
  herd.events.on_notice(topic_superseded, std::bind_front(&SupersededWatcher::take, this));
}

void SupersededWatcher::listed(const docker_client::ContainerSummary& summary) {
  data_warnings_.listed(summary);
  const auto label = summary.labels.find(supersedes_label);
  const bool retired = !summary.names.empty() && summary.names.front().contains(retired_mark);
  const bool replaces = label != summary.labels.end() && !retired;
  // A container that was never started replaces nothing: only the old one may be running.
  const bool never_ran = summary.state == "created";
  if (replaces && never_ran && !has_inherited_superseded(summary.labels)) begin_to_start(summary);
  if (replaces && !never_ran && !replacing_.contains(summary.id)) {
    Replacing replacing;
    replacing.id = summary.id;
    replacing.name = summary.names.empty() ? "" : summary.names.front();
    const auto owner = summary.labels.find(std::string(trust::owner_label));
    if (owner != summary.labels.end()) replacing.owner = owner->second;
    replacing.ids = superseded_ids(label->second);
    // A copy, because notify() may drop a peer whose queue is full, and so change the table.
    const auto nodes = herd_.nodes.nodes();
    for (const auto& [node, status] : nodes)
      if (node != herd_.self()) tell(node, replacing);
    note_replaced(replacing);  // It may replace a container of this same host, which has returned.
    replacing_.emplace(summary.id, std::move(replacing));
  }
  begin_to_retire(summary.id);
}

/// Starts a new container that was left behind when both its start and its removal failed or were
/// lost. Its name keeps other agents from creating another one, and nobody else would start it.
void SupersededWatcher::begin_to_start(const docker_client::ContainerSummary& summary) {
  if (!asks_for_rescheduling(summary.labels) || !starting_.insert(summary.id).second) return;
  herd_.tasks.spawn("start of a new one", start_if_left(summary.id));
}

asio::awaitable<void> SupersededWatcher::start_if_left(std::string id) {
  co_await herd_.clock.sleep_for(surely_left);
  auto inspect = docker_client::inspect_request(id, herd_.clock.now() + retire_timeout);
  const auto response = co_await docker_.call(std::move(inspect));
  if (text_at(docker_client::json_in(response), {"State", "Status"}) == "created") {
    herd_.log->warn("never started since its host was lost, starting it id={}", id.substr(0, 12));
    auto start = docker_client::start_request(id, herd_.clock.now() + retire_timeout);
    const auto started = co_await call(std::move(start));
    if (started) watcher_.touch(id);
  }
  starting_.erase(id);  // If it still does not run, a later list tries again.
}

void SupersededWatcher::removed(const std::string& id) {
  replacing_.erase(id);
  replaced_.erase(id);
  data_warnings_.removed(id);
}

void SupersededWatcher::on_joined(const NodeId& peer) {
  for (const auto& [id, replacing] : replacing_) tell(peer, replacing);
}

void SupersededWatcher::tell(const NodeId& to, const Replacing& replacing) {
  SupersededNotice notice;
  notice.by = replacing.id;
  notice.ids = replacing.ids;
  notice.name = replacing.name;
  notice.owner = replacing.owner;
  herd_.bus.notify(to, std::string(topic_superseded), encode_superseded(notice));
}

Result<void> SupersededWatcher::take(const NodeId& from, const std::string& text) {
  auto notice = decode_superseded(text);
  if (!notice) return notice.error();
  if (herd_.nodes.find(from) == nullptr) {
    return Error(errc::bad_request, "superseded containers from a node that is not a peer");
  }
  Replacing replacing;
  replacing.id = std::move(notice->by);
  replacing.name = std::move(notice->name);
  replacing.owner = std::move(notice->owner);
  replacing.ids = std::move(notice->ids);
  // A host that was frozen may go on to create a container that another host has recreated
  // meanwhile, so there are two. The one that replaces more containers stays; among equals the one
  // with the smaller id. A container always has more ids than those that it replaces, so there can
  // be no circle.
  std::vector<std::string> beaten;
  for (const std::string& id : made_beside(replacing)) {
    if (stays_before(replacing, replacing_.at(id))) {
      beaten.push_back(id);
    } else {
      tell(from, replacing_.at(id));  // That host may not know of ours.
    }
  }
  replacing.ids.insert(replacing.ids.end(), beaten.begin(), beaten.end());
  note_replaced(replacing);
  return {};
}

bool SupersededWatcher::stays_before(const Replacing& one, const Replacing& other) {
  if (one.ids.size() != other.ids.size()) return one.ids.size() > other.ids.size();
  return one.id < other.id;
}

/// This host's containers that replace one of the same containers as `other`, and where neither
/// replaces the other.
std::vector<std::string> SupersededWatcher::made_beside(const Replacing& other) const {
  const auto replaces = [](const Replacing& one, const std::string& id) {
    return std::ranges::contains(one.ids, id);
  };
  std::vector<std::string> made;
  for (const auto& [id, own] : replacing_) {
    const bool same_kind = own.name == other.name && own.owner == other.owner;
    if (!same_kind || id == other.id || replaces(other, id) || replaces(own, other.id)) continue;
    const auto shared = [&](const std::string& each) { return replaces(other, each); };
    if (std::ranges::any_of(own.ids, shared)) made.push_back(id);
  }
  return made;
}

void SupersededWatcher::note_replaced(const Replacing& replacing) {
  for (const std::string& id : replacing.ids) {
    if (!looks_like_container_id(id) || id == replacing.id) continue;
    if (replaced_.size() >= limits::ids_per_request) {
      std::erase_if(replaced_, [this](const auto& entry) {
        return !herd_.directory.resolve(entry.second.id).found();
      });
    }
    if (replaced_.size() >= limits::ids_per_request) return;
    replaced_.insert_or_assign(id, replacing);
    begin_to_retire(id);
  }
}

/// Called again with each list of the daemon, for as long as there is something to do.
void SupersededWatcher::begin_to_retire(const std::string& id) {
  const auto replaced = replaced_.find(id);
  if (replaced == replaced_.end() || !herd_.directory.has(herd_.self(), id)) return;
  if (!herd_.directory.resolve(replaced->second.id).found()) return;  // The new one is not there.
  if (!retiring_.insert(id).second) return;
  herd_.tasks.spawn("superseded", retire(id, replaced->second));
}

/// Null unless the container wants rescheduling, and has the new one's name and owner.
asio::awaitable<json> SupersededWatcher::inspect_if_replaced(std::string id, Replacing by) {
  auto request = docker_client::inspect_request(id, herd_.clock.now() + retire_timeout);
  const auto response = co_await docker_.call(std::move(request));
  json inspection = docker_client::json_in(response);
  auto labels = labels_in(member_at(inspection, {"Config", "Labels"}));
  const bool is_it = asks_for_rescheduling(labels) &&
                     by.owner == labels[std::string(trust::owner_label)] &&
                     find_text(inspection, "Name") == "/" + by.name;
  if (!is_it) co_return json();
  co_return inspection;
}

asio::awaitable<Result<void>> SupersededWatcher::call(docker_client::DockerRequest request) {
  auto response = co_await docker_.call(std::move(request));
  if (!response) co_return response.error();
  const bool gone = response->status == 404;
  if (!response->ok() && !gone) co_return docker_client::refusal_of(*response);
  co_return Result<void>();
}

/// Stops a container so that it stays stopped even when the daemon restarts.
asio::awaitable<Result<void>> SupersededWatcher::stop_for_good(std::string id) {
  const TimePoint deadline = herd_.clock.now() + retire_timeout;
  auto updated = co_await call(no_restart_request(id, deadline));
  if (!updated) co_return updated;
  auto stop = docker_client::stop_request(id, grace, deadline + grace);
  co_return co_await call(std::move(stop));
}

asio::awaitable<void> SupersededWatcher::retire(std::string id, Replacing by) {
  const json inspection = co_await inspect_if_replaced(id, by);
  if (inspection.is_null()) {
    retiring_.erase(id);
    co_return;
  }
  const std::string new_name = by.name + std::string(retired_mark) + id.substr(0, 12);
  const LocalData data =
      co_await local_data_of(docker_, inspection, herd_.clock.now() + retire_timeout);
  const bool remove = herd_.settings.remove_superseded && data.empty();
  herd_.log->warn("superseded while this host was away, {} name={} id={} by={}",
                  remove ? "stopping and removing it" : "stopping and renaming it",
                  loggable(by.name), id.substr(0, 12), by.id.substr(0, 12));
  auto done = co_await stop_for_good(id);
  if (done) {
    const TimePoint deadline = herd_.clock.now() + retire_timeout;
    auto last = remove ? docker_client::remove_request(id, true, false, deadline)
                       : rename_request(id, new_name, deadline);
    done = co_await call(std::move(last));
  }
  if (!done) {
    // A later list tries again.
    herd_.log->warn("cannot retire, trying again name={} error={}", loggable(by.name),
                    loggable(done.error().message, 256));
    co_await herd_.clock.sleep_for(retire_again_after);
  } else if (remove) {
    watcher_.removed(id);
  } else {
    watcher_.renamed(id, new_name);
    watcher_.stopped(id);
  }
  if (done) replacing_.erase(id);
  retiring_.erase(id);
}

}  // namespace dockherd::agent
