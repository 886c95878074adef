#include "agent/runtime/address_guard.hpp"

#include <algorithm>

#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/networks/asked.hpp"
#include "engine_api/networks/borrowed_address.hpp"

namespace dockherd::agent {

namespace {

/// A claim lasts for some seconds after a start, also when that container has ended since.
constexpr std::chrono::seconds last_claim_ends_in{6};
constexpr std::chrono::milliseconds claim_address_again_after{200};
constexpr std::chrono::seconds doubled_look{2};
/// Up to this many containers may have started without being in the directory yet. When a range
/// seems to have fewer addresses left, the daemon is asked which are in use.
constexpr std::size_t starts_unheard_of = 128;
/// Free addresses to try in one round, as other starts may have claimed the first ones.
constexpr std::size_t most_addresses_tried = 256;

Error address_in_use(const std::string& address, const std::string& by) {
  Error error(errc::docker_refused, "Address already in use: " + address + " " + by);
  error.docker_status = 403;
  return error;
}

std::string address_subject(std::uint32_t vni, const std::string& address) {
  // No container's name has a space in it.
  return "address " + std::to_string(vni) + " " + address;
}

class StartUnderWay final : public NameClaims::Ticket {
 public:
  void used() override {}
};

/// The settings with which a container was connected to a network, out of its inspection.
json settings_of(const json& inspection, const std::string& network) {
  const json& endpoint = member_at(inspection, {"NetworkSettings", "Networks", network});
  json settings = json::object();
  for (const char* member : {"IPAMConfig", "Links", "Aliases", "DriverOpts", "GwPriority"}) {
    if (endpoint.contains(member)) settings[member] = endpoint.at(member);
  }
  const json asked = engine_api::asked_in(&member_at(inspection, {"Config", "Labels"}));
  const std::string mac = text_at(asked, {"macs", network});
  if (!mac.empty()) settings["MacAddress"] = mac;
  return settings;
}

}  // namespace

asio::awaitable<Result<AddressGuard::Ticket>> AddressGuard::claim(std::uint32_t vni,
                                                                  std::string address,
                                                                  std::string container) {
  const std::string subject = address_subject(vni, address);
  const TimePoint deadline = herd_.clock.now() + last_claim_ends_in;
  for (;;) {
    auto ticket = co_await claims_.claim(subject, NameClaims::LostHosts::keep_names,
                                         NameClaims::IfAgentIsGone::ends_soon);
    const auto holder = networks_.holder_of(vni, address);
    if (holder && holder->container != container) {
      if (is_left_behind_(holder->container)) co_return Ticket();
      // A rescheduled container takes over the address of the one on the lost host.
      const auto own = co_await inspect(container);
      const auto replaced =
          superseded_ids(own ? text_at(*own, {"Config", "Labels", supersedes_label}) : "");
      if (std::ranges::contains(replaced, holder->container)) co_return Ticket();
      co_return address_in_use(address, "is " + holder->names.front() + "'s");
    }
    if (ticket) co_return ticket;
    if (holder) co_return Ticket();  // It is restarted, and has the address already.
    if (herd_.clock.now() >= deadline) break;
    co_await herd_.clock.sleep_for(claim_address_again_after);
  }
  co_return address_in_use(address, "is being given to another container");
}

asio::awaitable<Result<json>> AddressGuard::inspect(std::string container) {
  auto request =
      docker_client::inspect_request(container, herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request));
  if (!response) co_return response.error();
  if (!response->ok()) co_return docker_client::refusal_of(*response);
  co_return parse_json(response->body);
}

/// The directory hears of a start only a moment later.
asio::awaitable<std::set<std::string>> AddressGuard::addresses_at_daemon(std::string network) {
  docker_client::DockerRequest request("GET", "/networks/" + network,
                                       herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request));
  const json inspection = docker_client::json_in(response);
  std::set<std::string> addresses;
  for (const json& container : member_at(inspection, {"Containers"})) {
    const std::string address = find_text(container, "IPv4Address");
    addresses.insert(address.substr(0, address.find('/')));
  }
  co_return addresses;
}

/// For a container whose user has set no address. It keeps one that it has borrowed before, if it
/// needs one and that is free.
asio::awaitable<Result<AddressGuard::Ticket>> AddressGuard::choose(OwnNetwork network,
                                                                   json& endpoint,
                                                                   std::string container,
                                                                   bool must_borrow) {
  const auto range = engine_api::parse_subnet(network.range);
  if (!range) co_return Ticket();
  const std::string before = engine_api::address_set_in(endpoint);
  engine_api::drop_borrowed(endpoint);
  if (!starting_[network.vni]) starting_[network.vni] = std::make_shared<StartUnderWay>();
  Ticket start = starting_[network.vni];
  const auto starts = static_cast<std::size_t>(start.use_count() - 1);
  const std::size_t capacity = engine_api::capacity_of(*range);
  std::size_t used = 0;
  const bool leaves_its_own = must_borrow;
  must_borrow = must_borrow || (!before.empty() && endpoint.contains("MacAddress"));
  for (const auto& held :
       networks_.directory().addresses_in(network.vni, engine_api::common_beginning(*range))) {
    if (held.container == container || !engine_api::is_in_subnet(*range, held.address)) continue;
    used += held.container.empty() ? 0u : 1u;
    must_borrow = must_borrow || held.node != herd_.self() || held.is_forwarded;
  }
  if (!must_borrow && used + starts + starts_unheard_of <= capacity) co_return start;
  std::set<std::string> here = co_await addresses_at_daemon(network.id);
  used = static_cast<std::size_t>(std::ranges::count_if(
      here, [&range](const std::string& each) { return engine_api::is_in_subnet(*range, each); }));
  if (!must_borrow && used + starts <= capacity) co_return start;
  start.reset();

  for (const auto& held : networks_.directory().addresses_in(network.vni)) {
    if (held.container != container || leaves_its_own) here.insert(held.address);
  }
  co_return co_await borrow(std::move(network), endpoint, std::move(here), before);
}

/// Tries `before` first, if it is not empty.
asio::awaitable<Result<AddressGuard::Ticket>> AddressGuard::borrow(OwnNetwork network,
                                                                   json& endpoint,
                                                                   std::set<std::string> taken,
                                                                   std::string before) {
  for (;;) {
    std::vector<std::string> free =
        engine_api::free_addresses(network.span, taken, most_addresses_tried);
    if (!before.empty() && !taken.contains(before)) free.insert(free.begin(), before);
    if (free.empty()) break;
    // Starts that come at once would otherwise all try the same ones in turn.
    std::shuffle(free.begin() + 1, free.end(), herd_.random);
    for (const std::string& address : free) {
      taken.insert(address);
      auto ticket = co_await claims_.claim(address_subject(network.vni, address));
      if (!ticket || networks_.holder_of(network.vni, address)) continue;
      engine_api::set_borrowed(endpoint, address);
      co_return ticket;
    }
  }
  Error full(errc::docker_refused, "no available IPv4 addresses in the network " + network.name +
                                       ": all of " + network.subnet + " are in use");
  full.docker_status = 403;
  co_return full;
}

asio::awaitable<Result<AddressGuard::Ticket>> AddressGuard::before_connect(std::string network,
                                                                           json& endpoint,
                                                                           std::string container) {
  const OwnNetwork* own = networks_.own(network);
  if (own == nullptr) co_return Ticket();
  std::string address = engine_api::address_set_in(endpoint);
  if (address.empty() || engine_api::is_borrowed(endpoint))
    co_return co_await choose(*own, endpoint, std::move(container), false);
  for (const auto& [node, gateway] : networks_.directory().gateways_of(own->vni)) {
    if (gateway == address)
      co_return address_in_use(address, "is the gateway of " + herd_.hostname_of(node));
  }
  for (const auto& [forwarded, to] : networks_.directory().forwardings_in(own->vni)) {
    if (to.is_virtual && forwarded == address)
      co_return address_in_use(address, "is the virtual IP of a service");
  }
  co_return co_await claim(own->vni, std::move(address), std::move(container));
}

void AddressGuard::before_create(json& body) {
  if (endpoints_in_create(body).empty()) return;
  json& endpoints = member_of(member_of(body, "NetworkingConfig"), "EndpointsConfig");
  for (auto& [name, endpoint] : endpoints.items()) {
    const OwnNetwork* const own = networks_.own(name);
    if (own == nullptr || own->range.empty() || find_text(endpoint, "MacAddress").empty() ||
        !engine_api::address_set_in(endpoint).empty())
      continue;
    std::set<std::string> taken;
    for (const auto& held : networks_.directory().addresses_in(own->vni))
      taken.insert(held.address);
    // It is claimed only at the start, so other creates should not choose the same.
    const auto free = engine_api::free_addresses(own->span, taken, most_addresses_tried);
    if (!free.empty()) engine_api::set_borrowed(endpoint, free[herd_.random() % free.size()]);
  }
}

asio::awaitable<Result<void>> AddressGuard::tell_network(std::string network, std::string step,
                                                         std::string container, json endpoint) {
  docker_client::DockerRequest request(
      "POST", "/networks/" + docker_client::url_encode(network) + "/" + step,
      herd_.clock.now() + limits::longest_create);
  request.body = dump_json(
      json{{"Container", container}, {"EndpointConfig", std::move(endpoint)}, {"Force", true}});
  const auto response = co_await docker_.call(std::move(request));
  if (!response) co_return response.error();
  if (!response->ok()) co_return docker_client::refusal_of(*response);
  co_return Result<void>();
}

/// A daemon changes the settings of an endpoint in no other way. After a failure the container has
/// those from `before` again.
asio::awaitable<Result<void>> AddressGuard::reconnect(std::string network, std::string container,
                                                      json endpoint, json before) {
  auto done = co_await tell_network(network, "disconnect", container, json::object());
  if (done) done = co_await tell_network(network, "connect", container, std::move(endpoint));
  if (!done)
    co_await tell_network(std::move(network), "connect", std::move(container), std::move(before));
  co_return done;
}

asio::awaitable<Result<AddressGuard::Tickets>> AddressGuard::before_start(std::string container) {
  Tickets tickets;
  if (!networks_.has_linked()) co_return tickets;
  const auto inspection = co_await inspect(std::move(container));
  if (!inspection) co_return tickets;  // The daemon says what is wrong.
  const std::string id = find_text(*inspection, "Id");
  const bool runs = member_at(*inspection, {"State", "Running"}) == true;
  const json& networks = member_at(*inspection, {"NetworkSettings", "Networks"});
  for (const auto& [name, shown] : networks.items()) {
    const json before = settings_of(*inspection, name);
    json endpoint = before;
    if (runs && (engine_api::address_set_in(endpoint).empty() || engine_api::is_borrowed(endpoint)))
      continue;
    auto ticket = co_await before_connect(name, endpoint, id);
    if (!ticket && !runs && member_at(*inspection, {"HostConfig", "AutoRemove"}) == true) {
      // As a daemon does after a start that has failed. `docker run --rm` waits for that.
      docker_client::DockerRequest removal("DELETE", "/containers/" + id + "?v=1",
                                           herd_.clock.now() + limits::longest_create);
      co_await docker_.call(std::move(removal));
    }
    if (!ticket) co_return ticket.error();
    if (*ticket) tickets.push_back(std::move(*ticket));
    if (engine_api::address_set_in(endpoint) == engine_api::address_set_in(before)) continue;
    if (auto done = co_await reconnect(name, id, endpoint, before); !done) co_return done.error();
  }
  co_return tickets;
}

void AddressGuard::start() {
  herd_.tasks.spawn("doubled addresses", watch());
}

/// A daemon that starts a container by its restart policy does not ask first, and after a split
/// both sides may have given an address. Only what is so at two looks in a row counts: a container
/// that moves has its address on two hosts for a moment.
asio::awaitable<void> AddressGuard::watch() {
  for (std::set<std::string> suspects;;) {
    co_await herd_.clock.sleep_for(doubled_look);
    const std::set<std::string> before = std::exchange(suspects, {});
    for (const OwnNetwork& network : std::vector<OwnNetwork>(networks_.own())) {
      std::map<std::string, std::string> own, others;  // Containers by address.
      for (const auto& held : networks_.directory().shared_addresses_in(network.vni)) {
        if (!held.is_away)
          (held.node == herd_.self() ? own : others)[held.address] = held.container;
      }
      for (const auto& [address, container] : own) {
        if (container.empty() || !others.contains(address) || others[address] == container)
          continue;
        suspects.insert(container + address);
        if (before.contains(container + address)) co_await give_other_address(network, container);
      }
    }
  }
}

/// An address that a user has set stays, and `dockherd doctor` shows it.
asio::awaitable<void> AddressGuard::give_other_address(OwnNetwork network, std::string container) {
  const auto inspection = co_await inspect(container);
  if (!inspection) co_return;
  const json& shown = member_at(*inspection, {"NetworkSettings", "Networks", network.name});
  const json before = settings_of(*inspection, network.name);
  json endpoint = before;
  if (shown.is_null() ||
      (!engine_api::address_set_in(endpoint).empty() && !engine_api::is_borrowed(endpoint)))
    co_return;
  const auto ticket = co_await choose(network, endpoint, container, true);
  if (!ticket) co_return;
  const auto done = co_await reconnect(network.name, container, endpoint, before);
  if (done && *ticket) (*ticket)->used();
  herd_.log->warn(
      "another host has a container's address name={} network={} address={} now={}",
      herd_.name_of(container), loggable(network.name), find_text(shown, "IPAddress"),
      done ? engine_api::address_set_in(endpoint) : loggable(done.error().message, 256));
}

void AddressGuard::used(const Tickets& tickets) {
  for (const Ticket& ticket : tickets) ticket->used();
}

}  // namespace dockherd::agent
