// The usage of this host and of its services in the history's database. Every call blocks.
#pragma once

#include "agent/history/usage_series.hpp"
#include "agent/store/sqlite_connection.hpp"

namespace dockherd::agent {

/// The time comes before the subject in the key, so that a sample writes only a few pages.
inline constexpr const char* usage_schema = R"sql(
  CREATE TABLE IF NOT EXISTS subjects (
    id INTEGER PRIMARY KEY, service TEXT, project TEXT, owner TEXT, UNIQUE (service, project, owner));
  CREATE TABLE IF NOT EXISTS usage (
    step INTEGER, time INTEGER, subject INTEGER, ms INTEGER, cpu INTEGER, memory INTEGER,
    disk_used INTEGER, disk_io INTEGER, requests INTEGER, errors INTEGER,
    PRIMARY KEY (step, time, subject)) WITHOUT ROWID;
)sql";

/// Without a project and a service it is about the host.
struct UsageQuery {
  std::string project, service;
  std::string owner;  ///< Empty: anybody.
  std::int64_t from = 0, step = fine_step;
};
DOCKHERD_JSON_STRUCT(UsageQuery, project, service, owner, from, step)

Result<void> add_usage(SqliteConnection& file, std::int64_t time, const UsageSamples& samples);
/// Removes what is too old, and the oldest rows of a step beyond `max_rows`.
Result<void> trim_usage(SqliteConnection& file, std::int64_t now, std::int64_t max_rows = 300'000);
/// Has a point for each interval in which the host has measured, and none at all if it has never
/// seen such a service.
Result<std::vector<model::UsagePoint>> read_usage(SqliteConnection& file, const UsageQuery& query);

}  // namespace dockherd::agent
