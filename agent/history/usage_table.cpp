#include "agent/history/usage_table.hpp"

#include <set>

#include "base/split.hpp"

namespace dockherd::agent {

namespace {

Result<std::int64_t> id_of_subject(SqliteConnection& file, const UsageSubject& subject) {
  const auto added =
      file.run("INSERT OR IGNORE INTO subjects (service, project, owner) VALUES (?, ?, ?)",
               {subject.service, subject.project, subject.owner});
  const auto id =
      added
          ? file.value_of("SELECT id FROM subjects WHERE service = ? AND project = ? AND owner = ?",
                          {subject.service, subject.project, subject.owner})
          : added.error();
  if (!id) return id.error();
  return digits_of(*id);
}

bool is_asked_for(const UsageSubject& subject, const UsageQuery& query) {
  if (query.project.empty() && query.service.empty()) return subject.service.empty();
  return (query.project.empty() || query.project == subject.project) &&
         (query.service.empty() || query.service == subject.service) &&
         (query.owner.empty() || query.owner == subject.owner);
}

}  // namespace

Result<void> add_usage(SqliteConnection& file, std::int64_t time, const UsageSamples& samples) {
  for (const auto& [subject, sum] : samples) {
    const auto id = id_of_subject(file, subject);
    if (!id) return id.error();
    for (const std::int64_t step : {fine_step, coarse_step}) {
      auto done = file.run(
          "INSERT INTO usage VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10) "
          "ON CONFLICT (step, time, subject) DO UPDATE SET ms = ms + ?4, cpu = cpu + ?5, "
          "memory = memory + ?6, disk_used = disk_used + ?7, disk_io = disk_io + ?8, "
          "requests = requests + ?9, errors = errors + ?10",
          {step, time - time % step, *id, sum.ms, sum.cpu_ms, sum.memory_kib_seconds,
           sum.disk_used_mib_seconds, sum.disk_io_kib, sum.requests, sum.errors});
      if (!done) return done;
    }
  }
  return {};
}

Result<void> trim_usage(SqliteConnection& file, std::int64_t now, std::int64_t max_rows) {
  for (const auto& [step, seconds] :
       {std::pair(fine_step, fine_seconds), std::pair(coarse_step, coarse_seconds)}) {
    auto done = file.run(
        "DELETE FROM usage WHERE step = ?1 AND time <= max(?2, coalesce("
        "(SELECT time FROM usage WHERE step = ?1 ORDER BY time DESC LIMIT 1 OFFSET ?3), 0))",
        {step, now - seconds - 3'600, max_rows});
    if (!done) return done;
  }
  return file.run("DELETE FROM subjects WHERE id NOT IN (SELECT subject FROM usage)", {});
}

Result<std::vector<model::UsagePoint>> read_usage(SqliteConnection& file, const UsageQuery& query) {
  std::set<std::int64_t> chosen;
  auto done =
      file.run("SELECT id, service, project, owner FROM subjects", {}, [&](const auto& row) {
        if (is_asked_for({row.text(1), row.text(2), row.text(3)}, query))
          chosen.insert(row.integer(0));
        return true;
      });
  const std::int64_t step = std::max(query.step, fine_step);
  std::map<std::int64_t, UsageSum> sums;
  const auto add_row = [&](const SqliteRow& row) {
    UsageSum& sum = sums[row.integer(0) - row.integer(0) % step];
    sum.ms += row.integer(2);
    if (chosen.contains(row.integer(1)))
      sum += {0,
              row.integer(3),
              row.integer(4),
              row.integer(5),
              row.integer(6),
              row.integer(7),
              row.integer(8)};
    return true;
  };
  if (done && !chosen.empty())
    done = file.run(
        "SELECT time, subject, ms, cpu, memory, disk_used, disk_io, requests, errors FROM usage "
        "WHERE step = ? AND time >= ?",
        {step < coarse_step ? fine_step : coarse_step, query.from - query.from % step}, add_row);
  if (!done) return done.error();
  return points_of(sums);
}

}  // namespace dockherd::agent
