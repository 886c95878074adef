// What clients say to /herd/events and /herd/exec, and the frames in which a daemon sends output:
// parts between zero bytes, the first of which says how the last arrives.
#include <algorithm>

#include "base/json_reader.hpp"
#include "docker_client/output_frames.hpp"
#include "engine_api/events/event_log.hpp"
#include "engine_api/herd/event_query.hpp"
#include "herd_api/console_query.hpp"
#include "herd_api/feed_query.hpp"
#include "tests/fuzz/fuzz_target.hpp"
#include "trust/token_protocol.hpp"

namespace live_queries_fuzz {

namespace {

using namespace dockherd;

/// An id is written as it was read, and a reader goes on there.
void check_cursor(std::string_view text) {
  const auto cursor = engine_api::EventCursor::read(text);
  if (!cursor) return;
  const auto again = engine_api::EventCursor::read(cursor->id_of(text, 17));
  fuzz::require(again && again->time_nano == cursor->time_nano && again->behind == cursor->behind);
  for (const auto& [host, until] : cursor->behind) fuzz::require(cursor->told_of(host) == until);
}

/// A fault is said of a field by its name; "&=x" is one of none.
void check_fault(const Error& error, const engine_api::Query& query) {
  const bool unnamed = std::any_of(query.begin(), query.end(),
                                   [](const auto& field) { return field.first.empty(); });
  fuzz::require(!error.message.empty() && (unnamed || !error.field.empty()));
}

void check_feed(const engine_api::Query& query, std::string_view last, std::string_view accept) {
  const auto feed = herd_api::read_feed_query(query, last, accept);
  if (!feed) {
    check_fault(feed.error(), query);
    return;
  }
  // What hosts are asked is read as it was meant.
  const auto kept = engine_api::KeptQuery::read(engine_api::parse_query(feed->as_docker_query(7)));
  fuzz::require(kept.types.empty() == feed->types.empty());
  fuzz::require(kept.past == (feed->from ? 0u : 7u));
}

void check_console(const engine_api::Query& query) {
  const auto console = herd_api::read_console_query(query);
  if (!console) {
    check_fault(console.error(), query);
    return;
  }
  const auto body = parse_json(console->exec_body());
  fuzz::require(body && (*body)["Cmd"].size() == console->command.size());
  fuzz::require(body->count("Privileged") == 0);
}

/// However they are cut, the same comes out.
std::string output_of(const std::vector<std::string_view>& pieces) {
  docker_client::OutputFrames frames;
  std::string output;
  for (std::string_view piece : pieces) {
    while (const auto part = frames.next(piece)) {
      fuzz::require(!part->bytes.empty());
      output += part->bytes;
    }
    fuzz::require(piece.empty() || frames.broken());
  }
  return output;
}

}  // namespace

void run_input(const std::uint8_t* data, std::size_t size) {
  auto text = fuzz::text_of(data, size);
  const std::uint8_t seed = fuzz::take_byte(text);
  fuzz::require(output_of({text}) == output_of(fuzz::pieces_of(text, seed)));
  auto parts = fuzz::parts_of(text);
  parts.resize(4);
  const engine_api::Query query = engine_api::parse_query(parts[0]);
  check_cursor(parts[1]);
  check_feed(query, parts[1], parts[2]);
  check_console(query);
  const auto word = herd_api::read_console_word(std::string(parts[3]));
  if (word && word->resize) fuzz::require(word->resize->rows > 0 && word->resize->columns > 0);
  const auto token = trust::token_in_protocols(parts[2]);
  fuzz::require(token.find_first_of(", ") == token.npos);
}

const dockherd::fuzz::Target target("live_queries", run_input);

}  // namespace live_queries_fuzz
