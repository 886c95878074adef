#include "agent/moving/container_move.hpp"

#include "agent/moving/volume_copy.hpp"
#include "base/move_names.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

/// A container without a health check counts as started when it still runs after this.
constexpr std::chrono::seconds runs_for{2};
constexpr std::chrono::minutes longest_until_healthy{10};
constexpr std::chrono::milliseconds successor_look{200};

asio::awaitable<Result<json>> find_image(const HostDaemon& host, const std::string& image) {
  return host.find("/images/" + docker_client::url_encode(image) + "/json");
}

/// Ids differ between image stores. The container has all of the image's settings itself.
bool have_same_files(const json& one, const json& other) {
  return !one.is_null() &&
         member_at(one, {"RootFS", "Layers"}) == member_at(other, {"RootFS", "Layers"});
}

std::string repo_and_tag(const std::string& image) {
  const engine_api::TaggedName parts = engine_api::split_tag(image);
  return "repo=" + parts.repository + "&tag=" + parts.tag;
}

}  // namespace

json restarting_by(json policy) {
  return {{"RestartPolicy", std::move(policy)}};
}

json never_restarting() {
  return restarting_by({{"Name", "no"}});
}

asio::awaitable<Result<FileChanges>> changes_of(const HostDaemon& from, const json& inspection) {
  const auto list = co_await from.get("/containers/" + find_text(inspection, "Id") + "/changes");
  if (!list) co_return list.error();
  co_return read_changes(*list, inspection);
}

asio::awaitable<Result<MovePlan>> read_plan(const HostDaemon& from, std::string container,
                                            MoveOptions options) {
  const auto inspection = co_await from.inspect(container);
  if (!inspection) co_return inspection.error();
  if (inspection->is_null()) co_return Error(errc::not_found, "it was removed");
  MoveFacts facts;
  facts.inspection = *inspection;
  for (const auto& lost : from.context().herd.lost_containers()) facts.lost.insert(lost.id);
  auto changes = co_await changes_of(from, *inspection);
  if (!changes) co_return changes.error();
  facts.changes = std::move(*changes);
  std::set<std::string> volumes;
  for (const json& mount : member_at(*inspection, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume") volumes.insert(find_text(mount, "Name"));
  }
  for (const std::string& each : volumes) {
    auto volume = co_await from.find("/volumes/" + docker_client::url_encode(each));
    if (!volume) co_return volume.error();
    facts.volumes.push_back(std::move(*volume));
  }
  auto list = co_await from.get("/containers/json?all=1");
  if (!list) co_return list.error();
  facts.containers = std::move(*list);
  const json& networks = member_at(*inspection, {"NetworkSettings", "Networks"});
  for (const auto& [network, endpoint] : networks.items()) {
    if (from.context().herd.is_linked(network)) facts.linked_networks.insert(network);
  }
  co_return plan_move(std::move(facts), options);
}

asio::awaitable<Result<void>> ContainerMove::prepare() {
  progress_.step = "copying its image";
  auto done = co_await bring_image();
  progress_.step = "making room";
  if (done) done = co_await prepare_volumes(from_, to_, plan_, record_, image_);
  // Docker fills empty volumes with the image's files, so this one only holds the place if it has
  // any.
  if (done) done = co_await create_successor(record_.volumes.empty());
  co_return done;
}

asio::awaitable<Result<void>> ContainerMove::hand_over() {
  const std::string take_name = "rename?name=" + plan_.name;
  const std::string leave = "rename?name=" + leaving_name(plan_.name, plan_.id);
  Result<void> done;
  if (plan_.starts_first()) {
    done = co_await copy_files();
    if (done) done = co_await start_successor();
    // Both have the name for a moment, so that it always leads somewhere.
    if (done) done = co_await to_.tell(successor_, take_name);
    if (done) done = co_await from_.tell(plan_.id, leave);
    co_return done;
  }
  done = co_await stop_and_copy();
  if (done) done = co_await from_.tell(plan_.id, leave);
  if (done) done = co_await to_.tell(successor_, take_name);
  if (done && plan_.runs) done = co_await start_successor();
  co_return done;
}

/// The image keeps its name, unless that has come to mean another image on one of the hosts.
asio::awaitable<Result<void>> ContainerMove::bring_image() {
  const std::string id = find_text(plan_.inspection, "Image");
  image_ = find_text(plan_.body, "Image");
  const auto used = co_await find_image(from_, id);
  if (!used) co_return used.error();
  const auto there = co_await find_image(to_, image_);
  if (!there) co_return there.error();
  if (have_same_files(*there, *used)) co_return Result<void>();
  const auto here = co_await find_image(from_, engine_api::with_tag(image_));
  const bool is_a_tag =
      here && find_text(*here, "Id") == id && image_.find("sha256:") == image_.npos;
  if (!is_a_tag || !there->is_null()) {
    image_ = "dockherd-moved:" + id.substr(id.find(':') + 1, 12);
    auto tagged = co_await from_.post("/images/" + id + "/tag?" + repo_and_tag(image_));
    if (!tagged) co_return tagged;
  }
  co_return co_await send_image();
}

asio::awaitable<Result<void>> ContainerMove::send_image() {
  const auto copy =
      std::make_shared<engine_api::ImageCopy>(context_, from_.node(), std::vector(1, to_.node()),
                                              "", std::vector(1, engine_api::with_tag(image_)));
  co_await engine_api::ImageCopy::run(copy);
  if (copy->failures().empty()) co_return Result<void>();
  co_return Error(errc::declined, engine_api::failures_text(copy->failures()));
}

/// By the herd, which checks the host's room and connects the networks.
asio::awaitable<Result<void>> ContainerMove::create_successor(bool with_volumes) {
  engine_api::CreateOrder order;
  order.name = record_.arriving_name();
  order.body = plan_.body;
  order.body["Image"] = image_;
  if (!with_volumes) {
    // Neither Compose nor a person is to run this one.
    order.body["HostConfig"]["Binds"] = order.body["HostConfig"]["Mounts"] = json();
    order.body["Labels"].erase(std::string(placement::project_label));
    order.body["Entrypoint"] = json::array({"never-run"});
  }
  order.body["Labels"][move_label] = record_.token;
  order.eligible.push_back(to_.node().view.id);
  order.preferred = order.eligible;
  order.preference = "moved from " + from_.name();
  const engine_api::CreateAnswer answer = co_await context_.herd.create(std::move(order));
  successor_ = answer.id;
  if (answer.status == 201) co_return Result<void>();
  co_return Error(errc::declined, to_.name() + ": " + docker_client::error_message(answer.body));
}

asio::awaitable<Result<void>> ContainerMove::stop_and_copy() {
  progress_.step = "stopping it";
  // A daemon that starts anew must not start it beside its successor.
  auto done = co_await from_.tell(plan_.id, "update", never_restarting());
  if (done && plan_.runs) done = co_await from_.tell(plan_.id, "stop");
  if (!done) co_return done;
  const auto before = co_await from_.inspect(plan_.id);
  if (!before) co_return before.error();
  progress_.step = "copying its volumes";
  if (!record_.volumes.empty()) done = co_await copy_volumes(from_, to_, record_, progress_.bytes);
  if (done) done = co_await copy_files();
  if (!done) co_return done;
  const auto after = co_await from_.inspect(plan_.id);
  if (!after) co_return after.error();
  const auto started = [](const json& inspection) {
    return member_at(inspection, {"State", "StartedAt"});
  };
  if (!seen_in(*before).runs && started(*before) == started(*after)) co_return done;
  co_return Error(errc::declined, "it was started or removed while it was copied");
}

asio::awaitable<Result<void>> ContainerMove::copy_files() {
  progress_.step = "copying its files";
  const auto changes = co_await changes_of(from_, plan_.inspection);
  if (!changes) co_return changes.error();
  Result<void> done;
  if (changes->needs_commit) {
    image_ = record_.committed_image();
    done =
        co_await from_.post("/commit?pause=0&container=" + plan_.id + "&" + repo_and_tag(image_));
    if (done) done = co_await send_image();
  }
  if (changes->needs_commit || !record_.volumes.empty()) {
    if (done) done = co_await to_.discard(successor_);
    if (done) context_.herd.removed({to_.node(), successor_, successor_});
    if (done) done = co_await create_successor(true);
    if (done) done = co_await check_copies(to_, record_);
  }
  if (!done || changes->needs_commit || changes->written.empty()) co_return done;
  engine_api::TarFilter::Keeps is_written = [&changes](const std::string& name) {
    return changes->written.contains(name);
  };
  co_return co_await from_.copy_archive("/containers/" + plan_.id + "/export", to_, successor_,
                                        std::move(is_written), progress_.bytes);
}

asio::awaitable<Result<void>> ContainerMove::start_successor() {
  progress_.step = "starting it";
  auto done = co_await to_.tell(successor_, "start");
  if (!done) co_return done;
  const TimePoint started = context_.clock.now();
  for (;;) {
    co_await context_.clock.sleep_until(context_.clock.now() + successor_look);
    const auto inspection = co_await to_.inspect(successor_);
    if (!inspection) co_return inspection.error();
    const auto old = co_await from_.inspect(plan_.id);
    if (old && seen_in(*old).runs && !plan_.starts_first())
      co_return Error(errc::canceled, "somebody has started the old one");
    const SeenContainer seen = seen_in(*inspection);
    const Duration waited = context_.clock.now() - started;
    if (!seen.runs || member_at(*inspection, {"RestartCount"}) > 0) {
      co_return Error(errc::declined, "it ended on " + to_.name() + " with exit code " +
                                          dump_json(member_at(*inspection, {"State", "ExitCode"})));
    }
    if (seen.health == "unhealthy" || waited > longest_until_healthy) {
      co_return Error(errc::declined, "it did not become healthy on " + to_.name());
    }
    if (seen.health.empty() ? waited >= runs_for : seen.is_ready()) co_return done;
  }
}

}  // namespace dockherd::agent
