#include "engine_api/containers/owner_inspection.hpp"

#include "tests/unit/engine_api/herd_on_loopback.hpp"

namespace dockherd::engine_api {
namespace {

constexpr const char* container = "c1";

class OwnerInspectionTest : public HerdOnLoopback {
 protected:
  asio::awaitable<std::optional<docker_client::DockerResponse>> ask(TimePoint deadline) {
    trust::Principal caller;
    co_return co_await service->owner_inspection().ask(container, std::move(caller), deadline);
  }
};

TEST_F(OwnerInspectionTest, is_what_the_other_host_says) {
  with_hosts({"h1", "h2"}, [&]() -> asio::awaitable<void> {
    herd.put_container(container, "web", "h2");
    host("h2").answer("GET /containers/c1/json", 200, R"({"Id":"c1"})");
    const auto answer = co_await ask(clock.now() + std::chrono::seconds(30));
    EXPECT_EQ(answer ? answer->body : "none", R"({"Id":"c1"})");
    EXPECT_EQ(host("h2").seen.back().node, herd.node("h2").view.id);
    EXPECT_TRUE(host("h1").seen.empty());
  });
}

TEST_F(OwnerInspectionTest, leaves_all_else_to_the_actions_own_way) {
  with_hosts({"h1", "h2"}, [&]() -> asio::awaitable<void> {
    const auto unknown = co_await ask(clock.now() + std::chrono::seconds(30));
    EXPECT_FALSE(unknown.has_value());
    herd.put_container(container, "web", "h2");
    host("h2").answer("GET /containers/c1/json", 404, R"({"message":"No such container: c1"})");
    const auto gone = co_await ask(clock.now() + std::chrono::seconds(30));
    EXPECT_FALSE(gone.has_value());
    // A host that says nothing takes half of the time.
    host("h2").slowness = std::chrono::seconds(30);
    const TimePoint deadline = clock.now() + std::chrono::seconds(6);
    const auto silent = co_await ask(deadline);
    EXPECT_FALSE(silent.has_value());
    EXPECT_LT(clock.now(), deadline);
  });
}

}  // namespace
}  // namespace dockherd::engine_api
