#include "agent/controllers/reschedule/specification_backups.hpp"

#include <algorithm>
#include <boost/asio/use_awaitable.hpp>

#include "agent/runtime/local_data.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/move_names.hpp"
#include "docker_client/docker_requests.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

/// Many agents join at once; holders are chosen when that is over.
constexpr std::chrono::milliseconds settle_time{100};

std::string listed_as(const docker_client::ContainerSummary& summary) {
  std::string text = summary.state;
  for (const std::string& name : summary.names) text += "/" + name;
  const auto entry = parse_json(summary.raw);
  if (!entry) return text;
  for (const auto& [network, endpoint] : member_at(*entry, {"NetworkSettings", "Networks"}).items())
    text += " " + network;
  return text;
}

/// Whether it has a temporary name. Recreated under that, it would stay beside the container that
/// has the real one.
bool has_passing_name(const docker_client::ContainerSummary& summary) {
  if (summary.names.empty()) return false;
  const auto token = summary.labels.find(move_label);
  return is_leaving(summary.names.front(), summary.id) ||
         (token != summary.labels.end() && serves_a_move(summary.names.front(), token->second));
}

/// `host`: where the successor leaves its data behind; empty: it has none.
void mark_data(Specification& specification, const std::string& host) {
  auto body = parse_json(specification.body);
  if (!body) return;
  (*body)["Labels"].erase(started_empty_label);
  if (!host.empty()) (*body)["Labels"][started_empty_label] = host;
  specification.body = dump_json(*body);
}

std::size_t size_of(const Specification& specification) {
  return specification.body.size() + specification.name.size() + sizeof(Specification);
}

}  // namespace

SpecificationBackups::SpecificationBackups(Herd& herd, docker_client::Docker& docker,
                                           std::size_t most_bytes)
    : herd_(herd), docker_(docker), most_bytes_(most_bytes), wake_(herd.tasks.executor(), 1) {
  HerdEvents& events = herd.events;
  events.container_listed.connect(std::bind_front(&SpecificationBackups::listed, this));
  events.container_updated.connect(std::bind_front(&SpecificationBackups::changed, this));
  events.container_removed.connect(std::bind_front(&SpecificationBackups::removed, this));
  events.session_renewed.connect(std::bind_front(&SpecificationBackups::tell_again, this));
  events.peer_joined.connect([this](const NodeId& peer) {
    tell_again(peer);
    agents_changed();
  });
  events.peer_departed.connect([this](const DepartedPeer& peer) {
    if (peer.said_goodbye) take_all_of(peer.id);  // Otherwise the rescheduler takes them.
    agents_changed();
  });
  events.on_notice(topic_specification, std::bind_front(&SpecificationBackups::take, this));
  events.on_notice(topic_specification_gone, [this](const NodeId& from, const std::string& body) {
    forget(from, body);
    return Result<void>();
  });
}

void SpecificationBackups::start() {
  herd_.tasks.spawn("specifications", tell_changes());
}

void SpecificationBackups::wake() {
  wake_.try_send(boost::system::error_code());
}

// --- as the owner --------------------------------------------------------------------------------

void SpecificationBackups::listed(const docker_client::ContainerSummary& summary) {
  if (!asks_for_rescheduling(summary.labels) || has_passing_name(summary)) {
    if (own_.contains(summary.id)) removed(summary.id);
    return;
  }
  Own& own = own_[summary.id];
  std::string now = listed_as(summary);
  if (own.listed_as == now) return;
  own.listed_as = std::move(now);
  own.waits_for_data = has_reschedule_policy(summary.labels, placement::reschedule_if_stateless);
  to_inspect_.insert(summary.id);
  wake();
}

void SpecificationBackups::changed(const std::string& id) {
  if (!own_.contains(id)) return;
  to_inspect_.insert(id);
  wake();
}

void SpecificationBackups::removed(const std::string& id) {
  const auto own = own_.find(id);
  if (own == own_.end()) return;
  tell_gone(own->second, {});
  own_.erase(own);
  to_inspect_.erase(id);
}

void SpecificationBackups::agents_changed() {
  agents_changed_ = true;
  if (!own_.empty()) wake();
}

void SpecificationBackups::tell_again(const NodeId& holder) {
  for (const auto& [id, own] : own_) {
    const auto& holders = own.told.holders;
    if (!std::ranges::contains(holders, holder)) continue;
    herd_.bus.notify(holder, std::string(topic_specification), encode_specification(own.told));
  }
}

std::vector<NodeId> SpecificationBackups::other_agents() const {
  std::vector<NodeId> agents;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    if (node != herd_.self()) agents.push_back(node);
  }
  return agents;
}

asio::awaitable<void> SpecificationBackups::tell_changes() {
  std::string last;
  for (;;) {
    co_await wake_.async_receive(asio::use_awaitable);
    while (!to_inspect_.empty() || agents_changed_) {
      if (agents_changed_) co_await choose_holders_again();
      if (to_inspect_.empty()) continue;
      // In turn, so that one that cannot be inspected does not block the others.
      auto next = to_inspect_.upper_bound(last);
      if (next == to_inspect_.end()) next = to_inspect_.begin();
      last = *next;
      to_inspect_.erase(next);
      co_await look_at(last);
    }
  }
}

asio::awaitable<void> SpecificationBackups::choose_holders_again() {
  co_await herd_.clock.sleep_for(settle_time);
  agents_changed_ = false;
  for (auto& [id, own] : own_)
    if (!own.told.id.empty()) tell(own);
}

asio::awaitable<void> SpecificationBackups::look_at(std::string id) {
  auto request =
      docker_client::inspect_request(id, herd_.clock.now() + limits::docker_inspect_timeout);
  const auto response = co_await docker_.call(std::move(request));
  if (!own_.contains(id)) co_return;  // Removed meanwhile.
  if (!response || response->status >= 500) {
    to_inspect_.insert(id);
    co_await herd_.clock.sleep_for(limits::docker_retry);
    co_return;
  }
  const auto inspection = response->ok() ? parse_json(response->body) : Result<json>(json());
  auto specification =
      inspection ? specification_of(*inspection, herd_.own_status().cpus) : inspection.error();
  if (!specification) {
    herd_.log->debug("no specification id={} error={}", id, specification.error().message);
    co_return;
  }
  const auto data = co_await local_data_of(docker_, *inspection,
                                           herd_.clock.now() + limits::docker_inspect_timeout);
  const auto own = own_.find(id);
  // Without a specification nobody reschedules it. A container's mounts never change.
  if (own == own_.end() || (!data.empty() && own->second.waits_for_data)) co_return;
  mark_data(*specification, data.empty() ? "" : herd_.settings.hostname);
  specification->holders = own->second.told.holders;
  if (*specification == own->second.told) co_return;
  own->second.told = std::move(*specification);
  own->second.told.holders.clear();  // So that tell() sends it to all holders.
  tell(own->second);
}

/// Sends the specification to its holders, if it or they have changed.
void SpecificationBackups::tell(Own& own) {
  std::vector<NodeId> holders = holders_of(own.told.id, other_agents());
  if (holders == own.told.holders) return;
  tell_gone(own, holders);
  own.told.holders = std::move(holders);
  const std::string text = encode_specification(own.told);
  for (const NodeId& holder : own.told.holders) {
    herd_.bus.notify(holder, std::string(topic_specification), text);
  }
}

void SpecificationBackups::tell_gone(const Own& own, const std::vector<NodeId>& except) {
  for (const NodeId& holder : own.told.holders) {
    if (std::ranges::contains(except, holder)) continue;
    herd_.bus.notify(holder, std::string(topic_specification_gone), quote_json(own.told.id));
  }
}

// --- as a holder ---------------------------------------------------------------------------------

Result<void> SpecificationBackups::take(const NodeId& owner, const std::string& text) {
  if (herd_.nodes.find(owner) == nullptr) {
    return Error(errc::bad_request, "a specification from a node that is not a peer");
  }
  auto specification = decode_specification(text);
  if (!specification) return specification.error();
  forget(owner, quote_json(specification->id));
  const std::size_t size = size_of(*specification);
  if (kept_bytes_ + size > most_bytes_) {
    if (!std::exchange(told_full_, true)) {
      herd_.log->warn("no room for more specifications of others' containers kept={} bytes={}",
                      kept(), kept_bytes_);
    }
    return {};
  }
  kept_bytes_ += size;
  std::string id = specification->id;
  kept_[owner].emplace(std::move(id), std::move(*specification));
  return {};
}

void SpecificationBackups::forget(const NodeId& owner, const std::string& text) {
  const auto id = parse_json(text);
  const auto of_owner = kept_.find(owner);
  if (of_owner == kept_.end() || !id || !id->is_string()) return;
  const auto found = of_owner->second.find(id->get<std::string>());
  if (found == of_owner->second.end()) return;
  kept_bytes_ -= size_of(found->second);
  of_owner->second.erase(found);
  if (of_owner->second.empty()) kept_.erase(of_owner);
}

std::vector<Specification> SpecificationBackups::take_all_of(const NodeId& owner) {
  std::vector<Specification> all;
  const auto of_owner = kept_.find(owner);
  if (of_owner == kept_.end()) return all;
  for (auto& [id, specification] : of_owner->second) {
    kept_bytes_ -= size_of(specification);
    all.push_back(std::move(specification));
  }
  kept_.erase(of_owner);
  return all;
}

std::size_t SpecificationBackups::kept() const {
  std::size_t count = 0;
  for (const auto& [owner, specifications] : kept_) count += specifications.size();
  return count;
}

}  // namespace dockherd::agent
