#include "placement/create_rules.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string_view>

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/move_names.hpp"
#include "base/words.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::placement {

namespace {

using Texts = std::vector<std::string>;

struct Kind {
  std::string_view prefix;
  std::string_view label;
};

constexpr std::array kinds{
    Kind{"constraint:", "com.docker.swarm.constraints"},
    Kind{"affinity:", "com.docker.swarm.affinities"},
    Kind{"whitelist:", "com.docker.swarm.whitelists"},
    Kind{"reschedule:", "com.docker.swarm.reschedule-policies"},
};
constexpr std::size_t constraint = 0;
constexpr std::size_t affinity = 1;
constexpr std::size_t whitelist = 2;
constexpr std::size_t reschedule = 3;

/// Expressions as written, by kind.
using TextsByKind = std::array<Texts, kinds.size()>;

std::string* string_member(json& object, std::string_view name) {
  json* value = find_member(object, name);
  return value != nullptr && value->is_string() ? value->get_ptr<std::string*>() : nullptr;
}

/// The strings of a list; other elements are skipped.
std::vector<std::string*> strings_of(json& object, std::string_view name) {
  std::vector<std::string*> strings;
  json* list = find_member(object, name);
  if (list == nullptr || !list->is_array()) return strings;
  for (json& item : *list)
    if (item.is_string()) strings.push_back(item.get_ptr<std::string*>());
  return strings;
}

/// Texts in the order in which they came, each once. Duplicates are found in a set, so that long
/// lists do not take quadratic time.
class DistinctTexts {
 public:
  void add(std::string_view text) {
    if (!text.empty() && seen_.emplace(text).second) texts_.emplace_back(text);
  }
  Texts take() { return std::move(texts_); }
  bool empty() const { return texts_.empty(); }

 private:
  Texts texts_;
  std::set<std::string, std::less<>> seen_;
};

// Sizes. One thread reads all bodies, so none may take long to read.

constexpr std::size_t longest_list = 1'000;

Result<void> check_size(const json* value, const std::string& place) {
  if (value == nullptr || !value->is_structured() || value->size() <= longest_list) return {};
  return bad_field(place, place + ": expected at most " + std::to_string(longest_list) +
                              " members, got " + std::to_string(value->size()));
}

Result<void> check_endpoint_sizes(const json& body) {
  const json* endpoints = &endpoints_in_create(body);
  const std::string place = "NetworkingConfig.EndpointsConfig";
  if (auto fits = check_size(endpoints, place); !fits) return fits;
  std::size_t links = 0;
  for (const auto& [name, endpoint] : endpoints->items()) {
    const json* of_one = find_member(endpoint, "Links");
    if (of_one != nullptr && of_one->is_array()) links += of_one->size();
  }
  if (links <= longest_list) return {};
  return bad_field(place + ".Links", place + ".Links: expected at most " +
                                         std::to_string(longest_list) + " of all networks, got " +
                                         std::to_string(links));
}

Result<void> check_sizes(const json& body) {
  if (const json* host_config = find_member(body, "HostConfig")) {
    for (const char* name : {"Binds", "Mounts", "VolumesFrom", "Links"}) {
      const std::string place = std::string("HostConfig.") + name;
      if (auto fits = check_size(find_member(*host_config, name), place); !fits) return fits;
    }
    if (claims_too_many_ports(*host_config)) {
      return bad_field("HostConfig.PortBindings", "HostConfig.PortBindings: expected at most " +
                                                      std::to_string(most_claimed_ports) +
                                                      " ports of the host, ranges counted in full");
    }
  }
  return check_endpoint_sizes(body);
}

// Rules.

std::optional<std::size_t> kind_of(std::string_view text) {
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    if (text.starts_with(kinds[kind].prefix)) return kind;
  }
  return std::nullopt;
}

Error too_many_rules() {
  return Error(errc::bad_request,
               "more than " + std::to_string(limits::rules) + " placement rules");
}

Result<void> read_stored(const json& labels, TextsByKind& texts) {
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    const auto label = labels.find(kinds[kind].label);
    if (label == labels.end() || !label->is_string()) continue;
    const auto list = parse_json(label->get_ref<const std::string&>());
    const bool understood =
        list.has_value() && list->is_array() &&
        std::ranges::all_of(*list, [](const json& item) { return item.is_string(); });
    if (!understood) {
      return Error(errc::bad_request, "label " + std::string(kinds[kind].label) +
                                          ": expected a JSON list of expressions");
    }
    if (list->size() > limits::rules) return too_many_rules();
    DistinctTexts stored;
    for (const json& item : *list) stored.add(item.get_ref<const std::string&>());
    texts[kind] = stored.take();
  }
  return {};
}

/// {"constraint:node": "=h2"} is what the docker command makes of --label constraint:node==h2.
void take_from_labels(json& labels, TextsByKind& texts) {
  for (auto label = labels.begin(); label != labels.end();) {
    const auto kind = kind_of(label.key());
    if (!kind || !label->is_string()) {
      ++label;
      continue;
    }
    std::string text = label.key().substr(kinds[*kind].prefix.size());
    const auto& value = label->get_ref<const std::string&>();
    if (!value.empty()) text += "=" + value;
    texts[*kind].push_back(std::move(text));
    label = labels.erase(label);
  }
}

void take_from_env(json& env, TextsByKind& texts) {
  json left = json::array();
  for (json& item : env) {
    const auto kind = item.is_string() ? kind_of(item.get_ref<const std::string&>()) : std::nullopt;
    if (kind) {
      const auto& text = item.get_ref<const std::string&>();
      texts[*kind].push_back(text.substr(kinds[*kind].prefix.size()));
    } else {
      left.push_back(std::move(item));
    }
  }
  env = std::move(left);
}

/// A body whose Labels are no object is refused by the daemon.
void store(json& body, const TextsByKind& texts) {
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    if (texts[kind].empty()) continue;
    json* labels = find_member(body, "Labels");
    if (labels == nullptr) labels = &body["Labels"];
    if (labels->is_null()) *labels = json::object();
    if (!labels->is_object()) return;
    (*labels)[std::string(kinds[kind].label)] = dump_json(json(texts[kind]));
  }
}

Result<TextsByKind> take_rules(json& body) {
  TextsByKind found;
  if (json* labels = find_member(body, "Labels"); labels != nullptr && labels->is_object()) {
    if (auto stored = read_stored(*labels, found); !stored) return stored.error();
    take_from_labels(*labels, found);
  }
  if (json* env = find_member(body, "Env"); env != nullptr && env->is_array()) {
    take_from_env(*env, found);
  }
  std::size_t count = 0;
  TextsByKind texts;
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    count += found[kind].size();
    if (count > limits::rules) return too_many_rules();
    // An empty text stays in the list, so that it is refused when it is parsed.
    for (std::string& text : found[kind]) {
      if (!std::ranges::contains(texts[kind], text)) texts[kind].push_back(std::move(text));
    }
  }
  return texts;
}

Result<std::vector<RuleExpression>> parse_rules(const TextsByKind& texts, std::size_t kind) {
  const auto bars =
      kind == whitelist ? RuleExpression::Bars::alternatives : RuleExpression::Bars::text;
  std::vector<RuleExpression> rules;
  for (const std::string& text : texts[kind]) {
    auto rule = RuleExpression::parse(text, bars);
    if (!rule) {
      Error wrong = rule.error();
      wrong.message = std::string(kinds[kind].prefix) + " " + wrong.message;
      return wrong;
    }
    rules.push_back(std::move(*rule));
  }
  return rules;
}

Result<std::string> parse_policy(const Texts& policies) {
  if (policies.empty()) return std::string();
  if (policies.size() > 1) {
    return Error(errc::bad_request, "reschedule: expected one policy, got \"" + policies[0] +
                                        "\" and \"" + policies[1] + "\"");
  }
  if (policies[0] != "off" && policies[0] != reschedule_always &&
      policies[0] != reschedule_if_stateless) {
    return Error(errc::bad_request,
                 "reschedule: \"" + policies[0] +
                     R"(": expected "off", "on-node-failure" or "if-stateless")");
  }
  return policies[0];
}

// Other containers.

/// Notes the container that `text` names in [begin, end), and leaves its name without the host.
void take_reference(std::string& text, std::size_t begin, std::size_t end,
                    DistinctTexts& references) {
  while (begin < end && text[begin] == '/') ++begin;  // "/web", as inspections write it.
  const std::string reference = text.substr(begin, end - begin);
  references.add(reference);
  const std::size_t slash = reference.rfind('/');
  if (slash != std::string::npos) text.erase(begin, slash + 1);
}

/// "NAME:the rest" or "NAME".
void take_head(std::string& text, DistinctTexts& references) {
  take_reference(text, 0, std::min(text.find(':'), text.size()), references);
}

void read_shared(json& host_config, DistinctTexts& dependencies, DistinctTexts& linked) {
  constexpr std::string_view container = "container:";
  for (const char* name : {"NetworkMode", "IpcMode", "PidMode"}) {
    std::string* mode = string_member(host_config, name);
    if (mode == nullptr || !mode->starts_with(container)) continue;
    take_reference(*mode, container.size(), mode->size(), dependencies);
  }
  for (std::string* from : strings_of(host_config, "VolumesFrom")) take_head(*from, dependencies);
  for (std::string* link : strings_of(host_config, "Links")) take_head(*link, linked);
}

// Volumes and networks.

bool is_local(const std::string* driver) {
  return driver == nullptr || driver->empty() || *driver == "local";
}

void read_mount(json& mount, DistinctTexts& volumes) {
  const std::string* type = string_member(mount, "Type");
  const std::string* source = string_member(mount, "Source");
  if (type == nullptr || *type != "volume" || source == nullptr) return;
  json* options = find_member(mount, "VolumeOptions");
  json* driver = options == nullptr ? nullptr : find_member(*options, "DriverConfig");
  if (driver == nullptr || is_local(string_member(*driver, "Name"))) volumes.add(*source);
}

void read_volumes(json& host_config, DistinctTexts& volumes) {
  if (is_local(string_member(host_config, "VolumeDriver"))) {
    for (const std::string* bind : strings_of(host_config, "Binds")) {
      const std::size_t colon = bind->find(':');
      if (colon == std::string::npos) continue;
      const std::string_view source = std::string_view(*bind).substr(0, colon);
      if (is_plain_name(source)) volumes.add(source);
    }
  }
  json* mounts = find_member(host_config, "Mounts");
  if (mounts == nullptr || !mounts->is_array()) return;
  for (json& mount : *mounts) read_mount(mount, volumes);
}

Texts folders_in(json& host_config) {
  DistinctTexts folders;
  const auto add = [&folders](std::string_view path) {
    if (path.starts_with('/') && !is_system_path(path)) folders.add(path);
  };
  for (const std::string* bind : strings_of(host_config, "Binds")) {
    if (const std::size_t colon = bind->find(':'); colon != bind->npos)
      add(std::string_view(*bind).substr(0, colon));
  }
  json* mounts = find_member(host_config, "Mounts");
  if (mounts == nullptr || !mounts->is_array()) return folders.take();
  for (const json& mount : *mounts) {
    if (find_text(mount, "Type") == "bind") add(find_text(mount, "Source"));
  }
  return folders.take();
}

void add_network(DistinctTexts& networks, std::string_view name) {
  if (name.starts_with("container:")) return;
  for (const std::string_view every_daemons : {"default", "bridge", "host", "none"}) {
    if (name == every_daemons) return;
  }
  networks.add(name);
}

void read_endpoints(json& body, DistinctTexts& networks, DistinctTexts& linked) {
  json* networking = find_member(body, "NetworkingConfig");
  json* endpoints = networking == nullptr ? nullptr : find_member(*networking, "EndpointsConfig");
  if (endpoints == nullptr || !endpoints->is_object()) return;
  for (auto endpoint = endpoints->begin(); endpoint != endpoints->end(); ++endpoint) {
    add_network(networks, endpoint.key());
    for (std::string* link : strings_of(*endpoint, "Links")) take_head(*link, linked);
  }
}

void read_compose_labels(json& labels, CreateRules& rules) {
  if (const std::string* project = string_member(labels, project_label)) rules.project = *project;
  if (const std::string* service = string_member(labels, service_label)) rules.service = *service;
  const std::string* copy = string_member(labels, copy_label);
  if (copy == nullptr) return;
  std::uint32_t number = 0;
  std::from_chars(copy->data(), copy->data() + copy->size(), number);
  rules.copy = std::max<std::uint32_t>(number, 1);
}

}  // namespace

bool is_system_path(std::string_view path) {
  constexpr std::string_view system[] = {"/dev",           "/proc",        "/sys",
                                         "/run",           "/var/run",     "/lib/modules",
                                         "/etc/localtime", "/etc/timezone"};
  return path == "/" || std::ranges::any_of(system, [path](std::string_view each) {
           return path.starts_with(each) &&
                  (path.size() == each.size() || path[each.size()] == '/');
         });
}

bool is_placement_rule(std::string_view text) {
  return kind_of(text).has_value();
}

Result<CreateRules> read_volume_rules(json& body) {
  auto texts = take_rules(body);
  if (!texts) return texts.error();
  CreateRules rules;
  auto constraints = parse_rules(*texts, constraint);
  if (!constraints) return constraints.error();
  auto whitelists = parse_rules(*texts, whitelist);
  if (!whitelists) return whitelists.error();
  rules.constraints = std::move(*constraints);
  rules.whitelists = std::move(*whitelists);
  store(body, *texts);
  return rules;
}

Result<CreateRules> read_create_rules(json& body) {
  if (auto fits = check_sizes(body); !fits) return fits.error();
  auto texts = take_rules(body);
  if (!texts) return texts.error();
  CreateRules rules;
  const std::initializer_list<std::pair<std::size_t, std::vector<RuleExpression>*>> targets = {
      {constraint, &rules.constraints},
      {affinity, &rules.affinities},
      {whitelist, &rules.whitelists}};
  for (const auto& [kind, target] : targets) {
    auto parsed = parse_rules(*texts, kind);
    if (!parsed) return parsed.error();
    *target = std::move(*parsed);
  }
  auto policy = parse_policy((*texts)[reschedule]);
  if (!policy) return policy.error();
  rules.reschedule_policy = std::move(*policy);
  store(body, *texts);

  if (const std::string* image = string_member(body, "Image")) rules.image = *image;
  if (json* labels = find_member(body, "Labels")) read_compose_labels(*labels, rules);
  DistinctTexts dependencies, soft_dependencies, volumes, networks;
  if (json* host_config = find_member(body, "HostConfig")) {
    rules.reservation = reservation_of(*host_config);
    read_volumes(*host_config, volumes);
    rules.folders = folders_in(*host_config);
    bool has_own_network = false;
    if (const std::string* mode = string_member(*host_config, "NetworkMode")) {
      add_network(networks, *mode);
      has_own_network = !networks.empty();
    }
    read_shared(*host_config, dependencies, has_own_network ? soft_dependencies : dependencies);
  }
  read_endpoints(body, networks, soft_dependencies);
  rules.dependencies = dependencies.take();
  rules.soft_dependencies = soft_dependencies.take();
  rules.volumes = volumes.take();
  rules.networks = networks.take();
  return rules;
}

std::string replaced_container(const json& body, std::string_view name) {
  constexpr std::string_view label = "com.docker.compose.replace";
  constexpr std::size_t id_digits = 12;
  const std::string named = text_at(body, {"Labels", replaces_label});
  if (name.find(arriving_mark) != name.npos && named.size() >= id_digits && is_hex(named))
    return named.substr(0, id_digits);
  const json* labels = find_member(body, "Labels");
  const std::string_view digits = name.substr(0, id_digits);
  const bool says_so = labels != nullptr && labels->is_object() && labels->contains(label);
  if (!says_so || name.size() <= id_digits || name[id_digits] != '_') return {};
  if (!is_hex(digits)) return {};
  return std::string(digits);
}

}  // namespace dockherd::placement
