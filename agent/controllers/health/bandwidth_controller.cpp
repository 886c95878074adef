#include "agent/controllers/health/bandwidth_controller.hpp"

namespace dockherd::agent {

namespace {

/// A firewall's reload removes the rules.
constexpr std::chrono::minutes rates_again_after{1};

}  // namespace

asio::awaitable<void> BandwidthKeeper::look(TimePoint now) {
  net::LimitRates wanted;
  for (const auto& [id, ward] : wards_.all()) {
    if (ward.care.kilobits == 0) continue;
    if (!ward.addresses.empty()) wanted.limits.push_back({ward.care.kilobits, ward.addresses});
    wards_.warn(id, "bandwidth", ward.runs ? failure_ : "");
  }
  if (wanted == asked_ && now < again_) co_return;
  asked_ = wanted;
  Result<LinkAnswer> done = Error(errc::not_sent, "this host has no dockherd-net");
  if (port_ != nullptr) done = co_await port_->ask(wanted);
  failure_ = done ? "" : "its limit does not hold: " + done.error().message;
  again_ = done && wanted.limits.empty() ? TimePoint::max() : now + rates_again_after;
}

}  // namespace dockherd::agent
