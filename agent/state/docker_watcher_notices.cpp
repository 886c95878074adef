// The part of DockerWatcher that tells the herd about this host: its containers and its status.
#include "agent/state/docker_watcher.hpp"
#include "agent/state/notice_codec.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

/// A daemon has each name once. So a container that is still known by a name which another one has
/// taken was renamed or removed, and the event of that is late or lost.
std::vector<std::string> former_name_holders(const Herd& herd, const TableChanges& changes) {
  std::vector<std::string> holders;
  for (const auto& [id, names] : changes.put) {
    for (const std::string& name : names) {
      const Resolution named = herd.directory.resolve(name, herd.self());
      for (const ContainerLocation& other : named.candidates) {
        if (other.id != id) holders.push_back(other.id);
      }
    }
  }
  return holders;
}

}  // namespace

/// What the daemon says of its host: for placement by labels, and for people.
asio::awaitable<void> DockerWatcher::learn_facts() {
  auto request = docker_client::info_request(call_deadline());
  const auto response = co_await docker_.call(std::move(request));
  if (!response || !response->ok()) co_return;
  auto facts = docker_client::decode_host_facts(response->body);
  if (!facts) co_return;
  reservations_.set_gpus(std::move(facts->gpus));
  NodeStatus& status = herd_.own_status();
  NodeStatus learnt = status;
  learnt.cpus = facts->cpus;
  learnt.memory_bytes = facts->memory_bytes;
  learnt.labels = std::move(facts->labels);
  learnt.facts.operating_system = std::move(facts->operating_system);
  learnt.facts.os_type = std::move(facts->os_type);
  learnt.facts.architecture = std::move(facts->architecture);
  learnt.facts.kernel_version = std::move(facts->kernel_version);
  learnt.facts.storage_driver = std::move(facts->storage_driver);
  if (learnt == status) co_return;
  status = std::move(learnt);
  herd_.bus.notify_all(std::string(topic_status), encode_status(status));
}

void DockerWatcher::apply(const TableChanges& changes) {
  if (changes.empty()) return;
  for (const auto& [id, names] : changes.put) {
    if (!herd_.directory.has(herd_.self(), id)) {
      herd_.note_new_container(herd_.self());
      herd_.log->info("container appeared id={} name={}", id.substr(0, 12),
                      names.empty() ? "" : names.front());
      herd_.bus.join(id);
    }
    herd_.put(herd_.self(), id, names);
  }
  for (const std::string& id : changes.removed) {
    herd_.log->info("container removed id={}", id.substr(0, 12));
    herd_.remove(herd_.self(), id);
    herd_.bus.leave(id);
    reservations_.removed(id);
    herd_.events.container_removed.emit(id);
  }
  for (const std::string& id : former_name_holders(herd_, changes)) touch(id);
  ContainersNotice notice;
  notice.put = changes.put;
  notice.removed = changes.removed;
  notice.sum = herd_.own_sum();
  herd_.bus.notify_all(std::string(topic_containers), encode_containers(notice));
}

std::string DockerWatcher::snapshot() const {
  ContainersNotice notice;
  notice.all = true;
  notice.put = table_.names();
  return encode_containers(notice);
}

void DockerWatcher::set_daemon_up() {
  NodeStatus& status = herd_.own_status();
  const docker_client::DaemonVersion version = docker_.version();
  if (status.daemon_up && status.docker_version == version.version &&
      status.docker_api_version == version.api_version &&
      status.newest_api_version == version.newest_api_version) {
    return;
  }
  if (!status.daemon_up) herd_.tasks.spawn("docker facts", learn_facts());
  status.daemon_up = true;
  status.daemon_error.clear();
  status.docker_version = version.version;
  status.docker_api_version = version.api_version;
  status.newest_api_version = version.newest_api_version;
  herd_.log->info("daemon up version={} api={} containers={}", version.version, version.api_version,
                  table_.size());
  herd_.bus.notify_all(std::string(topic_status), encode_status(status));
}

void DockerWatcher::set_daemon_down(const std::string& why) {
  NodeStatus& status = herd_.own_status();
  const bool was_up = status.daemon_up;
  if (!was_up && status.daemon_error == why) return;
  status.daemon_up = false;
  status.daemon_error = why;
  herd_.log->warn("daemon down error={}", why);
  // Its containers stay in the directory, so that a request for one is told which host is in
  // trouble.
  herd_.bus.notify_all(std::string(topic_status), encode_status(status));
}

}  // namespace dockherd::agent
