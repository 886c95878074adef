#include "engine_api/networks/served_names.hpp"

#include <algorithm>
#include <utility>

#include "base/project_labels.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/one_off_name.hpp"

namespace dockherd::engine_api {

namespace {

/// dockerd asks no more than these.
constexpr std::size_t most_servers = 3;
constexpr std::size_t short_id = 12;
constexpr std::string_view service_label = "com.docker.compose.service";

void add_names(std::vector<std::string>& names, const json* list) {
  if (list == nullptr || !list->is_array()) return;
  for (const json& name : *list)
    if (name.is_string()) names.push_back(name.get<std::string>());
}

void add_service_name(std::vector<std::string>& names, const json& labels) {
  const std::string service = find_text(labels, service_label);
  const bool is_one_off = find_text(labels, compose_one_off_label) == "True";
  // Compose 1 creates it with that alias even without --use-aliases.
  if (is_one_off && find_text(labels, "com.docker.compose.version").starts_with("1."))
    names.erase(std::remove(names.begin() + 1, names.end(), service), names.end());
  names.push_back(is_one_off ? one_off_name(service) : service);
}

std::vector<std::string> own_list_or(const json& host_config, std::string_view member,
                                     const std::vector<std::string>& otherwise) {
  std::vector<std::string> own;
  add_names(own, find_member(host_config, member));
  return own.empty() ? otherwise : own;
}

bool is_ndots(const std::string& option) {
  return option.starts_with("ndots:");
}

void replace_list(json& body, const char* member, std::string_view key,
                  const std::vector<std::string>& list) {
  remember_asked(body, key,
                 std::exchange(member_of(made_object(body, "HostConfig"), member), list));
}

void show_short_names(json& body, const ResolverDefaults& defaults) {
  const json& host_config = made_object(body, "HostConfig");
  if (!hides_short_names(host_config, defaults)) return;
  auto options = own_list_or(host_config, "DnsOptions", defaults.options);
  if (*std::find_if(options.rbegin(), options.rend(), is_ndots) == "ndots:0") {
    // With it musl uses no search domain. The daemon writes the same when nobody has asked for it.
    std::erase_if(options, is_ndots);
    // An empty list would bring the host's options back. This one is the default of every resolver.
    if (options.empty()) options.emplace_back("attempts:2");
    replace_list(body, "DnsOptions", "dns_options", options);
    return;
  }
  auto search = own_list_or(host_config, "DnsSearch", defaults.search);
  std::erase(search, ".");
  search.emplace(search.begin(), herd_search_domain);
  replace_list(body, "DnsSearch", "dns_search", search);
}

}  // namespace

bool hides_short_names(const json& host_config, const ResolverDefaults& defaults) {
  return std::ranges::any_of(own_list_or(host_config, "DnsOptions", defaults.options), is_ndots) &&
         !std::ranges::contains(own_list_or(host_config, "DnsSearch", {}), herd_search_domain);
}

void use_name_servers(json& body, const NameServers& servers) {
  restore_asked(body);
  std::vector<std::string> all{servers.own};
  add_names(all, find_member(made_object(body, "HostConfig"), "Dns"));
  if (all.size() == 1) all.insert(all.end(), servers.outside.begin(), servers.outside.end());
  if (all.size() > most_servers) all.resize(most_servers);
  replace_list(body, "Dns", "dns", all);
  show_short_names(body, servers.defaults);
  json kept = json::object();
  if (json* endpoints = endpoints_of(body)) {
    for (auto& [network, endpoint] : endpoints->items()) {
      json* aliases = endpoint.is_object() ? find_member(endpoint, "Aliases") : nullptr;
      if (aliases == nullptr || !aliases->is_array() || aliases->empty()) continue;
      if (!servers.networks.contains(network)) continue;
      kept[network] = std::move(*aliases);
      *aliases = json::array();
    }
  }
  if (!kept.empty()) remember_asked(body, "aliases", std::move(kept));
}

std::vector<std::string> names_in_network(const json& inspection, const std::string& network) {
  std::vector<std::string> names;
  std::string own = find_text(inspection, "Name");
  if (own.starts_with('/')) own.erase(0, 1);
  names.push_back(own);
  names.push_back(find_text(inspection, "Id").substr(0, short_id));
  const json* joined = object_in(object_in(&inspection, "NetworkSettings"), "Networks");
  const json* endpoint = named_in(const_cast<json*>(joined), network);
  if (endpoint != nullptr) {
    add_names(names, find_member(*endpoint, "Aliases"));
    add_names(names, find_member(*endpoint, "DNSNames"));
  }
  const json* labels = object_in(object_in(&inspection, "Config"), "Labels");
  const json asked = asked_in(labels);
  if (const json* aliases = object_in(&asked, "aliases")) {
    const auto in_network = aliases->find(network);
    if (in_network != aliases->end()) add_names(names, &*in_network);
  }
  if (labels != nullptr) add_service_name(names, *labels);
  std::vector<std::string> each;
  for (std::string& name : names) {
    const bool is_new = !std::ranges::contains(each, name);
    if (!name.empty() && is_new) each.push_back(std::move(name));
  }
  return each;
}

}  // namespace dockherd::engine_api
