#include "agent/api/history_service.hpp"

#include <algorithm>

#include "agent/controllers/workloads/fields.hpp"
#include "agent/history/history_answers.hpp"
#include "agent/history/usage_table.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "compose/translation/project_names.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* read_usage_step = "history-read-usage";
constexpr std::int64_t max_listed_events = 3'000;

/// Empty for other roles.
std::string operator_in(const trust::Principal& caller) {
  return caller.role == trust::Role::operator_ ? caller.name : "";
}

std::string project_in(Fields& given, const trust::Principal& caller) {
  const std::string name = given.text("name");
  return name.empty() ? "" : compose::full_project_name(name, operator_in(caller));
}

}  // namespace

bool HistoryService::serves(const WorkloadAction& action) {
  const std::string& name = action.operation;
  return name == "list-logs" || name == "list-usage" || name == "list-timeline" ||
         (name == "work" && find_text(action.fields, "step").starts_with("history-"));
}

asio::awaitable<Result<json>> HistoryService::list_kept_logs(json fields, trust::Principal caller) {
  Fields given(fields);
  KeptLogFilter filter;
  filter.project = project_in(given, caller);
  filter.key = given.text("service");
  if (const std::int64_t seconds = given.seconds("since"); seconds > 0)
    filter.since = wall_seconds(herd_) - seconds;
  given.expect(!filter.project.empty(), "name", "the name of a project");
  if (auto read = given.verdict(); !read) co_return read.error();
  const KeptLogs::Found found = co_await logs_.find(std::move(filter), std::move(caller));
  const json answer{{"logs", found.logs}, {"missing", found.missing}};
  co_return answer;
}

asio::awaitable<Result<json>> HistoryService::list_usage(json fields, trust::Principal caller) {
  Fields given(fields);
  UsageQuery query;
  query.project = project_in(given, caller);
  query.service = given.text("service");
  if (!query.project.empty() && !query.service.empty())
    query.service.insert(0, query.project + "_");
  query.owner = operator_in(caller);
  const std::string host = given.text("hostname");
  const std::int64_t seconds = std::min(given.seconds("since", fine_seconds), coarse_seconds);
  given.expect(seconds > 0, "since", R"(a length of time, such as "6h")");
  if (auto read = given.verdict(); !read) co_return read.error();
  query.from = wall_seconds(herd_) - seconds;
  query.step = step_for(seconds);
  std::set<std::string> hosts = all_hostnames(herd_);
  if (!host.empty() && !hosts.contains(host))
    co_return Error(errc::not_found, "there is no host " + quote_json(shortened(host, 80)))
        .at_field("hostname");
  if (!host.empty()) hosts = {host};
  json body = query;
  const HistoryAnswers gathered =
      co_await ask_for_history(herd_, std::move(hosts), read_usage_step, std::move(body));
  std::vector<model::UsagePoint> points;
  for (const json& each : gathered.answers) {
    if (const auto usage = struct_from<model::UsageHistory>(each, "the usage"))
      points = merge_points(usage->points, std::move(points));
  }
  json answer = model::UsageHistory{query.step, std::move(points)};
  answer["missing"] = gathered.missing;
  co_return answer;
}

asio::awaitable<Result<json>> HistoryService::answer_usage(json query) {
  const auto wanted = struct_from<UsageQuery>(query, "the query");
  if (!wanted) co_return wanted.error();
  if (history_ == nullptr) co_return json::object();
  HistoryDatabase::Work<json> work = [chosen = *wanted](SqliteConnection& file) -> Result<json> {
    const auto points = read_usage(file, chosen);
    if (!points) return points.error();
    return json{{"points", *points}};
  };
  co_return co_await history_->read(std::move(work));
}

asio::awaitable<Result<json>> HistoryService::list_timeline(json fields, trust::Principal caller) {
  Fields given(fields);
  TimelineQuery query;
  query.project = project_in(given, caller);
  query.kind = given.text("kind");
  given.expect(
      query.kind.empty() ||
          std::ranges::contains(split_at("release failover problem change", " "), query.kind),
      "kind", "release, failover, problem or change");
  query.operator_name = operator_in(caller);
  if (const std::int64_t seconds = given.seconds("since"); seconds > 0)
    query.since = (wall_seconds(herd_) - seconds) * 1'000;
  query.limit = static_cast<std::size_t>(given.number("tail", 1, max_listed_events, 100));
  if (auto read = given.verdict(); !read) co_return read.error();
  const std::vector<model::TimelineEvent> events = co_await timeline_.list(std::move(query));
  const json answer{{"events", events}};
  co_return answer;
}

asio::awaitable<Result<json>> HistoryService::serve(WorkloadAction action,
                                                    trust::Principal caller) {
  if (action.operation == "list-logs")
    co_return co_await list_kept_logs(std::move(action.fields), std::move(caller));
  if (action.operation == "list-usage")
    co_return co_await list_usage(std::move(action.fields), std::move(caller));
  if (action.operation == "list-timeline")
    co_return co_await list_timeline(std::move(action.fields), std::move(caller));
  if (!caller.is_admin()) co_return trust::forbidden("the action work is for agents");
  const std::string step = find_text(action.fields, "step");
  json body = member_at(action.fields, {"body"});
  if (step == list_logs_step) co_return co_await logs_.answer_list(std::move(body));
  if (step == read_log_step) co_return co_await logs_.answer_read(std::move(body));
  if (step == list_events_step) co_return co_await timeline_.answer_list(std::move(body));
  if (step == read_usage_step) co_return co_await answer_usage(std::move(body));
  co_return bad_field("step",
                      "this agent does not know the step " + quote_json(shortened(step, 80)));
}

}  // namespace dockherd::agent
