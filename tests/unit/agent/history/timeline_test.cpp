#include <gmock/gmock.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <fstream>

#include "agent/history/change_text.hpp"
#include "agent/history/event_table.hpp"
#include "tests/unit/agent/history/history_file.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;

class TimelineFile : public HistoryFile {
 protected:
  static model::TimelineEvent event_at(std::int64_t time, const char* kind,
                                       const char* owner = "") {
    model::TimelineEvent event;
    event.id = std::to_string(time);
    event.time = time;
    event.kind = kind;
    event.owner = owner;
    return event;
  }
  std::vector<std::int64_t> times(const TimelineQuery& query = {}) {
    std::vector<std::int64_t> found;
    for (const auto events = read_events(file, query); const auto& event : events.value())
      found.push_back(event.time);
    return found;
  }
};

TEST_F(TimelineFile, has_each_event_once_and_a_limit_for_each_kind) {
  ASSERT_TRUE(add_events(file, {event_at(1, "release", "ann"), event_at(2, "change")}, 2));
  ASSERT_TRUE(
      add_events(file, {event_at(3, "change"), event_at(4, "change"), event_at(4, "change")}, 2));
  EXPECT_THAT(times(), ElementsAre(4, 3, 1));
  TimelineQuery query;
  query.operator_name = "ann";
  EXPECT_THAT(times(query), ElementsAre(1));
}

TEST_F(TimelineFile, starts_again_when_it_is_damaged_or_deleted) {
  file.close();
  std::ofstream(path) << std::string(10'000, 'x');
  {
    asio::io_context io;
    HistoryDatabase history(io.get_executor(), path, null_logger());
    const auto write = [&](std::int64_t time) {
      HistoryDatabase::Work<void> work = [time](SqliteConnection& opened) {
        return add_events(opened, {event_at(time, "change")});
      };
      auto done = asio::co_spawn(io, history.write(std::move(work)), asio::use_future);
      io.restart();
      io.run();
      done.get();
    };
    write(1);
    EXPECT_TRUE(std::filesystem::remove(path));
    write(2);
  }
  ASSERT_TRUE(open_history(file, path));
  EXPECT_THAT(times(), ElementsAre(2));
}

TEST(ChangeText, names_what_a_user_has_done_and_leaves_out_its_steps) {
  const auto text_of = [](const char* action) {
    http_api::AuditEntry entry;
    entry.action = action;
    entry.container = "web";
    entry.name = "rows";
    const auto change = change_in(entry);
    return change ? change->text() : "";
  };
  const std::pair<const char*, const char*> cases[] = {
      {"POST /v1.43/containers/host2/db/stop", "stop container host2/db"},
      {"POST /containers/create", "create container web"},
      {"POST /containers/db/exec", "exec in container db"},
      {"POST /volumes/create", "create volume rows"},
      {"DELETE /images/shop/web:1", "remove image shop/web:1"},
      {"DELETE /projects/shop/releases", "remove project shop"},
      {"POST /images/prune", "prune images"},
      {"DELETE /networks/4f1c", "remove network rows"},
      {"change-settings", "change rows"},
      {"POST /services/abc/update", "update service abc"},
      {"create-raw-container", "create raw container web"},
      {"unregister", "cordon host web"},
      {"POST /containers/db/attach", ""},
      {"POST /exec/1/start", ""},
      {"POST /projects/shop/releases", ""},
      {"POST /swarm/lookup", ""},
      {"POST /", ""},
      {"deploy", ""}};
  for (const auto& [action, text] : cases) EXPECT_EQ(text_of(action), text) << action;
}

}  // namespace
}  // namespace dockherd::agent
