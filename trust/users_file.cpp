#include "trust/users_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <system_error>

#include "base/commented_json.hpp"
#include "base/hex.hpp"
#include "base/host_names.hpp"
#include "base/json_fields.hpp"
#include "base/text_encoding.hpp"
#include "base/words.hpp"
#include "trust/atomic_file.hpp"
#include "trust/token.hpp"

namespace dockherd::trust {

namespace {

constexpr std::size_t most_bytes = 4u << 20;
constexpr std::size_t most_users = 10'000;
constexpr std::size_t most_tokens = 64;
constexpr std::size_t most_items = 256;
constexpr std::int64_t nano = 1'000'000'000;
constexpr std::int64_t most_containers = 1'000'000;
constexpr double most_cpus = 1'000'000;

Error wrong(const std::string& place, const std::string& expected) {
  return Error(errc::bad_config, place + " must be " + expected).at_field(place);
}

bool is_hash(std::string_view text) {
  return text.size() == 64 && is_hex(text);
}

/// Such times are compared as text.
bool is_token_time(std::string text) {
  std::ranges::replace_if(text, [](char letter) { return letter >= '0' && letter <= '9'; }, '0');
  return text == "0000-00-00T00:00:00Z";
}

StoredToken read_token(const JsonReader& reader) {
  reader.only({"id", "sha256", "created", "expires", "project"});
  StoredToken token;
  reader.read("id", token.id);
  reader.read("sha256", token.sha256);
  reader.read("created", token.created);
  reader.read("expires", token.expires);
  reader.read("project", token.project);
  if (reader.any("expires") != nullptr && !is_token_time(token.expires))
    reader.refuse("expires", R"(must be a time in UTC, as "2030-01-31T12:00:00Z")");
  if (reader.any("project") != nullptr &&
      (!is_user_name(token.project) || !is_alphanumeric(token.project, "_-") ||
       token.project != lower_case(token.project)))
    reader.refuse("project", R"(must be up to 64 lower-case letters, digits, "-" and "_")");
  // The values are not shown, because a token may have been pasted here.
  if (!is_user_name(token.id)) reader.refuse("id", "must be " + std::string(user_name_rule));
  if (!is_hash(token.sha256))
    reader.refuse("sha256",
                  R"(must be 64 hexadecimal digits, as "dockherd token add" writes them)");
  return token;
}

Quota read_quota(const JsonReader& reader) {
  reader.only({"containers", "cpus", "memory", "images"});
  Quota quota;
  quota.containers = reader.integer("containers", 0, most_containers);
  const json* cpus = reader.any("cpus");
  if (cpus != nullptr && cpus->is_number() && *cpus >= 0 && *cpus <= most_cpus)
    quota.nano_cpus = std::llround(cpus->get<double>() * nano);
  reader.check(quota.nano_cpus.has_value(), "cpus", "a number of CPUs, as 1.5");
  constexpr std::string_view size = R"(a size, as "8g", "512m" or a number of bytes)";
  quota.memory_bytes = reader.size("memory", size);
  quota.image_bytes = reader.size("images", size);
  return quota;
}

Allowance read_allowance(const JsonReader& reader) {
  reader.only({"privileged", "dockerSocket", "gpus", "mounts", "devices", "capabilities",
               "hostNamespaces", "securityOptions", "sysctls", "runtimes", "logDrivers",
               "domains"});
  const auto set_of = [&reader](std::string_view key) {
    const std::vector<std::string> items = reader.strings(key, most_items);
    return std::set<std::string>(items.begin(), items.end());
  };
  Allowance allow;
  reader.read("privileged", allow.privileged);
  reader.read("dockerSocket", allow.docker_socket);
  reader.read("gpus", allow.gpus);
  allow.devices = set_of("devices");
  allow.capabilities = set_of("capabilities");
  allow.host_namespaces = set_of("hostNamespaces");
  allow.security_options = set_of("securityOptions");
  allow.sysctls = set_of("sysctls");
  allow.runtimes = set_of("runtimes");
  allow.log_drivers = set_of("logDrivers");
  allow.domains = set_of("domains");
  if (!std::ranges::all_of(allow.domains, is_host_pattern))
    reader.refuse("domains",
                  R"(must be names in lower case, as "a.example.org" or "*.example.org")");
  allow.mounts = reader.strings("mounts", most_items);
  for (const std::string& path : allow.mounts) {
    if (!path.starts_with('/') || (path + "/").find("/../") != path.npos)
      reader.refuse("mounts", R"(must be absolute paths without "..")");
  }
  for (const std::string& name : allow.host_namespaces) {
    if (!std::ranges::contains(namespace_names, name))
      reader.refuse("hostNamespaces", "must be of network, pid, ipc, uts, user and cgroup");
  }
  return allow;
}

User read_user(const JsonReader& reader) {
  reader.only({"role", "tokens", "quota", "allow"});
  const auto role = role_from_string(reader.string("role").value_or(""));
  reader.expect(role.has_value(), "role", R"("monitor", "viewer", "operator" or "admin")");
  User user;
  user.role = role.value_or(Role::viewer);
  for (const json& token : reader.list("tokens", most_tokens)) {
    const std::string place = "tokens[" + std::to_string(user.tokens.size()) + "]";
    user.tokens.push_back(read_token(reader.element(token, place)));
  }
  user.quota = read_quota(reader.object("quota"));
  user.allow = read_allowance(reader.object("allow"));
  return user;
}

Error unusable_users(const std::filesystem::path& file, const std::string& why) {
  return Error(errc::bad_config, "the users file " + file.string() + " " + why).at_field("users");
}

std::string system_reason() {
  return std::generic_category().message(errno);
}

json rendered(const Allowance& allow) {
  json out = json::object();
  if (allow.privileged) out["privileged"] = true;
  if (allow.docker_socket) out["dockerSocket"] = true;
  if (allow.gpus) out["gpus"] = true;
  if (!allow.mounts.empty()) out["mounts"] = allow.mounts;
  if (!allow.devices.empty()) out["devices"] = allow.devices;
  if (!allow.capabilities.empty()) out["capabilities"] = allow.capabilities;
  if (!allow.host_namespaces.empty()) out["hostNamespaces"] = allow.host_namespaces;
  if (!allow.security_options.empty()) out["securityOptions"] = allow.security_options;
  if (!allow.sysctls.empty()) out["sysctls"] = allow.sysctls;
  if (!allow.runtimes.empty()) out["runtimes"] = allow.runtimes;
  if (!allow.log_drivers.empty()) out["logDrivers"] = allow.log_drivers;
  if (!allow.domains.empty()) out["domains"] = allow.domains;
  return out;
}

json rendered(const Quota& quota) {
  json out = json::object();
  if (quota.containers) out["containers"] = *quota.containers;
  if (quota.nano_cpus) out["cpus"] = static_cast<double>(*quota.nano_cpus) / nano;
  if (quota.memory_bytes) out["memory"] = *quota.memory_bytes;
  if (quota.image_bytes) out["images"] = *quota.image_bytes;
  return out;
}

}  // namespace

Result<Users> parse_users(std::string_view text) {
  if (text.size() > most_bytes) return wrong("the file", "smaller than 4 MiB");
  const JsonReader file(parse_commented_json(text));
  file.only({"users"});
  const JsonReader all = file.object("users");
  if (all.whole().size() > most_users) return wrong("users", "at most 10000 users");
  Users users;
  for (const auto& [name, value] : all.whole().items()) {
    if (!is_user_name(name))
      file.fail(wrong("the name " + quote_json(name), std::string(user_name_rule)));
    if (!file.ok()) break;
    users.emplace(name, read_user(all.element(value, name)));
  }
  if (!file.ok()) return Error(errc::bad_config, file.error().message).at_field(file.error().field);
  return users;
}

Result<Users> read_users_file(const std::filesystem::path& file) {
  const OpenFile opened(file.string(), O_RDONLY);
  struct stat found{};
  if (opened.get() < 0 || ::fstat(opened.get(), &found) != 0) {
    const bool missing = errno == ENOENT;
    return unusable_users(
        file, "cannot be read: " + system_reason() +
                  (missing ? "; \"dockherd token add NAME --role ROLE --users FILE\" creates one"
                           : "; it must belong to the user that runs the agent"));
  }
  if (!S_ISREG(found.st_mode)) return unusable_users(file, "is not a file");
  if ((found.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
    return unusable_users(file, "may be written by others: chmod go-w " + file.string());
  }
  std::string text;
  std::string chunk(64u << 10, '\0');
  while (text.size() <= most_bytes) {
    const ssize_t count = ::read(opened.get(), chunk.data(), chunk.size());
    if (count < 0) return unusable_users(file, "cannot be read: " + system_reason());
    if (count == 0) break;
    text.append(chunk, 0, static_cast<std::size_t>(count));
  }
  auto users = parse_users(as_utf8(std::move(text)));
  if (!users) {
    return Error(errc::bad_config, file.string() + ": " + users.error().message).at_field("users");
  }
  return users;
}

json limits_of(const StoredToken& token) {
  json limits = json::object();
  if (!token.expires.empty()) limits["expires"] = token.expires;
  if (!token.project.empty()) limits["project"] = token.project;
  return limits;
}

std::string render_users(const Users& users) {
  json all = json::object();
  for (const auto& [name, user] : users) {
    json out{{"role", to_string(user.role)}, {"tokens", json::array()}};
    for (const StoredToken& token : user.tokens) {
      json& stored = out["tokens"].emplace_back(
          json{{"id", token.id}, {"sha256", token.sha256}, {"created", token.created}});
      stored.update(limits_of(token));
    }
    if (user.quota != Quota()) out["quota"] = rendered(user.quota);
    if (user.allow != Allowance()) out["allow"] = rendered(user.allow);
    all[name] = std::move(out);
  }
  return json{{"users", all}}.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

std::string id_of(const Users& users) {
  return hash_of(render_users(users)).substr(0, 8);
}

Result<void> write_users_file(const std::filesystem::path& file, const Users& users) {
  if (!replace_file(file, render_users(users))) {
    return unusable_users(file, "cannot be written: " + system_reason());
  }
  return {};
}

}  // namespace dockherd::trust
