#include "agent/state/reservations.hpp"

#include <algorithm>
#include <boost/asio/use_awaitable.hpp>

#include "agent/state/reschedule_rules.hpp"
#include "base/address.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "docker_client/docker_status.hpp"
#include "placement/create_rules.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

/// When a container is recreated elsewhere, its body comes from its old daemon, which lists the
/// image's ports as exposed, too. So exposed ports do not count.
placement::Reservation reservation_in(const json& create_body) {
  placement::Reservation reservation = placement::reservation_of_create(create_body);
  if (member_at(create_body, {"Labels"}).contains(supersedes_label)) reservation.exposed.clear();
  return reservation;
}

placement::Share share_in(const json& create_body) {
  return placement::share_of(member_at(create_body, {"Labels"}),
                             member_at(create_body, {"HostConfig"}));
}

std::string owner_in(const json& create_body) {
  const auto owner = trust::owner_in(create_body);
  return owner && *owner ? **owner : std::string();
}

void add(Resources& usage, const placement::Reservation& reservation) {
  ++usage.containers;
  usage.nano_cpus += reservation.nano_cpus;
  usage.memory_bytes += reservation.memory_bytes;
}

/// The ports at which the agent listens. A container that had one could take it first when the host
/// boots.
std::vector<placement::PortClaim> own_ports(const Herd& herd) {
  std::vector<placement::PortClaim> ports;
  for (const std::string& text :
       {herd.settings.http_address, herd.settings.agents_address, herd.endpoint}) {
    const auto own = parse_host_port(text, 0);
    if (!own || own->port == 0) continue;
    ports.push_back({is_loopback(own->host) ? own->host : "", own->port, own->port, "tcp"});
  }
  return ports;
}

}  // namespace

Reservations::Reservations(Herd& herd, docker_client::Docker& docker)
    : herd_(herd),
      docker_(docker),
      shares_(herd.settings.offer, herd.settings.cores),
      wake_(herd.tasks.executor(), 1) {
  ledger_.keep(own_ports(herd));
}

void Reservations::start() {
  herd_.tasks.spawn("reservations", learn());
}

void Reservations::listed(const std::string& id, const std::string& state,
                          const std::string& owner) {
  states_[id] = state;
  if (!owner.empty()) owners_[id] = owner;
  const auto known = known_.find(id);
  if (known == known_.end()) {
    unknown_.insert(id);
    wake_.try_send(boost::system::error_code());
  } else if (placement::holds_resources(state)) {
    ledger_.put(id, known->second, placement::holds_ports(state));
  } else {
    ledger_.remove(id);
  }
}

void Reservations::changed(const std::string& id) {
  if (known_.erase(id) == 0) return;
  unknown_.insert(id);  // Until then its old reservation counts.
  wake_.try_send(boost::system::error_code());
}

void Reservations::removed(const std::string& id) {
  states_.erase(id);
  shares_.remove(id);
  owners_.erase(id);
  known_.erase(id);
  unknown_.erase(id);
  ledger_.remove(id);
}

std::optional<std::string> Reservations::why_not(const placement::ReservationLedger& ledger,
                                                 const placement::Reservation& asked) const {
  const NodeStatus& status = *herd_.nodes.find(herd_.self());
  Resources capacity;
  capacity.memory_bytes = status.memory_bytes;
  capacity.nano_cpus = status.cpus * 1'000'000'000;
  return ledger.why_not(asked, capacity, herd_.settings.overcommit,
                        placement::container_slots(status.labels));
}

std::optional<std::string> Reservations::why_not(std::string_view name, const json& body) const {
  const placement::Reservation asked = reservation_in(body);
  const std::string replaced = replaced_by(name, body);
  if (auto closed = why_closed(); closed && replaced.empty()) return closed;
  if (lacks_shares_for(body)) return "it has not counted its containers yet";
  if (const auto share = shares_.admit(share_in(body), replaced); !share)
    return share.error().message;
  if (placement::read_limit_labels(member_at(body, {"Labels"})).kilobits > 0 &&
      herd_.own_status().link_address.empty())
    return "it has no dockherd-net, which limits bandwidth";
  if (replaced.empty()) return why_not(ledger_, asked);
  placement::ReservationLedger without = ledger_;
  without.remove(replaced);
  return why_not(without, asked);
}

/// The id of the container whose place the new one takes; empty: none, or another user's.
std::string Reservations::replaced_by(std::string_view name, const json& body) const {
  const std::string digits = placement::replaced_container(body, name), owner = owner_in(body);
  const auto old = known_.lower_bound(digits);
  if (digits.empty() || old == known_.end() || !old->first.starts_with(digits)) return "";
  const auto its_owner = owners_.find(old->first);
  return herd_.is_admins(owner) || (its_owner != owners_.end() && its_owner->second == owner)
             ? old->first
             : "";
}

void Reservations::choose_processors(std::string_view name, json& body) const {
  json* host_config = find_member(body, "HostConfig");
  placement::Share asked = share_in(body);
  if (placement::is_leftover(asked.cpuset)) host_config->erase("CpusetCpus");  // Of another host.
  if (!asked.has_own_cpus && asked.own_gpus == 0) return;
  const auto share = shares_.admit(std::move(asked), replaced_by(name, body));
  if (share && share->has_own_cpus) (*host_config)["CpusetCpus"] = share->cpuset;
  if (share && share->own_gpus > 0)
    *find_member(*host_config, "DeviceRequests") = placement::device_requests(share->gpus);
}

std::optional<std::string> Reservations::why_closed() const {
  const placement::Hours& hours = herd_.settings.hours;
  if (hours.seconds_left(herd_.clock.wall_now()) != 0) return std::nullopt;
  return "it is offered only " + hours.text();
}

bool Reservations::lacks_shares_for(const json& body) const {
  const Resources& offer = herd_.settings.offer;
  const placement::Share asked = share_in(body);
  if (offer.nano_cpus + offer.memory_bytes + offer.disk_bytes == 0 && !asked.has_own_cpus &&
      asked.own_gpus == 0)
    return false;
  return std::ranges::any_of(states_,
                             [this](const auto& each) { return !shares_.has(each.first); });
}

Reservations::Room Reservations::room_for(const json& host_config, std::uint32_t most) const {
  json body{{"HostConfig", host_config}};
  if (const json* exposed = find_member(host_config, "ExposedPorts"))
    body["ExposedPorts"] = *exposed;
  placement::Reservation asked = placement::reservation_of_create(body);
  placement::ReservationLedger ledger = ledger_;
  placement::ShareLedger shares = shares_;
  const placement::Share wanted =
      placement::share_of(member_at(host_config, {"Labels"}), host_config);
  if (auto closed = why_closed()) return {0, std::move(closed)};
  Room room;
  for (; room.containers < most; ++room.containers) {
    // If the second container gets its ports, so does every other: they need no further check.
    if (room.containers == 2) asked.ports.clear();
    const auto share = shares.admit(wanted);
    room.reason = share ? why_not(ledger, asked) : share.error().message;
    if (room.reason) break;
    shares.put(std::to_string(room.containers), *share);
    ledger.put("one more, " + std::to_string(room.containers), asked, true);
  }
  return room;
}

Reservations::Hold::Hold(Reservations& reservations, const json& create_body)
    : reservations_(reservations),
      key_("create " + std::to_string(++reservations.reservations_ever_)),
      reservation_(reservation_in(create_body)),
      share_(share_in(create_body)),
      owner_(owner_in(create_body)) {
  if (!owner_.empty()) reservations_.being_made_[key_] = {owner_, reservation_};
  reservations_.ledger_.put(key_, reservation_, true);
  reservations_.shares_.put(key_, share_);
}

Reservations::Hold::~Hold() {
  reservations_.ledger_.remove(key_);
  reservations_.shares_.remove(key_);
  reservations_.being_made_.erase(key_);
}

void Reservations::Hold::made(const std::string& id) {
  reservations_.known_[id] = reservation_;
  if (!owner_.empty()) reservations_.owners_[id] = owner_;
  reservations_.being_made_.erase(key_);
  reservations_.unknown_.erase(id);
  reservations_.ledger_.put(id, reservation_, true);
  reservations_.shares_.put(id, share_);
}

std::optional<Resources> Reservations::usage_of(const std::string& owner) const {
  if (!herd_.daemon_asked()) return std::nullopt;
  Resources usage;
  for (const auto& [id, whose] : owners_) {
    if (whose != owner) continue;
    const auto known = known_.find(id);
    if (known == known_.end()) return std::nullopt;
    add(usage, known->second);
  }
  return usage;
}

Resources Reservations::being_made_for(const std::string& owner) const {
  Resources usage;
  for (const auto& [key, made] : being_made_)
    if (made.first == owner) add(usage, made.second);
  return usage;
}

asio::awaitable<void> Reservations::learn() {
  for (;;) {
    co_await wake_.async_receive(asio::use_awaitable);
    std::string last;
    while (!unknown_.empty()) {
      // In the order of ids: a container that cannot be inspected does not hold up the others.
      auto next = unknown_.upper_bound(last);
      if (next == unknown_.end()) next = unknown_.begin();
      last = *next;
      unknown_.erase(next);
      co_await look_at(last);
    }
  }
}

/// Removes the ports that the image exposes, as its programs may not use them. Those given with
/// `--expose` stay.
asio::awaitable<void> Reservations::leave_out_ports_of_image(
    std::string image, std::vector<placement::PortClaim>& exposed) {
  const TimePoint deadline = herd_.clock.now() + limits::docker_inspect_timeout;
  const auto response =
      co_await docker_.call(docker_client::inspect_image_request(image, deadline));
  const auto of_image =
      placement::exposed_ports(member_at(docker_client::json_in(response), {"Config"}));
  std::erase_if(exposed, [&of_image](const placement::PortClaim& claim) {
    return std::ranges::contains(of_image, claim);
  });
}

asio::awaitable<void> Reservations::look_at(std::string id) {
  auto request =
      docker_client::inspect_request(id, herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request));
  const auto state = states_.find(id);
  if (state == states_.end() || known_.contains(id)) co_return;  // Removed or learnt meanwhile.
  if (!response || response->status >= 500) {
    unknown_.insert(id);
    co_await herd_.clock.sleep_for(limits::docker_retry);
    co_return;
  }
  const auto inspection = response->ok() ? parse_json(response->body) : Result<json>(json());
  if (!inspection || !inspection->is_object()) co_return;
  placement::Reservation reservation = placement::reservation_of_inspection(*inspection);
  if (!reservation.exposed.empty()) {
    co_await leave_out_ports_of_image(find_text(*inspection, "Image"), reservation.exposed);
    if (!states_.contains(id)) co_return;  // Removed meanwhile.
  }
  known_[id] = std::move(reservation);
  shares_.put(id, placement::share_of(member_at(*inspection, {"Config", "Labels"}),
                                      member_at(*inspection, {"HostConfig"})));
  const std::string listed_state = states_[id];
  const std::string owner = owners_.contains(id) ? owners_[id] : std::string();
  const auto created = inspection->find("Created");
  if (on_created_ && created != inspection->end() && created->is_string()) {
    const auto at = docker_client::parse_docker_time(created->get_ref<const std::string&>());
    on_created_(id, std::chrono::nanoseconds(at.time_since_epoch()).count());
  }
  listed(id, listed_state, owner);
}

}  // namespace dockherd::agent
