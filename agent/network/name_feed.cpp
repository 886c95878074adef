#include "agent/network/name_feed.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds between_updates{1}, longest_wait_for_names{2};
constexpr std::chrono::milliseconds after_first_failure{50}, names_look{2};

}  // namespace

void NameFeed::start(NamesPort& server) {
  herd_.tasks.spawn("name feed", run(server));
}

void NameFeed::declare(const std::string& service, DeclaredNames names) {
  DeclaredNames& known = declared_[service];
  has_new_declarations_ |= known != names;
  known = std::move(names);
  if (known.empty()) declared_.erase(service);
}

NamesUpdate NameFeed::next_update() {
  NamesUpdate update;
  update.is_first = !std::exchange(told_.is_first, true);
  if (std::exchange(has_new_declarations_, false) || update.is_first) {
    update.declared.emplace();
    for (const auto& [service, names] : declared_)
      update.declared->insert(names.begin(), names.end());
  }
  if (linker_.has_read()) {
    std::vector<NamedNetwork> networks;
    for (const OwnNetwork& each : linker_.own()) {
      if (each.has_gateway)
        networks.push_back({each.id, each.name, each.vni, each.gateway, each.subnet});
    }
    if (told_.networks != networks) update.networks = told_.networks = std::move(networks);
    if (told_.askers != endpoints_.askers()) update.askers = told_.askers = endpoints_.askers();
  }
  for (const auto& [id, status] : herd_.nodes.nodes()) {
    // Until its daemon has answered, a host's last agent knew more about it.
    if (status.daemon_up && (id != herd_.self() || linker_.has_read()))
      told_hosts_[id].hostname = status.hostname;
  }
  std::string replaced;
  for (const std::string& container : directory_.replaced()) replaced += container.substr(0, 12);
  for (auto& [id, told] : told_hosts_) {
    const NodeStatus* const status = herd_.nodes.find(id);
    const bool is_gone = !directory_.has(id) && status == nullptr;
    const bool is_away = directory_.is_away(id) || herd_.silent_hosts.contains(id) ||
                         (status != nullptr && !status->daemon_up);
    std::string sum = directory_.sum(id) + replaced;
    if (!is_gone && told.sum == sum && told.is_away == is_away) continue;
    told.sum = std::move(sum);
    told.is_away = is_away;
    NetworksNotice names = directory_.snapshot(id);
    std::erase_if(names.endpoints, [this](const Endpoint& each) {
      return directory_.replaced().contains(each.container);
    });
    update.hosts[id] = {told.hostname, told.is_away, is_gone, std::move(names)};
  }
  for (const auto& [id, names] : update.hosts)
    if (names.is_gone) told_hosts_.erase(id);
  return update;
}

/// A proxy that replaces itself breaks the connection once, which is no failure.
asio::awaitable<void> NameFeed::run(NamesPort& server) {
  for (int failures = 0;;) {
    const std::uint64_t flushes = flushes_asked_;
    NamesUpdate update = next_update();
    update.waits_for_rules = flushes != flushes_done_;
    auto gateways = co_await server.tell(std::move(update));
    failures = gateways ? 0 : failures + 1;
    if (gateways) {
      gateways_ = std::move(*gateways);
      answered_for_.clear();
      for (const NamedNetwork& each : told_.networks.value_or(std::vector<NamedNetwork>()))
        answered_for_.insert(each.id);
      failure_.clear();
      flushes_done_ = flushes;
    } else {
      told_ = {};
      for (auto& [id, told] : told_hosts_) told.sum.clear();
    }
    if (failures == 3) {
      failure_ = gateways.error().message;
      herd_.log->warn("names of other hosts are not served error={}", loggable(failure_, 256));
    }
    co_await wakeup_.wait(herd_.clock,
                          failures == 1 ? Duration(after_first_failure) : between_updates);
  }
}

asio::awaitable<bool> NameFeed::flush(TimePoint deadline) {
  if (linker_.own().empty()) co_return true;
  const std::uint64_t asked = ++flushes_asked_;
  wake();
  while (flushes_done_ < asked && failure_.empty() && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(names_look);
  co_return flushes_done_ >= asked;
}

asio::awaitable<bool> NameFeed::serves(OwnNetwork network) {
  if (!network.has_gateway) co_return false;
  const TimePoint deadline = herd_.clock.now() + longest_wait_for_names;
  while (!answered_for_.contains(network.id) && failure_.empty() && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(names_look);
  // A container keeps its name servers for good, and the proxy may be back in a moment.
  co_return gateways_.contains(network.gateway) || !answered_for_.contains(network.id);
}

}  // namespace dockherd::agent
