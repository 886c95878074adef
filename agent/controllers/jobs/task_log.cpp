#include "agent/controllers/jobs/task_log.hpp"

#include "base/quantity.hpp"

namespace dockherd::agent {

std::int64_t log_size_of(const Job& job) {
  const std::string size = text_at(job.container, {"Labels", log_size_label});
  return size == "all" ? 0 : bytes_of(size).value_or(usual_log_size);
}

json log_config_of(const Job& job) {
  const std::int64_t size = log_size_of(job);
  // A size is given in any case: without one the daemon's own default would count. Its units are
  // decimal.
  const std::string limit = size == 0 ? "1000000g" : std::to_string((size + 999) / 1000) + "k";
  return {{"Type", "json-file"}, {"Config", {{"max-size", limit}, {"max-file", "2"}}}};
}

std::int64_t size_at_daemon(std::string_view log) {
  // {"log":"","stream":"stdout","time":"2006-01-02T15:04:05.999999999Z"} and a line end.
  constexpr std::int64_t bytes_around_a_line = 69;
  std::int64_t size = 0;
  for (const char letter : log) {
    const auto byte = static_cast<unsigned char>(letter);
    if (letter == '\n') size += bytes_around_a_line;
    if (std::string_view("\n\r\t\"\\").contains(letter)) {
      size += 2;
    } else if (byte < ' ' || letter == '<' || letter == '>' || letter == '&') {
      size += 6;
    } else {
      // 0xef begins the replacement character, which the daemon has written as six bytes.
      size += byte == 0xef ? 4 : 1;
    }
  }
  return size;
}

bool may_be_cut(const Job& job, std::int64_t bytes_at_daemon) {
  const std::int64_t size = log_size_of(job);
  // Long lines are split, and each piece has an object of its own.
  return size != 0 && bytes_at_daemon >= size - size / 50;
}

}  // namespace dockherd::agent
