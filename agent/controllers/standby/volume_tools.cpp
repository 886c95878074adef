#include "agent/controllers/standby/volume_tools.hpp"

#include "agent/runtime/replace/volume_sync.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/words.hpp"

namespace dockherd::agent {

namespace {

class AttachedTool final : public VolumeTool {
 public:
  explicit AttachedTool(HostDaemon host) : host_(std::move(host)), program_(host_) {}

  asio::awaitable<Result<void>> start(std::string container) {
    return program_.attach_and_start(std::move(container));
  }

  asio::awaitable<Result<ToolAnswer>> ask(std::string order) override {
    // A program of the host may be silent for hours, and so may the wait for a copy that it reads.
    program_.expect_answer(!order.starts_with("run "));
    order += '\n';
    if (auto written = co_await program_.write(order); !written) co_return written.error();
    auto output = co_await program_.output();
    if (!output) co_return output.error();
    co_return answer_with(*std::move(output));
  }

  asio::awaitable<Result<ToolAnswer>> pipe(std::string order, VolumeTool& other,
                                           std::string others_order,
                                           std::uint64_t& bytes) override {
    VolumeSync& receiver = dynamic_cast<AttachedTool&>(other).program_;
    order += '\n';
    others_order += '\n';
    auto done = co_await receiver.write(others_order);
    if (done) done = co_await program_.write(order);
    if (done) done = co_await program_.pass_to(receiver, bytes);
    if (!done) co_return done.error();
    receiver.expect_answer(false);
    co_return answer_with("");
  }

  void close() override { program_.close(); }

 private:
  ToolAnswer answer_with(std::string output) {
    program_.expect_answer(false);
    ToolAnswer answer{{}, std::move(output)};
    for (const std::string_view word : split_at(program_.words(), " "))
      answer.values.emplace(halves_of(word, '='));
    return answer;
  }

  HostDaemon host_;
  VolumeSync program_;
};

json tool_body() {
  json body{{"Cmd", json::array({"obey", seconds_until_settled})},
            {"OpenStdin", true},
            {"StdinOnce", true}};
  // SYS_ADMIN is for the attributes trusted.*, as Docker in Docker writes them.
  body["HostConfig"] = {{"UsernsMode", "host"},
                        {"CapAdd", json::array({"SYS_ADMIN"})},
                        {"LogConfig", {{"Type", "none"}}}};
  return body;
}

void add_tool_mount(json& body, const char* type, const std::string& source,
                    const std::string& target, bool is_read_only = false) {
  body["HostConfig"]["Mounts"].push_back(
      {{"Type", type}, {"Source", source}, {"Target", target}, {"ReadOnly", is_read_only}});
}

}  // namespace

VolumeTools::VolumeTools(Herd& herd, const Daemons& daemons, NetworkService& networks,
                         VolumeToolPort* port)
    : daemons_(daemons),
      helpers_(herd, daemons, networks, {"dockherd-carrier", volume_sync_program()}),
      port_(port) {
  herd.events.daemon_returned.connect([this] { docker_root_.reset(); });
}

asio::awaitable<Result<std::string>> VolumeTools::docker_root() {
  if (docker_root_) co_return *docker_root_;
  const HostDaemon own = daemons_.own();
  const auto info = co_await own.find("/info");
  if (!info) co_return info.error();
  co_return docker_root_.emplace(find_text(*info, "DockerRootDir"));
}

asio::awaitable<Result<std::string>> VolumeTools::user_range() {
  const auto root = co_await docker_root();
  if (!root) co_return root;
  std::string last = root->substr(root->rfind('/') + 1);
  const auto [user, group] = halves_of(last, '.');
  if (digits_of(user) < 0 || digits_of(group) < 0) last.clear();
  co_return last;
}

asio::awaitable<Result<Tool>> VolumeTools::start(HostDaemon host, std::string container) {
  if (port_ != nullptr) co_return co_await port_->start(std::move(host), std::move(container));
  const auto tool = std::make_shared<AttachedTool>(std::move(host));
  if (auto started = co_await tool->start(std::move(container)); !started)
    co_return started.error();
  co_return Tool(tool);
}

asio::awaitable<Result<Tool>> VolumeTools::run_once(json body, std::string first_order) {
  const HostDaemon own = daemons_.own();
  const std::string name = helpers_.unique_name_for("volumes", "tool");
  body["HostConfig"]["AutoRemove"] = true;
  // restic takes a lock for stale when it has its own hostname and an unknown process id.
  body["Hostname"] = name;
  Result<Tool> tool = Tool();
  auto done = co_await helpers_.create(name, std::move(body));
  if (done) tool = co_await start(own, name);
  if (!tool) done = tool.error();
  if (done) done = co_await (*tool)->tell(std::move(first_order));
  if (done) co_return tool;
  co_await own.discard(name);
  co_return done.error();
}

asio::awaitable<Result<Tool>> VolumeTools::on_volumes() {
  const auto root = co_await docker_root();
  if (!root) co_return root.error();
  json body = tool_body();
  add_tool_mount(body, "bind", *root + "/volumes", volumes_mount);
  add_tool_mount(body, "bind", "/sys/fs/cgroup", cgroups_mount);
  co_return co_await run_once(std::move(body), "root " + volumes_mount);
}

asio::awaitable<Result<Tool>> VolumeTools::with_host_programs(std::string volume,
                                                              std::string folder) {
  json body = tool_body();
  body["HostConfig"].update({{"NetworkMode", "host"}, {"ReadonlyRootfs", false}});
  add_tool_mount(body, "bind", "/", "/host", true);
  if (!volume.empty()) add_tool_mount(body, "volume", volume, copy_mount);
  if (!folder.empty()) add_tool_mount(body, "bind", folder, "/repository");
  return run_once(std::move(body), "host /host");
}

asio::awaitable<Result<Tool>> VolumeTools::start_fence() {
  const std::string name = helpers_.name_for("volumes", "fence");
  json body = tool_body();
  // Docker's AppArmor profile allows no signal to a container that has another one.
  body["HostConfig"].update(
      {{"PidMode", "host"}, {"SecurityOpt", json::array({"apparmor=unconfined"})}});
  body["HostConfig"].erase("CapAdd");
  add_tool_mount(body, "bind", "/sys/fs/cgroup", cgroups_mount);
  if (auto done = co_await helpers_.create(name, std::move(body)); !done) co_return done.error();
  co_return co_await start(daemons_.own(), name);
}

asio::awaitable<Result<void>> VolumeTools::remove_fence() {
  const HostDaemon own = daemons_.own();
  co_return co_await own.discard(helpers_.name_for("volumes", "fence"));
}

std::string VolumeTools::receiver_of(const std::string& group_id) const {
  return helpers_.name_for("standby", group_id);
}

asio::awaitable<Result<void>> VolumeTools::create_receiver(const VolumeGroup& group) {
  json body = tool_body();
  add_tool_mount(body, "volume", group.copy_volume(), copy_mount);
  return helpers_.create(receiver_of(group.id), std::move(body));
}

}  // namespace dockherd::agent
