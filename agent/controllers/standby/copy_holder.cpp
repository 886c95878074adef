#include "agent/controllers/standby/copy_holder.hpp"

#include "agent/controllers/leader.hpp"
#include "agent/controllers/standby/last_rounds.hpp"
#include "agent/controllers/standby/volume_places.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr LocalKind stored_copies{"dockherd.copy-of", "dockherd-storage-standby-", true};
constexpr std::chrono::seconds copies_look{1}, report_holds_for{15}, leftover_after{30};
constexpr std::chrono::seconds helper_removal_timeout{15}, copy_removal_retry{5};

std::string copy_volume_of(const std::string& group_id) {
  return stored_copies.prefix + group_id;
}

asio::awaitable<Result<void>> with_lock_of(KeyedMutex& mutex, std::string key,
                                           asio::awaitable<Result<void>> operation) {
  const KeyedMutex::Lock lock = co_await mutex.lock(std::move(key));
  co_return co_await std::move(operation);
}

asio::awaitable<std::set<std::string>> images_missing_on(HostDaemon host, GroupVersion group) {
  std::set<std::string> missing;
  for (const GroupContainer& container : group->containers) {
    if (container.image.empty()) continue;
    auto image = co_await host.inspect_image(container.image);
    if (image && image->is_null())
      image = co_await host.inspect_image(moved_image_name(container.image_id));
    if (image && image->is_null()) missing.insert(container.image);
  }
  co_return missing;
}

}  // namespace

CopyHolder::CopyHolder(Herd& herd, const Store& store, VolumeBook& book, const Daemons& daemons,
                       const MountedVolumes& mounted, VolumeTools& tools, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      book_(book),
      daemons_(daemons),
      mounted_(mounted),
      tools_(tools),
      loop_(loop),
      controller_(loop.add("copies of others", [this] { return reconcile(); })),
      notes_(daemons, stored_copies),
      changing_(herd.tasks.executor()),
      reading_(herd.tasks.executor()) {
  controller_.woken_by(book.changed);
  herd.events.volume_removed.connect([this](const std::string& name) {
    // Only a leftover is removed by hand.
    std::erase_if(copies_, [&](const auto& each) {
      const GroupVersion group = book_.find(each.second.key);
      return name == copy_volume_of(each.first) && (group == nullptr || group->id != each.first);
    });
  });
}

void CopyHolder::start() {
  herd_.tasks.spawn("copies of others", load());
}

asio::awaitable<void> CopyHolder::load() {
  const auto entries = co_await notes_.load();
  for (const LocalEntry& entry : *entries) {
    if (auto note = struct_from<CopyNote>(json_or_null(entry.text), entry.name))
      copies_.emplace(note->id, *note);
  }
  controller_.wake();
}

bool CopyHolder::is_needed(const VolumeGroup& group) const {
  const std::string& self = herd_.settings.hostname;
  const auto hold = holds_.find(group.id);
  return group.standby_on(self) || group.former_on(self) || group.moving_to == self ||
         (group.primary == self && group.is_promoting) ||
         (hold != holds_.end() && !hold->second.expired());
}

std::optional<Duration> CopyHolder::reconcile() {
  if (copies_.empty()) return std::nullopt;
  if (!herd_.own_status().daemon_up || herd_.clock.now() - herd_.started < records_known_after)
    return copies_look;
  for (const auto& [id, note] : copies_) {
    const GroupVersion group = book_.find(note.key);
    const Record last = group == nullptr ? store_.last_of(note.key) : Record();
    if (group != nullptr && group->id == id && !is_needed(*group))
      loop_.begin("copy/" + id, remove_if_confirmed(group), copy_removal_retry);
    if (last.is_sure && last.body.is_null() && last.stamp.term >= note.term)
      loop_.begin("copy/" + id, with_lock_of(changing_, id, remove(id)), copies_look);
  }
  return copies_look;
}

std::vector<CopyNote> CopyHolder::leftovers() const {
  std::vector<CopyNote> notes;
  for (const auto& [id, note] : copies_) {
    const GroupVersion group = book_.find(note.key);
    if ((group == nullptr || group->id != id) && loop_.is_free("copy/" + id) &&
        herd_.clock.now() - herd_.started > leftover_after)
      notes.push_back(note);
  }
  return notes;
}

std::shared_ptr<void> CopyHolder::hold(const std::string& group_id) {
  std::shared_ptr<void> hold = holds_[group_id].lock();
  if (!hold) holds_[group_id] = hold = std::make_shared<int>();
  return hold;
}

std::shared_ptr<void> CopyHolder::end_at_promotion(const std::string& group_id,
                                                   std::function<void()> end) {
  const auto reader = std::make_shared<std::function<void()>>(std::move(end));
  readers_[group_id] = reader;
  return reader;
}

/// Fails if the copy must not be removed or overwritten. Retirement then keeps it under another
/// name.
asio::awaitable<Result<void>> CopyHolder::keep_if_newer(GroupVersion group) {
  const std::string& self = herd_.settings.hostname;
  if (!group->last_sent.contains(self) || group->primary == self || group->wanted.standbys == 0)
    co_return Result<void>();
  const auto copy = co_await report(group, true);
  if (!copy) {
    // The check needs a container, which cannot start once a first copy has filled the disk.
    if (herd_.own_status().is_disk_full && is_noted_as_unfinished(*group, self))
      co_return Result<void>();
    if (check_failed_.insert(group->id).second)
      herd_.log->warn(
          "a standby copy stays until it can be checked for newer data volume={} error={}",
          group->names(), loggable(copy.error().message, 512));
    co_return copy.error();
  }
  check_failed_.erase(group->id);
  if (!has_forgotten_round(*group, self, *copy)) co_return Result<void>();
  const VolumeBook::Edit keep = [&](VolumeGroup& next) {
    if (has_forgotten_round(next, self, *copy)) pass_over(next, {self}, wall_seconds(herd_));
    return Result<void>();
  };
  if (auto done = co_await book_.change(group, keep); !done) co_return done;
  co_return Error(errc::declined, "its copy has changes that the volume lacks");
}

/// This agent's version of the record may be outdated.
asio::awaitable<Result<void>> CopyHolder::remove_if_confirmed(GroupVersion group) {
  const KeyedMutex::Lock lock = co_await changing_.lock(group->id);
  const std::string& self = herd_.settings.hostname;
  const VolumeBook::Edit confirm = [&](VolumeGroup& now) -> Result<void> {
    if (is_needed(now) || now.last_sent != group->last_sent)
      return Error(errc::declined, "the copy may be needed");
    now.last_sent.erase(self);
    return {};
  };
  auto done = co_await keep_if_newer(group);
  if (done) done = co_await book_.change(group, confirm);
  if (done) done = co_await remove(group->id);
  co_return done;
}

asio::awaitable<Result<void>> CopyHolder::stop_receiver(std::string group_id) {
  const HostDaemon own = daemons_.own();
  reports_.erase(group_id);
  co_return co_await own.remove("/containers/" + tools_.receiver_of(group_id) + "?force=1");
}

asio::awaitable<Result<void>> CopyHolder::remove(std::string group_id) {
  auto done = co_await stop_receiver(group_id);
  if (done) done = co_await notes_.remove(copy_volume_of(group_id));
  if (done) copies_.erase(group_id);
  check_failed_.erase(group_id);
  co_return done;
}

asio::awaitable<Result<void>> CopyHolder::provide(GroupVersion group) {
  const CopyNote note{group->key(), group->id, group->names(), group->record->stamp.term};
  copies_.emplace(group->id, note);
  controller_.wake();
  co_return co_await notes_.write(group->copy_volume(), note);
}

asio::awaitable<Result<void>> CopyHolder::create_anew(GroupVersion group) {
  const KeyedMutex::Lock lock = co_await changing_.lock(group->id);
  auto done = co_await remove(group->id);
  // The previous backup's helper keeps the volume in use until Docker has removed it.
  for (const TimePoint deadline = herd_.clock.now() + helper_removal_timeout;
       !done && herd_.clock.now() < deadline;) {
    co_await herd_.clock.sleep_for(copies_look);
    done = co_await remove(group->id);
  }
  if (done) done = co_await provide(group);
  co_return done;
}

asio::awaitable<Result<std::string>> CopyHolder::receive(GroupVersion group, std::int64_t epoch,
                                                         std::string users) {
  const KeyedMutex::Lock lock = co_await changing_.lock(group->id);
  group = book_.find(group->key());
  const std::string& self = herd_.settings.hostname;
  if (group == nullptr || group->epoch != epoch || group->is_promoting ||
      (!group->standby_on(self) && group->primary != self))
    co_return Error(errc::declined, "it is not a standby of that volume");
  if (group->former_on(self))
    co_return Error(errc::declined, "it has not yet set aside its data from before the failover");
  const auto own_users = co_await tools_.user_range();
  if (!own_users) co_return own_users;
  if (*own_users != users)
    co_return Error(errc::declined,
                    "its daemon's userns-remap differs from that of the volume's host");
  Result<void> done;
  // Within one epoch the primary compares the copy with its stamps, and asks for a failover.
  if (const auto sent = group->last_sent.find(self);
      sent != group->last_sent.end() && sent->second.first < epoch)
    done = co_await keep_if_newer(group);
  for (const auto& [name, volume] : group->volumes) {
    if (done && group->primary != self)
      done = co_await check_place(daemons_.own(), name, volume.labels);
  }
  reports_.erase(group->id);
  if (done) done = co_await provide(group);
  if (done) done = co_await tools_.create_receiver(*group);
  if (!done) co_return done.error();
  co_return tools_.receiver_of(group->id);
}

/// When a host is lost, all of its volumes are asked for at once. Those calls share one helper.
asio::awaitable<Result<ToolAnswer>> CopyHolder::read_state(GroupVersion group) {
  std::shared_ptr<Tool> shared = state_reader_.lock();
  if (!shared) state_reader_ = shared = std::make_shared<Tool>();
  const KeyedMutex::Lock lock = co_await reading_.lock("");
  // A call that is cancelled must not leave its answer to the next one.
  Tool tool = std::exchange(*shared, nullptr);
  if (!tool) {
    const auto started = co_await tools_.on_volumes();
    if (!started) co_return started.error();
    tool = *started;
  }
  auto state =
      co_await tool->ask("copy-open " + volumes_mount + "/" + data_path(group->copy_volume()));
  if (state) *shared = std::move(tool);
  co_return state;
}

asio::awaitable<Result<CopyReport>> CopyHolder::report(GroupVersion group, bool is_fresh) {
  const TimePoint now = herd_.clock.now();
  if (const auto known = reports_.find(group->id);
      !is_fresh && known != reports_.end() && now - known->second.first < report_holds_for) {
    CopyReport report = known->second.second;
    report.age += std::chrono::duration<double>(now - known->second.first).count();
    co_return report;
  }
  CopyReport report;
  const HostDaemon own = daemons_.own();
  const auto volume = co_await own.find("/volumes/" + group->copy_volume());
  if (!volume) co_return volume.error();
  if (auto done = co_await mounted_.catch_up(); !done) co_return done.error();
  report.has_containers =
      std::ranges::any_of(mounted_.of(volume_names(*group)), std::not_fn(&Mounter::is_on_the_move));
  if (volume->is_null()) co_return report;
  const auto state = co_await read_state(group);
  if (!state) co_return state.error();
  if (state->number("moment") != 0) {
    report.moment = {state->number("epoch"), state->number("moment")};
    report.age = static_cast<double>(state->number("now") - state->number("taken")) / 1'000;
    report.size = state->number("size");
    const std::string volumes = state->text("volumes");
    for (const std::string_view name : split_at(volumes, ",")) report.volumes.emplace(name);
  }
  report.is_closed = state->number("is_closed") != 0;
  report.missing_images = co_await images_missing_on(own, group);
  reports_[group->id] = {herd_.clock.now(), report};
  co_return report;
}

/// All volumes are marked before the copy is closed, so a closed one without them has been used up.
asio::awaitable<Result<void>> CopyHolder::mark_volumes(VolumeTool& tool, GroupVersion group,
                                                       std::string mark, std::int64_t when,
                                                       bool is_closed) {
  const HostDaemon own = daemons_.own();
  VolumePlaces places(own, tool);
  for (const auto& [name, volume] : group->volumes) {
    const auto found = co_await tool.ask("mark-of " + name);
    if (!found) co_return found.error();
    if (found->text("mark") == mark) continue;
    if (is_closed) co_return Error(errc::declined, "its copy of " + name + " has been used up");
    if (std::ranges::any_of(mounted_.of({name}), &Mounter::runs))
      co_return Error(errc::declined, "a container runs here on another volume " + name);
    if (when != 0) {
      auto may = co_await places.remove_if_half_created(name);
      if (may) may = co_await check_place(own, name, volume.labels);
      if (!may) co_return may;
      const auto emptied =
          co_await places.empty(name, volume.labels, home_label_for(herd_, own.name()),
                                kept_name(name, own.name(), when));
      if (!emptied) co_return emptied.error();
    }
    if (auto done = co_await tool.mark(name, mark); !done) co_return done;
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> CopyHolder::promote(GroupVersion group, std::int64_t epoch,
                                                  std::int64_t when) {
  const KeyedMutex::Lock lock = co_await changing_.lock(group->id);
  if (const auto end_reader = readers_[group->id].lock()) (*end_reader)();
  if (auto done = co_await stop_receiver(group->id); !done) co_return done;
  const auto tool = co_await tools_.on_volumes();
  if (!tool) co_return tool.error();
  const auto state =
      co_await (*tool)->ask("copy-open " + volumes_mount + "/" + data_path(group->copy_volume()));
  if (!state) co_return state.error();
  if (state->number("moment") == 0) co_return Error(errc::declined, "it has no complete copy");
  auto done = co_await mark_volumes(**tool, group, group->mark(epoch), when,
                                    state->number("is_closed") != 0);
  if (done) done = co_await (*tool)->tell("copy-close");
  const std::string copied = state->text("volumes");
  for (const std::string_view each : split_at(copied, ",")) {
    const std::string name(each);
    if (done && group->volumes.contains(name))
      done = co_await (*tool)->tell("move " + copy_path(*group, name) + " " + data_path(name));
  }
  co_return done;
}

}  // namespace dockherd::agent
