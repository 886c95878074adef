#include "engine_api/volumes/volume_choice.hpp"

#include <algorithm>
#include <set>

#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/herd/host_scope.hpp"
#include "engine_api/volumes/volume_contents.hpp"

namespace dockherd::engine_api {
namespace {

constexpr std::chrono::seconds longest_conflict_search{20};

Error choice_refused(int status, std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = status;
  return error;
}

class VolumeChoice {
 public:
  VolumeChoice(ApiContext& context, HostScope kept) : context_(context), kept_(std::move(kept)) {}

  asio::awaitable<Result<void>> make() {
    auto outcome = co_await look();
    if (outcome) co_await weigh();
    if (outcome) outcome = check_contents();
    if (outcome) outcome = check_users();
    // First, so that new containers go to the right host even if a later step fails.
    std::vector<HerdNode> holders;
    holders.reserve(copies_.size());
    for (const Copy& copy : copies_) holders.push_back(copy.host);
    if (!outcome) co_return outcome;
    const bool is_recorded =
        co_await record_home(context_, std::move(holders), kept_.name, kept_.node.view.name, home_);
    if (!is_recorded)
      co_return choice_refused(503, "not all hosts have stored the choice: try again");
    for (const Copy& copy : copies_)
      if (outcome && !is_kept(copy)) outcome = co_await clear(copy);
    // Its successor was removed before, so a superseded container has no place to take.
    for (const User& user : kept_copy()->users) {
      if (outcome && is_superseded(user.name, user.id) && !returned_.contains(user.id))
        outcome = co_await remove(kept_.node, user);
    }
    co_return outcome;
  }

  const std::vector<std::string>& done() const { return done_; }

 private:
  struct User {
    std::string id, name;
  };
  struct Copy {
    HerdNode host;
    json volume;
    std::vector<User> users = {};
    std::int64_t bytes = -1;  // Not known.
  };

  bool is_kept(const Copy& copy) const { return copy.host.view.id == kept_.node.view.id; }
  /// Null when that host has no such volume.
  const Copy* kept_copy() const {
    const auto kept =
        std::ranges::find_if(copies_, [this](const Copy& each) { return is_kept(each); });
    return kept == copies_.end() ? nullptr : &*kept;
  }
  std::string path() const { return "/volumes/" + docker_client::url_encode(kept_.name); }

  /// Null for a 404.
  asio::awaitable<Result<json>> ask(HerdNode host, std::string method, std::string target,
                                    json body = json()) {
    NodeCall call(std::move(method), std::move(target));
    if (!body.is_null()) call.body = dump_json(body);
    const HostAnswer answer = co_await call_host(context_, std::move(host), std::move(call),
                                                 context_.clock.now() + longest_walk);
    if (answer.status == 404 || answer.body.empty()) co_return json();
    if (answer.status >= 400)
      co_return choice_refused(answer.status, answer.hostname + ": " + failure_of(answer).message);
    co_return parse_json(answer.body);
  }

  asio::awaitable<Result<void>> look() {
    const json filters{{"volume", json::array({kept_.name})}};
    const std::string users =
        "/containers/json?all=1&filters=" + docker_client::url_encode(dump_json(filters));
    const std::string record_path =
        "/volumes/" + docker_client::url_encode(std::string(home_record_prefix) + kept_.name);
    const std::vector<HerdNode> nodes = context_.herd.nodes();
    for (const HerdNode& node : nodes) {
      const auto volume = co_await ask(node, "GET", path());
      if (!volume) co_return volume.error();
      if (volume->is_null()) continue;
      const auto list = co_await ask(node, "GET", users);
      if (!list) co_return list.error();
      const auto record = co_await ask(node, "GET", record_path);
      if (record) home_.take_newer(recorded_home(*record));
      home_.take_newer(placement::read_home(text_at(*volume, {"Labels", placement::home_label})));
      Copy& copy = copies_.emplace_back(Copy{node, *volume});
      for (const json& each : *list) {
        const json& names = member_at(each, {"Names"});
        const bool is_named = names.is_array() && !names.empty() && names.front().is_string();
        copy.users.push_back(
            {find_text(each, "Id"),
             is_named ? std::string(own_name_in(names.front().get_ref<const std::string&>()))
                      : ""});
      }
    }
    co_return Result<void>();
  }

  /// The superseded container of the kept host that had this name.
  const User* predecessor_of(const User& user) const {
    const Copy* kept = kept_copy();
    const auto old = std::ranges::find_if(kept->users, [&user](const User& each) {
      return is_superseded(each.name, each.id) &&
             each.name.starts_with(user.name + std::string(retired_mark));
    });
    return old == kept->users.end() ? nullptr : &*old;
  }

  Result<void> check_users() const {
    for (const Copy& copy : copies_) {
      for (const User& user : copy.users) {
        if (is_kept(copy) || is_superseded(user.name, user.id) || predecessor_of(user) != nullptr)
          continue;
        return choice_refused(409, user.name + " mounts " + kept_.name + " on " +
                                       copy.host.view.name + ": remove that container first");
      }
    }
    return {};
  }

  asio::awaitable<void> weigh() {
    std::vector<HerdNode> holders;
    holders.reserve(copies_.size());
    for (const Copy& copy : copies_) holders.push_back(copy.host);
    const auto usages =
        co_await volume_usages(context_, std::move(holders), context_.clock.now() + longest_walk);
    for (std::size_t i = 0; i < copies_.size(); ++i) {
      if (usages[i] && usages[i]->contains(kept_.name))
        copies_[i].bytes = usages[i]->at(kept_.name).bytes;
    }
  }

  /// Every host has an empty volume of that name, so a mistyped host would delete all data.
  Result<void> check_contents() const {
    const Copy* kept = kept_copy();
    const std::string& host = kept_.node.view.name;
    if (kept == nullptr) return choice_refused(404, host + " has no volume " + kept_.name);
    std::vector<std::string> with_data;
    for (const Copy& copy : copies_) {
      if (find_text(copy.volume, "Driver") != "local" ||
          !member_at(copy.volume, {"Options"}).empty())
        return choice_refused(
            400,
            kept_.name + " on " + copy.host.view.name +
                " has a custom driver or driver options, so Docker does not manage its contents");
      if (!is_kept(copy) && copy.bytes != 0) with_data.push_back(copy.host.view.name);
    }
    if (kept->bytes > 0 || !kept->users.empty() || with_data.empty()) return {};
    if (kept->bytes < 0)
      return choice_refused(503,
                            host + " has not reported the size of " + kept_.name + ": ask again");
    return choice_refused(409, kept_.name + " is empty on " + host + ", and has data on " +
                                   join(with_data) + "; to delete that: docker volume rm " +
                                   kept_.name);
  }

  asio::awaitable<Result<void>> remove(const HerdNode& host, const User& user) {
    const auto answer = co_await ask(host, "DELETE", "/containers/" + user.id + "?force=1");
    if (!answer) co_return answer.error();
    const FoundContainer gone{host, user.id, user.id};
    host.self ? context_.herd.changed(user.id, ContainerChange::removed)
              : context_.herd.removed(gone);
    done_.push_back("removed the container " + user.name + " on " + host.view.name);
    co_return Result<void>();
  }

  /// An empty volume stays, so that this host knows the home while that is away.
  asio::awaitable<Result<void>> clear(const Copy& copy) {
    if (copy.bytes == 0 && copy.users.empty()) co_return Result<void>();
    for (const User& user : copy.users) {
      const auto inspection = co_await ask(copy.host, "GET", "/containers/" + user.id + "/json");
      if (!inspection) co_return inspection.error();
      auto done = co_await remove(copy.host, user);
      const User* old = predecessor_of(user);
      if (done && old != nullptr && !inspection->is_null())
        done = co_await bring_back(*old, *inspection);
      if (!done) co_return done;
    }
    const json empty{{"Name", kept_.name}, {"Labels", member_at(copy.volume, {"Labels"})}};
    auto answer = co_await ask(copy.host, "DELETE", path());
    if (answer) answer = co_await ask(copy.host, "POST", "/volumes/create", empty);
    if (!answer) co_return answer.error();
    done_.push_back("emptied " + kept_.name + " on " + copy.host.view.name);
    co_return Result<void>();
  }

  /// A superseded container takes the place of its successor again.
  asio::awaitable<Result<void>> bring_back(const User& old, const json& successor) {
    const std::string container = "/containers/" + old.id,
                      name = find_text(successor, "Name").erase(0, 1);
    const json policy{{"RestartPolicy", member_at(successor, {"HostConfig", "RestartPolicy"})}};
    auto answer = co_await ask(kept_.node, "POST",
                               container + "/rename?name=" + docker_client::url_encode(name));
    if (answer) answer = co_await ask(kept_.node, "POST", container + "/update", policy);
    if (answer && member_at(successor, {"State", "Running"}) == true)
      answer = co_await ask(kept_.node, "POST", container + "/start");
    if (!answer) co_return answer.error();
    const FoundContainer back{kept_.node, old.id, old.id};
    context_.herd.renamed(back, name);
    returned_.insert(old.id);
    done_.push_back(name + " is back on " + kept_.node.view.name);
    co_return Result<void>();
  }

  ApiContext& context_;
  HostScope kept_;
  placement::VolumeHome home_;
  std::vector<Copy> copies_;
  std::set<std::string> returned_;  // Superseded containers that have their names again.
  std::vector<std::string> done_;
};

}  // namespace

asio::awaitable<void> serve_volume_conflicts(ApiContext& context, ApiRequest& request) {
  const std::vector<HerdNode> nodes = context.herd.nodes();
  std::map<std::string, VolumeUsages> by_host;
  std::vector<std::string> left_out;
  if (nodes.size() > 1) {
    auto usages =
        co_await volume_usages(context, nodes, context.clock.now() + longest_conflict_search);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (usages[i]) by_host[nodes[i].view.name] = *std::move(usages[i]);
      if (!usages[i] && nodes[i].daemon_up) left_out.push_back(nodes[i].view.name);
    }
  }
  const json answer{{"Conflicts", volume_conflicts(by_host)}, {"Missing", left_out}};
  co_await answer_json(context, request.exchange, 200, dump_json(answer) + "\n");
}

asio::awaitable<void> serve_keep_volume(ApiContext& context, ApiRequest& request) {
  auto scope = host_scope(context, request.route.name);
  for (const LostHost& lost : context.herd.lost_hosts()) {
    if (!scope && request.route.name.starts_with(lost.name + "/"))
      co_return co_await answer_error(
          context, request.exchange, 503,
          lost.text() + " has to be back before its contents can be kept");
  }
  if (!scope)
    co_return co_await answer_error(
        context, request.exchange, 400,
        "expected HOST/VOLUME with a host of the herd, got " + quote_json(request.route.name));
  VolumeChoice choice(context, *std::move(scope));
  const auto made = co_await choice.make();
  for (const std::string& sentence : choice.done())
    context.log->info("a volume was chosen step={}", loggable(sentence, 256));
  if (!made) co_return co_await answer_error(context, request.exchange, made.error());
  const json answer{{"Done", choice.done()}};
  co_await answer_json(context, request.exchange, 200, dump_json(answer) + "\n");
}

}  // namespace dockherd::engine_api
