#include "agent/moving/volume_copy.hpp"

#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* carried_at = "/dockherd-volumes";
constexpr std::size_t longest_empty_archive = 16u << 10;

asio::awaitable<Result<void>> make_carrier(const HostDaemon& host, const MoveRecord& record,
                                           const std::string& image,
                                           const std::vector<std::string>& volumes) {
  json mounts = json::array();
  for (const std::string& volume : volumes) {
    mounts.push_back({{"Type", "volume"},
                      {"Source", volume},
                      {"Target", std::string(carried_at) + "/" + volume},
                      {"VolumeOptions", {{"NoCopy", true}}}});
  }
  json body{{"Image", image},
            {"Entrypoint", json::array({"never-run"})},
            {"Labels", {{move_label, record.token}}},
            {"HostConfig", {{"NetworkMode", "none"}, {"Mounts", std::move(mounts)}}}};
  return host.post("/containers/create?name=" + record.carrier_name(), std::move(body));
}

std::string carriers_archive(const MoveRecord& record) {
  return "/containers/" + record.carrier_name() + "/archive?path=" + carried_at;
}

/// Whether the carrier's one volume is empty: its archive has two folders then.
asio::awaitable<Result<bool>> carries_nothing(const HostDaemon& host, const MoveRecord& record) {
  engine_api::ApiContext& context = host.context();
  http::UpstreamCall call(context.upstreams, engine_api::upstream_of(context, host.node()));
  const auto begun =
      co_await engine_api::begin_download(context, host.node(), call, carriers_archive(record));
  if (!begun) co_return begun.error();
  const auto archive = co_await call.read_whole(longest_empty_archive,
                                                context.clock.now() + limits::refusal_timeout);
  if (!archive && archive.error().code == errc::too_large) co_return false;
  if (!archive) co_return archive.error();
  int entries = 0;
  engine_api::TarFilter counting([&entries](const std::string&) { return ++entries > 0; });
  counting.feed(archive->body);
  co_return counting.is_whole() && entries == 2;
}

/// The herd makes a volume on all hosts, and the labels of one that exists cannot be changed.
asio::awaitable<Result<void>> remove_if_empty(const HostDaemon& host, const MoveRecord& record,
                                              std::string image, std::string volume) {
  const auto there = co_await host.find("/volumes/" + volume);
  if (!there) co_return there.error();
  if (there->is_null()) co_return Result<void>();
  const std::vector<std::string> only{volume};
  auto done = co_await make_carrier(host, record, image, only);
  if (!done) co_return done;
  const auto is_empty = co_await carries_nothing(host, record);
  if (!is_empty) co_return is_empty.error();
  if (!*is_empty)
    co_return Error(errc::declined, host.name() + " has other files in its volume " + volume);
  done = co_await host.discard(record.carrier_name());
  if (done) done = co_await host.remove("/volumes/" + volume);
  co_return done;
}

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
  co_return Error(errc::declined, host.name() + " has another kind of volume by the name " + name);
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

asio::awaitable<Result<void>> prepare_volumes(const HostDaemon& from, const HostDaemon& to,
                                              const MovePlan& plan, const MoveRecord& record,
                                              std::string image) {
  Result<void> done;
  for (const json& volume : plan.other_volumes) {
    if (done) done = co_await make_volume(to, volume_like(volume, ""));
  }
  for (const json& volume : plan.copied_volumes) {
    if (done) done = co_await remove_if_empty(to, record, image, find_text(volume, "Name"));
    if (done) done = co_await make_volume(to, volume_like(volume, record.home));
  }
  if (record.volumes.empty()) co_return done;
  if (done) done = co_await make_carrier(to, record, image, record.volumes);
  if (done)
    done = co_await make_carrier(from, record, find_text(plan.inspection, "Image"), record.volumes);
  co_return done;
}

asio::awaitable<Result<void>> copy_volumes(const HostDaemon& from, const HostDaemon& to,
                                           const MoveRecord& record, std::uint64_t& bytes) {
  return from.copy_archive(
      carriers_archive(record), to, record.carrier_name(), [](const std::string&) { return true; },
      bytes);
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
  return find_text(member_at(volume, {"Labels"}), placement::home_label);
}

}  // namespace dockherd::agent
