#include "agent/controllers/services/service_networks.hpp"

#include "agent/controllers/services/task_body.hpp"
#include "base/network_names.hpp"
#include "base/service_names.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/networks/network_span.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds network_check_interval{3}, network_retry_delay{15};
constexpr std::size_t max_definitions_added_per_check = 16;

std::vector<std::string> undefined_networks(const TaskRevision& revision) {
  std::vector<std::string> names = networks_of(revision);
  std::erase_if(names, [&revision](const std::string& name) {
    return is_predefined_network(name) || revision.network_definitions.contains(name);
  });
  return names;
}

/// By network. All hosts go by the definition of the same service.
std::map<std::string, std::shared_ptr<const Service>> newest_users_of_networks(
    const ServiceBook& book) {
  std::map<std::string, std::shared_ptr<const Service>> users;
  for (const auto& [name, entry] : book.all()) {
    if (!entry.record->is_sure || !entry.service->is_active()) continue;
    for (const auto& [network, definition] : entry.service->current().network_definitions) {
      auto& user = users[network];
      if (!user || user->updated < entry.service->updated) user = entry.service;
    }
  }
  return users;
}

/// A network that is removed and created again under its name gets another VNI.
std::uint32_t vni_of_network(const json& network) {
  return engine_api::vni_in(dump_json(network));
}

bool is_another_network(const json& own, const json& definition) {
  const std::uint32_t have = vni_of_network(own), want = vni_of_network(definition);
  return have != 0 && want != 0 && have != want;
}

std::map<std::uint32_t, int> holders_by_vni(const engine_api::NetworkSearch& network) {
  std::map<std::uint32_t, int> holders;
  for (const engine_api::HostAnswer& answer : network.answers) {
    if (answer.status == 200) ++holders[engine_api::vni_in(answer.body)];
  }
  return holders;
}

/// A host that has missed such a change keeps a network that leads nowhere. But if fewer hosts have
/// the network of the definition, that may be the outdated one. Returns whether it was removed.
asio::awaitable<Result<bool>> remove_if_outdated(const Daemons& daemons, json own,
                                                 json definition) {
  if (!is_another_network(own, definition)) co_return false;
  const std::string name = find_text(own, "Name");
  const auto search = co_await engine_api::find_network(daemons.api(), name, engine_api::Query());
  auto holders = holders_by_vni(search);
  if (holders[vni_of_network(definition)] < std::max(1, holders[vni_of_network(own)]))
    co_return false;
  const HostDaemon daemon = daemons.own();
  const auto containers = co_await daemon.find("/containers/json?all=1");
  if (!containers) co_return containers.error();
  // Docker would remove it under a stopped container, which could not start again.
  const auto needs_it = [&name](const json& container) {
    return member_at(container, {"NetworkSettings", "Networks"}).contains(name) &&
           (!member_at(container, {"Labels"}).contains(service_task_label) ||
            find_text(container, "State") == "running");
  };
  if (std::any_of(containers->begin(), containers->end(), needs_it))
    co_return Error(errc::declined,
                    "the network " + name + " is outdated on " + daemon.name() +
                        ", and is replaced once no container there is attached to it");
  const auto removed = co_await daemon.remove("/networks/" + find_text(own, "Id"));
  if (!removed) co_return removed.error();
  co_return true;
}

asio::awaitable<Result<void>> restore_here(const Daemons& daemons, std::string name,
                                           std::string definition) {
  const auto failures = co_await engine_api::restore_network(daemons.api(), name, definition);
  if (failures.empty()) co_return Result<void>();
  co_return Error(errc::declined, "its network cannot be created: " +
                                      engine_api::failure_of(failures.front()).message);
}

}  // namespace

json definition_of(const engine_api::NetworkSearch& network, const json& previous) {
  auto holders = holders_by_vni(network);
  const auto rank = [&holders,
                     before = vni_of_network(previous)](const engine_api::HostAnswer& answer) {
    const std::uint32_t vni = engine_api::vni_in(answer.body);
    return std::tuple(answer.status == 200, holders[vni], vni == before);
  };
  const auto found = std::ranges::max_element(network.answers, {}, rank);
  if (found == network.answers.end() || found->status != 200) return {};
  return json_or_null(engine_api::create_body_of(found->body, true));
}

asio::awaitable<Result<void>> provide_networks(const Daemons& daemons,
                                               const TaskRevision& revision) {
  const HostDaemon own = daemons.own();
  const std::vector<std::string> names = networks_of(revision);
  for (const std::string& name : names) {
    const auto network = co_await own.find("/networks/" + name);
    if (!network) co_return network.error();
    const auto known = revision.network_definitions.find(name);
    const bool is_defined = known != revision.network_definitions.end();
    if (!network->is_null()) {
      if (!is_defined) continue;
      const auto was_removed = co_await remove_if_outdated(daemons, *network, known->second);
      if (!was_removed) co_return was_removed.error();
      if (!*was_removed) continue;
    }
    const std::string definition = is_defined ? dump_json(known->second) : "";
    if (auto restored = co_await restore_here(daemons, name, definition); !restored)
      co_return restored;
  }
  co_return Result<void>();
}

asio::awaitable<std::map<std::string, json>> removed_networks(
    const Daemons& daemons, std::map<std::string, json> definitions) {
  std::map<std::string, json> removed;
  for (const auto& each : definitions) {
    const auto search =
        co_await engine_api::find_network(daemons.api(), each.first, engine_api::Query());
    if (search.name.empty() && !each.second.is_null()) removed.insert(each);
  }
  co_return removed;
}

asio::awaitable<Result<void>> recreate_removed_networks(const Daemons& daemons,
                                                        std::map<std::string, json> definitions) {
  const auto removed = co_await removed_networks(daemons, std::move(definitions));
  for (const auto& each : removed) {
    if (auto restored = co_await restore_here(daemons, each.first, dump_json(each.second));
        !restored)
      co_return restored;
  }
  co_return Result<void>();
}

ServiceNetworks::ServiceNetworks(Herd& herd, Store& store, const Daemons& daemons,
                                 ServiceBook& book, SwarmHosts& hosts, ControlLoop& loop)
    : store_(store), daemons_(daemons), book_(book), hosts_(hosts), loop_(loop) {
  const auto check_soon = [this](const auto&...) { needs_check_ = true; };
  herd.events.networks_changed.connect(check_soon);
  herd.events.daemon_returned.connect(check_soon);
  herd.events.peer_joined.connect(check_soon);
  book.changed.connect(check_soon);
  loop.add_for_host("networks of services", network_check_interval, [this] { reconcile(); });
}

void ServiceNetworks::reconcile() {
  if (book_.all().empty()) return;
  if (needs_check_) loop_.begin("networks of services", restore_missing(), network_retry_delay);
  if (!hosts_.leads()) return;
  std::size_t begun = 0;
  for (const auto& [name, entry] : book_.all()) {
    const std::string key = "network definitions/" + name;
    if (entry.service->is_active() && !undefined_networks(entry.service->current()).empty() &&
        loop_.is_free(key) && begun++ < max_definitions_added_per_check)
      loop_.begin(key, add_definitions(entry.service), network_retry_delay);
  }
}

/// A network must be missing twice in a row. A user may have removed it together with its service,
/// and this agent may not have heard of that yet.
asio::awaitable<Result<void>> ServiceNetworks::restore_missing() {
  needs_check_ = false;
  const HostDaemon own = daemons_.own();
  const auto listed = co_await own.find("/networks");
  needs_check_ |= !listed;
  if (!listed) co_return listed.error();
  std::map<std::string, json> present;
  for (const json& network : *listed) present[find_text(network, "Name")] = network;
  const std::set<std::string> missing_before = std::exchange(missing_, {});
  std::vector<std::shared_ptr<const Service>> lacking;
  for (const auto& [network, service] : newest_users_of_networks(book_)) {
    const json& definition = service->current().network_definitions.at(network);
    // A host-local network, such as a macvlan, may not be meant for this host.
    if (!engine_api::is_herd_wide(dump_json(definition))) continue;
    if (!present.contains(network)) missing_.insert(network);
    if (present.contains(network) ? is_another_network(present[network], definition)
                                  : missing_before.contains(network))
      lacking.push_back(service);
  }
  needs_check_ |= !missing_.empty();
  Result<void> outcome;
  for (const auto& service : lacking) {
    if (auto done = co_await provide_networks(daemons_, service->current()); !done) outcome = done;
  }
  needs_check_ |= !outcome;
  co_return outcome;
}

/// For the records of earlier releases, and for the network that a published port implies.
asio::awaitable<Result<void>> ServiceNetworks::add_definitions(
    std::shared_ptr<const Service> service) {
  std::map<std::string, json> definitions = service->current().network_definitions;
  const std::vector<std::string> names = undefined_networks(service->current());
  for (const std::string& name : names) {
    const auto search =
        co_await engine_api::find_network(daemons_.api(), name, engine_api::Query());
    definitions[name] = definition_of(search);
    if (definitions[name].is_null()) co_return Error(errc::not_found, "no host has " + name);
  }
  const RecordEdit edit = [&](json& body) {
    if (member_at(body, {"revisions"}).contains(service->revision))
      body["revisions"][service->revision]["network_definitions"] = definitions;
    return Result<void>();
  };
  co_return co_await store_.try_change(services_prefix + service->name, edit, true);
}

}  // namespace dockherd::agent
