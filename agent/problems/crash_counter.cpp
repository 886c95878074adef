#include "agent/problems/crash_counter.hpp"

#include "base/json_path.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

namespace {

constexpr int min_crashes_of_a_loop = 3;
/// An application often crashes a few times until its database answers.
constexpr std::chrono::seconds min_duration_of_a_loop{20};
constexpr std::chrono::minutes max_pause_of_a_loop{10};

}  // namespace

void CrashCounter::note(const docker_client::DockerEvent& event, TimePoint now) {
  if (event.action == "kill" || event.action == "stop") forget(event.id);
  if (event.action == "start" && series_.contains(event.id)) series_[event.id].is_running = true;
  if (event.action != "die") return;
  const json attributes = event.attributes;
  const std::string code = find_text(attributes, "exitCode");
  if (code == "0") return forget(event.id);
  Series& series = series_[event.id];
  if (now - series.last > max_pause_of_a_loop) series.crashes = 0;
  if (++series.crashes == 1) series.first = now;
  series.last = now;
  series.is_running = false;
  series.loop = {event.id, find_text(attributes, trust::owner_label), code};
}

void CrashCounter::resume(const CrashLoop& loop, bool is_running, TimePoint now) {
  series_[loop.container] = {loop, now - min_duration_of_a_loop, now, min_crashes_of_a_loop,
                             is_running};
}

std::vector<CrashLoop> CrashCounter::loops(TimePoint now) {
  std::erase_if(series_, [now](const auto& each) {
    return each.second.is_running && now - each.second.last > max_pause_of_a_loop;
  });
  std::vector<CrashLoop> found;
  for (const auto& [container, series] : series_) {
    if (series.crashes >= min_crashes_of_a_loop &&
        (series.is_running ? series.last : now) - series.first >= min_duration_of_a_loop)
      found.push_back(series.loop);
  }
  return found;
}

}  // namespace dockherd::agent
