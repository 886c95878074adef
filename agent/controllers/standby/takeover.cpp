#include "agent/controllers/standby/takeover.hpp"

#include "agent/controllers/standby/cluster_files.hpp"
#include "agent/controllers/standby/failover_plan.hpp"
#include "agent/controllers/standby/volume_places.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "base/own_volumes.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds takeover_look{100};

std::string takeover_key(const VolumeGroup& group) {
  return "takeover/" + group.id;
}

std::string home_key(const VolumeGroup& group) {
  return "home/" + group.id;
}

}  // namespace

Takeover::Takeover(Herd& herd, Store& store, VolumeBook& book, const Daemons& daemons,
                   ActionExecutor& executor, const OwnContainers& containers, NameClaims& claims,
                   const PrimaryGuard& guard, CopyHolder& copies, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      book_(book),
      daemons_(daemons),
      executor_(executor),
      containers_(containers),
      claims_(claims),
      guard_(guard),
      copies_(copies),
      loop_(loop) {
  loop.add("takeover", [this] { return reconcile(); }).woken_by(book.changed);
}

std::string Takeover::problem(const VolumeGroup& group) const {
  for (const std::string& key : {takeover_key(group), home_key(group)}) {
    const auto found = problems_.find(key);
    if (found != problems_.end() && !found->second.empty()) return found->second;
  }
  return "";
}

std::optional<Duration> Takeover::reconcile() {
  std::optional<Duration> again;
  for (const auto& [key, group] : book_.all()) {
    const std::string takeover = takeover_key(*group), home = home_key(*group);
    const bool is_own = group->primary == herd_.settings.hostname;
    if (!is_own || (!group->is_promoting && group->to_start.empty())) problems_.erase(takeover);
    if (!is_own || !group->needs_home) problems_.erase(home);
    if (!is_own || !group->is_being_taken_over()) continue;
    again = takeover_look;
    if (!herd_.own_status().daemon_up || herd_.stopping || !guard_.is_confirmed(*group)) continue;
    // A host that is there stops its containers first.
    const auto writer = std::ranges::find_if(group->former, [this](const FormerHost& each) {
      return !each.has_stopped && working_host(daemons_, each.host);
    });
    if (group->is_promoting && writer != group->former.end()) {
      problems_[takeover] = "it waits for " + writer->host + " to stop its containers";
    } else if (group->is_promoting) {
      loop_.begin(takeover, noting(takeover, promote(group)));
    } else {
      if (!group->to_start.empty() && guard_.is_ready(*group))
        loop_.begin(takeover, noting(takeover, start_containers(group)), std::chrono::seconds(1));
      if (group->needs_home && guard_.may_announce(*group))
        loop_.begin(home, noting(home, announce(group)), std::chrono::seconds(1));
    }
  }
  return again;
}

asio::awaitable<Result<void>> Takeover::noting(std::string key,
                                               asio::awaitable<Result<void>> step) {
  const Result<void> done = co_await std::move(step);
  const std::string problem = done ? "" : done.error().message;
  if (std::exchange(problems_[key], problem) != problem && !done)
    herd_.log->warn("a failover is stuck error={}", loggable(problem, 512));
  co_return done;
}

asio::awaitable<Result<void>> Takeover::promote(GroupVersion group) {
  const std::int64_t when =
      group->former.empty() ? group->record->written : group->former.back().since;
  if (auto done = co_await copies_.promote(group, group->epoch, when); !done) co_return done;
  const VolumeBook::Edit edit = [](VolumeGroup& next) {
    next.is_promoting = false;
    next.stamped_renewals = next.renewals;  // This epoch has had no round yet.
    for (auto& [name, volume] : next.volumes) volume.is_marked = true;
    return Result<void>();
  };
  auto done = co_await book_.change(group, edit);
  if (done) herd_.log->warn("this host has taken over volume={}", group->names());
  co_return done;
}

/// Returns its id, also when an earlier try has created it.
asio::awaitable<Result<std::string>> Takeover::create(GroupVersion group,
                                                      GroupContainer container) {
  const HostDaemon own = daemons_.own();
  const auto there = co_await own.inspect(container.name);
  if (!there) co_return there.error();
  // Docker also takes a name such as "db" for the first digits of an id.
  if (find_text(*there, "Name") == "/" + container.name) {
    const auto is_copied = [this](const json& mount) {
      return book_.with_volume(find_text(mount, "Name")) != nullptr;
    };
    if (text_at(*there, {"Config", "Labels", trust::owner_label}) ==
            text_at(container.body, {"Labels", trust::owner_label}) &&
        std::ranges::any_of(member_at(*there, {"Mounts"}), is_copied))
      co_return find_text(*there, "Id");
    co_return Error(errc::declined, "another container has its name: rename or remove that one");
  }
  const auto ticket = co_await claims_.claim(container.name, NameClaims::LostHosts::give_names,
                                             NameClaims::IfAgentIsGone::ends_soon);
  if (!ticket) co_return ticket.error();
  CreateOneAction action;
  action.name = container.name;
  action.body = std::move(container.body);
  const std::string moved = moved_image_name(container.image_id);
  if (const auto image = co_await own.inspect_image(moved); image && !image->is_null())
    action.body["Image"] = moved;
  json read = action.body;
  if (const auto rules = placement::read_create_rules(read)) {
    const std::vector here(1, own.node());
    co_await engine_api::ensure_networks(daemons_.api(), here, rules->networks);
  }
  // The data is here, so it goes here also when this host is cordoned. It keeps its image, too.
  action.again = true;
  action.was_accepted = true;
  const auto owner = principal_of(herd_, text_at(action.body, {"Labels", trust::owner_label}));
  if (!owner.name.empty()) action.user = owner;
  if (action.user && !owner.is_admin())
    action.agent_mounts = take_anonymous_mounts(action.body["HostConfig"], *group);
  auto id = co_await executor_.create_here(std::move(action));
  if (id && *ticket) (*ticket)->used();
  co_return id;
}

/// One that cannot be created is tried again, and does not keep the others from starting.
asio::awaitable<Result<void>> Takeover::start_containers(GroupVersion group) {
  Result<void> outcome;
  std::set<std::string> finished;
  for (const GroupContainer& container : group->to_start) {
    const auto id = co_await create(group, container);
    Result<void> done;
    if (!id) done = id.error();
    const auto volumes = volume_names(*group);
    if (const auto obstacle = book_.obstacle_to(std::vector(volumes.begin(), volumes.end())))
      done = Error(errc::declined, obstacle->why);
    // Without a standby or a backup, the record is kept only until the containers exist.
    const bool may_give_up = done && !group->wanted.asks_for_anything();
    if (done && container.runs) done = co_await containers_.act_on(*id, ContainerOperation::start);
    if (done || (may_give_up && done.error().code == errc::docker_refused))
      finished.insert(container.name);
    if (!done) outcome = Error(errc::declined, container.name + ": " + done.error().message);
  }
  const VolumeBook::Edit edit = [&finished](VolumeGroup& next) {
    std::erase_if(next.to_start, [&](const auto& each) { return finished.contains(each.name); });
    return Result<void>();
  };
  if (!finished.empty()) {
    if (auto done = co_await book_.change(group, edit); !done) co_return done;
  }
  co_return outcome;
}

asio::awaitable<Result<void>> Takeover::announce(GroupVersion group) {
  for (const auto& [name, volume] : group->volumes) {
    const auto cluster = cluster_with_files(store_, name);
    if (!cluster) continue;
    const RecordEdit move_home = editing(*cluster, [&group](Cluster& now) {
      if (std::exchange(now.home, group->primary) != group->primary) now.next_generation();
      now.used.insert(now.home);
      now.is_home_forgotten = false;
      return Result<void>();
    });
    if (auto done = co_await store_.change(clusters_prefix + cluster->name, move_home); !done)
      co_return done;
  }
  for (const auto& [name, volume] : group->volumes) {
    if (is_anonymous_volume(name) || is_own_volume(name)) continue;
    if (auto done = co_await announce_home(daemons_, name); !done) co_return done;
  }
  const VolumeBook::Edit edit = [](VolumeGroup& next) {
    next.needs_home = false;
    return Result<void>();
  };
  co_return co_await book_.change(group, edit);
}

}  // namespace dockherd::agent
