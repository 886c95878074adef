#include "engine_api/networks/overlay_networks.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "engine_api/herd/list_query.hpp"

namespace dockherd::engine_api {

bool asks_for_overlay(const json& body) {
  return find_text(body, "Driver") == "overlay" ||
         (find_text(body, "Scope") == "swarm" && find_text(body, "Driver") == "bridge");
}

bool asks_for_encryption(const json& body) {
  return member_at(body, {"Options"}).contains("encrypted");
}

json overlay_as_bridge(json body) {
  if (!asks_for_overlay(body)) return body;
  member_of(body, "Driver") = "bridge";
  member_of(body, "Scope") = "";
  if (asks_for_encryption(body)) member_of(body, "Options").erase("encrypted");
  made_object(body, "Labels")[std::string(overlay_label)] = "";
  return body;
}

std::string config_network_of(const json& body) {
  return text_at(body, {"ConfigFrom", "Network"});
}

json swarm_scope_as_local(json body) {
  member_of(body, "Scope") = "";
  // A network with ConfigFrom can have no label. This flag means nothing to a local driver.
  member_of(body, "Attachable") = true;
  return body;
}

json with_settings_of(const json& config_network, json body) {
  member_of(body, "ConfigFrom") = json();
  for (const char* member : {"IPAM", "Options", "EnableIPv6"})
    member_of(body, member) = member_at(config_network, {member});
  for (const auto& [key, value] : labels_in(member_at(config_network, {"Labels"})))
    made_object(body, "Labels").emplace(key, value);
  return body;
}

std::string shown_as_overlay(std::string_view network) {
  if (auto shown =
          network.find("vlan\"") == network.npos ? std::nullopt : ObjectText::sliced(network);
      shown && shown->find("Attachable") == "true" && shown->find("Driver").ends_with("vlan\"")) {
    shown->set("Scope", quote_json("swarm"));
    return shown->text();
  }
  if (network.find(overlay_label) == network.npos) return std::string(network);
  auto shown = ObjectText::sliced(network);
  auto labels = shown ? ObjectText::sliced(shown->find("Labels")) : std::nullopt;
  if (!labels || labels->find(overlay_label).empty()) return std::string(network);
  labels->erase(overlay_label);
  shown->set("Labels", labels->text());
  shown->set("Driver", quote_json("overlay"));
  shown->set("Scope", quote_json("swarm"));
  return shown->text();
}

json take_kind_filters(Query& query) {
  json taken = json::object();
  for (auto& [key, value] : query) {
    auto filters = read_filters(key == "filters" ? value : "");
    if (!filters || filters->empty()) continue;
    for (const char* kind : {"scope", "driver"}) {
      if (auto values = take_filter(*filters, kind); !values.empty()) taken[kind] = values;
    }
    value = filters->empty() ? "" : dump_json(*filters);
  }
  return taken;
}

std::string with_kinds(const std::string& networks, const json& filters) {
  std::vector<std::string> shown;
  for (const std::string_view network : elements_in(networks)) {
    const auto fits = [&](const char* filter, const char* member) {
      return !filters.contains(filter) ||
             std::ranges::contains(strings_in(filters[filter]),
                                   string_of(slice_at(network, {member})).value_or(""));
    };
    if (fits("scope", "Scope") && fits("driver", "Driver")) shown.emplace_back(network);
  }
  return array_text(shown) + "\n";
}

}  // namespace dockherd::engine_api
