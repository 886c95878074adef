#include "tests/unit/herd_api/herd_api_on_loopback.hpp"

#include "herd_api/herd_routes.hpp"

namespace dockherd::herd_api {

using HerdServiceTest = HerdApiOnLoopback;

bool has(const std::string& text, std::string_view part) {
  return text.contains(part);
}

TEST_F(HerdServiceTest, an_agent_whose_daemon_is_down_lives_and_is_not_ready) {
  herd.node("h1").daemon_up = false;
  start();
  EXPECT_TRUE(has(get("/livez"), "200 OK"));
  const std::string refused = get("/readyz");
  EXPECT_TRUE(has(refused, " 503 ")) << refused;
  EXPECT_TRUE(has(refused, R"({"checks":{"docker":"down"},"ready":false})")) << refused;
  run([this] { herd.node("h1").daemon_up = true; });
  EXPECT_TRUE(has(get("/readyz"), " 200 "));
}

TEST_F(HerdServiceTest, head_is_as_get_without_the_body) {
  start();
  const std::string answer = get("/readyz", "HEAD");
  EXPECT_TRUE(has(answer, " 200 ")) << answer;
  EXPECT_TRUE(answer.ends_with("\r\n\r\n")) << answer;
}

TEST_F(HerdServiceTest, another_method_is_refused_with_those_that_are_taken) {
  start();
  const std::string answer = get("/readyz", "DELETE");
  EXPECT_TRUE(has(answer, " 405 ")) << answer;
  EXPECT_TRUE(has(answer, "Allow: GET, HEAD\r\n")) << answer;
}

TEST_F(HerdServiceTest, what_is_not_ours_is_dockers) {
  start();
  for (const char* target : {"/info", "/v1.41/livez", "/livezz"}) {
    EXPECT_TRUE(has(get(target), "docker's")) << target;
  }
}

}  // namespace dockherd::herd_api
