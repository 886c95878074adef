// A process that has hardly any descriptors left.
#include "http/descriptors.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <spdlog/sinks/ostream_sink.h>
#include <sys/resource.h>
#include <unistd.h>

#include <sstream>

#include "tests/unit/http_api/loopback.hpp"

namespace dockherd::http_api {
namespace {

using ::testing::EndsWith;

constexpr rlim_t most_open = 256;

class FewDescriptors : public Loopback {
 public:
  ~FewDescriptors() override {
    give_back();
    ::setrlimit(RLIMIT_NOFILE, &before_);
  }

 protected:
  FewDescriptors() {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    rlimit low = before_;
    low.rlim_cur = most_open;
    ::setrlimit(RLIMIT_NOFILE, &low);
    log = std::make_shared<spdlog::logger>("test",
                                           std::make_shared<spdlog::sinks::ostream_sink_mt>(said));
  }

  void take(http::DescriptorUse use) {
    while (http::has_descriptor_for(use))
      taken_.push_back(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  }
  void give_back() {
    for (const int each : taken_) ::close(each);
    taken_.clear();
  }

  std::ostringstream said;

 private:
  rlimit before_{};
  std::vector<int> taken_;
};

TEST_F(FewDescriptors, clients_wait_for_the_last_ones_are_kept_for_others) {
  start();
  Client known = connect();
  known.ask(post("{}"));
  take(http::DescriptorUse::client);
  std::vector<Client> waiting;
  waiting.reserve(5);
  for (int i = 0; i < 5; ++i) waiting.push_back(connect());
  // Longer than the server takes to try again.
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  EXPECT_LE(connections(), 2u);  // One may have been waited for before.
  EXPECT_TRUE(http::has_descriptor_for(http::DescriptorUse::upstream));
  EXPECT_THAT(known.ask(post("{}")), EndsWith("{\"echo\":2}"));
  give_back();
  for (Client& one : waiting) EXPECT_THAT(one.ask(post("{}")), EndsWith("{\"echo\":2}"));
  stop();
  const std::string text = said.str();
  const auto first = text.find("no more connections are taken");
  EXPECT_NE(text.npos, first);
  EXPECT_EQ(text.npos, text.find("no more connections are taken", first + 1));
}

TEST_F(FewDescriptors, upstreams_leave_some_to_the_bus) {
  take(http::DescriptorUse::upstream);
  EXPECT_FALSE(http::has_descriptor_for(http::DescriptorUse::client));
  const int another = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  EXPECT_GE(another, 0);
  EXPECT_LT(another, static_cast<int>(most_open) - 16);
  ::close(another);
}

}  // namespace
}  // namespace dockherd::http_api
