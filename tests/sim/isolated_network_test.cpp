// Runs the simulation in a network namespace of its own. Agents announce their host's routes and
// probe ports with real sockets. On the machine's network, those probes would leave the machine,
// and a new route would change the history of a seed.
#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>

namespace dockherd::sim {

namespace {

/// Every packet is dropped, so that a probe ends at its deadline in virtual time.
constexpr const char* route_to_nowhere =
    "set -e; PATH=$PATH:/usr/sbin:/sbin; ip link add nowhere arp off type veth peer name sink;"
    "ip address add 192.0.2.1/32 dev nowhere; ip link set nowhere up; ip link set sink up;"
    "ip route add default dev nowhere";

class IsolatedNetwork : public testing::Environment {
 public:
  void SetUp() override {
    if (const uid_t user = ::geteuid(); user != 0) {
      ASSERT_EQ(::unshare(CLONE_NEWUSER), 0) << "it needs root or user namespaces";
      std::ofstream("/proc/self/uid_map") << "0 " << user << " 1";
    }
    ASSERT_EQ(::unshare(CLONE_NEWNET), 0);
    // NOLINTNEXTLINE(bugprone-command-processor): the command is fixed.
    ASSERT_EQ(std::system(route_to_nowhere), 0);
  }
};

const auto* const isolated_network = testing::AddGlobalTestEnvironment(new IsolatedNetwork);

}  // namespace

}  // namespace dockherd::sim
