#include "agent/runtime/replace/move_status.hpp"

#include <cmath>

namespace dockherd::agent {

namespace {

using Seconds = std::chrono::duration<double>;

constexpr std::uint64_t read_a_millisecond = 1'000'000, sent_a_millisecond = 100'000;

}  // namespace

json MoveStatus::row(TimePoint now) const {
  constexpr const char* states[] = {"planned", "waiting", "moving",  "undecided",
                                    "moved",   "updated", "current", "failed"};
  const bool moves = state == MoveState::moving;
  json left;
  if (moves && progress.bytes > 0 && progress.bytes < progress.total_bytes) {
    const double part = static_cast<double>(progress.total_bytes - progress.bytes) /
                        static_cast<double>(progress.bytes);
    left = std::ceil(Seconds(now - progress.copying_since).count() * part);
  }
  return {{"id", id},
          {"name", name},
          {"kind", is_volume ? "volume" : "container"},
          {"from", from},
          {"to", to},
          {"image", image},
          {"state", states[static_cast<std::size_t>(state)]},
          {"step", moves ? progress.step : ""},
          {"bytes", progress.bytes},
          {"total_bytes", std::max(progress.bytes, progress.total_bytes)},
          {"seconds_left", left},
          {"standstill_seconds", std::round(Seconds(progress.downtime).count() * 10) / 10},
          {"stops_because", stops_because},
          {"error", error},
          {"remark", remark}};
}

Duration estimate_downtime(std::uint64_t reread, std::uint64_t sent) {
  return std::chrono::seconds(1) +
         std::chrono::milliseconds(reread / read_a_millisecond + sent / sent_a_millisecond);
}

}  // namespace dockherd::agent
