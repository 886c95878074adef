#include "agent/history/timeline.hpp"

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/history/history_answers.hpp"
#include "agent/problems/service_problems.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "base/text.hpp"
#include "model/release.hpp"

namespace dockherd::agent {

namespace {

/// {"events": [TimelineEvent]}
constexpr const char* topic_timeline = "timeline";
constexpr std::chrono::milliseconds timeline_flush_interval{500};
/// In one interval. The audit log has those that are dropped.
constexpr std::size_t max_unsent_changes = 50;
constexpr std::size_t max_unsaved_events = 3'000, hosts_asked_for_events = 4;
constexpr std::size_t max_event_text = 400;

/// Docker's API has one call for all of these.
void describe_update(const Service& service, UserChange& change) {
  const json& replicas = member_at(service.previous_spec, {"Mode", "Replicated", "Replicas"});
  const auto restarts = [](const json& spec) {
    return amount_at(spec, {"TaskTemplate", "ForceUpdate"});
  };
  if (service.update.is_rollback() && service.update.is_under_way()) {
    change.verb = "roll back";
  } else if (replicas.is_number() && replicas != service.spec.settings.replicas) {
    change.verb = "scale";
    change.name += " to " + std::to_string(service.spec.settings.replicas);
  } else if (restarts(service.spec.body) > restarts(service.previous_spec)) {
    change.verb = "restart";
  }
}

void add_events_in(const json& list, std::vector<model::TimelineEvent>& events) {
  for (const json& each : member_at(list, {"events"})) {
    if (auto event = struct_from<model::TimelineEvent>(each, "an event"))
      events.push_back(*std::move(event));
  }
}

}  // namespace

Timeline::Timeline(Herd& herd, Store& store, const ServiceBook& services, ControlLoop& loop,
                   HistoryDatabase* history)
    : herd_(herd),
      store_(store),
      services_(services),
      loop_(loop),
      history_(history),
      controller_(loop.add("timeline", [this] { return flush(); })) {
  if (history == nullptr) return;
  herd.events.happened.connect(std::bind_front(&Timeline::add, this));
  herd.events.on_notice(topic_timeline,
                        [this](const NodeId&, const std::string& notice) { return take(notice); });
}

void Timeline::add(model::TimelineEvent event) {
  if (event.id.empty()) event.id = hex_of(herd_.random());
  if (event.time == 0) event.time = wall_milliseconds(herd_.clock);
  event.text = shortened(event.text, max_event_text);
  unsent_.push_back(std::move(event));
  controller_.wake();
}

/// Clients refer to most objects by their ids.
void Timeline::resolve_names(UserChange& change, model::TimelineEvent& event) const {
  if (change.kind == "project") event.project = change.name;
  if (change.kind == "secret" || change.kind == "config") {
    for (const Store::Version& record : store_.all(change.kind + "/")) {
      if (find_text(record->body, "id") == change.name)
        change.name = find_text(record->body, "name");
    }
  }
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (change.kind == "node" && node_id_of(status.hostname) == change.name)
      change.name = status.hostname;
    // An operator's action may list another user's container, and fail only for that one.
    if (change.kind != "container" || !herd_.is_admins(event.owner)) continue;
    if (const auto names = herd_.directory.names_of(node, change.name); !names.empty())
      change.name = names.front();
  }
  if (change.name.size() == 64 && is_hex(change.name)) change.name.resize(12);
  for (const auto& [name, entry] : services_.all()) {
    const Service& service = *entry.service;
    if (change.kind == "project" && service.spec.project == change.name)
      event.owner = service.owner;
    if (change.kind != "service" || (name != change.name && service.id != change.name)) continue;
    change.name = subject_of_service(service);
    event.project = service.spec.project;
    event.owner = service.owner;
    if (change.verb == "update") describe_update(service, change);
    return;
  }
}

void Timeline::note_change(const http_api::Caller& caller, const http_api::AuditEntry& entry) {
  if (history_ == nullptr || unsent_.size() >= max_unsent_changes) return;
  std::optional<UserChange> change = change_in(entry);
  if (!change) return;
  model::TimelineEvent event;
  event.kind = "change";
  event.owner = caller.principal.name;
  event.user = caller.principal.name.empty() ? caller.address : caller.principal.name;
  resolve_names(*change, event);
  // `dockherd up` keeps a project's local files in such configs.
  if (change->kind == "config" &&
      model::is_bundle_name(change->name.substr(0, change->name.rfind("_files-")), change->name))
    return;
  event.text = change->text();
  add(std::move(event));
}

Result<void> Timeline::take(const std::string& notice) {
  const auto told = parse_json(notice);
  if (!told) return told.error();
  if (unsaved_.size() < max_unsaved_events) add_events_in(*told, unsaved_);
  controller_.wake();
  return {};
}

std::optional<Duration> Timeline::flush() {
  if (unsent_.empty() && unsaved_.empty()) return std::nullopt;
  const TimePoint now = herd_.clock.now();
  if (now < next_flush_) return next_flush_ - now;
  next_flush_ = now + timeline_flush_interval;
  if (!unsent_.empty()) herd_.bus.notify_all(topic_timeline, dump_json({{"events", unsent_}}));
  for (model::TimelineEvent& event : std::exchange(unsent_, {})) {
    if (unsaved_.size() < max_unsaved_events) unsaved_.push_back(std::move(event));
  }
  if (loop_.is_free("timeline")) loop_.begin("timeline", save(std::exchange(unsaved_, {})));
  return timeline_flush_interval;
}

asio::awaitable<Result<void>> Timeline::save(std::vector<model::TimelineEvent> events) {
  HistoryDatabase::Work<void> work = [events = std::move(events)](SqliteConnection& file) {
    return add_events(file, events);
  };
  co_await history_->write(std::move(work));
  co_return Result<void>();
}

asio::awaitable<Result<json>> Timeline::answer_list(json query) {
  const auto wanted = struct_from<TimelineQuery>(query, "the query");
  if (!wanted) co_return wanted.error();
  if (history_ == nullptr) co_return json::object();
  // The user who has just made a change expects to see it.
  std::vector<model::TimelineEvent> recent = unsaved_;
  recent.insert(recent.end(), unsent_.begin(), unsent_.end());
  if (!recent.empty()) co_await save(std::move(recent));
  HistoryDatabase::Work<json> work = [chosen = *wanted](SqliteConnection& file) -> Result<json> {
    const auto events = read_events(file, chosen);
    if (!events) return events.error();
    return json{{"events", *events}};
  };
  co_return co_await history_->read(std::move(work));
}

asio::awaitable<std::vector<model::TimelineEvent>> Timeline::list(TimelineQuery query) {
  std::set<std::string> hosts;
  for (const auto& [node, status] : herd_.nodes.nodes()) hosts.insert(status.hostname);
  while (hosts.size() > hosts_asked_for_events) hosts.erase(std::prev(hosts.end()));
  hosts.insert(herd_.settings.hostname);
  json body = query;
  const HistoryAnswers gathered =
      co_await ask_for_history(herd_, std::move(hosts), list_events_step, std::move(body));
  std::vector<model::TimelineEvent> events;
  for (const json& answer : gathered.answers) add_events_in(answer, events);
  std::ranges::stable_sort(events, std::greater(), &model::TimelineEvent::time);
  std::set<std::string> seen;
  std::erase_if(events, [&seen](const auto& event) { return !seen.insert(event.id).second; });
  events.resize(std::min(events.size(), query.limit));
  co_return events;
}

}  // namespace dockherd::agent
