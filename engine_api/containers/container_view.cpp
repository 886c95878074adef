#include "engine_api/containers/container_view.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

#include "base/json_reader.hpp"
#include "base/move_names.hpp"
#include "base/object_text.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/borrowed_address.hpp"
#include "placement/cpu_weight.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::int64_t second_nano = 1'000'000'000;
constexpr std::string_view nano_member = "\"CreatedNano\":";

/// Appends an element, with a comma before it unless it is the first.
void append_element(std::string& text, std::string_view element) {
  if (text.back() != '[' && text.back() != '{') text += ',';
  text += element;
}

/// Turns ["/web"] into ["/web","/h1/web"]. Ansible, Terraform and scripts look for the first name,
/// and clients show the name that has one slash. The second name tells the herd's containers apart.
std::string both_names(std::string_view names, std::string_view prefix) {
  const auto elements = slice_json_array(names);
  if (!elements) return std::string(names);
  std::string text = "[";
  for (const std::string_view name : *elements) append_element(text, name);
  for (const std::string_view name : *elements) {
    if (!name.starts_with("\"/")) continue;
    append_element(text, prefix);
    text += name.substr(1);
  }
  return text + "]";
}

/// Turns "Up 5 minutes (healthy)" into "Up 5 minutes on h1 (healthy)": the docker command has no
/// other place to show a container's host. What clients look for in the text stays where it was.
std::string status_with_node(std::string_view status, const std::string& node) {
  auto text = string_of(status);
  if (!text || text->empty()) return std::string(status);
  const auto remark = text->ends_with(')') ? text->rfind(" (") : text->npos;
  text->insert(remark == text->npos ? text->size() : remark, " on " + node);
  return quote_json(*text);
}

std::string labels_with_node(std::string_view labels, std::string_view node) {
  const auto members = slice_json_object(labels);
  std::string text = "{";
  if (members) {
    for (const auto& [key, value] : *members) {
      if (key == node_label) continue;  // Set on the container itself, so not reliable.
      append_element(text, "\"");
      text.append(key).append("\":").append(value);
    }
  }
  append_element(text, "\"");
  return text.append(node_label).append("\":").append(quote_json(node)).append("}");
}

bool is_any_address(std::string_view quoted) {
  return quoted == "\"0.0.0.0\"" || quoted == "\"::\"";
}

/// Replaces 0.0.0.0 and :: by `ip` in the member `key` of each object in a list. dockerd publishes
/// on both addresses and lists both; the second entry is dropped when it would equal the first.
std::string with_address(std::string_view list, std::string_view key, const std::string& ip) {
  const auto elements = slice_json_array(list);
  if (ip.empty() || !elements) return std::string(list);
  std::vector<std::string> shown;
  for (const std::string_view element : *elements) {
    auto port = ObjectText::sliced(element);
    if (!port || !is_any_address(port->find(key))) {
      shown.emplace_back(element);
      continue;
    }
    port->set(key, quote_json(ip));
    std::string text = port->text();
    if (!std::ranges::contains(shown, text)) shown.push_back(std::move(text));
  }
  return array_text(shown);
}

/// The same for the ports of an inspection: {"80/tcp":[{"HostIp":…,"HostPort":…}],"90/tcp":null}.
std::string ports_with_address(std::string_view ports, const std::string& ip) {
  const auto members = slice_json_object(ports);
  if (!members) return std::string(ports);
  std::string text = "{";
  for (const auto& [key, value] : *members) {
    append_element(text, "\"");
    text.append(key).append("\":").append(with_address(value, "HostIp", ip));
  }
  return text + "}";
}

/// {"web":{"NetworkID":…}} with the ids that the herd shows for these networks.
std::string networks_with_ids(std::string_view networks) {
  const auto members = slice_json_object(networks);
  if (!members) return std::string(networks);
  std::string text = "{";
  for (const auto& [key, value] : *members) {
    append_element(text, "\"");
    text.append(key).append("\":");
    const auto name = string_of("\"" + std::string(key) + "\"");
    auto endpoint = ObjectText::sliced(value);
    std::string as_asked;
    if (value.find(borrowed_option) != value.npos) {
      if (auto settings = parse_json(value)) {
        drop_borrowed(*settings);
        as_asked = dump_json(*settings);
        endpoint = ObjectText::sliced(as_asked);
      }
    }
    if (name && endpoint && endpoint->find("NetworkID").size() > 2) {
      endpoint->set("NetworkID", quote_json(herd_network_id(*name)));
      text += endpoint->text();
    } else {
      text += value;
    }
  }
  return text + "}";
}

/// The same for the "NetworkSettings" of a list's entry: {"Networks":{…}}.
std::string settings_with_ids(std::string_view settings) {
  auto object = ObjectText::sliced(settings);
  if (!object || object->find("Networks").size() <= 2) return std::string(settings);
  object->set("Networks", networks_with_ids(object->find("Networks")));
  return object->text();
}

void show_cpu_shares(ObjectText& inspection, const NodeView& node) {
  const auto config = ObjectText::sliced(inspection.find("Config"));
  const auto labels = config ? ObjectText::sliced(config->find("Labels")) : std::nullopt;
  auto host_config = ObjectText::sliced(inspection.find("HostConfig"));
  const auto shares = host_config ? integer_of(host_config->find("CpuShares")) : std::nullopt;
  if (!labels || !shares) return;
  const std::string label = string_of(labels->find(placement::cpus_label)).value_or("");
  host_config->set("CpuShares",
                   std::to_string(placement::shares_as_asked(*shares, label, node.cpus)));
  inspection.set("HostConfig", host_config->text());
}

/// Turns ["/web"] into ["/h1/web"], as Classic Swarm had it.
std::string prefixed_names(std::string_view names, std::string_view prefix) {
  const auto elements = slice_json_array(names);
  if (!elements) return std::string(names);
  std::string text = "[";
  for (const std::string_view name : *elements) {
    if (!name.starts_with("\"/")) continue;
    append_element(text, prefix);
    text += name.substr(1);
  }
  return text + "]";
}

/// The prefix that names get, with the quote that opens them: "/h1.
std::string name_prefix(const NodeView& node) {
  std::string prefix = quote_json("/" + node.name);
  prefix.pop_back();
  return prefix;
}

}  // namespace

std::string herd_list_entry(std::string_view entry, const NodeView& node, NameStyle style) {
  const auto members = slice_json_object(entry);
  if (!members) return std::string(entry);
  std::string text;
  text.reserve(entry.size() + 2 * node.name.size() + 64);
  text += '{';
  bool labelled = false;
  for (const auto& [key, value] : *members) {
    append_element(text, "\"");
    text.append(key).append("\":");
    if (key == "Names" && style == NameStyle::node_prefixed) {
      text += both_names(value, name_prefix(node));
    } else if (key == "Names" && style == NameStyle::prefixed_only) {
      text += prefixed_names(value, name_prefix(node));
    } else if (key == "Status" && style == NameStyle::node_prefixed) {
      text += status_with_node(value, node.name);
    } else if (key == "Ports" && value.size() > 2) {
      text += with_address(value, "IP", node.ip);
    } else if (key == "Labels") {
      text += labels_with_node(value, node.name);
      labelled = true;
    } else if (key == "NetworkSettings") {
      text += settings_with_ids(value);
    } else {
      text += value;
    }
  }
  if (!labelled) {
    append_element(text, "\"Labels\":");
    text += labels_with_node("{}", node.name);
  }
  return text + "}";
}

std::string herd_inspection(std::string_view body, const NodeView& node, PortsAnswer answer) {
  std::string asked;
  if (body.find(asked_label) != body.npos) asked = inspection_as_asked(body);
  auto inspection = ObjectText::sliced(asked.empty() ? body : std::string_view(asked));
  if (!inspection || inspection->find("Id").empty()) return std::string(body);
  inspection->set_before("Name", "Node", node_object(node));
  if (body.find(placement::cpus_label) != body.npos) show_cpu_shares(*inspection, node);
  if (auto network = ObjectText::sliced(inspection->find("NetworkSettings"))) {
    const std::string_view ports = network->find("Ports");
    if (!ports.empty() && answer == PortsAnswer::at_own_host) {
      network->set("Ports", ports_with_address(ports, node.ip));
    }
    if (const std::string_view networks = network->find("Networks"); networks.size() > 2) {
      network->set("Networks", networks_with_ids(networks));
    }
    inspection->set("NetworkSettings", network->text());
  }
  return inspection->text() + (body.ends_with('\n') ? "\n" : "");
}

std::string lost_list_entry(std::string_view known, const std::string& id,
                            const std::vector<std::string>& names, const std::string& hostname,
                            NameStyle style) {
  auto entry = ObjectText::sliced(known);
  if (!entry) {
    std::vector<std::string> shown;
    for (const std::string& name : names) {
      if (style != NameStyle::prefixed_only) shown.push_back("/" + name);
      if (style == NameStyle::plain) continue;
      shown.push_back(std::string("/").append(hostname).append("/").append(name));
    }
    entry.emplace();
    entry->set("Id", quote_json(id));
    entry->set("Names", strings_text(shown));
    for (const char* text : {"Image", "ImageID", "Command"}) entry->set(text, "\"\"");
    entry->set("Created", "0");
    entry->set("Ports", "[]");
    entry->set("Labels", labels_with_node("{}", hostname));
    entry->set("HostConfig", "{}");
    entry->set("NetworkSettings", "{\"Networks\":{}}");
    entry->set("Mounts", "[]");
  }
  entry->set("State", "\"dead\"");
  entry->set("Status", "\"Host Down\"");
  return entry->text();
}

std::int64_t created_of(std::string_view entry) {
  // A shortcut for entries as dockerd writes them. Inside a JSON string a quote has a backslash
  // before it, so this is a key. No other object was opened before it, so it is one of the entry's
  // own.
  constexpr std::string_view key = ",\"Created\":";
  if (const auto at = entry.find(key);
      at != std::string_view::npos && !entry.substr(1, at).contains('{')) {
    const std::string_view rest = entry.substr(at + key.size());
    if (const auto created = integer_of(rest.substr(0, rest.find_first_of(",} ")))) return *created;
  }
  const auto object = ObjectText::sliced(entry);
  return object ? integer_of(object->find("Created")).value_or(0) : 0;
}

std::string with_created_nano(std::string entry, std::int64_t nano) {
  if (entry.size() < 3) return entry;
  const std::int64_t created = created_of(entry);
  if (created < 0 || nano / second_nano < created) return entry;
  if (nano / second_nano > created) nano = created * second_nano + (second_nano - 1);
  entry.insert(1, std::string(nano_member) + std::to_string(nano) + ",");
  return entry;
}

std::int64_t created_nano_of(std::string_view entry) {
  if (entry.size() > nano_member.size() && entry.substr(1).starts_with(nano_member)) {
    std::int64_t nano = 0;
    const std::string_view digits = entry.substr(1 + nano_member.size());
    std::from_chars(digits.data(), digits.data() + digits.size(), nano);
    return nano;
  }
  // Avoids an overflow. No daemon's clock shows such times, and their order does not matter.
  constexpr std::int64_t latest = std::numeric_limits<std::int64_t>::max() / second_nano;
  return std::clamp(created_of(entry), -latest, latest) * second_nano;
}

Standing standing_of(const json& entry) {
  const std::string id = find_text(entry, "Id");
  const std::string token = text_at(entry, {"Labels", move_label});
  for (const json& listed : member_at(entry, {"Names"})) {
    if (!listed.is_string()) continue;
    const auto& name = listed.get_ref<const std::string&>();
    if (is_superseded(name, id)) return Standing::superseded;
    if (is_leaving(name, id) || serves_a_move(name, token)) return Standing::in_a_move;
  }
  return Standing::own;
}

}  // namespace dockherd::engine_api
