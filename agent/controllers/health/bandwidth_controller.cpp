#include "agent/controllers/health/bandwidth_controller.hpp"

namespace dockherd::agent {

namespace {

/// A firewall's reload removes the rules.
constexpr std::chrono::minutes rates_again_after{1};

}  // namespace

BandwidthController::BandwidthController(Herd& herd, MonitoredContainers& monitored, LinkPort* port,
                                         ControlLoop& loop)
    : herd_(herd), monitored_(monitored), port_(port), loop_(loop) {
  loop.add_for_host("bandwidth", std::chrono::seconds(1), [this] { reconcile(); });
}

void BandwidthController::reconcile() {
  net::LimitRates wanted;
  for (const auto& [id, container] : monitored_.all()) {
    if (container.policy.kilobits == 0) continue;
    if (!container.addresses.empty())
      wanted.limits.push_back({container.policy.kilobits, container.addresses});
    monitored_.warn(id, fault_kinds::bandwidth, container.runs ? failure_ : "");
  }
  if (wanted != asked_ || herd_.clock.now() >= again_)
    loop_.begin("bandwidth", apply(std::move(wanted)));
}

asio::awaitable<Result<void>> BandwidthController::apply(net::LimitRates wanted) {
  asked_ = wanted;
  Result<LinkAnswer> done = Error(errc::not_sent, "this host has no dockherd-net");
  if (port_ != nullptr) done = co_await port_->ask(wanted);
  failure_ = done ? "" : "its limit is not enforced: " + done.error().message;
  again_ = done && wanted.limits.empty() ? TimePoint::max() : herd_.clock.now() + rates_again_after;
  co_return Result<void>();
}

}  // namespace dockherd::agent
