#include "herd_api/console_query.hpp"

#include "base/json_fields.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::herd_api {

namespace {

constexpr std::int64_t largest_side = 10'000;
const std::vector<std::string_view> console_fields{"container", "cmd",  "tty",     "rows",
                                                   "columns",   "user", "workdir", "env"};

Result<std::int64_t> read_side(std::string_view name, std::string_view text) {
  const std::int64_t side = number_of<std::int64_t>(text).value_or(0);
  if (side < 1 || side > largest_side) {
    return bad_field(name, std::string(name) + " must be a whole number from 1 to " +
                               std::to_string(largest_side) + ", not \"" + shortened(text, 100) +
                               "\"");
  }
  return side;
}

Result<void> read_field(ConsoleQuery& console, TerminalSize& size, const std::string& name,
                        const std::string& value) {
  if (name == "container") {
    console.container = value;
  } else if (name == "cmd") {
    console.command.push_back(value);
  } else if (name == "env") {
    console.environment.push_back(value);
  } else if (name == "user") {
    console.user = value;
  } else if (name == "workdir") {
    console.directory = value;
  } else if (name == "tty") {
    if (value != "0" && value != "1") return bad_field(name, "tty must be 0 or 1");
    console.terminal = value == "1";
  } else if (name == "rows" || name == "columns") {
    const auto side = read_side(name, value);
    if (!side) return side.error();
    (name == "rows" ? size.rows : size.columns) = *side;
  } else {
    return bad_field(name, "unknown field \"" + shortened(name, 100) + "\"; it must be " +
                               suggest(name, console_fields));
  }
  return {};
}

}  // namespace

std::string ConsoleQuery::exec_body() const {
  json body{{"AttachStdin", true},
            {"AttachStdout", true},
            {"AttachStderr", true},
            {"Tty", terminal},
            {"Cmd", command}};
  if (!user.empty()) body["User"] = user;
  if (!directory.empty()) body["WorkingDir"] = directory;
  if (!environment.empty()) body["Env"] = environment;
  return dump_json(body);
}

Result<ConsoleQuery> read_console_query(const engine_api::Query& query) {
  ConsoleQuery console;
  TerminalSize size;
  for (const auto& [name, value] : query) {
    if (const auto read = read_field(console, size, name, value); !read) return read.error();
  }
  if (console.container.empty()) return bad_field("container", "container is missing");
  if (console.command.empty()) {
    return bad_field("cmd",
                     "cmd is missing: give it once for the program, and once for each argument");
  }
  if ((size.rows == 0) != (size.columns == 0)) {
    return bad_field(size.rows == 0 ? "rows" : "columns",
                     "rows and columns must be given together");
  }
  if (size.rows > 0) console.size = size;
  return console;
}

Result<ConsoleWord> read_console_word(const std::string& text) {
  const JsonReader reader(parse_json_strictly(text));
  reader.only({"resize", "end"});
  ConsoleWord word;
  reader.read("end", word.end);
  if (reader.has("resize")) {
    const JsonReader sides = reader.object("resize");
    sides.read("rows", word.resize.emplace().rows, 1, largest_side);
    sides.read("columns", word.resize->columns, 1, largest_side);
    for (const char* side : {"rows", "columns"})
      sides.expect(sides.has(side), side, "a whole number");
  }
  return reader.result(word);
}

}  // namespace dockherd::herd_api
