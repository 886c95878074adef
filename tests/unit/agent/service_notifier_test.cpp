// What systemd reads at its socket. The socket is real, the clock is not.
#include "agent/service_notifier.hpp"

#include <gmock/gmock.h>
#include <spdlog/sinks/ostream_sink.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>

#include "tests/fakes/virtual_clock.hpp"

namespace dockherd::agent {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class ServiceNotifierTest : public testing::Test {
 public:
  ~ServiceNotifierTest() override {
    if (notifier) loop.run(notifier->stop());
    std::filesystem::remove(path);
  }

 protected:
  using Protocol = asio::local::datagram_protocol;

  ServiceNotifierTest() { state.daemon_listed = true; }

  /// `socket` as $NOTIFY_SOCKET has it.
  void listen(const std::string& socket) {
    std::string name = socket;
    if (name.front() == '@') name.front() = '\0';
    receiver.open(Protocol());
    receiver.bind(Protocol::endpoint(name));
    receiver.non_blocking(true);
  }
  void start(const std::string& socket, std::chrono::microseconds watchdog = 0us) {
    ServiceSupervisor supervisor;
    supervisor.socket = socket;
    supervisor.watchdog = watchdog;
    notifier.emplace(loop.executor(), loop.clock, supervisor, log);
    notifier->start([this] { return state; });
  }
  /// Each datagram since the last look.
  std::vector<std::string> told() {
    std::vector<std::string> datagrams;
    std::array<char, 4096> buffer{};
    boost::system::error_code failure;
    while (true) {
      const std::size_t size = receiver.receive(asio::buffer(buffer), 0, failure);
      if (failure) return datagrams;
      datagrams.emplace_back(buffer.data(), size);
    }
  }

  std::string path = std::filesystem::temp_directory_path() /
                     ("dockherd-notify-" + std::to_string(::getpid()) + ".sock");
  fakes::VirtualLoop loop;
  asio::io_context real;
  Protocol::socket receiver{real};
  std::ostringstream said;
  Logger log = std::make_shared<spdlog::logger>(
      "test", std::make_shared<spdlog::sinks::ostream_sink_st>(said));
  ServiceState state;
  std::optional<ServiceNotifier> notifier;
};

TEST_F(ServiceNotifierTest, it_is_ready_when_the_daemon_was_listed_and_says_what_it_has) {
  listen(path);
  state.daemon_listed = false;
  start(path);
  loop.run_for(2s);
  EXPECT_THAT(told(), ElementsAre("STATUS=1 host, asking the Docker daemon here"));
  state.daemon_listed = true;
  state.containers = 12;
  loop.run_for(200ms);
  EXPECT_THAT(told(), ElementsAre("STATUS=1 host, 12 containers here", "READY=1"));
  loop.run_for(60s);
  EXPECT_THAT(told(), IsEmpty());
  state.hosts = 3;
  loop.run_for(10s);
  EXPECT_THAT(told(), ElementsAre("STATUS=3 hosts, 12 containers here"));
}

TEST_F(ServiceNotifierTest, without_a_daemon_it_has_started_all_the_same_after_a_while) {
  listen(path);
  state.daemon_listed = false;
  state.daemon_error = "no such\nsocket";
  start(path);
  loop.run_for(4s);
  EXPECT_THAT(told(), ElementsAre(HasSubstr(R"(no Docker daemon here: "no such\nsocket")")));
  loop.run_for(2s);
  EXPECT_THAT(told(), ElementsAre("READY=1"));
}

TEST_F(ServiceNotifierTest, the_watchdog_hears_of_it_at_half_of_its_time_from_the_loop) {
  listen(path);
  start(path, 3s);
  loop.run_for(100ms);
  told();
  loop.run_for(6s);
  EXPECT_THAT(told(), ElementsAre("WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1"));
}

TEST_F(ServiceNotifierTest, a_reload_has_a_beginning_with_its_time_and_an_end) {
  listen(path);
  start(path);
  loop.run_for(7s);
  told();
  notifier->reload_begins();
  notifier->reload_ended();
  const auto now =
      std::chrono::duration_cast<std::chrono::microseconds>(loop.clock.now().time_since_epoch());
  EXPECT_THAT(told(),
              ElementsAre("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(now.count()), "READY=1"));
}

TEST_F(ServiceNotifierTest, a_reload_before_it_is_ready_does_not_make_it_so) {
  listen(path);
  state.daemon_listed = false;
  start(path);
  loop.run_for(1s);
  told();
  notifier->reload_begins();
  notifier->reload_ended();
  EXPECT_THAT(told(), IsEmpty());
}

TEST_F(ServiceNotifierTest, a_stop_is_told_and_ends_the_rest) {
  listen(path);
  start(path, 1s);
  loop.run_for(1s);
  told();
  loop.run(notifier->stop());
  notifier.reset();
  loop.run_for(10s);
  EXPECT_THAT(told(), ElementsAre("STOPPING=1"));
}

TEST_F(ServiceNotifierTest, a_socket_may_be_abstract) {
  const std::string name = "@dockherd-notify-" + std::to_string(::getpid());
  listen(name);
  start(name);
  loop.run_for(1s);
  EXPECT_THAT(told(), ElementsAre("STATUS=1 host, 0 containers here", "READY=1"));
}

TEST_F(ServiceNotifierTest, what_did_not_get_through_is_told_when_it_can_be) {
  start(path);
  loop.run_for(1s);
  listen(path);
  loop.run_for(1s);
  EXPECT_THAT(told(), ElementsAre("STATUS=1 host, 0 containers here", "READY=1"));
}

TEST_F(ServiceNotifierTest, a_path_that_leads_nowhere_is_said_once) {
  start("/" + std::string(200, 'x'));  // Longer than the address of a socket may be.
  loop.run_for(10s);
  EXPECT_THAT(said.str(), HasSubstr("too long"));
  EXPECT_EQ(said.str().find("cannot be notified"), said.str().rfind("cannot be notified"));
}

TEST(ServiceSupervisorTest, the_environment_says_who_wants_to_know_and_whose_the_watchdog_is) {
  ::setenv("NOTIFY_SOCKET", "@x", 1);
  ::setenv("WATCHDOG_USEC", "3000000", 1);
  ::unsetenv("WATCHDOG_PID");
  EXPECT_EQ(ServiceSupervisor::from_environment().socket, "@x");
  EXPECT_EQ(ServiceSupervisor::from_environment().watchdog, 3s);
  ::setenv("WATCHDOG_PID", "1", 1);
  EXPECT_EQ(ServiceSupervisor::from_environment().watchdog, 0s);
  ::setenv("WATCHDOG_PID", std::to_string(::getpid()).c_str(), 1);
  EXPECT_EQ(ServiceSupervisor::from_environment().watchdog, 3s);
  for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
  EXPECT_EQ(ServiceSupervisor::from_environment().socket, "");
}

}  // namespace
}  // namespace dockherd::agent
