#include "agent/controllers/traffic/host_availability.hpp"

#include <algorithm>

#include "agent/state/notice_codec.hpp"
#include "agent/store/split_guard.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds availability_interval{500};

}  // namespace

HostAvailability::HostAvailability(Herd& herd, const NodePorts& ports, const Store& store,
                                   const NetworkService& networks, IngressService& ingress,
                                   const HostSwitch& host_switch, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      networks_(networks),
      ingress_(ingress),
      host_switch_(host_switch),
      relay_(ports.relay),
      loop_(loop) {
  if (ports.relay == nullptr) return;
  loop.add("availability", [this] { return reconcile(); });
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    departed_.erase(peer.hostname);
    if (peer.said_goodbye) {
      departed_.insert(peer.hostname);
    } else if (!std::ranges::contains(unreached_, peer.hostname)) {
      unreached_.push_back(peer.hostname);
    }
  });
}

void HostAvailability::note_shutdown() {
  is_shutting_down_ = true;
  if (ingress_.has_ingress()) reconcile();
}

void HostAvailability::find_unreached_hosts() {
  unreached_.clear();
  is_on_larger_side(herd_, store_, unreached_);
  for (const LostNode& host : herd_.nodes.missing(herd_.listed_hosts, herd_.clock.now())) {
    if (!std::ranges::contains(unreached_, host.hostname)) unreached_.push_back(host.hostname);
  }
  std::erase_if(unreached_, [this](const std::string& host) { return has_said_goodbye(host); });
}

/// A failure of the ingress is not enough: HAProxy usually keeps serving what it knows, and the
/// same failure may be on all hosts.
asio::awaitable<Result<void>> HostAvailability::probe_proxy() {
  IngressTarget haproxy{"", "127.0.0.1", relay_->own_port(), ""};
  refuses_visitors_ = co_await relay_->is_refused_by(herd_.clock, std::move(haproxy));
  co_await herd_.clock.sleep_for(availability_interval);
  co_return Result<void>();
}

Duration HostAvailability::reconcile() {
  if (ingress_.failure().empty() || ingress_.plan().web.empty()) {
    refuses_visitors_ = false;
  } else {
    loop_.begin("proxy probe", probe_proxy());
  }
  NodeStatus& own = herd_.own_status();
  if (own.availability != Availability::available || !unreached_.empty()) find_unreached_hosts();
  const Availability next =
      rule_.next({.uptime = herd_.clock.now() - herd_.started,
                  .is_set_up = own.daemon_up && !herd_.may_be_off && !own.is_linking &&
                               (own.link_address.empty() ||
                                (networks_.has_tried_to_link() && ingress_.has_ingress())),
                  .is_leaving = is_shutting_down_ || host_switch_.is_off(),
                  .is_outnumbered = unreached_.size() > herd_.nodes.nodes().size(),
                  .refuses_visitors = refuses_visitors_});
  if (std::exchange(own.availability, next) == next) return availability_interval;
  if (ingress_.has_ingress())
    herd_.log->info("this host is {} for visitors",
                    next == Availability::available ? "available" : "unavailable");
  herd_.bus.notify_all(std::string(topic_status), encode_status(own));
  ingress_.wake();
  return availability_interval;
}

}  // namespace dockherd::agent
