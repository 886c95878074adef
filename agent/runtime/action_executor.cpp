#include "agent/runtime/action_executor.hpp"

#include <algorithm>

#include "agent/actions/action_outcome.hpp"
#include "agent/actions/key_labels.hpp"
#include "agent/runtime/away_hosts.hpp"
#include "agent/runtime/later_networks.hpp"
#include "agent/runtime/local_data.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/run_both.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/asked.hpp"
#include "http_api/responses.hpp"
#include "placement/cpu_weight.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

using docker_client::DockerResponse;

namespace {

/// How often to check whether the daemon has given its first answer.
constexpr std::chrono::milliseconds first_answer_look{5};

/// How often to check whether a create that an earlier try has begun is finished.
constexpr std::chrono::milliseconds unfinished_look{50};

/// A ping may take this many times the task timeout: a slow daemon often means busy processors.
constexpr int slow_ping = 4;

constexpr docker_client::ApiVersion first_api_with_stop_signal{1, 42};

std::optional<std::string> image_of_body(const json& body) {
  const json* image = find_member(body, "Image");
  if (image == nullptr || !image->is_string()) return std::nullopt;
  return image->get<std::string>();
}

/// A create may wait for a pull for half of the time that it has left. Then the caller is told that
/// the pull goes on, and asks again. So a create that follows a pull always has enough time.
TimePoint end_of_wait(TimePoint now, TimePoint deadline) {
  return now + (deadline - now) / 2;
}

/// Counts one more create as under way on this node while it lives.
class RunningCreate {
 public:
  explicit RunningCreate(CreatesUnderWay& creates) : creates_(creates) { creates_.begin(); }
  ~RunningCreate() { creates_.end(); }
  RunningCreate(const RunningCreate&) = delete;
  RunningCreate& operator=(const RunningCreate&) = delete;

 private:
  CreatesUnderWay& creates_;
};

/// Adds what callers can do when the outcome is unknown.
Error with_advice(Error error, const std::string& hostname) {
  if (error.code != errc::timeout && error.code != errc::daemon_lost) return error;
  error.message += "; it may have been done all the same: see `dockherd ps -a --host " + hostname +
                   "`, and the daemon's log there";
  return error;
}

asio::awaitable<void> take_response(asio::awaitable<Result<DockerResponse>> call,
                                    Result<DockerResponse>& response) {
  response = co_await std::move(call);
}

/// 404: it is not there. 409, to a removal by force: Docker is removing it already.
bool is_gone(const DockerResponse& removal) {
  return removal.status == 404 || removal.status == 409;
}

/// The second of two calls failed. Even if its error proves that it did nothing, the first call has
/// changed something.
Error after_change(const Error& error, const std::string& what_is_known) {
  return {error.code == errc::timeout ? errc::timeout : errc::daemon_lost,
          what_is_known + ": " + error.message};
}

}  // namespace

VerbReply VerbExecutor::failure(const Error& error) const {
  Error here = error;
  here.node = herd_.settings.hostname;
  if (here.code == errc::daemon_down) {
    here.message = "the Docker daemon of " + here.node + " cannot be reached: " + here.message;
  }
  VerbReply reply = http_api::error_reply(here);
  reply.body = with_members(reply.body, "\"statusCode\":" + std::to_string(reply.status));
  return reply;
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::call_for(const ContainerVerb& verb,
                                                               TimePoint deadline) {
  const std::string& id = verb.ids.front();
  const auto grace =
      verb.timeout ? std::optional(std::chrono::seconds(*verb.timeout)) : std::nullopt;
  const std::string signal = verb.signal.value_or("");
  switch (verb.action) {
    case ContainerAction::start:
      co_return co_await start(docker_client::start_request(id, deadline), id);
    case ContainerAction::stop:
      co_return co_await docker_.call(docker_client::stop_request(id, grace, deadline, signal));
    case ContainerAction::restart:
      co_return co_await start(docker_client::restart_request(id, grace, deadline, signal), id);
    case ContainerAction::kill:
      co_return co_await docker_.call(docker_client::kill_request(id, signal, deadline));
    case ContainerAction::pause:
      co_return co_await docker_.call(docker_client::pause_request(id, deadline));
    case ContainerAction::unpause:
      co_return co_await docker_.call(docker_client::unpause_request(id, deadline));
    case ContainerAction::inspect:
      co_return co_await docker_.call(docker_client::inspect_request(id, deadline));
    case ContainerAction::remove:
      co_return co_await docker_.call(
          docker_client::remove_request(id, verb.force, verb.volumes, deadline));
    case ContainerAction::shutdown:
      co_return co_await stop_and_remove(verb, deadline);
  }
  co_return Error(errc::internal, "an action without a call");
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::start(docker_client::DockerRequest request,
                                                            std::string container) {
  const auto addresses = co_await addresses_.before_start(std::move(container));
  if (!addresses) {
    co_return DockerResponse(addresses.error().docker_status,
                             dump_json(json{{"message", addresses.error().message}}));
  }
  auto response = co_await docker_.call(std::move(request));
  if (response && response->ok()) AddressGuard::used(*addresses);
  co_return response;
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::stop_and_remove(const ContainerVerb& verb,
                                                                      TimePoint deadline) {
  const std::string& id = verb.ids.front();
  const auto grace =
      verb.timeout ? std::optional(std::chrono::seconds(*verb.timeout)) : std::nullopt;
  const std::string signal = verb.signal.value_or("");
  auto stopped = co_await docker_.call(docker_client::stop_request(id, grace, deadline, signal));
  if (!stopped || !stopped->ok()) co_return stopped;
  auto removed =
      co_await docker_.call(docker_client::remove_request(id, true, verb.volumes, deadline));
  if (!removed) co_return after_change(removed.error(), "it was stopped, but perhaps not removed");
  // Docker itself removes containers that were run with --rm.
  if (is_gone(*removed)) co_return stopped;
  co_return removed;
}

/// Docker accepts `signal` with a stop since API 1.42; older daemons ignore it silently.
std::optional<Error> VerbExecutor::cannot_signal(const ContainerVerb& verb) const {
  if (!verb.signal || !has_grace(verb.action)) return std::nullopt;
  const std::string spoken = docker_.version().api_version;
  const auto version = docker_client::ApiVersion::parse(spoken);
  if (version && *version >= first_api_with_stop_signal) return std::nullopt;
  return Error(errc::bad_request,
               "signal needs Docker API " + first_api_with_stop_signal.text() + " with " +
                   std::string(action_name(verb.action)) + "; this daemon " +
                   (spoken.empty() ? "has not been reached yet" : "speaks " + spoken))
      .at_field("signal");
}

/// Returns when the daemon has given no sign of life for the length of the task timeout. A daemon
/// that removes many containers may not list them for minutes, and then counts as down, but it
/// still answers a ping.
asio::awaitable<void> VerbExecutor::until_daemon_is_given_up() {
  const Duration patience = herd_.settings.task_timeout;
  for (TimePoint was_up = herd_.clock.now(); herd_.clock.now() - was_up < patience;) {
    co_await herd_.clock.sleep_until(herd_.clock.now() + patience / 4);
    bool is_up = herd_.own_status().daemon_up;
    if (!is_up) {
      auto ping = docker_client::ping_request(herd_.clock.now() + slow_ping * patience);
      const auto answer = co_await docker_.call(std::move(ping).as_own_look());
      is_up = answer && answer->ok();
    }
    if (is_up) was_up = herd_.clock.now();
  }
}

/// Waits until `deadline` as long as the daemon gives signs of life.
asio::awaitable<Result<DockerResponse>> VerbExecutor::call_while_up(const ContainerVerb& verb,
                                                                    TimePoint deadline) {
  Result<DockerResponse> response =
      Error(errc::timeout, "the daemon has stopped answering").at_node(herd_.settings.hostname);
  co_await until_one_ends(take_response(call_for(verb, deadline), response),
                          until_daemon_is_given_up());
  co_return response;
}

asio::awaitable<VerbReply> VerbExecutor::act(ContainerVerb verb, TimePoint deadline) {
  if (verb.user) {
    const auto may = co_await guard_.may_act(*verb.user, verb, deadline);
    if (!may) co_return failure(may.error());
  }
  if (const auto error = cannot_signal(verb)) co_return failure(*error);
  const std::string id = verb.ids.front();
  const bool changes = changes_container(verb.action);
  // Not "changes ? co_await … : co_await …": g++ 12 destroys the chosen one twice.
  Result<DockerResponse> response = DockerResponse();
  if (changes) {
    response = co_await call_while_up(verb, deadline);
  } else {
    response = co_await call_for(verb, deadline);
  }
  const bool removes =
      verb.action == ContainerAction::remove || verb.action == ContainerAction::shutdown;
  if (changes) {
    if (removes && response && response->ok()) watcher_.removed(id);
    if (response && response->ok() && ends_process(verb)) {
      watcher_.stopped(id);
    } else {
      watcher_.touch(id);
    }
  }
  if (!response) {
    const std::string& hostname = herd_.settings.hostname;
    co_return failure(changes ? with_advice(response.error(), hostname) : response.error());
  }
  VerbReply reply = docker_reply(herd_.settings.hostname, *response);
  if (response->status == 404) {
    reply.body = with_members(reply.body, "\"status\":\"timeout or no such id\"");
  }
  co_return reply;
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::create_counted(
    const CreateOneVerb& verb, std::set<std::string> new_volumes, std::string& missing_image,
    TimePoint deadline) {
  // Its destructor also stops counting a create that is cancelled at its deadline.
  const RunningCreate running(herd_.creating_here);
  Reservations::Promise promise(reservations_, verb.body);
  auto response = co_await create_pulling(verb, std::move(new_volumes), missing_image, deadline);
  if (verb.once && response && response->status == 409) {
    response = co_await made_before(verb, *std::move(response), deadline);
  }
  if (!response || !response->ok()) co_return response;
  const auto id = docker_client::created_id(response->body);
  if (!id) co_return Error(errc::internal, "Docker answered a create without an Id");
  promise.made(*id);
  // Adopt it while it still counts as under way, so that it is counted exactly once at any moment.
  watcher_.adopt(*id, verb.name);
  co_return response;
}

/// The daemon reserves the name when it begins a create, but shows the container only when the
/// create has ended. So this waits until it can read the container's mark.
asio::awaitable<Result<DockerResponse>> VerbExecutor::made_before(const CreateOneVerb& verb,
                                                                  DockerResponse conflict,
                                                                  TimePoint deadline) {
  const auto wanted = mark_in_body(verb.body);
  while (wanted && herd_.clock.now() < deadline) {
    const auto there = co_await docker_.call(docker_client::inspect_request(verb.name, deadline));
    // A failed inspection says nothing about the create.
    const bool found_it = there && there->ok();
    const auto inspection = found_it ? parse_json(there->body) : Result<json>(json());
    if (found_it && inspection && inspection->is_object()) {
      const json* config = find_member(*inspection, "Config");
      const auto found = config == nullptr ? std::nullopt : mark_in_body(*config);
      if (found != wanted) co_return conflict;
      const json* id = find_member(*inspection, "Id");
      if (id == nullptr || !id->is_string()) co_return conflict;
      co_return created_response(id->get<std::string>());
    }
    co_await herd_.clock.sleep_until(herd_.clock.now() + unfinished_look);
  }
  if (!wanted) co_return conflict;
  co_return Error(errc::timeout, "an earlier try to create this container has not ended yet");
}

VerbReply VerbExecutor::with_image(VerbReply reply, const std::string& missing_image) {
  if (missing_image.empty()) return reply;
  reply.body = with_members(reply.body, "\"image_missing\":" + quote_json(missing_image));
  return reply;
}

std::optional<VerbReply> VerbExecutor::decline_for_load(const CreateOneVerb& verb) const {
  const std::size_t load = herd_.directory.count(herd_.self()) + herd_.creating_here.hidden();
  if (!verb.max_load || load <= *verb.max_load) return std::nullopt;
  VerbReply reply =
      failure(Error(errc::declined, herd_.settings.hostname + " has more containers"));
  reply.body = with_members(reply.body, "\"load\":" + std::to_string(load));
  return reply;
}

asio::awaitable<VerbReply> VerbExecutor::create_one(CreateOneVerb verb, TimePoint deadline) {
  const NodeStatus& status = herd_.own_status();
  const TimePoint known_by = end_of_wait(herd_.clock.now(), deadline);
  while (status.daemon_up && herd_.clock.now() < known_by &&
         (herd_.may_be_off || reservations_.lacks_shares_for(verb.body))) {
    co_await herd_.clock.sleep_until(herd_.clock.now() + first_answer_look);
  }
  // A node that was asked before (`again`) may be making the container, and counts its resources as
  // promised already. So it must not decline, but find out.
  if (!status.in_pool && !verb.again) {
    co_return failure(Error(errc::declined, status.hostname + " is out of the pool"));
  }
  if (herd_.clock.now() >= deadline) {
    co_return failure(Error(errc::not_begun, "the deadline passed before this one was begun"));
  }
  if (auto declined = decline_for_load(verb)) co_return *std::move(declined);
  if (auto labels = check_entry_labels(verb.body); !labels) co_return failure(labels.error());
  if (auto labels = placement::check_care_labels(verb.body); !labels)
    co_return failure(labels.error());
  if (provide_) {
    if (auto provided = co_await provide_(verb.body, known_by); !provided)
      co_return failure(Error(errc::declined, provided.error().message));
  }
  auto judged = co_await guard_.judge(std::move(verb), deadline);
  if (!judged) co_return failure(judged.error());
  if (judged->verb.platform.empty())
    judged->verb.platform = engine_api::platform_asked(judged->verb.body);
  auto warning = co_await check_image(judged->verb, deadline);
  if (!warning) co_return failure(warning.error());
  const std::string of_data =
      co_await forgotten_data_warning(herd_, docker_, judged->verb.body, deadline);
  if (!of_data.empty()) *warning += (warning->empty() ? "" : "; ") + of_data;
  co_return co_await create_judged(*std::move(judged), *std::move(warning), deadline);
}

asio::awaitable<Result<std::string>> VerbExecutor::check_image(const CreateOneVerb& verb,
                                                               TimePoint deadline) {
  const std::string image = image_of_body(verb.body).value_or("");
  // A move has brought the image that the container ran on, whatever its tag means by now.
  if (verb.again ||
      serves_a_move(verb.name, find_text(member_at(verb.body, {"Labels"}), move_label)))
    co_return std::string();
  auto warning = co_await images_.bring_up_to_date(image, end_of_wait(herd_.clock.now(), deadline));
  if (!warning || !verb.platform.empty()) co_return warning;
  if (const auto why = co_await images_.why_not_here(image, deadline))
    co_return Error(errc::declined, *why);
  co_return warning;
}

/// Only the inspection has the anonymous volumes that an image asks for.
asio::awaitable<std::string> VerbExecutor::rescheduling_warning(const json& body, std::string id,
                                                                TimePoint deadline) {
  std::map<std::string, std::string> labels;
  for (const auto& [key, value] : member_at(body, {"Labels"}).items()) {
    if (value.is_string()) labels.emplace(key, value.get<std::string>());
  }
  if (!has_reschedule_policy(labels, placement::reschedule_always)) co_return std::string();
  const auto response = co_await docker_.call(docker_client::inspect_request(id, deadline));
  const auto inspection = parse_json(response ? response->body : "");
  if (!inspection) co_return std::string();
  const auto data = co_await local_data_of(docker_, *inspection, deadline);
  if (data.empty()) co_return std::string();
  co_return "reschedule:on-node-failure starts it on another host without what is in " +
      join(data.things) + "; reschedule:if-stateless waits for its host instead";
}

asio::awaitable<VerbReply> VerbExecutor::create_judged(CreateGuard::Judged judged,
                                                       std::string warning, TimePoint deadline) {
  CreateOneVerb& verb = judged.verb;
  // Other creates may have begun during the checks. Nothing waits from here until this one counts.
  if (auto declined = decline_for_load(verb)) co_return *std::move(declined);
  const auto why = verb.again ? std::nullopt : reservations_.why_not(verb.name, verb.body);
  if (why) {
    // The client pulls the image only when every host says that it lacks it, so this one must say
    // so even if it has no room.
    const auto lacking = co_await lacking_image(verb, deadline);
    if (lacking) co_return docker_reply(herd_.settings.hostname, *lacking);
    co_return failure(Error(errc::declined, *why));
  }
  reservations_.choose_processors(verb.name, verb.body);
  std::string missing_image;
  auto response = co_await create_counted(verb, std::move(judged.volumes), missing_image, deadline);
  if (!response) co_return with_image(failure(response.error()), missing_image);
  std::string created = docker_client::created_id(response->body).value_or("");
  if (response->ok()) {
    std::vector<std::string> warnings(2, warning);
    warnings.back() = co_await rescheduling_warning(verb.body, created, deadline);
    std::erase(warnings, "");
    response->body = docker_client::with_warnings(std::move(response->body), warnings);
  }
  VerbReply reply = with_image(docker_reply(herd_.settings.hostname, *response), missing_image);
  if (reply.status != 200 || !verb.start) co_return reply;
  co_return co_await start_created(std::move(created), std::move(reply), deadline);
}

/// The daemon's 404 for a missing image, if the create does not pull.
asio::awaitable<std::optional<DockerResponse>> VerbExecutor::lacking_image(
    const CreateOneVerb& verb, TimePoint deadline) {
  const auto image = verb.pull ? std::nullopt : image_of_body(verb.body);
  if (!image) co_return std::nullopt;
  auto response = co_await docker_.call(docker_client::inspect_image_request(*image, deadline));
  if (!response || response->status != 404) co_return std::nullopt;
  co_return *std::move(response);
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::create_with_volumes(
    const CreateOneVerb& verb, std::set<std::string> new_volumes, TimePoint deadline) {
  if (!new_volumes.empty()) {
    const auto made = co_await guard_.make_volumes(new_volumes, *verb.user, deadline);
    if (!made) co_return made.error();
  }
  json body = verb.body;
  placement::give_cpu_weight(body, herd_.own_status().cpus);
  co_await inherit_superseded(docker_, body, deadline);
  co_await networks_.prepare(body);
  co_await entry_.prepare(body);
  engine_api::remember_for_successors(body, verb.platform);
  auto request = docker_client::create_request(verb.name, "", deadline, verb.platform)
                     .with_headers(verb.headers)
                     .with_api_version(verb.api_version);
  auto response = co_await create_on_networks(docker_, std::move(request), std::move(body));
  if (!new_volumes.empty() && response && !response->ok()) {
    co_await guard_.unmake_volumes(std::move(new_volumes), deadline);
  }
  co_return response;
}

asio::awaitable<Result<DockerResponse>> VerbExecutor::create_pulling(
    const CreateOneVerb& verb, std::set<std::string> new_volumes, std::string& missing_image,
    TimePoint deadline) {
  auto response = co_await create_with_volumes(verb, new_volumes, deadline);
  if (!response || response->status != 404 || !verb.pull) co_return response;
  const auto image = image_of_body(verb.body);
  if (!image) co_return response;
  // Docker also answers 404 for other missing things that a body names. Even if this inspection
  // fails, the create's answer is certain: nothing was created.
  const auto present =
      co_await docker_.call(docker_client::inspect_image_request(*image, deadline));
  if (!present || (!present->ok() && present->status != 404)) co_return response;
  if (present->status == 404) {
    const TimePoint until = end_of_wait(herd_.clock.now(), deadline);
    const auto pulled = co_await puller_.pull(*image, verb.headers, until);
    if (!pulled) {
      missing_image = *image;
      const std::string missing = "No such image on " + herd_.settings.hostname + ": " + *image;
      if (pulled.error().code == errc::image_pulling) {
        co_return Error(errc::image_pulling, missing + "; " + pulled.error().message);
      }
      const std::string text = missing + ", and it could not be pulled: " + pulled.error().message;
      response->body = dump_json(json{{"message", text}});
      co_return response;
    }
  }
  // Also if the image was there: a pull may have ended between the two requests.
  co_return co_await create_with_volumes(verb, std::move(new_volumes), deadline);
}

asio::awaitable<VerbReply> VerbExecutor::start_created(std::string id, VerbReply created,
                                                       TimePoint deadline) {
  const auto started = co_await start(docker_client::start_request(id, deadline), id);
  watcher_.touch(id);
  if (!started) {
    co_return failure(after_change(started.error(), "container " + id.substr(0, 12) +
                                                        " was created, but perhaps not started"));
  }
  if (started->ok()) {
    created.body = with_members(created.body, "\"started\":true");
    co_return created;
  }
  // A container that cannot start is removed again, so that another host can make it without there
  // ever being two.
  const auto removed =
      co_await docker_.call(docker_client::remove_request(id, true, true, deadline));
  if (!removed || (!removed->ok() && !is_gone(*removed))) {
    co_return failure(Error(errc::internal, "container " + id.substr(0, 12) +
                                                " was created, could not be started and could "
                                                "not be removed again"));
  }
  watcher_.removed(id);
  watcher_.touch(id);
  co_return docker_reply(herd_.settings.hostname, *started);
}

asio::awaitable<bool> VerbExecutor::wait_until_asked(TimePoint deadline) {
  while (!herd_.daemon_asked() && herd_.clock.now() < deadline) {
    co_await herd_.clock.sleep_until(
        std::min<TimePoint>(deadline, herd_.clock.now() + first_answer_look));
  }
  co_return herd_.daemon_asked();
}

}  // namespace dockherd::agent
