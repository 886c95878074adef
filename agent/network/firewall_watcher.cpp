#include "agent/network/firewall_watcher.hpp"

#include "base/split.hpp"
#include "programs/net/firewall_report.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds between_counts{5};
/// What the herd needs is tried again well within this time.
constexpr std::chrono::seconds drop_is_recent{30};

}  // namespace

void FirewallWatcher::start(LinkPort& links) {
  const NodeSettings& settings = herd_.settings;
  ports_.network_port = settings.network_port;
  ports_.ingress_port =
      settings.ingress_port == 0 ? config::NodeOptions().ingress_port : settings.ingress_port;
  ports_.agent_ports = settings.agent_ports;
  herd_.tasks.spawn("firewall", run(links));
}

asio::awaitable<void> FirewallWatcher::run(LinkPort& links) {
  for (;;) {
    const auto answer = co_await links.ask(net::NetRequest(ports_));
    if (answer) take(answer->words);
    co_await herd_.clock.sleep_for(between_counts);
  }
}

void FirewallWatcher::take(std::vector<std::string> words) {
  lacks_dockers_rules_ = std::erase(words, net::dockers_rules_are_gone) > 0;
  if (words.empty()) {  // The counters may have begun again.
    for (auto& [kind, dropped] : dropped_) dropped.packets = 0;
  }
  for (const std::string& word : words) {
    const auto [kind, value] = halves_of(word, '=');
    if (kind == "firewall") {
      program_ = value;
      continue;
    }
    Dropped& dropped = dropped_[std::string(kind)];
    const std::int64_t packets = digits_of(value);
    if (std::exchange(dropped.packets, packets) < packets) dropped.last = herd_.clock.now();
  }
}

json FirewallWatcher::report() const {
  std::vector<std::string> kinds;
  for (const auto& [kind, dropped] : dropped_) {
    if (herd_.clock.now() - dropped.last < drop_is_recent) kinds.push_back(kind);
  }
  if (kinds.empty() && !lacks_dockers_rules_) return nullptr;
  return {{"program", program_},
          {"drops", kinds},
          {"docker_rules_flushed", lacks_dockers_rules_},
          {"network_port", ports_.network_port},
          {"entry_port", ports_.ingress_port},
          {"agent_ports", ports_.agent_ports}};
}

}  // namespace dockherd::agent
