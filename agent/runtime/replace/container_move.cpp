#include "agent/runtime/replace/container_move.hpp"

#include <algorithm>
#include <csignal>

#include "agent/network/lasting_addresses.hpp"
#include "agent/runtime/replace/plan_reader.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/move_names.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/images/architecture.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::minutes longest_until_healthy{10};
constexpr std::chrono::milliseconds successor_look{200};

/// Whether it has exited as it would after SIGTERM or SIGKILL.
bool seems_stopped(const json& state) {
  const json& code = member_at(state, {"ExitCode"});
  return find_text(state, "Status") == "exited" && member_at(state, {"OOMKilled"}) != true &&
         (code == 0 || code == 128 + SIGTERM || code == 128 + SIGKILL);
}

}  // namespace

json restarting_by(json policy) {
  return {{"RestartPolicy", std::move(policy)}};
}

json never_restarting() {
  return restarting_by({{"Name", "no"}});
}

asio::awaitable<Result<void>> ContainerMove::prepare() {
  image_ = find_text(plan_.body, "Image");
  const json mark{{"Name", arrival_mark(record_.token)}};
  if (auto marked = co_await to_.post("/volumes/create", mark); !marked) co_return marked;
  if (plan_.stays) co_return co_await create_beside();
  progress_.step = "copying its image";
  auto done = co_await bring_image();
  progress_.step = "making room";
  if (done) done = co_await volumes_.prepare(plan_);
  // With volumes to copy this container is only a placeholder without them, because Docker would
  // fill the empty volumes with the image's files.
  if (done) done = co_await create_successor(plan_.copied_volumes.empty());
  co_return done;
}

asio::awaitable<Result<void>> ContainerMove::copy_ahead() {
  if (record_.volumes.empty() || (!plan_.runs && record_.companions.empty()))
    co_return Result<void>();
  progress_.step = "copying its volumes while it runs";
  co_return co_await volumes_.copy_ahead();
}

asio::awaitable<Result<void>> ContainerMove::check_unchanged() {
  const auto now = co_await from_.inspect(plan_.id);
  if (!now) co_return now.error();
  const SeenContainer seen = seen_in(*now);
  const auto then = specification_of(plan_.inspection), today = specification_of(*now);
  if (!today || *today != *then || seen.runs != plan_.runs)
    co_return Error(errc::declined, "it was stopped, started, changed or removed meanwhile");
  const NodeStatus* target = herd_.nodes.find(id_of(to_.node()));
  if (!plan_.stays && (target == nullptr || !target->schedulable))
    co_return Error(errc::declined, to_.name() + " has been cordoned");
  if (record_.volumes.empty()) co_return Result<void>();
  const json filters{{"volume", record_.volumes}};
  const auto users = co_await from_.find("/containers/json?all=1&filters=" +
                                         docker_client::url_encode(dump_json(filters)));
  if (!users) co_return users.error();
  if (users->size() > 1 + volumes_.helpers() + record_.companions.size())
    co_return Error(errc::declined, "another container has its volume now");
  co_return Result<void>();
}

asio::awaitable<Result<void>> ContainerMove::leave() {
  return from_.tell(plan_.id, "rename?name=" + leaving_name(plan_.name, plan_.id));
}

asio::awaitable<Result<void>> ContainerMove::take_name() {
  return to_.tell(successor_, "rename?name=" + plan_.name);
}

asio::awaitable<Result<void>> ContainerMove::hand_over_running() {
  auto done = co_await copy_files();
  if (done) done = co_await start_successor();
  if (done) done = co_await wait_until_ready();
  if (done) done = co_await check_unchanged();
  // On two hosts both containers have the name for a moment, so that it always resolves.
  if (done && !plan_.stays) done = co_await take_name();
  if (done) done = co_await leave();
  if (done && plan_.stays) done = co_await take_name();
  co_return done;
}

/// Each step is done for all containers before the next starts; move_ending relies on that. They
/// start in the order in which they were started before, and stop in the opposite order.
asio::awaitable<Result<void>> ContainerMove::hand_over(std::vector<ContainerMove*> group) {
  ContainerMove& first = *group.front();
  if (first.plan_.starts_first()) co_return co_await first.hand_over_running();
  std::ranges::stable_sort(group, {}, [](const ContainerMove* each) {
    return docker_client::parse_docker_time(
        text_at(each->plan_.inspection, {"State", "StartedAt"}));
  });
  Result<void> done;
  for (auto each = group.rbegin(); done && each != group.rend(); ++each)
    done = co_await (*each)->stop();
  if (done && !first.record_.volumes.empty()) {
    first.progress_.step = "copying the rest of its volumes";
    done = co_await first.volumes_.copy_rest();
  }
  using Step = asio::awaitable<Result<void>> (ContainerMove::*)();
  const std::vector<Step> steps{
      &ContainerMove::copy_files,      &ContainerMove::check_still_stopped,
      &ContainerMove::leave,           &ContainerMove::take_name,
      &ContainerMove::start_successor, &ContainerMove::wait_until_ready};
  for (const Step step : steps) {
    for (ContainerMove* each : group)
      if (done) done = co_await (each->*step)();
  }
  co_return done;
}

asio::awaitable<Result<void>> ContainerMove::bring_image() {
  const std::string& id = plan_.image_id;
  const auto used = co_await from_.inspect_image(id);
  if (!used) co_return used.error();
  if (used->is_null()) co_return co_await replace_lost_image();
  const std::string architecture = find_text(*used, "Architecture");
  if (!architecture.empty() &&
      architecture != engine_api::image_architecture(to_.node().facts.architecture))
    platform_ = engine_api::platform_of(*used);
  const auto name =
      co_await bring_image_to(to_, from_, executor_.images(), image_, *used, plan_.updates);
  if (!name) co_return name.error();
  image_ = *name;
  co_return Result<void>();
}

/// See image_memory.hpp. The new host may still have the image; otherwise the container's files are
/// imported as one.
asio::awaitable<Result<void>> ContainerMove::replace_lost_image() {
  has_lost_image_ = true;
  const std::string& id = plan_.image_id;
  const auto there = co_await to_.inspect_image(id);
  if (!there) co_return there.error();
  if (!there->is_null()) {
    image_ = moved_image_name(id);
    co_return co_await to_.post("/images/" + id + "/tag?" + repo_and_tag(image_));
  }
  image_ = record_.committed_image();
  const engine_api::FoundContainer old{from_.node(), plan_.id, plan_.id};
  co_return co_await transfer_as_image(api_, old, to_.node(), image_, progress_.bytes);
}

json ContainerMove::successors_body() const {
  json body = plan_.body;
  body["Image"] = image_;
  body["Labels"][move_label] = record_.token;
  body["Labels"].erase(former_addresses_label);
  if (!plan_.former_addresses.empty())
    body["Labels"][former_addresses_label] = plan_.former_addresses;
  if (image_.starts_with(moved_image_prefix))
    body["Labels"][origin_label] = origin_label_for(plan_.origin, body);
  return body;
}

asio::awaitable<Result<void>> ContainerMove::create_beside() {
  progress_.step = "recreating it";
  CreateOneAction create;
  create.name = record_.arriving_name();
  create.body = successors_body();
  create.in_place = !plan_.specified_by;
  if (plan_.specified_by && !plan_.specified_by->name.empty()) create.user = plan_.specified_by;
  const auto created = co_await executor_.create_here(std::move(create));
  if (!created) co_return created.error();
  successor_ = *created;
  co_return Result<void>();
}

/// Created through the herd, which checks the host's room and connects the networks.
asio::awaitable<Result<void>> ContainerMove::create_successor(bool with_volumes) {
  engine_api::CreateOrder order;
  order.name = record_.arriving_name();
  order.body = successors_body();
  order.platform = platform_;
  if (!with_volumes) {
    // The placeholder must not be started by Compose or by a user.
    order.body["HostConfig"]["Binds"] = order.body["HostConfig"]["Mounts"] = json();
    order.body["Labels"].erase(std::string(placement::project_label));
    order.body["Entrypoint"] = json::array({"never-run"});
  }
  order.eligible.push_back(to_.node().view.id);
  order.preferred = order.eligible;
  order.preference = "moved from " + from_.name();
  const engine_api::CreateAnswer answer = co_await api_.herd.create(std::move(order));
  successor_ = answer.id;
  if (answer.status == 201) co_return Result<void>();
  co_return Error(errc::declined, to_.name() + ": " + docker_client::error_message(answer.body));
}

asio::awaitable<Result<void>> ContainerMove::stop() {
  progress_.step = "stopping it";
  const auto withdrawal =
      co_await drain_.drain_replica(plan_.id, drain_timeout_of(plan_.inspection));
  // A daemon that restarts must not start it beside its successor.
  auto done = co_await from_.tell(plan_.id, "update", never_restarting());
  stopped_ = herd_.clock.now();
  if (done && plan_.runs) done = co_await from_.tell(plan_.id, "stop");
  if (!done) co_return done;
  const auto before = co_await from_.inspect(plan_.id);
  if (!before) co_return before.error();
  if (seen_in(*before).runs) co_return Error(errc::declined, "it was started while it was copied");
  last_start_ = member_at(*before, {"State", "StartedAt"});
  co_return done;
}

asio::awaitable<Result<void>> ContainerMove::check_still_stopped() {
  const auto after = co_await from_.inspect(plan_.id);
  if (!after) co_return after.error();
  if (last_start_ == member_at(*after, {"State", "StartedAt"})) co_return Result<void>();
  co_return Error(errc::declined, "it was started or removed while it was copied");
}

asio::awaitable<Result<void>> ContainerMove::copy_files() {
  if (!plan_.updates) progress_.step = "copying its files";
  Result<FileChanges> changes = FileChanges();
  if (!plan_.updates) changes = co_await changes_of(from_, plan_.inspection);
  if (!changes) co_return changes.error();
  Result<void> done;
  // A snapshot of the running container may have files that were deleted since.
  const bool is_snapshot = image_ == record_.committed_image();
  if (is_snapshot && !changes->written.empty()) changes->needs_commit = true;
  if (changes->needs_commit && has_lost_image_) {
    image_ = record_.committed_image();
    const engine_api::FoundContainer old{from_.node(), plan_.id, plan_.id};
    done = co_await transfer_as_image(api_, old, to_.node(), image_, progress_.bytes);
  } else if (changes->needs_commit) {
    image_ = record_.committed_image();
    const std::vector targets(1, to_.node());
    done =
        co_await from_.post("/commit?pause=0&container=" + plan_.id + "&" + repo_and_tag(image_));
    if (done) done = co_await transfer_image(api_, from_.node(), targets, image_);
  }
  if (changes->needs_commit || !plan_.copied_volumes.empty()) {
    if (done) done = co_await to_.discard(successor_);
    if (done) api_.herd.removed({to_.node(), successor_, successor_});
    if (done) done = co_await create_successor(true);
    if (done) done = co_await check_copies(to_, record_);
  }
  if (!done || changes->needs_commit || changes->written.empty()) co_return done;
  engine_api::TarFilter::Keeps is_written = [&changes](const std::string& name) {
    return changes->written.contains(name);
  };
  const engine_api::FoundContainer old{from_.node(), plan_.id, plan_.id},
      successor{to_.node(), successor_, successor_};
  co_return co_await transfer_archive(api_, old, "/export", successor, "/", std::move(is_written),
                                      progress_.bytes);
}

asio::awaitable<Result<void>> ContainerMove::start_successor() {
  if (!plan_.runs) co_return Result<void>();
  progress_.step = "starting it";
  // On another host that host's agent claims the addresses. A fixed address is still claimed for
  // the old container.
  Result<engine_api::HerdPort::Tickets> addresses = engine_api::HerdPort::Tickets();
  if (plan_.stays && plan_.starts_first()) addresses = co_await api_.herd.before_start(successor_);
  if (!addresses) co_return Error(errc::declined, addresses.error().message);
  auto done = co_await to_.tell(successor_, "start");
  if (done) AddressGuard::used(*addresses);
  started_ = herd_.clock.now();
  if (done && stopped_) progress_.downtime = started_ - *stopped_;
  co_return done;
}

asio::awaitable<Result<void>> ContainerMove::wait_until_ready() {
  if (!plan_.runs) co_return Result<void>();
  for (;;) {
    co_await herd_.clock.sleep_for(successor_look);
    const auto inspection = co_await to_.inspect(successor_);
    if (!inspection) co_return inspection.error();
    const auto old = co_await from_.inspect(plan_.id);
    if (old && seen_in(*old).runs && !plan_.starts_first())
      co_return Error(errc::canceled, "somebody has started the old container");
    const SeenContainer seen = seen_in(*inspection);
    if (record_.may_complete && seen.has_completed) co_return Result<void>();
    const Duration waited = herd_.clock.now() - started_;
    // It has served clients by now, so it is kept when somebody stops or restarts it.
    if (waited >= runs_for && seems_stopped(member_at(*inspection, {"State"})))
      co_return Error(errc::canceled, "it was stopped on " + to_.name());
    if (!seen.runs || member_at(*inspection, {"RestartCount"}) > 0) {
      co_return Error(errc::declined, "it ended on " + to_.name() + " with exit code " +
                                          dump_json(member_at(*inspection, {"State", "ExitCode"})));
    }
    if (seen.health == "unhealthy" || waited > longest_until_healthy) {
      co_return Error(errc::declined, "it did not become healthy on " + to_.name());
    }
    if (seen.health.empty() ? waited >= runs_for : seen.is_ready()) co_return Result<void>();
  }
}

}  // namespace dockherd::agent
