#include "agent/create/address_guard.hpp"

#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

/// A claim lasts for some seconds after a start, also when that container has ended since.
constexpr std::chrono::seconds last_claim_ends_in{6};
constexpr std::chrono::milliseconds claim_address_again_after{200};

Error address_in_use(const std::string& address, const std::string& by) {
  Error error(errc::docker_refused, "Address already in use: " + address + " " + by);
  error.docker_status = 403;
  return error;
}

/// The address that a user has set for a container in a network; empty: none.
std::string address_set_in(const json& endpoint) {
  const json* settings = find_member(endpoint, "IPAMConfig");
  return settings == nullptr ? std::string() : find_text(*settings, "IPv4Address");
}

}  // namespace

asio::awaitable<Result<AddressGuard::Ticket>> AddressGuard::claim(std::string network,
                                                                  std::string address,
                                                                  std::string container) {
  const std::uint32_t vni = networks_.vni_of(network);
  if (vni == 0 || address.empty()) co_return Ticket();
  // No container's name has a space in it.
  const std::string subject = "address " + std::to_string(vni) + " " + address;
  const TimePoint deadline = herd_.clock.now() + last_claim_ends_in;
  for (;;) {
    auto ticket = co_await claims_.claim(subject);
    const auto holder = networks_.holder_of(vni, address);
    if (holder && holder->container != container) {
      co_return address_in_use(address, "is " + holder->names.front() + "'s");
    }
    if (ticket) co_return ticket;
    if (holder) co_return Ticket();  // It is restarted, and has the address already.
    if (herd_.clock.now() >= deadline) break;
    co_await herd_.clock.sleep_until(herd_.clock.now() + claim_address_again_after);
  }
  co_return address_in_use(address, "is being given to another container");
}

asio::awaitable<Result<AddressGuard::Tickets>> AddressGuard::before_start(std::string container) {
  Tickets tickets;
  if (!networks_.has_linked()) co_return tickets;
  auto request =
      docker_client::inspect_request(container, herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request));
  if (!response || !response->ok()) co_return tickets;  // The daemon says what is wrong.
  const auto inspection = parse_json(response->body);
  const json* settings = inspection ? find_member(*inspection, "NetworkSettings") : nullptr;
  const json* networks = settings == nullptr ? nullptr : find_member(*settings, "Networks");
  if (networks == nullptr || !networks->is_object()) co_return tickets;
  for (const auto& [name, endpoint] : networks->items()) {
    auto ticket = co_await claim(name, address_set_in(endpoint), find_text(*inspection, "Id"));
    if (!ticket) co_return ticket.error();
    if (*ticket) tickets.push_back(std::move(*ticket));
  }
  co_return tickets;
}

void AddressGuard::used(const Tickets& tickets) {
  for (const Ticket& ticket : tickets) ticket->used();
}

}  // namespace dockherd::agent
