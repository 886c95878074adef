#include "cli/health/diagnosis.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "base/text.hpp"
#include "base/version.hpp"
#include "cli/health/metric_samples.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

/// Clocks may differ by this much. Events and logs of several hosts are sorted by them.
constexpr double clocks_differ_seconds = 1;
/// On a slower link, agents that are busy are mistaken for lost ones.
constexpr double slow_link_ms = 50;

std::string host_list(const std::vector<std::string>& names) {
  constexpr std::size_t most = 5;
  if (names.size() <= most) return join(names);
  const std::vector<std::string> first(names.begin(), names.begin() + most);
  return join(first) + " and " + std::to_string(names.size() - most) + " more";
}

std::string short_number(double number) {
  const auto tenths = std::llround(std::abs(number) * 10);
  const std::string fraction = tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10);
  return std::to_string(tenths / 10) + fraction;
}

Findings check_hosts(const json& nodes) {
  constexpr std::size_t most_away_with_reason = 5;
  Findings found;
  std::vector<std::string> away;
  for (const json& node : nodes) {
    const std::string host = text_member(node, "hostname");
    const std::string state = text_member(node, "state");
    const std::string error = text_member(node, "error");
    std::string text = host;
    text.append(": ").append(state);
    if (!error.empty()) text.append(" (").append(error).append(")");
    if (state == "daemon down" && error.find("denied") != std::string::npos) {
      found.push_back({"hosts",
                       Verdict::problem,
                       text,
                       "As root there, ask who may speak to its socket:",
                       {"dockherd doctor"}});
    } else if (state == "daemon down") {
      found.push_back(
          {"hosts", Verdict::problem, text, "Start Docker there:", {"systemctl start docker"}});
    } else if (state == "lost" || state == "not answering") {
      away.push_back(host);
      if (away.size() > most_away_with_reason) continue;
      found.push_back({"hosts",
                       Verdict::problem,
                       text,
                       "See there whether the network is up, and whether the agent runs:",
                       {"systemctl status dockherd"}});
    }
  }
  if (away.size() > most_away_with_reason) {
    away.erase(away.begin(), away.begin() + most_away_with_reason);
    found.push_back({"hosts", Verdict::problem, "also away: " + host_list(away), ""});
  }
  if (found.empty()) {
    const std::string count = std::to_string(nodes.size());
    found.push_back(
        {"hosts", Verdict::ok,
         count + (nodes.size() == 1 ? " host" : " hosts") + ", with a Docker daemon each", ""});
  }
  return found;
}

bool is_refusal(const Error& error) {
  return error.docker_status == 401 || error.docker_status == 403;
}

Findings check_views(const json& nodes, const HostViews& views, const std::string& asked) {
  Findings found;
  const auto hosts = answering_hosts(nodes);
  for (const auto& [host, view] : views) {
    if (!view && is_refusal(view.error())) continue;  // It refuses the user, but it works.
    if (!view) {
      std::string text = asked;
      text.append(" cannot call ").append(host).append(": ").append(view.error().message);
      found.push_back({"one herd", Verdict::problem, std::move(text),
                       "Open the agents' port (agentsPort, 7400 with the package) between them."});
      continue;
    }
    std::vector<std::string> unseen;
    std::copy_if(hosts.begin(), hosts.end(), std::back_inserter(unseen),
                 [&seen = view->sees](const std::string& other) { return !seen.contains(other); });
    if (unseen.empty()) continue;
    found.push_back({"one herd", Verdict::problem, host + " does not see " + host_list(unseen),
                     "Open the ports of the bus (bus.ports, 7401-7409 with the package) between "
                     "them, in both directions."});
  }
  if (found.empty()) found.push_back({"one herd", Verdict::ok, "every host sees all others", ""});
  return found;
}

using HostsBy = std::map<std::string, std::vector<std::string>>;

/// "1a2b3c4d (h1, h2), none (h3)".
std::string list_of(const HostsBy& groups) {
  std::vector<std::string> texts;
  for (const auto& [id, hosts] : groups) {
    texts.push_back((id.empty() ? "none" : id) + " (" + host_list(hosts) + ")");
  }
  return join(texts);
}

HostsBy hosts_by(const HostViews& views, std::optional<std::string> HostView::*id) {
  HostsBy groups;
  for (const auto& [host, view] : views) {
    if (view && (*view).*id) groups[*((*view).*id)].push_back(host);
  }
  return groups;
}

Findings check_keys(const json& nodes, const HostViews& views) {
  const HostsBy groups = hosts_by(views, &HostView::key);
  if (groups.empty()) return {};  // Old agents do not report it.
  if (groups.size() > 1) {
    return {{"key",
             Verdict::warning,
             "the hosts serve with several: " + list_of(groups),
             "Finish the change: name the same keys in the conf.json of all hosts, and there:",
             {"systemctl restart dockherd"}}};
  }
  const auto& [key, hosts] = *groups.begin();
  if (!key.empty()) return {{"key", Verdict::ok, "all hosts have " + key, ""}};
  const bool is_alone = nodes.size() == 1 && text_member(nodes.front(), "warning").empty();
  if (!is_alone) return {};  // All on one machine, or check_access() reports it.
  return {{"key", Verdict::warning, hosts.front() + " has none, and speaks to itself alone",
           "Hosts with the same key are a herd. Copy that of another host here; the first one is "
           "made by \"dockherd keygen herd.key\". Then:",
           put_key_in_place()}};
}

Findings check_users(const HostViews& views) {
  Findings found;
  const std::vector<std::string> take_file = {"chown dockherd /etc/dockherd/users.json",
                                              "systemctl reload dockherd"};
  for (const auto& [host, view] : views) {
    if (view || !is_refusal(view.error())) continue;
    found.push_back({"users", Verdict::problem, host + " refuses you: " + view.error().message,
                     "Copy the users file of a host that knows you there, and then:", take_file});
  }
  const HostsBy groups = hosts_by(views, &HostView::users);
  if (groups.size() > 1) {
    found.push_back(
        {"users", Verdict::problem, "the hosts have several users files: " + list_of(groups),
         "Copy that of one host to all (\"users\" in conf.json names it), and there:", take_file});
  }
  const bool asks = groups.size() == 1 && !groups.begin()->first.empty();
  if (found.empty() && asks) {
    found.push_back({"users", Verdict::ok, "all hosts have the same users file", ""});
  }
  return found;
}

HostsBy versions_in(const json& nodes, std::string_view key) {
  HostsBy versions;
  for (const json& node : nodes) {
    const std::string version = text_member(node, key);
    if (!version.empty()) versions[version].push_back(text_member(node, "hostname"));
  }
  return versions;
}

std::string version_list(const HostsBy& versions) {
  return versions.size() == 1 ? versions.begin()->first : list_of(versions);
}

Findings check_versions(const json& nodes) {
  auto agents = versions_in(nodes, "agent_version");
  const std::string docker = version_list(versions_in(nodes, "docker_version"));
  const std::string text = "agents " + version_list(agents) + "; Docker " + docker;
  agents.emplace(version(), std::vector<std::string>());
  if (agents.size() == 1) return {{"versions", Verdict::ok, text, ""}};
  return {{"versions", Verdict::warning, text + "; this program " + version(),
           "Bring all to the newest version, host by host."}};
}

/// When the hosts agree with each other but not with this machine, this machine's clock is wrong.
Findings check_clocks(const HostViews& views) {
  std::map<double, std::string> clocks;
  for (const auto& [host, view] : views)
    if (view) clocks.emplace(view->clock_ahead_seconds, host);
  if (clocks.empty()) return {};
  const double first = clocks.begin()->first;
  const double last = clocks.rbegin()->first;
  if (last - first > clocks_differ_seconds) {
    return {{"clocks", Verdict::warning,
             "that of " + clocks.rbegin()->second + " is " + short_number(last - first) +
                 " s ahead of that of " + clocks.begin()->second,
             "Have the clock of every host set by NTP."}};
  }
  const double middle = (first + last) / 2;
  if (std::abs(middle) > clocks_differ_seconds) {
    return {{"clocks", Verdict::warning,
             "this machine's is " + short_number(middle) + " s " +
                 (middle > 0 ? "behind" : "ahead of") + " those of the hosts",
             "Have it set by NTP, as that of every host."}};
  }
  return {{"clocks", Verdict::ok, "all within a second", ""}};
}

Findings check_links(const json& nodes) {
  double slowest = -1;
  std::string between;
  for (const json& node : nodes) {
    const json& trips = member(node, "round_trips");
    if (!trips.is_object()) continue;
    for (const auto& [other, milliseconds] : trips.items()) {
      if (!milliseconds.is_number() || milliseconds.get<double>() <= slowest) continue;
      slowest = milliseconds.get<double>();
      between = text_member(node, "hostname") + " and " + other;
    }
  }
  if (slowest < 0) return {};
  const std::string text = short_number(std::ceil(slowest * 10) / 10) + " ms between " + between;
  if (slowest <= slow_link_ms) return {{"round trips", Verdict::ok, "at most " + text, ""}};
  return {{"round trips", Verdict::warning, text,
           "Lengthen the liveness times in the cluster file, or busy hosts are taken for lost."}};
}

Findings check_names(const json& answer) {
  std::vector<std::string> names;
  for (const json& shared : list_member(answer, "name_collisions")) {
    std::vector<std::string> hosts;
    for (const json& container : list_member(shared, "containers")) {
      hosts.push_back(text_member(container, "dockerInstance"));
    }
    names.push_back(text_member(shared, "name") + " (" + join(hosts) + ")");
  }
  if (names.empty()) return {{"names", Verdict::ok, "each container has a name of its own", ""}};
  return {{"names", Verdict::remark,
           "containers of several hosts have the same: " + host_list(names),
           "Call one of them HOST/NAME."}};
}

/// What is wrong with the networks of a host that has dockherd-net.
void check_networks_of(const json& node, Findings& found) {
  const std::string host = text_member(node, "hostname");
  if (const std::string error = text_member(node, "networks_error"); !error.empty()) {
    found.push_back({"networks",
                     Verdict::problem,
                     "dockherd-net on " + host + " fails: " + error,
                     "Its log there may say more:",
                     {"journalctl -u dockherd-net -n 20"}});
  }
  if (const std::string error = text_member(node, "names_error"); !error.empty()) {
    found.push_back({"networks",
                     Verdict::problem,
                     "containers on " + host + " may find no names: " + error,
                     "Start the proxy there:",
                     {"systemctl restart dockherd-proxy"}});
  }
  for (const json& other : list_member(node, "networks_do_not_reach")) {
    if (!other.is_string()) continue;
    found.push_back({"networks", Verdict::problem,
                     "containers on " + host + " do not reach those on " + other.get<std::string>(),
                     "Unless a host's own firewall is named here, one between them holds back UDP "
                     "7401 (networkPort), such as the provider's."});
  }
}

/// The strings that any host has in that list.
std::vector<std::string> told_by_any(const json& nodes, std::string_view key) {
  std::set<std::string> all;
  for (const json& node : nodes) {
    for (const json& each : list_member(node, key)) {
      if (each.is_string()) all.insert(each.get<std::string>());
    }
  }
  return {all.begin(), all.end()};
}

Finding divided_network(const std::string& host, const std::string& name) {
  return {
      "networks",
      Verdict::problem,
      "the network " + name + " on " + host +
          " is not connected to the one of that name on other hosts",
      "It was created twice. To give up this one, remove its containers on " + host + ", and run:",
      {"docker network rm " + host + "/" + name}};
}

/// Says nothing of herds in which no host has dockherd-net, nor of hosts that do not answer.
Findings check_networks(const json& nodes) {
  const std::vector<std::string> answering = answering_hosts(nodes);
  std::vector<std::string> without;
  Findings found;
  for (const json& node : nodes) {
    const std::string host = text_member(node, "hostname");
    if (std::count(answering.begin(), answering.end(), host) == 0) continue;
    if (member(node, "links_networks") != true && text_member(node, "networks_error").empty())
      without.push_back(host);
    check_networks_of(node, found);
  }
  if (without.size() == answering.size()) return found;
  if (const auto names = told_by_any(nodes, "networks_without_mtu"); !names.empty()) {
    found.push_back(
        {"networks", Verdict::warning,
         "long packets without \"don't fragment\" are lost between hosts in " + host_list(names),
         "An older version has created these networks. Remove them and create them again."});
  }
  if (const auto doubled = told_by_any(nodes, "doubled_addresses"); !doubled.empty()) {
    found.push_back({"networks", Verdict::problem,
                     "several containers have the address " + join(doubled),
                     "Remove one of them, and recreate it."});
  }
  for (const json& node : nodes) {
    for (const std::string& name : strings_in(member(node, "divided_networks")))
      found.push_back(divided_network(text_member(node, "hostname"), name));
  }
  if (!without.empty()) {
    found.push_back({"networks",
                     Verdict::warning,
                     "they are host-local on " + join(without) + ", which has no dockherd-net",
                     "Start it there:",
                     {"systemctl start dockherd-net.socket"}});
  }
  if (found.empty()) found.push_back({"networks", Verdict::ok, "they lead to each host", ""});
  return found;
}

Findings check_ports(const json& nodes) {
  Findings found;
  for (const json& node : nodes) {
    const std::string why = text_member(node, "ports_do_not_answer");
    if (why.empty()) continue;
    const bool lacks_program = why.find("haproxy is not installed") != why.npos;
    found.push_back({"ports", Verdict::warning,
                     text_member(node, "hostname") +
                         " does not answer on ports of other hosts' containers: " + why,
                     lacks_program ? "Install it there:" : "",
                     lacks_program ? std::vector<std::string>{"apt-get install haproxy"}
                                   : std::vector<std::string>()});
  }
  return found;
}

Findings check_settings(const json& nodes) {
  const HostsBy sums = versions_in(nodes, "settings_sum");
  if (sums.size() <= 1) return {};
  return {{"settings",
           Verdict::warning,
           "the hosts differ in the herd's settings and users: " + list_of(sums),
           "If that stays so for a minute, the agent's log says why:",
           {"journalctl -u dockherd -n 20"}}};
}

Findings check_access(const json& nodes) {
  std::vector<std::string> hosts;
  std::string warning;
  for (const json& node : nodes) {
    const std::string text = text_member(node, "warning");
    if (text.empty()) continue;
    hosts.push_back(text_member(node, "hostname"));
    warning = text;
  }
  if (hosts.empty()) return {{"access", Verdict::ok, "no host lets strangers in", ""}};
  return {
      {"access", Verdict::warning, host_list(hosts) + ": " + warning,
       "Unless you trust everybody in that network take \"insecure\" out of conf.json, and give "
       "the herd a key, and users or a client CA."}};
}

}  // namespace

std::vector<std::string> put_key_in_place() {
  return {"install -o dockherd -m 0400 herd.key /etc/dockherd/", "systemctl restart dockherd"};
}

std::string_view to_string(Verdict verdict) {
  constexpr std::string_view words[] = {"ok", "remark", "warning", "problem"};
  return words[static_cast<std::size_t>(verdict)];
}

HostView read_host_view(const MetricsAnswer& metrics) {
  HostView view;
  for_each_sample(metrics.text, [&view, now = metrics.came](const MetricSample& sample) {
    if (sample.name == "dockherd_herd_containers") view.sees.emplace(sample.label("node"));
    if (sample.name == "dockherd_trust_info") {
      view.key = sample.label("key");
      view.users = sample.label("users");
      view.users_file = sample.label("users_file");
    }
    if (sample.name == "dockherd_time_seconds") view.clock_ahead_seconds = sample.value - now;
  });
  return view;
}

Findings check_herd(const json& answer, const HostViews& views, const std::string& asked) {
  const json& nodes = list_member(answer, "nodes");
  Findings all;
  for (const Findings& some :
       {check_hosts(nodes), check_views(nodes, views, asked), check_keys(nodes, views),
        check_users(views), check_versions(nodes), check_clocks(views), check_links(nodes),
        check_names(answer), check_networks(nodes), check_ports(nodes), check_settings(nodes),
        check_access(nodes)}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

}  // namespace dockherd::cli
