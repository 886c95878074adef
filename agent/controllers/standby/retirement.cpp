#include "agent/controllers/standby/retirement.hpp"

#include <fmt/format.h>
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/runtime/replace/container_move.hpp"
#include "agent/runtime/replace/plan_reader.hpp"
#include "base/move_names.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds retirement_look{250};

bool has_started_since(const json& inspection, std::int64_t since) {
  const WallTime started =
      docker_client::parse_docker_time(text_at(inspection, {"State", "StartedAt"}));
  return started.time_since_epoch() >= std::chrono::seconds(since);
}

asio::awaitable<Result<bool>> has_any_started(HostDaemon own, std::vector<Mounter> mounters,
                                              std::int64_t since) {
  for (const Mounter& mounter : mounters) {
    const auto inspection = co_await own.inspect(mounter.id);
    if (!inspection) co_return inspection.error();
    if (has_started_since(*inspection, since)) co_return true;
  }
  co_return false;
}

}  // namespace

Retirement::Retirement(Herd& herd, VolumeBook& book, const Daemons& daemons,
                       const MountedVolumes& mounted, VolumeTools& tools, CopyHolder& copies,
                       Webhook& webhook, ControlLoop& loop)
    : herd_(herd),
      book_(book),
      daemons_(daemons),
      mounted_(mounted),
      tools_(tools),
      copies_(copies),
      webhook_(webhook),
      loop_(loop) {
  loop.add("retirement", [this] { return reconcile(); }).woken_by(book.changed);
}

std::optional<Duration> Retirement::reconcile() {
  std::optional<Duration> again;
  for (const auto& [key, group] : book_.all()) {
    const FormerHost* const former = group->former_on(herd_.settings.hostname);
    if (former == nullptr) continue;
    again = retirement_look;
    if (!herd_.own_status().daemon_up || !group->record->is_sure) continue;
    // These are replaced whatever has happened since, so this needs no confirmation.
    for (const std::string& id : former->containers) {
      const auto mounter = mounted_.all().find(id);
      if (mounter != mounted_.all().end() && mounter->second.runs())
        loop_.begin("kill/" + id, kill(id));
    }
    const std::string operation = "retirement/" + group->id;
    if (!former->has_stopped) {
      loop_.begin(operation, remove_containers(group, *former), std::chrono::seconds(1));
    } else if (!former->is_copied || !group->is_promoting ||
               (group->standby_on(former->host) && !working_host(daemons_, group->primary))) {
      loop_.begin(operation, put_data_aside(group, *former), std::chrono::seconds(2));
    }
  }
  return again;
}

/// Without a grace period, in which it would still take writes that are lost.
asio::awaitable<Result<void>> Retirement::kill(std::string container) {
  const HostDaemon own = daemons_.own();
  auto done = co_await own.tell(container, "stop?t=0");
  if (!done && done.error().docker_status == 404) co_return Result<void>();
  // Docker refuses this for one that is removed when it stops.
  if (done) co_await own.tell(container, "update", never_restarting());
  daemons_.hosts().changed(container, engine_api::ContainerChange::touched);
  co_return done;
}

/// This agent's version of the record may be outdated.
asio::awaitable<Result<void>> Retirement::confirm(GroupVersion group, FormerHost former) {
  const VolumeBook::Edit edit = [&former](VolumeGroup& now) -> Result<void> {
    const FormerHost* const still = now.former_on(former.host);
    if (still != nullptr && *still == former) return {};
    return Error(errc::declined, "the record has changed");
  };
  co_return co_await book_.change(group, edit);
}

/// One that has files of its own outside of volumes stays, under another name.
asio::awaitable<Result<void>> Retirement::remove_container(Mounter mounter) {
  const HostDaemon own = daemons_.own();
  if (auto done = co_await kill(mounter.id); !done) co_return done;
  const auto inspection = co_await own.inspect(mounter.id);
  if (!inspection) co_return inspection.error();
  if (inspection->is_null()) co_return Result<void>();
  for (const auto& [volume, writes] : mounter.volumes) {
    const GroupVersion group = book_.with_volume(volume);
    const FormerHost* const former = group ? group->former_on(own.name()) : nullptr;
    if (former != nullptr && former->is_copied && has_started_since(*inspection, former->since))
      co_return Error(errc::busy, "a container has just been started");
  }
  Result<FileChanges> changes = FileChanges();
  if (mounter.service.empty() && !mounter.is_herds_own)
    changes = co_await changes_of(own, *inspection);
  Result<void> done;
  if (changes && changes->data.empty()) {
    // Without force, so that this fails if it has been started since.
    done = co_await own.remove("/containers/" + mounter.id);
    if (done) daemons_.hosts().changed(mounter.id, engine_api::ContainerChange::removed);
  } else {
    done = co_await own.tell(mounter.id,
                             "rename?name=" + name_before_failover(mounter.name, mounter.id));
    daemons_.hosts().changed(mounter.id, engine_api::ContainerChange::touched);
  }
  co_return done;
}

asio::awaitable<Result<void>> Retirement::remove_containers(GroupVersion group, FormerHost former) {
  auto done = co_await confirm(group, former);
  if (done) done = co_await mounted_.catch_up();
  const std::vector<Mounter> mounters = mounted_.of(former.volumes);
  for (const Mounter& mounter : mounters) {
    if (done && mounter.runs()) done = co_await kill(mounter.id);
  }
  // One that was started during a handover may have written what the new primary lacks.
  if (done && former.is_copied) {
    const auto has_started = co_await has_any_started(daemons_.own(), mounters, former.since);
    if (!has_started) co_return has_started.error();
    const VolumeBook::Edit keep = [&former](VolumeGroup& next) {
      for (FormerHost& each : next.former) each.is_copied &= each.host != former.host;
      return Result<void>();
    };
    if (*has_started) co_return co_await book_.change(group, keep);
  }
  for (const Mounter& mounter : mounters) {
    if (done) done = co_await remove_container(mounter);
  }
  if (done) done = co_await mounted_.catch_up();
  const VolumeBook::Edit edit = [&former](VolumeGroup& next) {
    for (FormerHost& each : next.former) each.has_stopped |= each.host == former.host;
    return Result<void>();
  };
  if (done) done = co_await book_.change(group, edit);
  co_return done;
}

/// The files are those with which the new primary began, so they are a whole copy: older than its
/// first round, and newer than all before. The copy's mark tells a repetition not to empty it.
asio::awaitable<Result<void>> Retirement::turn_into_copy(VolumeTool& tool, GroupVersion group,
                                                         FormerHost former) {
  const std::string copy = group->copy_volume(), mark = group->mark(former.epoch);
  const auto found = co_await tool.ask("mark-of " + copy);
  if (!found) co_return found.error();
  if (found->text("mark") != mark) {
    auto done = co_await copies_.create_anew(group);
    if (done) done = co_await tool.mark(copy, mark);
    if (!done) co_return done;
  }
  const auto state = co_await tool.ask("copy-open " + volumes_mount + "/" + data_path(copy));
  if (!state) co_return state.error();
  if (state->number("moment") != 0) co_return Result<void>();
  bool is_whole = true;
  for (const std::string& name : former.volumes) {
    const auto own = co_await tool.ask("mark-of " + name);
    if (!own) co_return own.error();
    // Otherwise it is gone, or is another one now.
    if (own->text("mark") != group->mark(former.epoch - 1)) {
      is_whole = false;
      continue;
    }
    const std::string order = "move " + data_path(name) + " " + copy_path(*group, name);
    if (auto done = co_await tool.tell(order); !done) co_return done;
  }
  if (!is_whole) co_return Result<void>();
  const std::vector names(former.volumes.begin(), former.volumes.end());
  const std::int64_t age = std::max<std::int64_t>(wall_seconds(herd_) - former.since, 0) * 1'000;
  co_return co_await tool.tell(fmt::format("copy-commit {} {} {} 0 {}", former.epoch,
                                           handed_over_moment, age, join(names, ",")));
}

asio::awaitable<Result<void>> Retirement::keep_data(VolumeTool& tool, GroupVersion group,
                                                    FormerHost former,
                                                    std::vector<std::string>& kept) {
  const HostDaemon own = daemons_.own();
  VolumePlaces places(own, tool);
  for (const std::string& name : former.volumes) {
    const bool is_known = group->volumes.contains(name);
    const auto labels = is_known ? group->volumes.at(name).labels : placement::VolumeLabels();
    const std::string new_name = kept_name(name, own.name(), former.since);
    if (former.has_copy) {
      const auto kept_as = co_await places.keep(copy_path(*group, name), name,
                                                owner_in_labels(labels), new_name + "-copy");
      if (!kept_as) co_return kept_as.error();
      if (!kept_as->empty()) kept.push_back(*kept_as);
    }
    if (!former.was_primary) continue;
    // The empty volume tells where the data is, also while that host is away.
    const auto kept_as =
        co_await places.empty(name, labels, home_label_for(herd_, group->primary), new_name);
    if (!kept_as) co_return kept_as.error();
    if (!kept_as->empty()) kept.push_back(*kept_as);
    if (!is_known || is_anonymous_volume(name) || is_own_volume(name))
      co_await own.remove("/volumes/" + name);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> Retirement::put_data_aside(GroupVersion group, FormerHost former) {
  if (auto done = co_await confirm(group, former); !done) co_return done;
  const auto tool = co_await tools_.on_volumes();
  if (!tool) co_return tool.error();
  Result<void> done;
  if (former.has_copy) {
    const HostDaemon own = daemons_.own();
    const auto copy = co_await own.find("/volumes/" + group->copy_volume());
    if (!copy) co_return copy.error();
    done = co_await copies_.stop_receiver(group->id);
    if (done && !copy->is_null())
      done = co_await (*tool)->tell("copy-open " + volumes_mount + "/" +
                                    data_path(group->copy_volume()));
    if (done && !copy->is_null()) done = co_await (*tool)->tell("copy-close");
  }
  if (done && former.is_copied) done = co_await turn_into_copy(**tool, group, former);
  std::vector<std::string> kept;
  if (done) done = co_await keep_data(**tool, group, former, kept);
  if (done && former.has_copy) done = co_await copies_.remove(group->id);
  if (!kept.empty()) {
    const std::string text =
        former.host +
        (former.was_primary ? " keeps its data from before a failover as "
                            : " keeps its standby copy, which may have newer data, as ") +
        join(kept);
    herd_.log->warn("{}", text);
    const json details{{"volumes", former.volumes}, {"host", former.host}, {"kept", kept}};
    webhook_.tell("volume-kept", text, details);
  }
  const VolumeBook::Edit edit = [&former](VolumeGroup& next) {
    std::erase_if(next.former, [&former](const auto& each) { return each.host == former.host; });
    return Result<void>();
  };
  if (done) done = co_await book_.change(group, edit);
  if (!done)
    herd_.log->warn("data from before a failover is not put aside yet error={}",
                    loggable(done.error().message, 512));
  co_return done;
}

}  // namespace dockherd::agent
