#include "agent/ingress/web_tables.hpp"

#include <algorithm>

#include "base/split.hpp"
#include "base/subnet.hpp"
#include "base/text.hpp"
#include "model/path_depth.hpp"
#include "trust/token.hpp"

namespace dockherd::agent {

namespace {

const model::RouteOptions& options_in(const IngressPlan& plan, const std::string& route) {
  static const model::RouteOptions none;
  const auto found = plan.options.find(route);
  return found == plan.options.end() ? none : found->second;
}

/// The routes with a path that not every client may use.
std::vector<std::string> limited_paths(const IngressPlan& plan) {
  std::vector<std::string> routes;
  for (const auto& [route, targets] : plan.web) {
    if (model::path_depth(route) > 0 &&
        (plan.private_web.contains(route) || options_in(plan, route).limits_clients()))
      routes.push_back(route);
  }
  return routes;
}

/// The hosts of the routes that get a request for which that host has no route.
std::set<std::string> fallbacks_of(const std::string& host) {
  std::set<std::string> hosts{wildcard_of(host), ""};
  hosts.erase(host);
  return hosts;
}

void add_guards(WebTables& tables, const std::vector<std::string>& limited) {
  for (const std::string& route : limited) {
    const std::string host = model::host_of_route(route), path = route.substr(host.size());
    const auto guard = [&tables](const std::string& other, const std::string& key) {
      if (const auto found = tables.numbers.find(other); found != tables.numbers.end())
        tables.maps[guards_map][std::to_string(found->second) + lower_case(key)] = "yes";
    };
    if (!host.empty()) tables.maps[guards_map]["=" + host + "/"] = "yes";
    for (std::size_t end = 0; end != path.npos; end = path.find('/', end + 1)) {
      const std::string above = path.substr(0, end + 1);
      if (above != path) guard(host + above, path);
      for (const std::string& fallback : fallbacks_of(host)) guard(fallback + above, "=" + route);
    }
  }
}

/// The hosts with a path that limits its clients, and their fallbacks.
struct GuardedHosts {
  std::set<std::string> own, fallbacks;
};

std::string rules_of(const IngressPlan& plan, const std::string& route, bool has_certificate,
                     const GuardedHosts& guarded) {
  const std::string host = model::host_of_route(route);
  const model::RouteOptions& options = options_in(plan, route);
  const bool is_refused = has_certificate && plan.uncertified.contains(route);
  const bool redirects =
      options.redirect.empty()
          ? has_certificate && !is_refused && !plan.is_https_taken && options.certificate != "none"
          : options.redirect == "true";
  const bool retries = options.retries && !options.is_http2 && plan.web.at(route).size() > 1;
  std::string rules;
  for (const auto& [applies, word] :
       {std::pair(plan.private_web.contains(route), "_private"),
        std::pair(!options.allowed.empty(), "_allow"), std::pair(is_refused, "_notls"),
        std::pair(!options.auth.empty(), "_auth"),
        std::pair(plan.maintenance.contains(route), "_maintenance"),
        std::pair(!options.redirect_to.empty() && options.redirect_to != host, "_moved"),
        std::pair(guarded.own.contains(host), "_guard"),
        std::pair(guarded.fallbacks.contains(host), "_fallback"),
        std::pair(model::path_depth(route) > 0, "_path"), std::pair(redirects, "_redirect"),
        std::pair(options.strips_prefix && model::path_depth(route) > 0, "_strip"),
        std::pair(options.is_sticky, "_sticky"), std::pair(retries, "_retry")}) {
    if (applies) rules += word;
  }
  if (options.is_sticky || rules.find("_strip") != rules.npos)
    rules += "_" + std::to_string(std::min(model::path_depth(route), model::deepest_prefix));
  return rules;
}

/// A server has the same name on all hosts, so that the cookie of a sticky route holds at each.
void add_servers(WebTables& tables, const std::string& backend,
                 const std::vector<IngressTarget>& targets) {
  for (const IngressTarget& target : targets)
    tables.servers[backend + "/c" + target.container.substr(0, 12)] =
        target.address + ":" + std::to_string(target.port) + (target.is_http2 ? " proto h2" : "");
}

void add_option_values(const IngressPlan& plan, const std::string& route, const std::string& prefix,
                       HaproxyMap& map) {
  if (const std::string& name = options_in(plan, route).redirect_to; !name.empty())
    map[prefix + "to"] = name;
  if (const auto page = plan.maintenance.find(route); page != plan.maintenance.end())
    map[prefix + "page"] = page_id(page->second);
  if (const auto logins = plan.logins.find(route); logins != plan.logins.end()) {
    for (const std::string& hash : logins->second) map[prefix + hash] = "yes";
  }
}

void add_allowed(WebTables& tables, const IngressPlan& plan) {
  std::map<std::string, std::vector<std::size_t>> routes_by_subnet{{"0.0.0.0/0", {}}, {"::/0", {}}};
  std::set<std::string_view> lengths;
  for (const auto& [route, options] : plan.options) {
    if (!tables.numbers.contains(route)) continue;
    for (const std::string& subnet : options.allowed) {
      routes_by_subnet[subnet].push_back(tables.numbers[route]);
      lengths.insert(halves_of(subnet, '/').second);
    }
  }
  for (const auto& [text, own_routes] : routes_by_subnet) {
    tables.maps[subnets_map][text] = text;
    const auto [address, bits] = halves_of(text, '/');
    for (const std::string_view length : lengths) {
      if (digits_of(length) > digits_of(bits)) continue;
      const auto larger = canonical_subnet(std::string(address).append("/").append(length));
      const auto found = larger ? routes_by_subnet.find(*larger) : routes_by_subnet.end();
      if (found == routes_by_subnet.end()) continue;
      for (const std::size_t number : found->second)
        tables.maps[allowed_map][join({text, std::to_string(number)}, "/")] = "yes";
    }
  }
}

bool adds_restriction(std::string_view command) {
  constexpr std::string_view rules[] = {"_allow", "_auth", "_private", "_guard", "_fallback"};
  return std::ranges::any_of(rules,
                             [command](auto rule) { return command.find(rule) != command.npos; });
}

void add_server_commands(const WebTables& before, const WebTables& after,
                         std::vector<std::string>& commands) {
  for (const auto& [server, text] : after.servers) {
    const auto known = before.servers.find(server);
    if (known != before.servers.end() && known->second == text) continue;
    const auto [address, port] = halves_of(halves_of(text, ' ').first, ':');
    // HAProxy may still have it, from before it was unhealthy or restarted. In some versions a
    // server that is added keeps no connections unless it is told to.
    commands.push_back(
        join({"add server", server, text, "weight 1 pool-max-conn -1 pool-purge-delay 5s"}, " "));
    commands.push_back("set server " + server + " addr " + std::string(address) + " port " +
                       std::string(port));
    commands.push_back("set server " + server + " state ready");
  }
  for (const auto& [server, text] : before.servers) {
    if (!after.servers.contains(server))
      commands.push_back("set server " + server + " state maint");
  }
}

}  // namespace

WebTables web_tables(const IngressPlan& plan, std::map<std::string, std::size_t> numbers,
                     const std::function<bool(const std::string&)>& has_certificate) {
  WebTables tables{std::move(numbers),
                   {{routes_map, {}},
                    {subnets_map, {}},
                    {allowed_map, {}},
                    {passes_map, {}},
                    {guards_map, {}},
                    {options_map, {}}},
                   {}};
  const std::vector<std::string> limited = limited_paths(plan);
  GuardedHosts guarded;
  for (const std::string& route : limited) {
    guarded.own.insert(model::host_of_route(route));
    guarded.fallbacks.merge(fallbacks_of(model::host_of_route(route)));
  }
  for (const auto& [route, targets] : plan.web) {
    const std::string number =
        std::to_string(tables.numbers.try_emplace(route, tables.numbers.size() + 1).first->second);
    const std::string host = model::host_of_route(route),
                      rules = rules_of(plan, route, has_certificate(host), guarded);
    const bool is_simple = std::ranges::all_of(
        split_at(rules, "_"), [](auto word) { return word == "redirect" || word == "retry"; });
    tables.maps[routes_map][route] =
        is_simple ? join({"s", number, rules}, "")
                  : join({"x", number, rules, route.substr(route.find('/'))}, "");
    if (const auto passes = plan.passes.find(route); passes != plan.passes.end()) {
      for (const std::string& pass : passes->second) {
        tables.maps[passes_map].emplace(number, pass);
        tables.maps[passes_map].emplace(join({number, pass}, "/"), "yes");
      }
    }
    add_option_values(plan, route, number + "/", tables.maps[options_map]);
    add_servers(tables, "s" + number, targets);
    add_servers(tables, "r" + number, targets);
    if (const auto own = plan.own_web.find(route); own != plan.own_web.end())
      add_servers(tables, "o" + number, own->second);
  }
  for (const std::string& name : plan.challenges)
    tables.maps[routes_map][name + "/.well-known/acme-challenge/"] = "x0_acme/" + plan.thumbprint;
  if (plan.is_available == true) tables.maps[options_map][available_key] = "yes";
  add_allowed(tables, plan);
  add_guards(tables, limited);
  return tables;
}

std::vector<std::string> web_commands(const std::string& directory, const WebTables& before,
                                      const WebTables& after) {
  std::vector<std::string> commands, later, removals;
  for (const char* const file :
       {options_map, guards_map, passes_map, allowed_map, subnets_map, routes_map}) {
    const auto known = before.maps.find(file);
    MapChanges changes =
        map_changes(directory + "/" + file,
                    known == before.maps.end() ? HaproxyMap() : known->second, after.maps.at(file));
    for (std::string& write : changes.writes) {
      const bool waits_for_servers = std::string_view(file) == routes_map &&
                                     (write.starts_with("add") || !adds_restriction(write));
      (waits_for_servers ? later : commands).push_back(std::move(write));
    }
    removals.insert(removals.begin(), changes.removals.begin(), changes.removals.end());
  }
  add_server_commands(before, after, commands);
  commands.insert(commands.end(), later.begin(), later.end());
  commands.insert(commands.end(), removals.begin(), removals.end());
  return commands;
}

bool were_carried_out(std::string_view answer) {
  return std::ranges::all_of(split_at(answer, "\n"), [](std::string_view line) {
    constexpr std::string_view usual[] = {"New server registered", "Already exists", "changed",
                                          "no need to change"};
    return std::ranges::any_of(usual, [line](auto words) { return line.find(words) != line.npos; });
  });
}

std::string page_id(const std::string& page) {
  return trust::hash_of(page);
}

std::set<std::string> page_ids(const IngressPlan& plan) {
  std::set<std::string> ids;
  for (const auto& [route, page] : plan.maintenance) ids.insert(page_id(page));
  return ids;
}

}  // namespace dockherd::agent
