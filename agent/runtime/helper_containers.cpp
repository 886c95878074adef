#include "agent/runtime/helper_containers.hpp"

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/output_frames.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

extern "C" const char dockherd_shared_fs_begin[], dockherd_shared_fs_end[];
extern "C" const char dockherd_task_helper_begin[], dockherd_task_helper_end[];

namespace {

constexpr std::chrono::milliseconds tool_look{50};
constexpr std::chrono::seconds longest_tool_start{30};

std::string short_hash(std::string_view text) {
  return hex_of(fnv1a(fnv1a_start, text)).substr(8);
}

}  // namespace

EmbeddedProgram shared_fs_program() {
  return {"dockherd-files", {dockherd_shared_fs_begin, dockherd_shared_fs_end}};
}

EmbeddedProgram task_helper_program() {
  return {"dockherd-task", {dockherd_task_helper_begin, dockherd_task_helper_end}};
}

std::string HelperContainers::unique_name_for(const std::string& role,
                                              const std::string& id) const {
  return "dockherd-" + role + "-" + id + "-" + hex_of(herd_.random());
}

std::string HelperContainers::name_for(const std::string& role, const std::string& id) const {
  return "dockherd-" + role + "-" + id + "-" + short_hash(herd_.settings.hostname);
}

asio::awaitable<Result<void>> HelperContainers::create(std::string name, json body) const {
  const std::string tag = program_.name + ":" + short_hash(program_.bytes);
  const HostDaemon own = daemons_.own();
  body["Image"] = tag;
  body["Entrypoint"] = json::array({(body.contains("Cmd") ? "/" : "/never/") + program_.name});
  body["Labels"][placement::pinned_label] = "";
  json& host_config = body["HostConfig"];
  host_config.emplace("NetworkMode", "none");
  host_config.emplace("LogConfig", json{{"Type", "json-file"}, {"Config", {{"max-size", "1m"}}}});
  host_config.emplace("ReadonlyRootfs", true);
  host_config["SecurityOpt"].push_back("label=disable");
  co_await networks_.prepare(body);
  if (auto done = co_await own.discard(name); !done) co_return done.error();
  auto made = co_await own.create_helper(name, body);
  if (made || made.error().docker_status != 404) co_return made;
  if (auto done = co_await own.import_program(tag, program_.name, program_.bytes); !done)
    co_return done;
  co_return co_await own.create_helper(name, body);
}

asio::awaitable<Result<void>> HelperContainers::run(std::string name, json body) const {
  const HostDaemon own = daemons_.own();
  if (auto done = co_await create(name, std::move(body)); !done) co_return done.error();
  auto outcome = co_await own.tell(name, "start");
  for (const TimePoint began = herd_.clock.now(); outcome;) {
    co_await herd_.clock.sleep_for(tool_look);
    auto said = co_await output_of(name);
    if (!said) co_return said.error();
    if (said->ends_with("ready\n")) co_return outcome;
    if (said->ends_with('\n')) outcome = Error(errc::declined, said->substr(0, said->size() - 1));
    if (herd_.clock.now() - began > longest_tool_start)
      outcome = Error(errc::timeout, name + " did not become ready");
  }
  co_await own.discard(name);
  co_return outcome;
}

asio::awaitable<Result<json>> HelperContainers::offer_volume(std::string name, std::string owner,
                                                             std::string bind, json labels) const {
  const HostDaemon own = daemons_.own();
  json body{{"Labels", std::move(labels)}};
  body["HostConfig"]["Binds"].push_back(bind);
  if (!owner.empty()) trust::set_owner(body, owner);
  if (auto done = co_await create(name, std::move(body)); !done) co_return done.error();
  auto made = co_await own.inspect(name);
  if (!made) co_return made.error();
  const std::string id = find_text(*made, "Id");
  // The herd hears of it before the answer. The request's deadline ends this.
  while (!herd_.directory.has(herd_.self(), id))
    co_await herd_.clock.sleep_for(std::chrono::milliseconds(5));
  co_return json(id);
}

asio::awaitable<Result<std::string>> HelperContainers::output_of(std::string container) const {
  const HostDaemon own = daemons_.own();
  auto framed = co_await own.get("/containers/" + container + "/logs?stdout=1&stderr=1");
  if (!framed && framed.error().docker_status == 0) co_return framed;
  std::string text;
  std::string_view rest = framed ? *framed : std::string_view();
  docker_client::OutputFrames frames;
  while (const auto piece = frames.next(rest)) text += piece->bytes;
  co_return text;
}

asio::awaitable<Result<void>> HelperContainers::remove_all_of(std::string id) const {
  if (id.size() != 12 || !is_hex(id))
    co_return Error(errc::bad_request, "id must be 12 hexadecimal digits");
  const HostDaemon own = daemons_.own();
  const std::string mark = "-" + id,
                    filter =
                        "filters=" + docker_client::url_encode(R"({"name":[")" + mark + R"("]})");
  auto listed = co_await own.get("/containers/json?all=1&" + filter);
  if (!listed) co_return listed.error();
  auto containers = docker_client::decode_container_list(*listed);
  if (!containers) co_return containers.error();
  for (const auto& container : *containers) {
    if (auto done = co_await own.discard(container.id); !done) co_return done.error();
  }
  auto volumes = co_await own.find("/volumes?" + filter);
  if (!volumes) co_return volumes.error();
  const json& found = member_at(*volumes, {"Volumes"});
  for (const json& volume : found) {
    const std::string name = find_text(volume, "Name");
    if (name.find(mark) == name.npos) continue;
    // One that another container uses stays. After a power cut Docker 20.10 counts a volume's
    // mounts wrongly.
    auto removed = co_await own.remove("/volumes/" + name);
    const int status = removed ? 204 : removed.error().docker_status;
    const bool may_count_wrongly =
        status == 500 && docker_client::ApiVersion::parse(own.node().api_version) <=
                             docker_client::ApiVersion{1, 41};
    if (!removed && status != 409 && !may_count_wrongly) co_return removed;
  }
  co_return Result<void>();
}

}  // namespace dockherd::agent
