#include "agent/controllers/clusters/shared_files.hpp"

#include "agent/runtime/helper_containers.hpp"
#include "base/workload_names.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t files_tool_processes = 8'192;

std::string files_server(const Cluster& cluster) {
  return home_volume_of(cluster.id);
}

json files_tool(const Cluster& cluster, const std::vector<std::string>& command,
                const std::string& bind, const std::vector<std::string>& capabilities) {
  json body{{"Cmd", command},
            {"Env", json::array({"SECRET=" + cluster.secret, "RES_OPTIONS=timeout:1 attempts:1"})}};
  body["HostConfig"] = {{"NetworkMode", cluster.network()},
                        {"Binds", json::array({bind})},
                        {"UsernsMode", "host"},
                        {"CapDrop", json::array({"ALL"})},
                        {"CapAdd", capabilities},
                        {"PidsLimit", files_tool_processes}};
  return body;
}

json server_body(const Cluster& cluster) {
  json body = files_tool(cluster, {"serve", "/files"}, files_server(cluster) + ":/files",
                         {"SYS_CHROOT", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"});
  body["StopSignal"] = "KILL";
  body["HostConfig"]["RestartPolicy"]["Name"] = "always";
  return body;
}

json mount_body(const Cluster& cluster, const std::string& folder) {
  json body = files_tool(cluster, {"mount", "/host", files_server(cluster)},
                         folder + ":/host:rshared", {"SYS_ADMIN", "SETUID", "SETGID"});
  body["HostConfig"]["Devices"].push_back(
      {{"PathOnHost", "/dev/fuse"}, {"PathInContainer", "/dev/fuse"}, {"CgroupPermissions", "rw"}});
  body["HostConfig"]["SecurityOpt"].push_back(
      "apparmor=unconfined");  // Docker's AppArmor profile forbids mounts.
  return body;
}

/// Whether it had to be started.
asio::awaitable<Result<bool>> keep_running(const HelperContainers& helpers, std::string name,
                                           json body) {
  const HostDaemon own = helpers.daemon();
  auto tool = co_await own.inspect(name);
  if (!tool) co_return tool.error();
  if (member_at(*tool, {"State", "Running"}) == true) co_return false;
  if (auto done = co_await helpers.run(std::move(name), std::move(body)); !done)
    co_return done.error();
  co_return true;
}

/// Also shows whether this host can mount the storage.
asio::awaitable<Result<void>> make_folder(const HelperContainers& helpers, const Cluster& cluster,
                                          std::string folder) {
  const HostDaemon own = helpers.daemon();
  const std::string name = helpers.name_for("storage", cluster.id);
  json body = files_tool(cluster, {"make", "/storage" + folder}, name + ":/storage:nocopy",
                         {"DAC_OVERRIDE"});
  if (auto done = co_await own.post("/volumes/create", storage_volume(name, cluster.storage, ""));
      !done)
    co_return done.error();
  auto made = co_await helpers.run(name, std::move(body));
  co_await own.discard(name);
  co_await own.remove("/volumes/" + name);
  co_return made;
}

}  // namespace

json storage_volume(const std::string& name, const std::string& storage,
                    const std::string& folder) {
  json options{{"type", "none"}, {"o", shared_files_options}, {"device", storage + folder}};
  if (const std::size_t colon = storage.find(":/");
      !storage.starts_with('/') && colon != storage.npos) {
    // soft: a server that hangs gives errors after a while.
    options = {{"type", "nfs"},
               {"o", "addr=" + storage.substr(0, colon) + ",nfsvers=4,soft,nosuid,nodev"},
               {"device", storage.substr(colon) + folder}};
  }
  return {{"Name", name}, {"DriverOpts", options}};
}

asio::awaitable<Result<bool>> provide_files(const HelperContainers& helpers,
                                            const VolumeBook& volumes, const Cluster& cluster) {
  const HostDaemon own = helpers.daemon();
  const std::string mounts = shared_files_folder + ("/" + cluster.id),
                    folder = "/" + cluster.name + "-" + cluster.id;
  json volume = cluster.storage.empty()
                    ? storage_volume(cluster.files_volume(), mounts, "/mount/files")
                    : storage_volume(cluster.files_volume(), cluster.storage, folder);
  if (!cluster.owner.empty()) trust::set_owner(volume, cluster.owner);
  auto known = co_await own.find("/volumes/" + cluster.files_volume());
  if (!known) co_return known.error();
  if (member_at(*known, {"Options"}) != volume["DriverOpts"]) {
    if (!cluster.storage.empty()) {
      if (auto done = co_await make_folder(helpers, cluster, folder); !done) co_return done.error();
    }
    if (auto done = co_await own.remove("/volumes/" + cluster.files_volume()); !done)
      co_return done.error();
    if (auto done = co_await own.post("/volumes/create", volume); !done) co_return done.error();
  }
  if (!cluster.storage.empty()) co_return false;
  // Files that have a standby may have failed over. Then the cluster's record is about to say so.
  const std::vector files(1, home_volume_of(cluster.id));
  if (cluster.home == own.name() && !volumes.obstacle_to(files)) {
    if (auto done = co_await keep_running(helpers, files_server(cluster), server_body(cluster));
        !done)
      co_return done.error();
  }
  co_return co_await keep_running(helpers, helpers.name_for("mount", cluster.id),
                                  mount_body(cluster, mounts));
}

asio::awaitable<Result<void>> withdraw_files(const HelperContainers& helpers,
                                             std::string cluster_id) {
  const HostDaemon own = helpers.daemon();
  const std::string name = helpers.name_for("mount", cluster_id);
  co_await own.tell(name, "stop");
  co_return co_await own.discard(name);
}

}  // namespace dockherd::agent
