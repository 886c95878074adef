#include "cli/containers/container_rows.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/size_text.hpp"
#include "base/text.hpp"
#include "cli/output/json_access.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::cli {

const std::vector<Column> container_columns = {
    {"ID", "CONTAINER ID"},
    {"Name", "NAME"},
    {"Host", "HOST"},
    {"Image", "IMAGE", true, 1},
    {"Command", "COMMAND", true, 3},
    {"RunningFor", "CREATED", true, 2},
    {"Status", "STATUS"},
    {"Ports", "PORTS"},
    {"State", "STATE", false},
    {"Labels", "LABELS", false},
    {"Names", "NAMES", false},
    {"Networks", "NETWORKS", false},
    {"Mounts", "MOUNTS", false},
    {"Size", "SIZE", false},
};

namespace {

constexpr std::size_t short_id = 12;
constexpr std::size_t short_command = 20;

std::string name_of(const json& entry) {
  // Links of other containers to this one have a second slash.
  for (const std::string& text : strings_in(member(entry, "Names"))) {
    if (text.find('/', 1) == std::string::npos) return text.substr(text.starts_with('/') ? 1 : 0);
  }
  return "";
}

std::string command_text(const json& entry, bool whole) {
  std::string command = text_member(entry, "Command");
  if (command.empty()) return "";  // Not known of containers on a lost host.
  if (!whole && command.size() > short_command) {
    command = command.substr(0, short_command - 1) + "…";
  }
  return "\"" + command + "\"";
}

std::string created_text(std::chrono::seconds created, std::chrono::seconds now) {
  return created.count() == 0 ? "" : docker_client::human_duration(now - created) + " ago";
}

std::vector<std::string> keys_of(const json& object) {
  std::vector<std::string> keys;
  if (!object.is_object()) return keys;
  for (const auto& [key, value] : object.items()) keys.push_back(key);
  return keys;
}

std::vector<std::string> mounts_of(const json& entry) {
  std::vector<std::string> mounts;
  for (const json& mount : list_member(entry, "Mounts")) {
    const std::string name = text_member(mount, "Name");
    mounts.push_back(name.empty() ? text_member(mount, "Source") : name);
  }
  return mounts;
}

}  // namespace

std::string ports_text(const json& ports, const std::string& host_address) {
  std::vector<std::string> shown;
  if (!ports.is_array()) return "";
  for (const json& port : ports) {
    std::string text;
    if (const json& published = member(port, "PublicPort"); published.is_number()) {
      std::string address = text_member(port, "IP");
      if (model::is_every_address(address) && !host_address.empty()) address = host_address;
      const bool brackets = address.contains(':');
      text.append(brackets ? "[" : "").append(address).append(brackets ? "]:" : ":");
      text.append(dump_json(published)).append("->");
    }
    text.append(dump_json(member(port, "PrivatePort"))).append("/");
    text.append(text_member(port, "Type"));
    if (!std::ranges::contains(shown, text)) shown.push_back(text);
  }
  return join(shown);
}

bool runs(const json& entry) {
  const std::string state = text_member(entry, "State");
  return state == "running" || state == "paused" || state == "restarting";
}

std::string sizes_text(const json& entry) {
  const auto text = [&entry](const char* key) {
    return size_text(static_cast<std::int64_t>(number_member(entry, key)));
  };
  return text("SizeRw") + " (virtual " + text("SizeRootFs") + ")";
}

json container_row(const json& entry, bool whole, std::chrono::seconds now,
                   const HostAddresses& hosts) {
  const std::string id = text_member(entry, "Id");
  const std::string name = name_of(entry);
  const std::chrono::seconds created(static_cast<std::int64_t>(number_member(entry, "Created")));
  const json& settings = member(entry, "NetworkSettings");
  const std::string host = text_member(entry, "dockerInstance");
  const auto known = hosts.find(host);
  const std::string address = known == hosts.end() ? "" : known->second;
  return json{{"ID", whole ? id : id.substr(0, short_id)},
              {"Name", name},
              {"Names", name},
              {"Host", host},
              {"Image", text_member(entry, "Image")},
              {"Command", command_text(entry, whole)},
              {"RunningFor", created_text(created, now)},
              {"Status", text_member(entry, "Status")},
              {"State", text_member(entry, "State")},
              {"Ports", ports_text(member(entry, "Ports"), address)},
              {"Labels", member(entry, "Labels")},
              {"Networks", keys_of(member(settings, "Networks"))},
              {"Mounts", mounts_of(entry)},
              {"Size", ""}};
}

}  // namespace dockherd::cli
