#include "agent/api/problem_service.hpp"

#include "agent/controllers/workloads/fields.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/text.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_channels = 20;

json channel_row(const Channel& channel, const ProblemLedger& ledger) {
  const LedgerEntry* const failure =
      ledger.find_open(problem_id(problem_kinds::channel_failing, channel.name));
  return {{"name", channel.name},
          {"type", channel.type},
          {"server", channel.server},
          {"to", channel.recipients},
          {"error", failure == nullptr ? "" : failure->problem.cause}};
}

}  // namespace

bool ProblemService::serves(const WorkloadAction& action) {
  const std::string& name = action.operation;
  return name == "list-problems" || name == "list-channels" || name.ends_with("-channel") ||
         (name == "work" && find_text(action.fields, "step") == host_report_step);
}

/// The ledger adds since when each problem has lasted, and what only the leader can find.
asio::awaitable<model::ProblemList> ProblemService::check_now() {
  Survey survey = co_await surveyor_.survey(SurveyDepth::sizes);
  std::map<std::string, std::int64_t> started;
  for (const LedgerEntry& entry : book_.ledger().entries) {
    if (!entry.is_open()) continue;
    started[entry.problem.id()] = entry.problem.started;
    if (entry.problem.kind == problem_kinds::channel_failing.name ||
        survey.undecided.contains(entry.problem.id()))
      survey.add(entry.problem);
  }
  model::ProblemList list = survey.list();
  for (Problem& problem : list.problems)
    problem.started = started.try_emplace(problem.id(), wall_seconds(herd_)).first->second;
  co_return list;
}

asio::awaitable<Result<json>> ProblemService::list_problems(json fields, trust::Principal caller) {
  Fields given(fields);
  const bool checks = given.flag("check"), with_resolved = given.flag("resolved");
  if (auto read = given.verdict(); !read) co_return read.error();
  model::ProblemList list;
  if (checks) list = co_await check_now();
  for (const LedgerEntry& entry : book_.ledger().entries) {
    if (entry.is_open() ? !checks : with_resolved) list.problems.push_back(entry.problem);
  }
  std::erase_if(list.problems, [&caller](const Problem& problem) {
    return caller.role == trust::Role::operator_ && problem.owner != caller.name &&
           problem_kind_named(problem.kind).scope == ProblemKind::Scope::object;
  });
  sort_problems(list.problems);
  co_return json(list);
}

json ProblemService::list_channels() const {
  json rows = json::array();
  for (const Store::Version& record : store_.all(channels_prefix)) {
    if (const auto channel = body_of<Channel>(*record))
      rows.push_back(channel_row(*channel, book_.ledger()));
  }
  return {{"channels", std::move(rows)}};
}

asio::awaitable<Result<void>> ProblemService::send_test(OpenChannel to) {
  Notification test;
  test.event = test.title = "test";
  test.text = "This is a test from " + herd_.settings.hostname +
              ". This channel gets a message when a problem starts, and one when it is resolved.";
  const DeliveryOutcome sent = co_await notifier_.send(to, std::move(test));
  if (sent.error.empty()) co_return Result<void>();
  co_return conflict("the test from " + herd_.settings.hostname + " to " + to.channel.server +
                     " has failed: " + sent.error);
}

asio::awaitable<Result<json>> ProblemService::add_channel(json fields) {
  auto added = read_channel(fields);
  if (!added) co_return added.error();
  if (keys_.empty())
    co_return Error(
        errc::bad_request,
        "a channel's URL is encrypted with the herd's key, and this herd has none: add a key, "
        "or use the setting webhook");
  Channel& channel = added->channel;
  const std::string key = channels_prefix + channel.name;
  const Error exists = conflict("the channel " + channel.name + " already exists: remove it first");
  if (store_.find(key) != nullptr) co_return exists;
  if (store_.all(channels_prefix).size() >= max_channels)
    co_return conflict("the herd has " + std::to_string(max_channels) +
                       " channels, which is the limit");
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may.error();
  if (auto tested = co_await send_test(*added); !tested)
    co_return conflict(tested.error().message + ". The channel was not added");
  channel.id = hex_of(herd_.random());
  channel.sealed = trust::seal(added->url, keys_);
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (!body.is_null() && find_text(body, "id") != channel.id) return exists;
    body = channel;
    return {};
  };
  if (auto written = co_await change_or_create(herd_, store_, key, edit); !written)
    co_return written.error();
  co_return channel_row(channel, book_.ledger());
}

asio::awaitable<Result<json>> ProblemService::act_on_channel(WorkloadAction action) {
  Fields given(action.fields);
  const std::string name = given.text("name");
  given.expect(!name.empty(), "name", "the name of a channel");
  if (auto read = given.verdict(); !read) co_return read.error();
  const Store::Version record = store_.find(channels_prefix + name);
  if (!record)
    co_return Error(errc::not_found, "there is no channel " + quote_json(shortened(name, 80)))
        .at_field("name");
  Result<void> done;
  if (action.operation == "remove-channel") {
    const RecordEdit remove = [](json& body) {
      body = json();
      return Result<void>();
    };
    done = co_await store_.change(record->key, remove);
  } else if (auto channel = notifier_.open(*record)) {
    done = co_await send_test(*channel);
  } else {
    done = channel.error();
  }
  if (!done) co_return done.error();
  const json answer{{"name", name}};
  co_return answer;
}

asio::awaitable<Result<json>> ProblemService::serve(WorkloadAction action,
                                                    trust::Principal caller) {
  if (action.operation == "work") co_return json(reporter_.answer_request());
  co_await herd_.clock.sleep_until(herd_.started + records_known_after);
  if (action.operation == "list-problems")
    co_return co_await list_problems(std::move(action.fields), std::move(caller));
  if (!caller.is_admin())
    co_return trust::forbidden("the herd's notification channels are for admins");
  if (action.operation == "list-channels") co_return list_channels();
  if (action.operation == "add-channel") co_return co_await add_channel(std::move(action.fields));
  co_return co_await act_on_channel(std::move(action));
}

}  // namespace dockherd::agent
