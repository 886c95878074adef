#include "herd_api/volume_metrics.hpp"

#include <algorithm>

namespace dockherd::herd_api {

void add_volume_metrics(MetricsText& text, std::vector<VolumeFigures> volumes,
                        const std::string& only_of) {
  std::erase_if(volumes,
                [&only_of](const auto& each) { return !only_of.empty() && each.owner != only_of; });
  const auto for_standbys = [&](std::string_view name, MetricType type, std::string_view help,
                                auto value_of) {
    text.begin(name, type, help);
    for (const VolumeFigures& volume : volumes) {
      for (const VolumeFigures::Standby& each : volume.standbys) {
        if (const auto value = static_cast<double>(value_of(each)); value >= 0)
          text.add({{"volume", volume.name}, {"standby", each.host}}, value);
      }
    }
  };
  for_standbys("dockherd_standby_age_seconds", MetricType::gauge,
               "How old a standby's copy is: what a failover would lose.",
               [](const auto& each) { return each.age; });
  for_standbys("dockherd_standby_freeze_seconds", MetricType::gauge,
               "For how long the containers were frozen in the last round with changes.",
               [](const auto& each) { return each.frozen; });
  for_standbys("dockherd_standby_sent_bytes_total", MetricType::counter, "Bytes sent to a standby.",
               [](const auto& each) { return each.sent; });
  text.begin("dockherd_standbys_missing", MetricType::gauge,
             "Standby copies of a volume that are missing, incomplete or behind.");
  for (const VolumeFigures& each : volumes) {
    const auto current = std::ranges::count_if(each.standbys, &VolumeFigures::Standby::is_current);
    if (each.wanted_standbys > 0)
      text.add({{"volume", each.name}},
               static_cast<double>(std::max<std::int64_t>(each.wanted_standbys - current, 0)));
  }
  const auto for_backups = [&](std::string_view name, std::string_view help, auto member) {
    text.begin(name, MetricType::gauge, help);
    for (const VolumeFigures& each : volumes) {
      if (each.has_backups) text.add({{"volume", each.name}}, static_cast<double>(each.*member));
    }
  };
  for_backups("dockherd_backup_last_success_seconds",
              "Start of the last successful scheduled backup, in seconds since 1970.",
              &VolumeFigures::last_backup);
  for_backups("dockherd_backup_failing", "1 when the last scheduled backup has failed.",
              &VolumeFigures::has_backup_failed);
  for_backups("dockherd_backup_overdue", "1 when a backup is overdue.",
              &VolumeFigures::is_backup_overdue);
}

}  // namespace dockherd::herd_api
