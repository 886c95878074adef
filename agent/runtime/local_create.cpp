// The part of ActionExecutor that creates a container on this host.
#include "agent/runtime/action_executor.hpp"

#include <algorithm>

#include "agent/actions/key_labels.hpp"
#include "agent/ingress/route_limit.hpp"
#include "agent/ingress/route_rights.hpp"
#include "agent/network/internal_dns.hpp"
#include "agent/runtime/away_hosts.hpp"
#include "agent/runtime/later_networks.hpp"
#include "agent/runtime/local_data.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/run_both.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/asked.hpp"
#include "http_api/responses.hpp"
#include "model/unknown_labels.hpp"
#include "placement/cpu_weight.hpp"
#include "placement/create_rules.hpp"
#include "placement/volume_policy.hpp"

namespace dockherd::agent {

using docker_client::DockerResponse;

namespace {

/// How often to check whether the daemon has given its first answer.
constexpr std::chrono::milliseconds first_answer_look{5};
/// How often to check whether a create that an earlier try has begun is finished.
constexpr std::chrono::milliseconds unfinished_look{50};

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

/// Counts one more create as under way on this host while it lives.
class RunningCreate {
 public:
  explicit RunningCreate(CreatesUnderWay& creates) : creates_(creates) { creates_.begin(); }
  ~RunningCreate() { creates_.end(); }
  RunningCreate(const RunningCreate&) = delete;
  RunningCreate& operator=(const RunningCreate&) = delete;

 private:
  CreatesUnderWay& creates_;
};

}  // namespace

asio::awaitable<Result<DockerResponse>> ActionExecutor::create_counted(
    const CreateOneAction& action, std::set<std::string> new_volumes, std::string& missing_image,
    TimePoint deadline) {
  // Its destructor also stops counting a create that is cancelled at its deadline.
  const RunningCreate running(herd_.creating_here);
  Reservations::Hold hold(reservations_, action.body);
  auto response = co_await create_pulling(action, std::move(new_volumes), missing_image, deadline);
  if (action.once && response && response->status == 409) {
    response = co_await made_before(action, *std::move(response), deadline);
  }
  if (!response || !response->ok()) co_return response;
  const auto id = docker_client::created_id(response->body);
  if (!id) co_return Error(errc::internal, "Docker answered a create without an Id");
  hold.made(*id);
  // Adopt it while it still counts as under way, so that it is counted exactly once at any moment.
  watcher_.adopt(*id, action.name);
  co_return response;
}

/// The daemon reserves the name when it begins a create, but shows the container only when the
/// create has ended. So this waits until it can read the container's mark.
asio::awaitable<Result<DockerResponse>> ActionExecutor::made_before(const CreateOneAction& action,
                                                                    DockerResponse conflict,
                                                                    TimePoint deadline) {
  const auto wanted = mark_in_body(action.body);
  while (wanted && herd_.clock.now() < deadline) {
    const auto there = co_await docker_.call(docker_client::inspect_request(action.name, deadline));
    // A failed inspection says nothing about the create.
    if (const json inspection = docker_client::json_in(there); inspection.is_object()) {
      const std::string id = find_text(inspection, "Id");
      if (id.empty() || mark_in_body(member_at(inspection, {"Config"})) != wanted)
        co_return conflict;
      co_return created_response(id);
    }
    co_await herd_.clock.sleep_for(unfinished_look);
  }
  if (!wanted) co_return conflict;
  co_return Error(errc::timeout,
                  "an earlier attempt to create this container is still in progress");
}

ActionReply ActionExecutor::with_image(ActionReply reply, const std::string& missing_image) {
  if (missing_image.empty()) return reply;
  reply.body = with_members(reply.body, "\"image_missing\":" + quote_json(missing_image));
  return reply;
}

std::optional<ActionReply> ActionExecutor::decline_for_load(const CreateOneAction& action) const {
  const std::size_t load = herd_.directory.count(herd_.self()) + herd_.creating_here.hidden();
  if (!action.max_load || load <= *action.max_load) return std::nullopt;
  ActionReply reply =
      failure(Error(errc::declined, herd_.settings.hostname + " has more containers"));
  reply.body = with_members(reply.body, "\"load\":" + std::to_string(load));
  return reply;
}

asio::awaitable<ActionReply> ActionExecutor::create_one(CreateOneAction action,
                                                        TimePoint deadline) {
  const NodeStatus& status = herd_.own_status();
  const TimePoint known_by = end_of_wait(herd_.clock.now(), deadline);
  while (status.daemon_up && herd_.clock.now() < known_by &&
         (herd_.may_be_off || reservations_.lacks_shares_for(action.body))) {
    co_await herd_.clock.sleep_for(first_answer_look);
  }
  // A host that was asked before (`again`) may be creating the container, and counts its resources
  // as reserved already. So it must not decline, but find out.
  if (!status.schedulable && !action.again) {
    co_return failure(Error(errc::declined, status.hostname + " is cordoned"));
  }
  if (herd_.clock.now() >= deadline) {
    co_return failure(
        Error(errc::not_begun, "the deadline passed before work on this container began"));
  }
  if (auto declined = decline_for_load(action)) co_return *std::move(declined);
  const std::string owner = action.user ? action.user->name : "";
  if (auto labels = check_routes(herd_, owner, action.body); !labels)
    co_return failure(labels.error());
  const auto routes = model::read_web_names(text_at(action.body, {"Labels", model::web_label}));
  if (auto room = check_room_for_routes(ingress_.routes(), routes, herd_.is_admins(owner)); !room)
    co_return failure(room.error());
  if (auto labels = placement::check_limit_labels(action.body); !labels)
    co_return failure(labels.error());
  if (auto provided = co_await provide_(action, known_by); !provided)
    co_return failure(Error(errc::declined, provided.error().message));
  auto checked = co_await guard_.check(std::move(action), deadline);
  if (!checked) co_return failure(checked.error());
  if (checked->action.platform.empty())
    checked->action.platform = engine_api::platform_asked(checked->action.body);
  auto warning = co_await check_image(checked->action, deadline);
  if (!warning) co_return failure(warning.error());
  const std::string of_data =
      co_await forgotten_data_warning(herd_, docker_, checked->action.body, deadline);
  if (!of_data.empty()) *warning += (warning->empty() ? "" : "; ") + of_data;
  co_return co_await create_checked(*std::move(checked), *std::move(warning), deadline);
}

asio::awaitable<Result<std::string>> ActionExecutor::check_image(const CreateOneAction& action,
                                                                 TimePoint deadline) {
  const std::string image = image_of_body(action.body).value_or("");
  // A move has brought the image that the container ran on, whatever its tag means by now.
  if (action.again || serves_a_move(action.name, text_at(action.body, {"Labels", move_label})))
    co_return std::string();
  auto warning = co_await images_.bring_up_to_date(image, end_of_wait(herd_.clock.now(), deadline));
  if (!warning || !action.platform.empty()) co_return warning;
  if (const auto why = co_await images_.why_not_here(image, deadline))
    co_return Error(errc::declined, *why);
  co_return warning;
}

/// Only the inspection has the anonymous volumes that an image asks for.
asio::awaitable<std::string> ActionExecutor::rescheduling_warning(const json& body, std::string id,
                                                                  TimePoint deadline) {
  if (!has_reschedule_policy(labels_in(member_at(body, {"Labels"})), placement::reschedule_always))
    co_return std::string();
  const auto response = co_await docker_.call(docker_client::inspect_request(id, deadline));
  const auto inspection = parse_json(response ? response->body : "");
  if (!inspection) co_return std::string();
  const auto data = co_await local_data_of(docker_, *inspection, deadline);
  if (data.empty()) co_return std::string();
  co_return "reschedule:on-node-failure starts it on another host without the data in " +
      join(data.things) + "; reschedule:if-stateless waits for its host instead";
}

asio::awaitable<ActionReply> ActionExecutor::create_checked(CreateGuard::Checked checked,
                                                            std::string warning,
                                                            TimePoint deadline) {
  CreateOneAction& action = checked.action;
  // Other creates may have begun during the checks. Nothing waits from here until this one counts.
  if (auto declined = decline_for_load(action)) co_return *std::move(declined);
  const auto why = action.again ? std::nullopt : reservations_.why_not(action.name, action.body);
  if (why) {
    // The client pulls the image only when every host says that it lacks it, so this one must say
    // so even if it has no room.
    const auto lacking = co_await lacking_image(action, deadline);
    if (lacking) co_return docker_reply(herd_.settings.hostname, *lacking);
    co_return failure(Error(errc::declined, *why));
  }
  reservations_.choose_processors(action.name, action.body);
  std::string missing_image;
  auto response =
      co_await create_counted(action, std::move(checked.volumes), missing_image, deadline);
  if (!response) co_return with_image(failure(response.error()), missing_image);
  std::string created = docker_client::created_id(response->body).value_or("");
  if (response->ok()) {
    std::vector<std::string> warnings(2, warning);
    warnings.back() = co_await rescheduling_warning(action.body, created, deadline);
    const auto labels = labels_in(member_at(action.body, {"Labels"}));
    warnings.push_back(placement::misplaced_label_warning(labels));
    warnings.insert(warnings.end(), checked.warnings.begin(), checked.warnings.end());
    warnings.push_back(model::unused_option_warning(labels));
    std::ranges::move(model::unknown_label_warnings(labels), std::back_inserter(warnings));
    if (text_at(action.body, {"Labels", singleton_label}) == "true" &&
        text_at(action.body, {"Labels", swarm_task_label}).empty())
      warnings.push_back(std::string("the label ") + singleton_label + " works only on a service");
    std::erase(warnings, "");
    response->body = docker_client::with_warnings(std::move(response->body), warnings);
  }
  ActionReply reply = with_image(docker_reply(herd_.settings.hostname, *response), missing_image);
  if (reply.status != 200 || !action.start) co_return reply;
  co_return co_await start_created(std::move(created), std::move(reply), deadline);
}

/// The daemon's 404 for a missing image, if the create does not pull.
asio::awaitable<std::optional<DockerResponse>> ActionExecutor::lacking_image(
    const CreateOneAction& action, TimePoint deadline) {
  const auto image = action.pull ? std::nullopt : image_of_body(action.body);
  if (!image) co_return std::nullopt;
  auto response = co_await docker_.call(docker_client::inspect_image_request(*image, deadline));
  if (!response || response->status != 404) co_return std::nullopt;
  co_return *std::move(response);
}

asio::awaitable<Result<DockerResponse>> ActionExecutor::create_with_volumes(
    const CreateOneAction& action, std::set<std::string> new_volumes, TimePoint deadline) {
  if (!new_volumes.empty()) {
    const auto made = co_await guard_.make_volumes(new_volumes, *action.user, deadline);
    if (!made) co_return made.error();
  }
  json body = action.body;
  for (const json& mount : action.agent_mounts) body["HostConfig"]["Mounts"].push_back(mount);
  placement::give_cpu_weight(body, herd_.own_status().cpus);
  co_await inherit_superseded(docker_, body, deadline);
  co_await networks_.prepare(body);
  add_fallback_dns_server(body, networks_.own(), docker_.version().version);
  addresses_.before_create(body);
  co_await ingress_.prepare(body);
  engine_api::remember_for_successors(body, action.platform);
  auto request = docker_client::create_request(action.name, "", deadline, action.platform)
                     .with_headers(action.headers)
                     .with_api_version(action.api_version);
  auto response = co_await create_on_networks(docker_, std::move(request), std::move(body));
  if (!new_volumes.empty() && response && !response->ok()) {
    co_await guard_.unmake_volumes(std::move(new_volumes), deadline);
  }
  co_return response;
}

asio::awaitable<Result<DockerResponse>> ActionExecutor::create_pulling(
    const CreateOneAction& action, std::set<std::string> new_volumes, std::string& missing_image,
    TimePoint deadline) {
  auto response = co_await create_with_volumes(action, new_volumes, deadline);
  if (!response || response->status != 404 || !action.pull) co_return response;
  const auto image = image_of_body(action.body);
  if (!image) co_return response;
  // Docker also answers 404 for other missing things that a body names. Even if this inspection
  // fails, the create's answer is certain: nothing was created.
  const auto present =
      co_await docker_.call(docker_client::inspect_image_request(*image, deadline));
  if (!present || (!present->ok() && present->status != 404)) co_return response;
  if (present->status == 404) {
    const TimePoint until = end_of_wait(herd_.clock.now(), deadline);
    const auto pulled = co_await puller_.pull(*image, action.headers, until);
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
  co_return co_await create_with_volumes(action, std::move(new_volumes), deadline);
}

asio::awaitable<ActionReply> ActionExecutor::start_created(std::string id, ActionReply created,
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
  // A container that cannot start is removed, so that another host can create it without there ever
  // being two.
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

asio::awaitable<bool> ActionExecutor::wait_until_asked(TimePoint deadline) {
  while (!herd_.daemon_asked() && herd_.clock.now() < deadline) {
    co_await herd_.clock.sleep_until(
        std::min<TimePoint>(deadline, herd_.clock.now() + first_answer_look));
  }
  co_return herd_.daemon_asked();
}

asio::awaitable<Result<std::string>> ActionExecutor::create_here(CreateOneAction action) {
  if (action.in_place) {
    auto request =
        docker_client::create_request(action.name, "", herd_.clock.now() + limits::longest_create,
                                      engine_api::platform_asked(action.body));
    placement::give_cpu_weight(action.body, herd_.own_status().cpus);
    add_fallback_dns_server(action.body, networks_.own(), docker_.version().version);
    const auto answer =
        co_await create_on_networks(docker_, std::move(request), std::move(action.body));
    if (!answer) co_return answer.error();
    auto id = docker_client::created_id(answer->body);
    if (!id) co_return docker_client::refusal_of(*answer);
    co_return *std::move(id);
  }
  const ActionReply reply = co_await create_one(
      std::move(action), herd_.clock.now() + herd_.settings.new_container_timeout);
  const auto created = answer_in(reply.status, reply.body);
  if (!created) co_return created.error();
  co_return text_at(*created, {"Response", "Body", "Id"});
}

}  // namespace dockherd::agent
