#include "agent/runtime/replace/volume_copy.hpp"

#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

constexpr std::uint64_t short_round_bytes = 1u << 20;

/// Docker answers a create with the volume that is there, whatever was asked for.
asio::awaitable<Result<void>> make_volume(const HostDaemon& host, json wanted) {
  const std::string name = find_text(wanted, "Name");
  auto done = co_await host.post("/volumes/create", wanted);
  if (!done) co_return done;
  const auto made = co_await host.find("/volumes/" + name);
  if (!made) co_return made.error();
  const json there = volume_like(*made, "");
  if (there.at("Driver") == wanted.at("Driver") &&
      there.at("DriverOpts") == wanted.at("DriverOpts"))
    co_return done;
  co_return Error(errc::declined, host.name() + " has a different kind of volume named " + name);
}

}  // namespace

json volume_like(const json& volume, const std::string& home) {
  const json& options = member_at(volume, {"Options"});
  json body{{"Name", find_text(volume, "Name")},
            {"Driver", find_text(volume, "Driver")},
            {"DriverOpts", options.empty() ? json::object() : options},
            {"Labels", member_at(volume, {"Labels"})}};
  if (!home.empty()) body["Labels"][std::string(placement::home_label)] = home;
  return body;
}

/// The herd creates a volume on all hosts, and the labels of one that exists cannot be changed.
asio::awaitable<Result<void>> VolumeCopy::remove_if_empty(const json& volume,
                                                          const json& host_config) {
  const std::string name = find_text(volume, "Name");
  const auto there = co_await to_.find("/volumes/" + name);
  if (!there) co_return there.error();
  if (there->is_null()) co_return Result<void>();
  const auto owner = [](const json& each) {
    return member_at(each, {"Labels", trust::owner_label});
  };
  if (owner(*there) != owner(volume))
    co_return Error(errc::declined, to_.name() + " has another user's volume " + name);
  VolumeSync counter(to_);
  auto done = co_await counter.start(record_, "count", std::vector(1, name), host_config);
  if (!done) co_return done;
  const auto entries = co_await counter.answer();
  if (!entries) co_return entries.error();
  if (*entries > 0)
    co_return Error(errc::declined, to_.name() + " has other files in its volume " + name);
  done = co_await to_.discard(record_.volume_sync_name(false));
  if (done) done = co_await to_.remove("/volumes/" + name);
  co_return done;
}

asio::awaitable<Result<void>> VolumeCopy::prepare(const MovePlan& plan) {
  Result<void> done;
  for (const json& volume : plan.other_volumes) {
    if (done) done = co_await make_volume(to_, volume_like(volume, ""));
  }
  if (!done || record_.volumes.empty()) co_return done;
  const auto has_copy = co_await standbys_.begin_move(record_);
  if (!has_copy) co_return has_copy.error();
  uses_standby_ = *has_copy;
  json host_config = member_at(plan.body, {"HostConfig"});
  if (plan.copies_all_attributes) host_config["Privileged"] = true;
  done = co_await import_volume_sync(to_, record_);
  for (const json& volume : plan.copied_volumes) {
    if (done) done = co_await remove_if_empty(volume, host_config);
    if (done) done = co_await make_volume(to_, volume_like(volume, record_.home));
  }
  if (uses_standby_) co_return done;
  if (done) done = co_await receiver_.start(record_, "receive", record_.volumes, host_config);
  if (done) done = co_await check_copies(to_, record_);
  if (done) done = co_await import_volume_sync(from_, record_);
  if (done) done = co_await sender_.start(record_, "send", record_.volumes, host_config);
  if (done) done = co_await sender_.write("m");
  if (!done) co_return done;
  const auto size = co_await sender_.answer();
  if (!size) co_return size.error();
  progress_.total_bytes = *size;
  co_return done;
}

asio::awaitable<Result<void>> VolumeCopy::copy_ahead() {
  for (std::uint64_t last = UINT64_MAX;;) {
    const std::uint64_t before = progress_.bytes;
    auto done = co_await copy_round("r");
    const std::uint64_t sent = progress_.bytes - before;
    // A standby's round has passes of its own.
    if (!done || uses_standby_ || sent < short_round_bytes || sent > last / 4 * 3) co_return done;
    last = sent;
  }
}

asio::awaitable<Result<void>> VolumeCopy::copy_round(std::string_view order) {
  if (progress_.bytes == 0) progress_.copying_since = from_.api().clock.now();
  if (uses_standby_) co_return co_await standbys_.update_copy(record_, progress_);
  auto done = co_await sender_.write(order);
  if (done) done = co_await sender_.pass_to(receiver_, progress_.bytes);
  co_return done;
}

asio::awaitable<Result<void>> VolumeCopy::copy_rest() {
  auto done = co_await copy_round("l");
  if (done && uses_standby_) done = co_await check_copies(to_, record_);
  if (done && uses_standby_) done = co_await standbys_.use_copy(record_);
  co_return done;
}

asio::awaitable<Result<void>> check_copies(const HostDaemon& to, const MoveRecord& record) {
  for (const std::string& name : record.volumes) {
    const auto volume = co_await to.find("/volumes/" + name);
    if (!volume) co_return volume.error();
    if (home_of_volume(*volume) != record.home)
      co_return Error(errc::declined, "the copy of " + name + " was removed on " + to.name());
  }
  co_return Result<void>();
}

std::string home_of_volume(const json& volume) {
  return text_at(volume, {"Labels", placement::home_label});
}

}  // namespace dockherd::agent
