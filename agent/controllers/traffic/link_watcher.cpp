#include "agent/controllers/traffic/link_watcher.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds link_check_interval{250};
/// Bounds the cost in a large herd. There the bus tells all hosts to probe one that has failed.
constexpr std::size_t links_checked_at_once = 4;
constexpr std::chrono::seconds unused_links_interval{2}, broken_links_interval{1}, relay_after{2},
    relay_again_after{60};

}  // namespace

LinkWatcher::LinkWatcher(Herd& herd, const NetworkService& networks, const IngressService& ingress,
                         LinkPort* links, ControlLoop& loop)
    : herd_(herd), networks_(networks), ingress_(ingress), links_(links), loop_(loop) {
  if (links != nullptr) loop.add("links", [this] { return reconcile(); });
}

Duration LinkWatcher::reconcile() {
  const bool carries_traffic = herd_.settings.is_meshed || networks_.has_linked() ||
                               (ingress_.has_ingress() && !ingress_.plan().empty());
  if (!carries_traffic && herd_.silent_hosts.empty()) return unused_links_interval;
  const TimePoint now = herd_.clock.now();
  // After this process has stood still, it has yet to read the answers.
  const bool is_late = now - std::exchange(last_round_, now) >= link_check_interval * 3 / 2;
  has_skipped_round_ = is_late && !has_skipped_round_;
  if (!has_skipped_round_) find_silent_hosts();
  if (herd_.settings.is_meshed) relay_broken_links();
  check_next_links();
  return link_check_interval;
}

void LinkWatcher::check_next_links() {
  const auto& nodes = herd_.nodes.nodes();
  for (std::size_t count = 0; count < std::min(links_checked_at_once, nodes.size()); ++count) {
    const auto next = nodes.upper_bound(last_checked_);
    last_checked_ = (next == nodes.end() ? nodes.begin() : next)->first;
    herd_.bus.check_link(last_checked_);
  }
}

void LinkWatcher::find_silent_hosts() {
  std::set<NodeId> silent;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (herd_.bus.is_silent(node)) silent.insert(node);
    if (silent.contains(node) != herd_.silent_hosts.contains(node))
      herd_.log->info("a host {} host={}",
                      silent.contains(node) ? "does not answer, and is avoided" : "answers again",
                      loggable(status.hostname));
  }
  if (std::exchange(herd_.silent_hosts, silent) != silent) herd_.events.silent_hosts_changed.emit();
}

/// The other end does the same, as it hears nothing either. An older agent would not, and its
/// tunnel would refuse the relayed packets.
void LinkWatcher::relay_broken_links() {
  const TimePoint now = herd_.clock.now();
  std::erase_if(relay_at_,
                [this](const auto& each) { return !herd_.silent_hosts.contains(each.first); });
  if (now >= next_reading_) loop_.begin("broken links", read_broken_links());
  const bool has_relay = herd_.nodes.nodes().size() > herd_.silent_hosts.size() + 1;
  for (const NodeId& node : herd_.silent_hosts) {
    TimePoint& due = relay_at_.try_emplace(node, now + relay_after).first->second;
    if (!has_relay || now < due) continue;
    const std::optional<bus::PeerInfo> peer = herd_.bus.peer(node);
    if (!peer || !peer->is_unreachable || herd_.nodes.older_hosts().contains(peer->name)) continue;
    due = now + relay_again_after;
    loop_.begin("relay/" + peer->name, drop_session(peer->name));
  }
}

asio::awaitable<Result<void>> LinkWatcher::drop_session(std::string host) {
  net::NetRequest request =
      net::DropSession{asio::ip::make_address(config::tunnel_address_of(host))};
  const auto done = co_await links_->ask(std::move(request));
  herd_.log->warn("the link to a host is broken, trying a relay host={} error={}", loggable(host),
                  done ? "none" : loggable(done.error().message, 256));
  co_return co_await read_broken_links();
}

asio::awaitable<Result<void>> LinkWatcher::read_broken_links() {
  net::NetRequest request = net::ListBrokenLinks();
  const auto answer = co_await links_->ask(std::move(request));
  if (answer) herd_.broken_links = {answer->words.begin(), answer->words.end()};
  next_reading_ =
      herd_.broken_links.empty() ? TimePoint::max() : herd_.clock.now() + broken_links_interval;
  co_return Result<void>();
}

}  // namespace dockherd::agent
