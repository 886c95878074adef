#include "cli/projects/volume_seed.hpp"

#include "base/json_path.hpp"
#include "base/text.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

/// An archive sets the owner of a folder only when that is below the place where it is unpacked.
constexpr const char* seed_folder = "dockherd-files";

std::string place_in_seed(const std::string& path) {
  return seed_folder + ("/" + path);
}

json seed_container(const SeedOrder& order) {
  json body{{"Image", order.image},
            {"User", "0"},
            {"Entrypoint", {"rm", "-f", "--"}},
            {"Healthcheck", {{"Test", json::array({"NONE"})}}}};
  for (const std::string& path : order.changes.removed)
    body["Cmd"].push_back("/" + place_in_seed(path));
  if (!order.host.empty()) body["Env"].push_back("constraint:node==" + order.host);
  body["HostConfig"] = {{"NetworkMode", "none"},
                        {"NanoCpus", amount_at(order.limits, {"NanoCPUs"})},
                        {"Memory", amount_at(order.limits, {"MemoryBytes"})}};
  body["HostConfig"]["Mounts"].push_back(
      {{"Type", "volume"},
       {"Source", order.volume},
       {"Target", std::string("/") + seed_folder},
       {"VolumeOptions", {{"NoCopy", true}, {"Labels", order.volume_labels}}}});
  return body;
}

Result<void> check_for_conflicts(HerdClient& herd, const std::string& container,
                                 const SeedOrder& order) {
  std::vector<std::string> paths = order.changes.removed, changed;
  for (const auto& file : order.changes.written)
    if (file.kind != ArchivedFile::Kind::folder) paths.push_back(file.name);
  for (const std::string& path : paths) {
    const auto reply = herd.call(
        {"GET",
         container + "/archive?path=" + docker_client::url_encode("/" + place_in_seed(path)),
         "",
         {}});
    if (!reply) return reply.error();
    if (reply->status == 404) continue;
    if (reply->status >= 400) return refusal_of(*reply);
    const auto files = files_in(reply->body);
    if (!files.empty() &&
        is_changed_by_container(path, files.begin()->second, order.copied, order.changes))
      changed.push_back(path);
  }
  if (changed.empty()) return {};
  return Error(errc::declined, "containers have changed " + shortened(join(changed), 300) +
                                   ", and so have you. Fetch their version with \"docker cp\", or "
                                   "replace it with --overwrite");
}

Result<void> fill_seed(HerdClient& herd, const std::string& container, const SeedOrder& order) {
  if (!order.overwrites)
    if (auto checked = check_for_conflicts(herd, container, order); !checked) return checked;
  std::string archive;
  for (ArchivedFile file : order.changes.written) {
    file.name = place_in_seed(file.name);
    archive += archived(file);
  }
  archive += archive_with({});
  const auto reply = herd.call({"PUT", container + "/archive?path=/", std::move(archive), {}});
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  if (order.changes.removed.empty()) return {};
  auto ended = call_api(herd, "POST", container + "/start");
  if (ended) ended = call_api(herd, "POST", container + "/wait");
  if (!ended || member_at(*ended, {"StatusCode"}) != 0)
    remark(order.shown +
           ": these stay in the volume, because the image's rm could not remove them: " +
           shortened(join(order.changes.removed), 300));
  return {};
}

}  // namespace

Result<void> seed_volume(HerdClient& herd, const SeedOrder& order) {
  const auto created = call_api(herd, "POST", "/containers/create", seed_container(order));
  if (!created) return about(order.shown, created.error());
  const std::string container = "/containers/" + find_text(*created, "Id");
  const auto done = fill_seed(herd, container, order);
  call_api(herd, "DELETE", container + "?force=1&v=1");
  if (!done) return about(order.shown, done.error());
  return {};
}

}  // namespace dockherd::cli
