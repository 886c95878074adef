#include "agent/state/peer_watcher.hpp"

#include <algorithm>
#include <memory>

#include <functional>
#include "agent/state/notice_codec.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds sum_interval{20};
/// For this long no second request is sent: the answer to the first may be on its way.
constexpr std::chrono::seconds ask_again_after{2};
/// The tunnel may cross the Internet, where short outages are common. `docker exec`, logs and
/// copies outlast those.
constexpr std::chrono::seconds tunnel_stream_patience{9};

/// An agent that has restarted or returned is there again under the same address.
void release_address(Herd& herd, const std::string& address) {
  const bool is_used = std::ranges::any_of(
      herd.nodes.nodes(), [&](const auto& entry) { return entry.second.called_at() == address; });
  if (!address.empty() && !is_used) herd.events.address_unused.emit(address);
}

asio::awaitable<void> release_address_later(Herd& herd, std::string address) {
  co_await herd.clock.sleep_for(tunnel_stream_patience);
  release_address(herd, address);
}

}  // namespace

PeerWatcher::PeerWatcher(Herd& herd, const DockerWatcher& own_containers)
    : herd_(herd), own_containers_(own_containers) {
  herd.events.on_notice(topic_status, std::bind_front(&PeerWatcher::take_status, this));
  herd.events.on_notice(topic_containers, std::bind_front(&PeerWatcher::take_containers, this));
  herd.events.on_notice(topic_sum, std::bind_front(&PeerWatcher::take_sum, this));
  herd.events.on_notice(topic_forgotten, [this](const NodeId&, const std::string& body) {
    return forget_host(body);
  });
  herd.events.on_notice(topic_resend, [this](const NodeId& from, const std::string&) {
    tell_everything(from);
    return Result<void>();
  });
}

void PeerWatcher::start() {
  herd_.tasks.spawn("sums", tell_sums());
}

asio::awaitable<void> PeerWatcher::tell_sums() {
  for (;;) {
    co_await herd_.clock.sleep_for(sum_interval);
    const auto& nodes = herd_.nodes.nodes();
    auto next = nodes.upper_bound(sum_told_to_);
    if (next == nodes.end()) next = nodes.begin();
    if (next->first == herd_.self() && ++next == nodes.end()) next = nodes.begin();
    sum_told_to_ = next->first;
    herd_.bus.notify(sum_told_to_, std::string(topic_sum), quote_json(herd_.own_sum()));
    herd_.events.checksums_due.emit(sum_told_to_);
  }
}

void PeerWatcher::on_peer_joined(const bus::PeerInfo& peer) {
  if (!peer.is_agent) return;
  if (peer.name == herd_.settings.hostname) {
    herd_.log->warn("another agent has this hostname too host={} endpoint={}", loggable(peer.name),
                    peer.endpoint);
  }
  // Until its status arrives the host is known by name, but gets no containers.
  NodeStatus status;
  status.hostname = peer.name;
  status.daemon_error = "its status has not arrived yet";
  const auto http = peer.headers.find(std::string(bus::header_http));
  if (http != peer.headers.end()) status.address = http->second;
  const auto agents = peer.headers.find(std::string(bus::header_agents));
  if (agents != peer.headers.end()) status.agents_address = agents->second;
  herd_.events.node_changed.emit("join", peer.id, status);
  herd_.nodes.put(peer.id, std::move(status));
  told_.erase(peer.id);
  tell_everything(peer.id);
  herd_.events.peer_joined.emit(peer.id);
}

void PeerWatcher::on_session_renewed(const bus::PeerInfo& peer) {
  if (!peer.is_agent) return;
  tell_everything(peer.id);
  herd_.events.session_renewed.emit(peer.id);
}

void PeerWatcher::tell_everything(const NodeId& to) {
  herd_.bus.notify(to, std::string(topic_status), encode_status(herd_.own_status()));
  herd_.bus.notify(to, std::string(topic_containers), own_containers_.snapshot());
  ++herd_.returns;
  herd_.events.peer_needs_state.emit(to);
}

void PeerWatcher::on_peer_lost(const bus::PeerInfo& peer, const std::string& reason) {
  if (!peer.is_agent) return;
  auto containers = std::make_shared<const ContainerDirectory>(herd_.directory.take_node(peer.id));
  told_.erase(peer.id);
  const NodeStatus* known = herd_.nodes.find(peer.id);
  const NodeStatus status = known == nullptr ? NodeStatus() : *known;
  const std::string& address = status.called_at();
  const bool said_goodbye = reason == bus::reason_goodbye;
  herd_.nodes.remove(peer.id, said_goodbye ? std::nullopt : std::optional(reason),
                     herd_.clock.now(), std::move(containers));
  herd_.events.node_changed.emit(said_goodbye ? "leave" : "lost", peer.id, status);
  herd_.events.peer_departed.emit({peer.id, peer.name, said_goodbye});
  if (said_goodbye || !herd_.settings.is_meshed || herd_.settings.liveness.is_suspicion_configured)
    return release_address(herd_, address);
  herd_.tasks.spawn("streams of a lost host", release_address_later(herd_, address));
}

void PeerWatcher::on_notice(const NodeId& from, const std::string& topic, const std::string& body) {
  const auto handler = herd_.events.notice_handlers.find(topic);
  if (handler == herd_.events.notice_handlers.end()) return;
  const Result<void> taken = handler->second(from, body);
  if (!taken) {
    herd_.log->debug("notice not understood from={} topic={} error={}", from.short_hex(),
                     loggable(topic), loggable(taken.error().message, 256));
  }
}

Result<void> PeerWatcher::forget_host(const std::string& notice) {
  const std::string name = find_text(json_or_null(notice), "hostname");
  if (name.empty()) return Error(errc::bad_request, "a forgotten host needs a hostname");
  herd_.nodes.forget(name);
  bool was_awaited = false;
  herd_.events.host_forgotten.emit(name, was_awaited);
  return {};
}

Result<void> PeerWatcher::take_status(const NodeId& from, const std::string& text) {
  auto status = decode_status(text);
  if (!status) return status.error();
  const NodeStatus* known = herd_.nodes.find(from);
  if (known == nullptr || from == herd_.self()) {
    return Error(errc::bad_request, "a status from a node that is not a peer");
  }
  if (known->schedulable != status->schedulable) {
    herd_.log->info("a host is {} host={}", status->schedulable ? "uncordoned" : "cordoned",
                    loggable(status->hostname));
  }
  const bool is_linked_again =
      known->link_address != status->link_address || known->link_key != status->link_key;
  herd_.nodes.put(from, std::move(*status));
  if (is_linked_again) herd_.events.peer_link_changed.emit();
  told_[from].status = text;
  return {};
}

Result<void> PeerWatcher::take_sum(const NodeId& from, const std::string& text) {
  const auto sum = parse_json(text);
  if (!sum) return sum.error();
  if (!sum->is_string()) return Error(errc::bad_request, "a sum must be a string");
  compare(from, sum->get<std::string>());
  return {};
}

void PeerWatcher::compare(const NodeId& from, const std::string& sum) {
  if (herd_.nodes.find(from) == nullptr || from == herd_.self()) return;
  Told& told = told_[from];
  if (sum == view_sum(herd_.directory.sum(from), told.status)) return;
  if (told.asked && herd_.clock.now() - *told.asked < ask_again_after) return;
  told.asked = herd_.clock.now();
  herd_.log->warn("the view of a host is out of sync, requesting it again host={}",
                  loggable(herd_.hostname_of(from)));
  herd_.bus.notify(from, std::string(topic_resend), "{}");
}

Result<void> PeerWatcher::take_containers(const NodeId& from, const std::string& text) {
  if (herd_.nodes.find(from) == nullptr || from == herd_.self()) {
    return Error(errc::bad_request, "containers of a node that is not a peer");
  }
  auto notice = decode_containers(text);
  if (!notice) return notice.error();
  if (notice->all) herd_.directory.remove_node(from);
  for (const auto& [id, names] : notice->put) {
    if (!herd_.directory.has(from, id)) herd_.note_new_container(from);
    herd_.put(from, id, names);
  }
  for (const std::string& id : notice->removed) herd_.remove(from, id);
  if (notice->sum) compare(from, *notice->sum);
  return {};
}

}  // namespace dockherd::agent
