#include "docker_client/docker_codec.hpp"

#include <utility>

#include "base/json_fields.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/split.hpp"

namespace dockherd::docker_client {

namespace {

constexpr std::size_t message_bytes = 1000;

/// The daemon's fault, not the caller's. It may have done what was asked.
Error not_understood(std::string_view what, const std::string& why) {
  return {errc::daemon_lost,
          "the Docker daemon's " + std::string(what) + " is not understood: " + why};
}

Result<json> parse_answer(std::string_view text, std::string_view what) {
  auto parsed = parse_json(text);
  if (!parsed) return not_understood(what, parsed.error().message);
  if (!parsed->is_object()) return not_understood(what, "it is " + describe_type(*parsed));
  return parsed;
}

/// The string that the JSON text `value` is; empty for any other type.
std::string string_of(std::string_view value) {
  // Most have no escapes, and then the text between the quotes is the string.
  if (value.size() >= 2 && value.front() == '"' && !value.contains('\\')) {
    return std::string(value.substr(1, value.size() - 2));
  }
  const auto parsed = parse_json(value);
  return parsed && parsed->is_string() ? parsed->get<std::string>() : std::string();
}

void read_names(std::string_view value, ContainerSummary& summary) {
  for (std::string& name : strings_in(json_or_null(value))) {
    if (name.starts_with('/')) name.erase(0, 1);
    // "/other/alias" is a link that another container has to this one, not a name of its own.
    if (!name.empty() && !name.contains('/')) {
      summary.names.push_back(std::move(name));
    }
  }
}

/// CDI lists a GPU several times: by its number, by its UUID, and in "all".
std::vector<std::string> gpus_in(const json& info) {
  std::vector<std::string> gpus;
  for (const json& device : member_at(info, {"DiscoveredDevices"})) {
    const std::string id = find_text(device, "ID");
    const auto [kind, name] = halves_of(id, '=');
    if (kind.ends_with("/gpu") && digits_of(name) >= 0) gpus.push_back(id);
  }
  if (!gpus.empty()) return gpus;
  for (const json& resource : member_at(info, {"GenericResources"})) {
    const json& named = member_at(resource, {"NamedResourceSpec"});
    const std::string kind = find_text(named, "Kind");
    if (kind.ends_with("GPU") || kind.ends_with("gpu")) gpus.push_back(find_text(named, "Value"));
  }
  return gpus;
}

}  // namespace

Result<ContainerSummary> decode_container_summary(std::string_view entry) {
  const auto members = slice_json_object(entry);
  if (!members) return not_understood("container", members.error().message);
  ContainerSummary summary;
  for (const auto& [key, value] : *members) {
    if (key == "Id") {
      summary.id = string_of(value);
    } else if (key == "Names") {
      read_names(value, summary);
    } else if (key == "Image") {
      summary.image = string_of(value);
    } else if (key == "ImageID") {
      summary.image_id = string_of(value);
    } else if (key == "Status") {
      summary.health = health_in_status(string_of(value));
    } else if (key == "State") {
      summary.state = string_of(value);
    } else if (key == "Created") {
      const auto created = parse_json(value);
      if (created && created->is_number_integer()) summary.created = created->get<std::int64_t>();
    } else if (key == "Labels" && value != "{}" && value != "null") {
      summary.labels = labels_in(json_or_null(value));
    }
  }
  if (summary.id.empty()) return not_understood("container", "it has no Id");
  summary.raw = std::string(entry);
  return summary;
}

Result<std::vector<ContainerSummary>> decode_container_list(std::string_view body) {
  const auto entries = slice_json_array(body);
  if (!entries) return not_understood("list", entries.error().message);
  std::vector<ContainerSummary> list;
  list.reserve(entries->size());
  for (const std::string_view entry : *entries) {
    auto summary = decode_container_summary(entry);
    if (!summary) return summary.error();
    list.push_back(*std::move(summary));
  }
  return list;
}

Result<DockerEvent> decode_event(std::string_view line) {
  const auto parsed = parse_answer(line, "event");
  if (!parsed) return parsed.error();
  DockerEvent event;
  event.type = find_text(*parsed, "Type");
  event.action = find_text(*parsed, "Action");
  if (event.type.empty() || event.action.empty()) {
    return not_understood("event", "it has no Type or no Action");
  }
  event.id = text_at(*parsed, {"Actor", "ID"});
  event.attributes = labels_in(member_at(*parsed, {"Actor", "Attributes"}));
  if (event.id.empty()) event.id = find_text(*parsed, "id");
  if (const auto name = event.attributes.find("name"); name != event.attributes.end()) {
    event.name = name->second;
  }
  event.time_nano = JsonReader(*parsed).integer("timeNano").value_or(0);
  return event;
}

Result<HostFacts> decode_host_facts(std::string_view body) {
  const auto parsed = parse_answer(body, "information");
  if (!parsed) return parsed.error();
  HostFacts facts;
  const JsonReader reader(*parsed);
  reader.read("NCPU", facts.cpus, 0);
  reader.read("MemTotal", facts.memory_bytes, 0);
  for (const std::string& label : strings_in(member_at(*parsed, {"Labels"})))
    facts.labels.emplace(halves_of(label, '='));
  facts.operating_system = find_text(*parsed, "OperatingSystem");
  facts.os_type = find_text(*parsed, "OSType");
  facts.architecture = find_text(*parsed, "Architecture");
  facts.kernel_version = find_text(*parsed, "KernelVersion");
  facts.storage_driver = find_text(*parsed, "Driver");
  facts.gpus = gpus_in(*parsed);
  return facts;
}

Result<EngineVersion> decode_version(std::string_view body) {
  const auto parsed = parse_answer(body, "version");
  if (!parsed) return parsed.error();
  EngineVersion version;
  version.version = find_text(*parsed, "Version");
  version.api_version = find_text(*parsed, "ApiVersion");
  version.min_api_version = find_text(*parsed, "MinAPIVersion");
  if (version.api_version.empty()) return not_understood("version", "it has no ApiVersion");
  return version;
}

std::string error_message(std::string_view body) {
  if (std::string text = find_text(json_or_null(body), "message"); !text.empty()) return text;
  while (!body.empty() && (body.back() == '\n' || body.back() == '\r')) body.remove_suffix(1);
  return std::string(body.substr(0, message_bytes));
}

Error refusal_of(const DockerResponse& response) {
  std::string message = error_message(response.body);
  if (message.empty()) message = "the Docker daemon answered " + std::to_string(response.status);
  Error refused(errc::docker_refused, std::move(message));
  refused.docker_status = response.status;
  return refused;
}

std::optional<std::string> pull_failure(std::string_view body) {
  std::optional<std::string> failure;
  deliver_lines(body, [&failure](std::string_view line) {
    // Progress lines are many; only the few that speak of an error are parsed.
    if (!line.contains("\"error")) return;
    const json parsed = json_or_null(line);
    // "error" is deprecated since API 1.48; newer daemons may leave it out.
    std::string text = find_text(parsed, "error");
    if (text.empty()) text = text_at(parsed, {"errorDetail", "message"});
    if (!text.empty()) failure = std::move(text);
  });
  return failure;
}

std::optional<std::string> created_id(std::string_view body) {
  std::string id = find_text(json_or_null(body), "Id");
  if (id.empty()) return std::nullopt;
  return id;
}

std::string take_lines(std::string& received, bool ended) {
  const auto newline = received.rfind('\n');
  const std::size_t whole = ended                          ? received.size()
                            : newline == std::string::npos ? 0
                                                           : newline + 1;
  std::string taken = received.substr(0, whole);
  received.erase(0, whole);
  return taken;
}

void deliver_lines(std::string_view text, const std::function<void(std::string_view)>& on_line) {
  while (!text.empty()) {
    const auto newline = text.find('\n');
    std::string_view line = text.substr(0, newline);
    text = newline == std::string_view::npos ? std::string_view() : text.substr(newline + 1);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (!line.empty()) on_line(line);
  }
}

std::string with_warnings(std::string created, const std::vector<std::string>& warnings) {
  auto body = ObjectText::sliced(created);
  if (warnings.empty() || !body) return created;
  std::vector<std::string> all;
  for (const std::string_view own : elements_in(body->find("Warnings"))) all.emplace_back(own);
  for (const std::string& warning : warnings) all.push_back(quote_json(warning));
  body->set("Warnings", array_text(all));
  return body->text() + (created.ends_with('\n') ? "\n" : "");
}

json json_in(const Result<DockerResponse>& response) {
  return response && response->ok() ? json_or_null(response->body) : json();
}

}  // namespace dockherd::docker_client
