#include "cli/output/time_text.hpp"

#include <chrono>
#include <ctime>

#include "base/durations.hpp"
#include "base/event_time.hpp"
#include "base/time_parts.hpp"

namespace dockherd::cli {

std::int64_t now_nano() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
}

std::optional<std::int64_t> read_timestamp(std::string_view text) {
  const std::string date(text);
  for (const char* format : {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M", "%Y-%m-%d"}) {
    std::tm fields{};
    const char* const end = ::strptime(date.c_str(), format, &fields);
    if (end == nullptr) continue;
    std::string_view rest(end);
    const auto fraction = take_fraction(rest);
    if (!fraction) return std::nullopt;
    if (rest.empty()) {
      fields.tm_isdst = -1;
      return std::mktime(&fields) * nanos_per_second + fraction->count();
    }
    const auto zone = take_zone(rest);
    if (!zone || !rest.empty()) return std::nullopt;
    const auto ahead = std::chrono::duration_cast<std::chrono::seconds>(*zone).count();
    return (::timegm(&fields) - ahead) * nanos_per_second + fraction->count();
  }
  return std::nullopt;
}

Result<std::int64_t> read_moment(std::string_view flag, const std::string& text,
                                 std::int64_t now_nano) {
  if (const auto seconds = read_event_time(text)) return *seconds;
  if (const auto ago = duration_of(text)) return now_nano - std::chrono::nanoseconds(*ago).count();
  if (const auto moment = read_timestamp(text)) return *moment;
  return Error(errc::bad_request, std::string(flag) +
                                      " must be a time such as 10m (ago), 1h30m, 2026-11-21T09:30 "
                                      "or 2026-11-21T09:30:00Z, not \"" +
                                      text + "\"");
}

std::string in_seconds(const std::string& text) {
  const auto duration = duration_of(text);
  if (!duration) return text;
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(*duration).count());
}

std::string local_time_text(std::int64_t nano) {
  const std::time_t seconds = nano / nanos_per_second;
  std::tm fields{};
  ::localtime_r(&seconds, &fields);
  char date[32];
  char zone[8];
  if (std::strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%S", &fields) == 0) return "";
  if (std::strftime(zone, sizeof zone, "%z", &fields) != 5) return "";
  const std::string thousandths = std::to_string(1000 + nano % nanos_per_second / 1'000'000);
  return std::string(date) + "." + thousandths.substr(1) + std::string(zone, 3) + ":" +
         std::string(zone + 3);
}

}  // namespace dockherd::cli
