#include "compose/schema.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>

#include "base/durations.hpp"
#include "base/json_path.hpp"
#include "base/quantity.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "compose/short_syntax.hpp"

namespace dockherd::compose {

namespace {

// A type is one of:
//   a word       see scalar_of() and LongForm::of_word(); "a|b" is one of these texts
//   "@NAME"      the type of that name in this table
//   [TYPE]       a list. A single value stands for a list of one
//   {KEY: TYPE}  a mapping. "*" is any key. "=" is no key, but tells what a text in place of the
//                mapping means: the value of that key, or a short syntax
constexpr std::string_view type_table = R"({
"project": {"version": "text", "name": "text", "models": "any",
  "include": [{"=": "path", "path": ["text"], "env_file": ["text"], "project_directory": "text"}],
  "services": {"*": "@service"}, "networks": {"*": "@network"}, "volumes": {"*": "@volume"},
  "secrets": {"*": "@file"}, "configs": {"*": "@file"}},
"service": {
  "annotations": "pairs", "attach": "flag", "build": "@build", "cap_add": ["text"],
  "blkio_config": {"weight": "int", "weight_device": [{"path": "text", "weight": "int"}],
    "device_read_bps": ["@rate"], "device_read_iops": ["@rate"], "device_write_bps": ["@rate"],
    "device_write_iops": ["@rate"]},
  "cap_drop": ["text"], "cgroup": "host|private", "cgroup_parent": "text", "command": "command",
  "configs": ["@grant"], "container_name": "text", "cpu_count": "int", "cpu_percent": "int",
  "cpu_period": "int", "cpu_quota": "int", "cpu_rt_period": "microseconds",
  "cpu_rt_runtime": "microseconds", "cpu_shares": "int", "cpus": "number", "cpuset": "text",
  "credential_spec": "any", "deploy": "@deploy", "develop": "any",
  "depends_on": {"*": {"restart": "flag", "required": "flag",
    "condition": "service_started|service_healthy|service_completed_successfully"}},
  "device_cgroup_rules": ["text"],
  "devices": [{"=": "a device", "source": "text", "target": "text", "permissions": "text"}],
  "dns": ["text"], "dns_opt": ["text"], "dns_search": ["text"], "domainname": "text",
  "entrypoint": "command", "environment": "pairs", "expose": ["text"],
  "env_file": [{"=": "path", "path": "text", "format": "raw|", "required": "flag"}],
  "extends": {"=": "service", "service": "text", "file": "text"}, "external_links": ["text"],
  "extra_hosts": "hosts", "gpus": ["@request"], "group_add": ["text"],
  "healthcheck": {"disable": "flag", "interval": "time", "retries": "int", "test": "test",
    "timeout": "time", "start_period": "time", "start_interval": "time"},
  "hostname": "text", "image": "text", "init": "flag", "ipc": "text", "isolation": "text",
  "label_file": ["text"], "labels": "pairs", "links": ["text"],
  "logging": {"driver": "text", "options": "pairs"}, "mac_address": "text", "mem_limit": "bytes",
  "mem_reservation": "bytes", "mem_swappiness": "int", "memswap_limit": "bytes", "models": "any",
  "network_mode": "text",
  "networks": {"*": {"aliases": ["text"], "interface_name": "text", "ipv4_address": "text",
    "ipv6_address": "text", "link_local_ips": ["text"], "mac_address": "text",
    "driver_opts": "pairs", "priority": "int", "gw_priority": "int"}},
  "oom_kill_disable": "flag", "oom_score_adj": "int", "pid": "text", "pids_limit": "int",
  "platform": "text",
  "ports": [{"=": "a port", "name": "text", "mode": "ingress|host", "host_ip": "text",
    "target": "int", "published": "text", "protocol": "text", "app_protocol": "text"}],
  "post_start": ["@hook"], "pre_start": ["@step"], "pre_stop": ["@hook"], "privileged": "flag",
  "profiles": ["text"], "provider": "any", "pull_policy": "text", "pull_refresh_after": "text",
  "read_only": "flag", "restart": "text", "runtime": "text", "scale": "int", "secrets": ["@grant"],
  "security_opt": ["text"], "shm_size": "bytes", "stdin_open": "flag", "stop_grace_period": "time",
  "stop_signal": "text", "storage_opt": "pairs", "sysctls": "pairs", "tmpfs": ["text"],
  "tty": "flag", "ulimits": "@ulimits", "use_api_socket": "flag", "user": "text",
  "userns_mode": "text", "uts": "text", "volumes": ["@mount"], "volumes_from": ["text"],
  "working_dir": "text"},
"build": {"=": "context", "context": "text", "dockerfile": "text", "dockerfile_inline": "text",
  "additional_contexts": "pairs", "args": "pairs", "cache_from": ["text"], "cache_to": ["text"],
  "entitlements": ["text"], "extra_hosts": "hosts", "isolation": "text", "labels": "pairs",
  "network": "text", "no_cache": "flag", "no_cache_filter": ["text"], "platforms": ["text"],
  "privileged": "flag", "provenance": "text", "pull": "flag", "sbom": "text",
  "secrets": ["@grant"], "shm_size": "bytes", "ssh": "pairs", "tags": ["text"], "target": "text",
  "ulimits": "@ulimits"},
"deploy": {"mode": "replicated|global|replicated-job|global-job", "endpoint_mode": "vip|dnsrr",
  "replicas": "int", "labels": "pairs", "update_config": "@update", "rollback_config": "@update",
  "resources": {"limits": {"cpus": "number", "memory": "bytes", "pids": "int"},
    "reservations": {"cpus": "number", "memory": "bytes", "generic_resources": "any",
      "devices": ["@request"]}},
  "restart_policy": {"condition": "text", "delay": "time", "max_attempts": "int", "window": "time"},
  "placement": {"constraints": ["text"], "preferences": [{"spread": "text"}],
    "max_replicas_per_node": "int"}},
"update": {"parallelism": "int", "delay": "time", "failure_action": "text", "monitor": "time",
  "max_failure_ratio": "number", "order": "start-first|stop-first"},
"request": {"=": "count", "capabilities": ["text"], "count": "count", "device_ids": ["text"],
  "driver": "text", "options": "pairs"},
"mount": {"=": "a mount", "type": "bind|volume|tmpfs|image|cluster|npipe", "source": "text",
  "target": "text", "read_only": "flag", "consistency": "text",
  "bind": {"propagation": "text", "create_host_path": "flag", "selinux": "z|Z",
    "recursive": "enabled|disabled|writable|readonly"},
  "volume": {"labels": "pairs", "nocopy": "flag", "subpath": "text"},
  "tmpfs": {"size": "bytes", "mode": "mode"}, "image": {"subpath": "text"}},
"grant": {"=": "source", "source": "text", "target": "text", "uid": "text", "gid": "text",
  "mode": "mode"},
"hook": {"command": "command", "user": "text", "privileged": "flag", "working_dir": "text",
  "environment": "pairs"},
"step": {"command": "command", "image": "text", "user": "text", "privileged": "flag",
  "working_dir": "text", "environment": "pairs", "per_replica": "flag"},
"rate": {"path": "text", "rate": "bytes"},
"ulimits": {"*": {"=": "a limit", "soft": "int", "hard": "int"}},
"network": {"name": "text", "driver": "text", "driver_opts": "pairs", "external": "external",
  "ipam": {"driver": "text", "options": "pairs", "config": [{"subnet": "text", "ip_range": "text",
    "gateway": "text", "aux_addresses": "pairs"}]},
  "internal": "flag", "enable_ipv4": "flag", "enable_ipv6": "flag", "attachable": "flag",
  "labels": "pairs"},
"volume": {"name": "text", "driver": "text", "driver_opts": "pairs", "external": "external",
  "labels": "pairs"},
"file": {"name": "text", "file": "text", "environment": "text", "content": "text",
  "external": "external", "labels": "pairs", "driver": "text", "driver_opts": "pairs",
  "template_driver": "text"}})";

/// A range of ports is an item for each.
constexpr std::size_t most_list_items = 100'000;

const json& type_named(std::string_view name) {
  static const json table = parse_json(type_table).value();
  return table.at(name);
}

/// As Go prints it.
std::string text_of(const json& scalar) {
  if (scalar.is_string()) return scalar.get<std::string>();
  if (!scalar.is_number_float()) return dump_json(scalar);
  const double size = std::abs(scalar.get<double>());
  std::string digits = fmt::format("{}", scalar.get<double>());
  if (size < 1e6 || size >= 1e21) return digits;
  // The shortest digits that tell the number, with an exponent.
  for (int precision = 0;; ++precision) {
    digits = fmt::format("{:.{}e}", scalar.get<double>(), precision);
    if (number_of<double>(digits) == scalar.get<double>()) return digits;
  }
}

template <typename Value>
Result<json> if_read(const std::optional<Value>& value, const char* expected) {
  if (!value) return Error(errc::bad_request, expected);
  return json(*value);
}

std::optional<bool> flag_of(const std::string& text) {
  const std::string word = lower_case(text);
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  return std::nullopt;
}

/// Also 0 and -1, which mean no limit.
std::optional<std::int64_t> size_of(const std::string& text) {
  if (text == "-1") return -1;
  if (text.starts_with('0') && bytes_of("1" + text.substr(1)) && !bytes_of(text)) return 0;
  return bytes_of(text);
}

/// A number is what YAML has made of it; a text is octal.
std::optional<std::int64_t> mode_of(const json& value) {
  if (value.is_number_integer()) return value.get<std::int64_t>();
  std::string digits = text_of(value);
  if (digits.starts_with("0o")) digits.erase(0, 2);
  if (digits.empty() || digits.size() > 6 || digits.find_first_not_of("01234567") != digits.npos)
    return std::nullopt;
  return std::stoll(digits, nullptr, 8);
}

std::optional<std::int64_t> microseconds_of(const std::string& text) {
  if (const auto length = duration_of(text)) return length->count() * 1'000;
  return number_of<std::int64_t>(text.ends_with("us") ? text.substr(0, text.size() - 2) : text);
}

/// An error says what the value must be.
Result<json> scalar_of(std::string_view type, const json& value) {
  if (value.is_structured()) return Error(errc::bad_request, "a single value");
  const std::string text = text_of(value);
  if (type == "flag" || type == "external") return if_read(flag_of(text), "true or false");
  if (type == "int") return if_read(number_of<std::int64_t>(text), "a whole number");
  if (type == "count")
    return if_read(text == "all" ? -1 : number_of<std::int64_t>(text), "a number or all");
  if (type == "bytes") return if_read(size_of(text), "a size as 512m");
  if (type == "mode") return if_read(mode_of(value), "a mode as 0440");
  if (type == "microseconds") return if_read(microseconds_of(text), "a number of microseconds");
  if (type == "number") {
    const auto number = number_of<double>(text);
    return if_read(number >= 0 && number < 1e6 ? number : std::nullopt, "a number as 0.5");
  }
  if (type == "time" && text != "0" && !duration_of(text))
    return Error(errc::bad_request, "a time as 10s or 1m30s");
  if (type.find('|') != type.npos && !std::ranges::contains(split_at(type, "|"), text))
    return Error(errc::bad_request, suggest(text, split_at(type, "|")));
  return json(text);
}

/// What a text in place of a mapping means.
Result<json> spelled_out(const std::string& meaning, const json& value) {
  if (meaning == "a port") return long_ports(text_of(value));
  if (meaning == "a mount") return long_mount(text_of(value));
  if (meaning == "a device") return long_device(text_of(value));
  if (meaning == "a limit") return json{{"soft", value}, {"hard", value}};
  return json{{meaning, value}};
}

class LongForm {
 public:
  explicit LongForm(std::set<std::string>& warnings) : warnings_(warnings) {}

  Result<json> of(const json& type, const json& value, const std::string& place) {
    if (type.is_array()) return of_list(type.front(), value, place);
    if (type.is_object()) return of_mapping(type, value, place);
    const auto& word = type.get_ref<const std::string&>();
    if (word.starts_with('@')) return of(type_named(word.substr(1)), value, place);
    return of_word(word, value, place);
  }

 private:
  static Error wrong(const std::string& place, const std::string& expected, const json& value) {
    return bad_field(
        place,
        (place.empty() ? "the file" : place) + " must be " + expected + ", got " +
            (value.is_structured() || value.is_null() ? describe_type(value)
                                                      : quote_json(shortened(text_of(value), 80))));
  }

  Result<json> of_list(const json& type, const json& value, const std::string& place) {
    if (value.is_object()) return wrong(place, "a list", value);
    json list = json::array();
    for (const json& each : value) {
      if (each.is_null()) return wrong(place, "a list without empty items", each);
      auto item = of(type, each, place);
      if (!item) return item;
      for (json& one : item->is_array() ? * item : * item = json::array({*item}))
        list.push_back(std::move(one));
      if (items_ + list.size() > most_list_items)
        return bad_field(place, place + ": a file's lists must have fewer than 100,000 items");
    }
    items_ += list.size();
    return list;
  }

  Result<json> of_mapping(const json& type, const json& value, const std::string& place) {
    if (type.contains("=") && !value.is_structured() && !value.is_null()) {
      auto spelled = spelled_out(type["="], value);
      if (!spelled) return wrong(place, spelled.error().message, value);
      return spelled->is_array() ? spelled : of_mapping(type, *spelled, place);
    }
    json mapping = json::object();
    if (value.is_array() && (place.ends_with(".networks") || place.ends_with(".depends_on"))) {
      for (const json& name : value) mapping[text_of(name)] = json::object();
      if (place.ends_with(".depends_on"))
        for (json& need : mapping) need = {{"condition", "service_started"}, {"required", true}};
      return mapping;
    }
    if (!value.is_object() && !value.is_null()) return wrong(place, "a mapping", value);
    const bool is_open = type.contains("*");
    for (const auto& [key, member] : value.items()) {
      const std::string inner = place.empty() ? key : fmt::format("{}.{}", place, key);
      if (key == "x-dockherd" && !is_open) mapping[key] = member;
      if (key.starts_with("x-") && !is_open) continue;
      if (!is_open && (!type.contains(key) || key == "=")) return unknown(type, key, inner);
      const json& own = type[is_open ? "*" : key];
      if (member.is_null() && !is_open && own != "command") continue;
      auto read = of(own, member, inner);
      if (!read) return read;
      mapping[key] = *std::move(read);
    }
    return mapping;
  }

  static Error unknown(const json& type, const std::string& key, const std::string& place) {
    std::vector<std::string_view> known;
    for (const auto& [name, member] : type.get_ref<const json::object_t&>()) known.push_back(name);
    const auto meant = nearest_word(key, known);
    return bad_field(place, shortened(place, 200) + " is not a valid key in a Compose file" +
                                (meant ? " (did you mean " + quote_json(*meant) + "?)" : ""));
  }

  Result<json> of_word(const std::string& type, const json& value, const std::string& place) {
    if (type == "any" || (type == "command" && value.is_null())) return value;
    if (type == "pairs") return of_pairs(value, place);
    if (type == "hosts") return of_hosts(value, place);
    if (type == "external" && value.is_object()) return of({{"name", "text"}}, value, place);
    if ((type == "command" || type == "test") && value.is_structured())
      return of_list("text", value, place);
    if (type == "test") return json::array({"CMD-SHELL", text_of(value)});
    if (type == "command") {
      const auto command = command_words(text_of(value));
      if (!command) return wrong(place, command.error().message, value);
      if (!command->dropped.empty())
        warnings_.insert(place + " ends before " + quote_json(shortened(command->dropped, 40)) +
                         ", because no shell runs it: write sh -c '…'");
      return json(command->words);
    }
    auto scalar = scalar_of(type, value);
    return scalar ? scalar : wrong(place, scalar.error().message, value);
  }

  /// A mapping, or a list of KEY=VALUE. A key without a value has null.
  static Result<json> of_pairs(const json& value, const std::string& place) {
    if (!value.is_structured()) return wrong(place, "a mapping, or a list of KEY=VALUE", value);
    json pairs = json::object();
    for (const auto& [key, each] : value.items()) {
      if (each.is_structured() || (value.is_array() && each.is_null()))
        return value.is_array() ? wrong(place, "a list of KEY=VALUE", each)
                                : wrong(fmt::format("{}.{}", place, key), "a single value", each);
      const std::string text = text_of(each);
      if (value.is_object()) {
        pairs[key] = each.is_null() ? json() : json(text);
      } else {
        const auto [name, rest] = halves_of(text, '=');
        pairs[std::string(name)] = name == text ? json() : json(rest);
      }
    }
    return pairs;
  }

  /// A list of NAME=ADDRESS.
  static Result<json> of_hosts(const json& value, const std::string& place) {
    json hosts = json::array();
    for (const auto& [key, each] : value.items()) {
      for (const json& one : each) {
        const std::string text = value.is_object() ? key + "=" + text_of(one) : text_of(one);
        auto [name, address] = halves_of(text, text.find('=') == text.npos ? ':' : '=');
        if (address.starts_with('[') && address.ends_with(']'))
          address = address.substr(1, address.size() - 2);
        if (!one.is_string() || name.empty() || address.empty())
          return wrong(place, "a list of NAME=ADDRESS", one);
        hosts.push_back(fmt::format("{}={}", name, address));
      }
    }
    return hosts;
  }

  std::set<std::string>& warnings_;
  std::size_t items_ = 0;
};

}  // namespace

Result<json> in_long_form(const json& content, std::set<std::string>& warnings) {
  return LongForm(warnings).of("@project", content, "");
}

}  // namespace dockherd::compose
