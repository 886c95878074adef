#include "agent/state/docker_watcher.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <set>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "trust/users.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds first_retry{100};
constexpr std::chrono::milliseconds last_retry{1'000};
constexpr std::chrono::milliseconds status_fresh_for{1'000};
constexpr std::chrono::milliseconds surely_subscribed{500};
/// With containerd's store, each container in a list costs Docker about 3 ms. So a quiet daemon
/// with many containers is asked for only one of them, five times out of six.
constexpr std::size_t long_list = 20;
constexpr int max_skipped_lists = 5;
constexpr std::size_t read_at_once = 200;  // Containers of a list; takes a millisecond or so.

std::string owner_of_container(const ContainerSummary& summary) {
  const auto label = summary.labels.find(std::string(trust::owner_label));
  return label == summary.labels.end() ? std::string() : label->second;
}

std::string id_filter(const std::vector<std::string>& ids) {
  return dump_json(json{{"id", ids}});
}

/// Decodes a long list in pieces, so that other coroutines run in between. What changes meanwhile
/// is treated like a change that came while the daemon was asked.
asio::awaitable<Result<std::vector<ContainerSummary>>> read_list(
    asio::any_io_executor executor, docker_client::DockerResponse response) {
  if (!response.ok()) co_return docker_client::refusal_of(response);
  const auto entries = slice_json_array(response.body);
  if (!entries) co_return docker_client::decode_container_list(response.body);  // Says why not.
  std::vector<ContainerSummary> list;
  list.reserve(entries->size());
  for (const std::string_view entry : *entries) {
    auto summary = docker_client::decode_container_summary(entry);
    if (!summary) co_return summary.error();
    list.push_back(*std::move(summary));
    if (list.size() % read_at_once == 0) co_await asio::post(executor, asio::use_awaitable);
  }
  co_return list;
}

/// Actions of container events after which the daemon lists the container differently. Others
/// (exec_*, attach, resize, top, copy…) come often and change nothing that we keep.
bool changes_listing(std::string_view action) {
  static constexpr std::array<std::string_view, 13> changing{
      "create", "start",   "die",    "stop",    "kill", "destroy",      "rename",
      "pause",  "unpause", "update", "restart", "oom",  "health_status"};
  const std::string_view kind = action.substr(0, action.find(':'));
  return std::ranges::contains(changing, kind);
}

}  // namespace

/// A caller that waits for the daemon's next answer, or for the removal of a container.
class DockerWatcher::Reader {
 public:
  explicit Reader(DockerWatcher& watcher)
      : watcher_(watcher), answer_(watcher.herd_.tasks.executor(), 1) {
    watcher_.readers_.push_back(this);
  }
  ~Reader() { std::erase(watcher_.readers_, this); }
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  void tell(const Result<void>& answer) {
    outcome_ = answer;
    answer_.try_send(boost::system::error_code());
  }
  /// Succeeds when the table may have caught up. Fails if the daemon did not answer.
  asio::awaitable<Result<void>> next() {
    co_await answer_.async_receive(asio::use_awaitable);
    co_return outcome_;
  }

 private:
  DockerWatcher& watcher_;
  asio::experimental::channel<void(boost::system::error_code)> answer_;
  Result<void> outcome_;
};

DockerWatcher::DockerWatcher(Herd& herd, docker_client::Docker& docker, Reservations& reservations)
    : herd_(herd),
      docker_(docker),
      reservations_(reservations),
      retry_(first_retry, last_retry),
      wake_(herd.tasks.executor(), 1) {
  reservations_.on_created(
      [this](const std::string& id, std::int64_t nano) { table_.set_created_nano(id, nano); });
}

void DockerWatcher::start() {
  herd_.tasks.spawn("docker events", follow());
  herd_.tasks.spawn("docker relist", list_all_at_intervals());
  herd_.tasks.spawn("docker looks", look_when_needed());
}

TimePoint DockerWatcher::call_deadline() const {
  return herd_.clock.now() +
         std::max<Duration>(herd_.settings.task_timeout * 4, std::chrono::seconds(10));
}

asio::awaitable<void> DockerWatcher::follow() {
  const std::vector<std::string> types{"container", "image", "network", "volume"};
  Backoff retry(first_retry, last_retry);
  for (;;) {
    bool opened = false;
    std::function<void()> on_open = [this, &opened] {
      opened = true;
      on_stream_open();
    };
    std::function<void(std::string_view)> on_line = [this](std::string_view line) {
      on_event(line);
    };
    auto request = docker_client::events_request(std::nullopt, types, call_deadline());
    const auto ended =
        co_await docker_.stream_lines(std::move(request), std::move(on_open), std::move(on_line));
    streaming_ = false;
    set_daemon_down(ended ? "the daemon ended its event stream" : ended.error().message);
    // If the stream had been open, the daemon was well a moment ago: begin with the short pause.
    if (opened) retry.reset();
    co_await herd_.clock.sleep_for(retry.next());
  }
}

void DockerWatcher::on_stream_open() {
  streaming_ = true;
  herd_.events.daemon_returned.emit();
  // The list is read only after the stream has opened, so that no change falls between the two.
  herd_.tasks.spawn("docker first list", list_twice());
}

/// dockerd sends the headers of its event stream before it subscribes to its own events (moby's
/// getEvents). A change in between is neither in the first list nor in the stream, so a second list
/// follows.
asio::awaitable<void> DockerWatcher::list_twice() {
  freshness_.all_changed();
  wake();
  co_await herd_.clock.sleep_for(surely_subscribed);
  freshness_.all_changed();
  wake();
}

/// Finds changes that no event has reported. Also finds a daemon that hangs, as that one keeps its
/// event stream open.
asio::awaitable<void> DockerWatcher::list_all_at_intervals() {
  for (int skipped = 0;;) {
    co_await herd_.clock.sleep_for(herd_.settings.relist_interval);
    // A daemon loses events only when it has many to send.
    if (!std::exchange(has_seen_a_change_, false) && herd_.own_status().daemon_up &&
        table_.size() >= long_list && ++skipped <= max_skipped_lists) {
      docker_client::DockerRequest probe("GET", "/containers/json?limit=1", call_deadline());
      const auto answer = co_await docker_.call(std::move(probe).as_own_look());
      if (answer && answer->ok()) continue;
      if (!answer && answer.error().code == errc::timeout) set_daemon_down(answer.error().message);
    }
    skipped = 0;
    freshness_.all_changed();
    wake();
  }
}

/// The only loop that asks the daemon for its list of containers.
asio::awaitable<void> DockerWatcher::look_when_needed() {
  for (;;) {
    const TimePoint now = herd_.clock.now();
    // Without the event stream a list would be outdated on arrival; one is read when the stream
    // opens.
    const auto look = streaming_ ? freshness_.begin(now) : std::nullopt;
    if (look) {
      const auto answered = co_await carry_out(*look);
      if (!answered) note_failure(*look, answered.error());
    } else {
      const TimePoint next = streaming_ ? freshness_.next(now) : TimePoint::max();
      if (next == TimePoint::max()) {
        co_await wait_for_wake();
      } else {
        co_await with_deadline(herd_.clock, wait_for_wake(), next);
      }
    }
  }
}

asio::awaitable<void> DockerWatcher::wait_for_wake() {
  co_await wake_.async_receive(asio::use_awaitable);
}

void DockerWatcher::wake() {
  wake_.try_send(boost::system::error_code());
}

asio::awaitable<Result<void>> DockerWatcher::carry_out(const ListFreshness::Look& look) {
  const std::string filter = look.of_all() ? std::string() : id_filter(look.ids);
  auto request = docker_client::list_containers_request(true, filter, call_deadline());
  // From this version on, entries have their Health.
  if (docker_client::ApiVersion::parse(docker_.version().newest_api_version) >=
      docker_client::ApiVersion{1, 52})
    request.api_version = "1.52";
  auto response = co_await docker_.call(std::move(request).as_own_look());
  if (!response) co_return response.error();
  auto listed = co_await read_list(herd_.tasks.executor(), *std::move(response));
  if (!listed) co_return listed.error();
  take_answer(look, std::move(*listed));
  co_return Result<void>();
}

void DockerWatcher::take_answer(const ListFreshness::Look& look,
                                std::vector<ContainerSummary> listed) {
  std::set<std::string> present, running, outdated;
  for (const ContainerSummary& summary : listed) {
    present.insert(summary.id);
    if (summary.state == "running") running.insert(summary.id);
    if (freshness_.is_outdated(summary.id)) {
      outdated.insert(summary.id);
    } else {
      tell_listed(summary);
    }
  }
  TableChanges changes;
  for (const std::string& id : look.of_all() ? table_.ids() : look.ids) {
    if (!present.contains(id) && !freshness_.is_outdated(id)) changes.add(table_.remove(id));
  }
  for (ContainerSummary& summary : listed) {
    if (outdated.contains(summary.id)) {
      table_.show_until_listed(std::move(summary));
    } else {
      changes.add(table_.put(std::move(summary)));
    }
  }
  apply(changes);
  freshness_.answered(herd_.clock.now(),
                      [&running](const std::string& id) { return running.contains(id); });
  retry_.reset();
  if (look.of_all()) {
    all_listed_ = herd_.clock.now();
    if (streaming_) set_daemon_up();
  }
  for (Reader* reader : readers_) reader->tell(Result<void>());
}

void DockerWatcher::note_failure(const ListFreshness::Look& look, const Error& error) {
  freshness_.failed(herd_.clock.now() + retry_.next());
  // The daemon is not down when all our connections to it are in use, or when its list is too long
  // for us.
  const bool is_away = error.code != errc::busy && error.code != errc::too_large;
  if (look.of_all() && is_away) set_daemon_down(error.message);
  for (Reader* reader : readers_) reader->tell(error);
}

void DockerWatcher::on_event(std::string_view line) {
  const auto event = docker_client::decode_event(line);
  if (!event) {
    herd_.log->debug("event not understood error={}", event.error().message);
    return;
  }
  if (event->type != "container") {
    note_surroundings(*event);
    return;
  }
  herd_.events.container_event.emit(*event);
  if (!changes_listing(event->action)) return;
  has_seen_a_change_ = true;
  if (event->action == "destroy") {
    removed(event->id);
  } else if (event->action == "create") {
    adopt(event->id, event->name);
    table_.set_created_nano(event->id, event->time_nano);
  } else if (event->action == "die") {
    stopped(event->id);
  } else if (event->action == "start") {
    freshness_.started(event->id);
    wake();
  } else {
    if (event->action == "update") {
      reservations_.changed(event->id);
      herd_.events.container_updated.emit(event->id);
    }
    touch(event->id);
  }
}

/// The daemon's list shows a container's networks, and its image's name as long as the image has
/// that name. So these events change the list, too.
void DockerWatcher::note_surroundings(const docker_client::DockerEvent& event) {
  if (event.type == "image" &&
      std::ranges::contains(split_at("load pull import tag", " "), event.action))
    herd_.events.image_added.emit();
  if (event.type == "image" && (event.action == "pull" || event.action == "load"))
    herd_.events.image_received.emit(event.id);
  if (event.type == "network") {
    const bool is_new_or_gone = event.action == "create" || event.action == "destroy";
    if (is_new_or_gone) herd_.events.networks_changed.emit();
    const auto container = event.attributes.find("container");
    if (container != event.attributes.end() && table_.has(container->second)) {
      touch(container->second);
    }
  } else if (event.type == "volume") {
    if (event.action == "destroy") herd_.events.volume_removed.emit(event.id);
  } else if (event.action == "tag" || event.action == "untag") {
    freshness_.all_changed();
    wake();
  }
}

void DockerWatcher::tell_listed(const ContainerSummary& summary) {
  reservations_.listed(summary.id, summary.state, owner_of_container(summary));
  herd_.events.container_listed.emit(summary);
}

void DockerWatcher::adopt(const std::string& id, const std::string& name) {
  std::vector<std::string> names;
  if (!name.empty()) names.push_back(name);
  // The daemon reports a create twice: by its answer, and by an event. A list that was requested
  // between the two has the container. If the second report marked that list as outdated,
  // catch_up() would return before the listeners have heard of the container.
  if (table_.has(id)) {
    freshness_.changed(id);
  } else {
    apply(table_.adopt(id, std::move(names)));
    freshness_.replaced(id, true);
  }
  wake();
}

void DockerWatcher::renamed(const std::string& id, const std::string& name) {
  apply(table_.rename(id, name));
  freshness_.replaced(id, true);
  wake();
}

void DockerWatcher::touch(const std::string& id) {
  freshness_.changed(id);
  wake();
}

/// dockerd reports the end of a process before it saves the container's new state to where its list
/// reads it (moby's handleContainerExit).
void DockerWatcher::stopped(const std::string& id) {
  freshness_.ended(id);
  wake();
}

void DockerWatcher::removed(const std::string& id) {
  freshness_.replaced(id, false);
  apply(table_.remove(id));
  // A reader may be waiting for this container alone, and the daemon is not asked about it again.
  for (Reader* reader : readers_) reader->tell(Result<void>());
}

asio::awaitable<Result<engine_api::OwnList>> DockerWatcher::list(TimePoint deadline) {
  refresh_status_texts();
  const auto fresh = co_await catch_up(deadline);
  if (!fresh) co_return fresh.error();
  co_return table_.action_list(herd_.settings.hostname);
}

asio::awaitable<Result<engine_api::OwnList>> DockerWatcher::herd_list(engine_api::NodeView node,
                                                                      engine_api::NameStyle style,
                                                                      bool all,
                                                                      TimePoint deadline) {
  refresh_status_texts();
  const auto fresh = co_await catch_up(deadline);
  if (!fresh) co_return fresh.error();
  co_return table_.herd_list(node, style, all);
}

/// A text such as "Up 5 seconds" changes without an event.
void DockerWatcher::refresh_status_texts() {
  const bool stale = table_.counts_seconds() && herd_.clock.now() - all_listed_ > status_fresh_for;
  if (!stale || !herd_.own_status().daemon_up || freshness_.will_list_all()) return;
  freshness_.all_changed();
  wake();
}

asio::awaitable<Result<void>> DockerWatcher::catch_up(TimePoint deadline) {
  const NodeStatus& status = herd_.own_status();
  if (!status.daemon_up) co_return Error(errc::daemon_down, status.daemon_error);
  const ListFreshness::Mark now = freshness_.mark();
  if (freshness_.has(now)) co_return Result<void>();
  Reader reader(*this);
  while (!freshness_.has(now)) {
    const auto answered = co_await with_deadline(herd_.clock, reader.next(), deadline);
    if (!answered) {
      co_return Error(errc::timeout, "the daemon did not list its latest changes in time");
    }
    if (!*answered) co_return answered->error();
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
