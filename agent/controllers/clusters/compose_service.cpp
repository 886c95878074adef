#include "agent/controllers/clusters/compose_service.hpp"

#include <algorithm>
#include <utility>

#include <deque>
#include "base/durations.hpp"
#include "base/quantity.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

constexpr std::string_view service_keys =
    "image command entrypoint environment labels ports expose volumes working_dir user hostname "
    "restart healthcheck depends_on deploy scale cpus mem_limit gpus cap_add cap_drop privileged "
    "init tty stdin_open read_only stop_signal stop_grace_period shm_size sysctls";

using Renamed = std::initializer_list<std::pair<const char*, const char*>>;

/// A mapping, or a list of KEY=VALUE. Keys without a value get `otherwise`, or are left out.
std::map<std::string, std::string> pairs_in(Fields& fields, std::string_view key,
                                            const char* otherwise) {
  std::map<std::string, std::string> pairs;
  if (!fields.any(key).is_object()) {
    for (const std::string& each : fields.texts(key)) {
      if (otherwise != nullptr || each.find('=') != each.npos)
        pairs[each.substr(0, each.find('='))] = halves_of(each, '=').second;
    }
    return pairs;
  }
  for (const auto& [name, value] : fields.any(key).items()) {
    fields.expect(!value.is_structured(), key, "names with one value each");
    if (!value.is_null() || otherwise != nullptr)
      pairs[name] = value.is_null()     ? otherwise
                    : value.is_string() ? value.get<std::string>()
                                        : dump_json(value);
  }
  return pairs;
}

class ComposeServiceReader {
 public:
  ComposeServiceReader(const json& service, std::string where,
                       std::vector<std::string>& unsupported)
      : fields_(service, where), where_(std::move(where)), unsupported_(unsupported) {
    note_unsupported(service, service_keys, where_, unsupported_);
  }

  Result<ClusterService> read(const std::map<std::string, std::string>& volumes) {
    read_plain();
    read_ports();
    read_volumes(volumes);
    read_health();
    read_deploy();
    read_needs();
    if (auto done = fields_.verdict(); !done) return done.error();
    for (const Fields& each : parts_)
      if (auto done = each.verdict(); !done) return done.error();
    Fields options(options_, where_);
    service_.container = options.container(std::move(body_));
    if (auto done = options.verdict(); !done) return done.error();
    return service_;
  }

 private:
  /// A mapping inside the service.
  Fields& part(const json& object, const std::string& path, std::string_view known) {
    if (!object.is_null() && !object.is_object())
      fields_.fail(bad_field(path, path + " must be a mapping"));
    note_unsupported(object, known, where_ + path + ".", unsupported_);
    return parts_.emplace_back(object, where_ + path + ".");
  }

  void read_plain() {
    json& host_config = body_["HostConfig"] = json::object();
    for (const auto& [key, name] : Renamed{{"image", "image"},
                                           {"working_dir", "workdir"},
                                           {"restart", "restart"},
                                           {"cpus", "cpus"},
                                           {"mem_limit", "memory"},
                                           {"gpus", "gpus"}})
      options_[name] = fields_.any(key);
    for (const auto& [key, name] :
         Renamed{{"user", "User"}, {"hostname", "Hostname"}, {"stop_signal", "StopSignal"}}) {
      if (fields_.has(key)) body_[name] = fields_.text(key);
    }
    for (const auto& [key, name] : Renamed{{"command", "Cmd"}, {"entrypoint", "Entrypoint"}}) {
      const auto words =
          fields_.any(key).is_string() ? shell_words(fields_.text(key)) : fields_.texts(key);
      fields_.expect(words.has_value(), key, "a command whose quotes are closed");
      if (words && fields_.has(key)) body_[name] = *words;
    }
    for (const auto& [key, name] : Renamed{{"tty", "Tty"}, {"stdin_open", "OpenStdin"}})
      body_[name] = fields_.flag(key);
    for (const auto& [key, name] :
         Renamed{{"privileged", "Privileged"}, {"init", "Init"}, {"read_only", "ReadonlyRootfs"}}) {
      if (fields_.has(key)) host_config[name] = fields_.flag(key);
    }
    for (const auto& [key, name] : Renamed{{"cap_add", "CapAdd"}, {"cap_drop", "CapDrop"}})
      host_config[name] = fields_.texts(key);
    if (fields_.has("stop_grace_period"))
      body_["StopTimeout"] = fields_.seconds("stop_grace_period");
    const auto shared_memory = bytes_of(fields_.text("shm_size"));
    fields_.expect(shared_memory || !fields_.has("shm_size"), "shm_size", "a size as 1g");
    if (shared_memory) host_config["ShmSize"] = *shared_memory;
    host_config["Sysctls"] = pairs_in(fields_, "sysctls", nullptr);
    body_["Labels"] = pairs_in(fields_, "labels", "");
    for (const auto& [name, value] : pairs_in(fields_, "environment", nullptr))
      body_["Env"].push_back(std::string(name).append("=").append(value));
  }

  void read_ports() {
    for (const std::string& port : fields_.texts("expose"))
      body_["ExposedPorts"][port.find('/') == port.npos ? port + "/tcp" : port] = json::object();
    for (const json& port : fields_.any("ports")) {
      std::string text = port.is_string() ? port.get<std::string>() : dump_json(port);
      if (port.is_object()) {
        Fields& given = part(port, "ports", "target published protocol host_ip name");
        text = given.text("target");
        if (given.has("published") || given.has("host_ip"))
          text.insert(0, given.text("published") + ":");
        if (given.has("host_ip")) text.insert(0, given.text("host_ip") + ":");
        if (given.has("protocol")) text += "/" + given.text("protocol");
      }
      options_["ports"].push_back(text);
    }
  }

  void read_volumes(const std::map<std::string, std::string>& volumes) {
    for (const json& volume : fields_.any("volumes")) {
      std::string text = volume.is_string() ? volume.get<std::string>() : "";
      if (text.empty()) {
        Fields& given = part(volume, "volumes", "type source target read_only");
        given.expect(given.text("type") == "volume" || given.text("type") == "bind", "type",
                     "volume or bind");
        text = given.text("source") + (given.has("source") ? ":" : "") + given.text("target") +
               (given.flag("read_only") ? ":ro" : "");
      }
      const auto named = volumes.find(text.substr(0, text.find(':')));
      fields_.expect(text.starts_with('/') || named != volumes.end(), "volumes",
                     "volumes that the file declares, or absolute paths of the hosts "
                     "(x-dockherd.share gives all members the same files)");
      if (named != volumes.end()) text.replace(0, named->first.size(), named->second);
      options_["volumes"].push_back(text);
    }
  }

  void read_health() {
    if (!fields_.has("healthcheck")) return;
    Fields& given = part(fields_.any("healthcheck"), "healthcheck",
                         "test interval timeout retries start_period disable");
    std::vector<std::string> test = given.texts("test");
    if (given.any("test").is_string()) test.insert(test.begin(), "CMD-SHELL");
    json& check = body_["Healthcheck"] = {
        {"Test", given.flag("disable") ? std::vector<std::string>{"NONE"} : test},
        {"Retries", given.number("retries", 0, 1'000'000, 0)}};
    for (const auto& [key, name] : Renamed{
             {"interval", "Interval"}, {"timeout", "Timeout"}, {"start_period", "StartPeriod"}}) {
      const auto time = duration_of(given.text(key));
      given.expect(time || !given.has(key), key, "a time as 10s");
      if (time) check[name] = std::chrono::nanoseconds(*time).count();
    }
  }

  void read_deploy() {
    Fields& deploy = part(fields_.any("deploy"), "deploy", "replicas resources");
    service_.replicas =
        deploy.number("replicas", 0, most_nodes, fields_.number("scale", 0, most_nodes, 1));
    const Fields& resources =
        part(deploy.any("resources"), "deploy.resources", "limits reservations");
    const Fields& limits = part(resources.any("limits"), "deploy.resources.limits", "cpus memory");
    for (const char* key : {"cpus", "memory"}) {
      if (limits.has(key)) options_[key] = limits.any(key);
    }
    for (const json& device :
         part(resources.any("reservations"), "deploy.resources.reservations", "devices")
             .any("devices")) {
      options_["gpus"] =
          part(device, "deploy.resources.reservations.devices", "driver count capabilities")
              .number("count", 1, 64, 1);
    }
  }

  void read_needs() {
    if (!fields_.any("depends_on").is_object()) {
      for (const std::string& name : fields_.texts("depends_on"))
        service_.needs[name] = "service_started";
      return;
    }
    for (const auto& [name, need] : fields_.any("depends_on").items()) {
      Fields& given = part(need, "depends_on." + name, "condition");
      const std::string& condition = service_.needs[name] =
          given.has("condition") ? given.text("condition") : "service_started";
      given.expect(condition == "service_started" || condition == "service_healthy" ||
                       condition == "service_completed_successfully",
                   "condition",
                   "service_started, service_healthy or service_completed_successfully");
    }
  }

  Fields fields_;
  const std::string where_;
  std::vector<std::string>& unsupported_;
  std::deque<Fields> parts_;
  json body_, options_;  // Docker's, and the fields of an action.
  ClusterService service_;
};

}  // namespace

void note_unsupported(const json& object, std::string_view known, const std::string& where,
                      std::vector<std::string>& unsupported) {
  if (!object.is_object()) return;
  const auto words = split_at(known, " ");
  for (const auto& [key, value] : object.items()) {
    if (!key.starts_with("x-") && std::count(words.begin(), words.end(), key) == 0)
      unsupported.push_back(where + key);
  }
}

std::optional<std::vector<std::string>> shell_words(std::string_view text) {
  std::vector<std::string> words;
  char quote = 0;
  bool is_in_word = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    const bool was_in_word = std::exchange(
        is_in_word, quote != 0 || std::string_view(" \t\r\n").find(letter) == text.npos);
    if (!is_in_word) continue;
    if (!was_in_word) words.emplace_back();
    if (letter == '\\' && at + 1 < text.size() &&
        (quote == 0 ||
         (quote == '"' && std::string_view("\"\\$`").find(text[at + 1]) != text.npos))) {
      words.back() += text[++at];
    } else if (quote == 0 ? letter == '"' || letter == '\'' : letter == quote) {
      quote = quote == 0 ? letter : '\0';
    } else {
      words.back() += letter;
    }
  }
  if (quote != 0) return std::nullopt;
  return words;
}

Result<ClusterService> read_service(const json& service, const std::string& where,
                                    const std::map<std::string, std::string>& volumes,
                                    std::vector<std::string>& unsupported) {
  return ComposeServiceReader(service, where, unsupported).read(volumes);
}

}  // namespace dockherd::agent
