// Networks over many hosts: that all are connected, also after a split, and what it costs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include <boost/asio/co_spawn.hpp>
#include "base/hex.hpp"
#include "base/log.hpp"
#include "engine_api/herd/herd_port.hpp"
#include "engine_api/networks/known_networks.hpp"
#include "engine_api/networks/network_span.hpp"
#include "tests/sim/host_programs.hpp"
#include "tests/sim/sim_host.hpp"

namespace dockherd::sim {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using testing::IsEmpty;

/// A herd whose daemons all have the same networks.
class NetworkedHerd {
 public:
  NetworkedHerd(std::size_t hosts, std::size_t networks) : network_(time_), links_(hosts) {
    LogSettings logging;
    logging.level = "off";
    configure_logging(logging).value();
    std::vector<std::string> names;
    names.reserve(hosts);
    for (std::size_t i = 0; i < hosts; ++i) names.push_back("host" + std::to_string(i + 1));
    for (std::size_t i = 0; i < networks; ++i) plan("net" + std::to_string(i), names);
    for (std::size_t i = 0; i < hosts; ++i) {
      hosts_.push_back(
          std::make_unique<SimHost>(time_, network_, static_cast<fakes::Host>(i + 1), 1'000 + i));
      SimHost& host = *hosts_.back();
      host.daemon().set_networks(networks_of(host.hostname()));
      host.change_ports = [this, i](agent::NodePorts& ports) { ports.links = &links_[i]; };
      host.change_settings = [i](agent::NodeSettings& settings) {
        settings.link_address = "10.1.0." + std::to_string(i + 1);
      };
      host.start_agent();
    }
  }

  /// Whether each host leads each network to so many others.
  bool is_connected(std::size_t others) const {
    return std::all_of(links_.begin(), links_.end(), [&](const KeptLinks& links) {
      return links.connected.size() == spans_.size() &&
             std::all_of(links.connected.begin(), links.connected.end(),
                         [&](const auto& bridge) { return bridge.second.others.size() == others; });
    });
  }
  bool wait_until_connected(std::size_t others, Duration limit) {
    return time_.run_until([&] { return is_connected(others); }, time_.now() + limit);
  }
  void split_in_halves() {
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      for (std::size_t j = 0; j < hosts_.size(); ++j) {
        if (i % 2 != j % 2) network_.cut(hosts_[i]->number(), hosts_[j]->number());
      }
    }
  }

  /// All hosts ask for the address at the same moment, each for a container of its own.
  std::size_t hosts_that_get(const std::string& address) {
    engine_api::HerdPort::Tickets given;
    std::size_t answered = 0;
    json endpoint{{"IPAMConfig", {{"IPv4Address", address}}}};
    for (const auto& host : hosts_) {
      SimProcess& process = host->process();
      asio::co_spawn(process.executor(),
                     process.node().docker_herd().claim_address("net0", endpoint, host->hostname()),
                     [&](const std::exception_ptr&, const auto& ticket) {
                       ++answered;
                       if (ticket) given.push_back(*ticket);
                     });
    }
    EXPECT_TRUE(
        time_.run_until([&] { return answered == hosts_.size(); }, time_.now() + minutes(1)));
    return given.size();
  }

  /// Null if the host does not get the address. It keeps it while the result lives.
  std::shared_ptr<void> claim(SimHost& host, const std::string& address) {
    std::optional<std::shared_ptr<void>> given;
    json endpoint{{"IPAMConfig", {{"IPv4Address", address}}}};
    SimProcess& process = host.process();
    asio::co_spawn(
        process.executor(),
        process.node().docker_herd().claim_address("net0", endpoint, host.hostname()),
        [&](const std::exception_ptr&, const auto& ticket) { given = ticket ? *ticket : nullptr; });
    EXPECT_TRUE(time_.run_until([&] { return given.has_value(); }, time_.now() + minutes(1)));
    return given.value_or(nullptr);
  }

  /// Bytes that the hosts have sent on average.
  double sent() const {
    double bytes = 0;
    for (const auto& host : hosts_) {
      bytes += static_cast<double>(network_.traffic(host->number()).bytes);
    }
    return bytes / static_cast<double>(hosts_.size());
  }
  SimHost& host(std::size_t index) { return *hosts_[index]; }
  fakes::VirtualTime& time() { return time_; }
  fakes::MemoryNetwork& network() { return network_; }
  const std::map<std::string, engine_api::NetworkSpan>& spans() const { return spans_; }

 private:
  void plan(const std::string& name, const std::vector<std::string>& hosts) {
    auto span = engine_api::plan_span({{"Name", name}}, hosts, taken_);
    ASSERT_TRUE(span) << span.error().message;
    const auto subnet = engine_api::parse_subnet(span->pools.at(0).at("Subnet").get<std::string>());
    taken_.push_back(subnet.value());
    span->vni = engine_api::choose_vni(name, 0, vnis_);
    vnis_.insert(span->vni);
    spans_.emplace(name, std::move(*span));
  }
  /// As the host's daemon lists them.
  std::string networks_of(const std::string& hostname) const {
    json list = json::array();
    for (const auto& [name, span] : spans_) {
      json network = engine_api::body_on_host({{"Name", name}}, span, hostname);
      network["Id"] = std::string(48, '0') + hex_of(span.vni);
      list.push_back(std::move(network));
    }
    return dump_json(list);
  }

  fakes::VirtualTime time_;
  fakes::MemoryNetwork network_;
  std::vector<engine_api::Subnet> taken_;
  std::set<std::uint32_t> vnis_;
  std::map<std::string, engine_api::NetworkSpan> spans_;
  std::vector<KeptLinks> links_;  // They outlive the agents.
  std::vector<std::unique_ptr<SimHost>> hosts_;
};

#ifdef __SANITIZE_ADDRESS__
constexpr std::size_t many_hosts = 10, many_networks = 20;
#else
constexpr std::size_t many_hosts = 50, many_networks = 100;
#endif

TEST(HerdWithNetworks, connects_a_hundred_of_them_on_fifty_hosts) {
  NetworkedHerd herd(many_hosts, many_networks);
  EXPECT_TRUE(herd.wait_until_connected(many_hosts - 1, seconds(60)));
  for (const auto& [name, span] : herd.spans()) {
    for (const auto& [host, range] : span.ranges) {
      for (const auto& [other, others_range] : span.ranges) {
        if (host != other) {
          EXPECT_FALSE(engine_api::overlap(range, others_range)) << host << " and " << other;
        }
      }
    }
  }
}

TEST(HerdWithNetworks, is_whole_again_after_a_split_in_which_agents_start_again) {
  NetworkedHerd herd(8, 5);
  ASSERT_TRUE(herd.wait_until_connected(7, seconds(60)));
  herd.split_in_halves();
  herd.time().run_for(minutes(5));
  EXPECT_TRUE(herd.is_connected(7)) << "hosts whose agents are away stay connected";
  herd.host(0).end_agent(Ending::killed);
  herd.host(0).start_agent();
  herd.time().run_for(minutes(5));
  herd.network().heal_all();
  EXPECT_TRUE(herd.wait_until_connected(7, minutes(5)));
}

TEST(HerdWithNetworks, has_one_arbiter_of_an_address_on_each_side_of_a_split) {
  NetworkedHerd herd(many_hosts, 2);
  ASSERT_TRUE(herd.wait_until_connected(many_hosts - 1, seconds(60)));
  EXPECT_EQ(herd.hosts_that_get("10.0.0.5"), 1u);
  herd.split_in_halves();
  herd.time().run_for(seconds(30));
  EXPECT_EQ(herd.hosts_that_get("10.0.0.6"), 2u);
  herd.network().heal_all();
  herd.time().run_for(seconds(60));
  EXPECT_EQ(herd.hosts_that_get("10.0.0.6"), 1u);
}

/// What a host sends until all is connected, beyond what it sends without networks.
double sent_for_networks(std::size_t hosts, std::size_t networks) {
  const auto sent = [hosts](std::size_t count) {
    NetworkedHerd herd(hosts, count);
    herd.time().run_for(seconds(60));
    EXPECT_TRUE(herd.is_connected(hosts - 1));
    return herd.sent();
  };
  return sent(networks) - sent(0);
}

TEST(HerdWithNetworks, costs_no_more_than_hosts_times_networks) {
  const double small = sent_for_networks(6, 10);
  EXPECT_LT(sent_for_networks(6, 40), 4.4 * small);
  EXPECT_LT(sent_for_networks(21, 10), 4.4 * small) << "four times as many others";
}

TEST(HerdWithNetworks, frees_the_addresses_that_a_lost_host_had_claimed) {
  NetworkedHerd herd(3, 1);
  ASSERT_TRUE(herd.wait_until_connected(2, seconds(60)));
  const std::string subnet = herd.spans().at("net0").pools.at(0).at("Subnet");
  // Each of the three agents is the arbiter of some of these addresses.
  std::map<std::string, std::shared_ptr<void>> claims;
  for (int last = 100; last < 109; ++last) {
    const std::string address = subnet.substr(0, subnet.rfind('.') + 1) + std::to_string(last);
    claims[address] = herd.claim(herd.host(0), address);
    ASSERT_NE(claims[address], nullptr) << address;
  }
  EXPECT_EQ(herd.claim(herd.host(1), claims.begin()->first), nullptr);

  herd.host(0).end_agent(Ending::power_off);
  herd.time().run_for(seconds(10));
  for (const auto& [address, claim] : claims)
    EXPECT_NE(herd.claim(herd.host(1), address), nullptr) << address;
}

}  // namespace
}  // namespace dockherd::sim
