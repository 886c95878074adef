#include "agent/runtime/bulk_create.hpp"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "agent/actions/key_labels.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "placement/create_rules.hpp"
#include "placement/placement_reason.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

/// Refusals by Docker that another host may not share: a missing image (404), a taken port or a
/// full disk (5xx). A taken name would be refused everywhere.
bool may_succeed_elsewhere(int docker_status) {
  return docker_status == 404 || docker_status >= 500;
}

/// Whether to ask another host after a 400. Usually the create body is wrong, but daemons also
/// answer 400 when their host lacks something: a path to mount, a runtime, a CPU, a log driver.
bool another_may_understand(const BulkItem& item) {
  constexpr int most_asked = 3;
  return std::ranges::count_if(
             item.refusals, [](const auto& refusal) { return refusal.second == 400; }) < most_asked;
}

}  // namespace

Result<json> BulkPlan::render(const TemplateVariables& of_item) const {
  const auto placeholders = expand_body ? BodyPlaceholders::expanded : BodyPlaceholders::kept;
  auto rendered = render_template(body, overrides, of_item, placeholders);
  if (!rendered) return rendered;
  // Placement rules in Env are not for the container's environment: they become labels.
  if (auto rules = placement::read_create_rules(*rendered); !rules) return rules.error();
  if (caller.name.empty()) return rendered;
  if (auto claimed = trust::claim_for(caller, *rendered); !claimed) return claimed.error();
  return rendered;
}

Loads BulkPlan::wanted(Loads loads) const {
  const auto keep_only = [&loads](const std::set<NodeId>& wanted) {
    for (auto it = loads.begin(); it != loads.end();) {
      it = wanted.contains(it->first) ? std::next(it) : loads.erase(it);
    }
  };
  if (eligible) keep_only(*eligible);
  const bool has_preferred = std::ranges::any_of(
      loads, [this](const auto& load) { return preferred.contains(load.first); });
  if (has_preferred) keep_only(preferred);
  return loads;
}

asio::awaitable<std::vector<BulkItem>> create_containers(Herd& herd, NameClaims& claims,
                                                         BulkPlan plan) {
  const auto run = std::make_shared<BulkCreate>(herd, claims, std::move(plan));
  co_await run->run();
  co_return run->items();
}

BulkCreate::BulkCreate(Herd& herd, NameClaims& claims, BulkPlan plan)
    : herd_(herd), claims_(claims), plan_(std::move(plan)), done_(herd.tasks.executor(), 1) {
  items_.resize(plan_.instances);
  for (std::uint32_t i = 0; i < plan_.instances; ++i) items_[i].number = i + 1;
}

Loads BulkCreate::loads() const {
  Loads loads = herd_.schedulable_loads();
  for (const auto& [node, reported] : reported_loads_) {
    const auto it = loads.find(node);
    if (it != loads.end()) it->second = std::max(it->second, reported);
  }
  return plan_.wanted(std::move(loads));
}

asio::awaitable<void> BulkCreate::run() {
  const Loads before = loads();
  const auto nodes = packs() ? 1 : std::max<std::size_t>(before.size(), 1);
  const auto rounds = 1 + plan_.instances / (nodes * limits::creates_per_node);
  allowed_ = herd_.settings.new_container_timeout * rounds;
  deadline_ = herd_.clock.now() + allowed_;
  take_made();
  assign_shares(give_again(), before);
  if (ended_ == items_.size()) co_return;
  co_await done_.async_receive(asio::use_awaitable);
}

/// Takes over the containers that an earlier try of this request has created.
void BulkCreate::take_made() {
  if (!plan_.use) return;
  for (auto& [number, container] : plan_.use->made) {
    if (number > items_.size()) continue;
    BulkItem& item = items_[number - 1];
    item.begun = true;
    if (plan_.start && !container.begun) {
      herd_.tasks.spawn("start", start_made(shared_from_this(), item, container));
    } else {
      end(item, BulkItem::State::created, made_before(container));
    }
  }
}

CreateReply BulkCreate::made_before(const KeyedContainer& container) const {
  const docker_client::DockerResponse response = created_response(container.id);
  const std::string envelope =
      with_members(docker_envelope(container.host, response), "\"repeated\":true");
  return read_create_reply(200, envelope, container.host);
}

asio::awaitable<void> BulkCreate::start_made(std::shared_ptr<BulkCreate> /*keep_alive*/,
                                             BulkItem& item, KeyedContainer container) {
  ContainerAction start;
  start.operation = ContainerOperation::start;
  start.ids = {container.id};
  if (!plan_.caller.name.empty()) start.user = plan_.caller;
  const std::string hostname = container.host;
  const auto answer = co_await herd_.bus.request(container.node, encode_action(start), deadline_);
  if (answer && answer->status == 200) {
    end(item, BulkItem::State::created, made_before(container));
  } else if (answer) {
    end(item, BulkItem::State::failed, read_create_reply(answer->status, answer->body, hostname));
  } else {
    end(item, BulkItem::State::unknown, failed_create(answer.error().at_node(hostname)));
  }
}

/// Items that an earlier try has given to a host, with an unknown outcome, go to that host again,
/// because it cannot create them twice. Returns the other items.
std::vector<BulkItem*> BulkCreate::give_again() {
  std::vector<BulkItem*> others;
  for (BulkItem& item : items_) {
    if (item.begun) continue;
    if (!plan_.use || !plan_.use->given.contains(item.number)) {
      others.push_back(&item);
      continue;
    }
    item.given_before = true;
    const std::string& host = plan_.use->given.at(item.number);
    const std::vector<NodeId> nodes = herd_.nodes.named(host);
    if (nodes.empty()) {  // The host was lost after it was asked what it has.
      const Error error =
          Error(errc::peer_lost, "it received this container earlier, and is now lost")
              .at_node(host);
      end(item, BulkItem::State::unknown, failed_create(error));
      continue;
    }
    assign(item, nodes.front());
  }
  return others;
}

void BulkCreate::assign_shares(const std::vector<BulkItem*>& waiting, const Loads& before) {
  if (waiting.empty()) return;
  if (const auto node = packs() ? fullest(before, {}) : std::nullopt) {
    for (BulkItem* item : waiting) assign(*item, *node);
    return;
  }
  const auto asked = static_cast<std::uint32_t>(waiting.size());
  const auto shares = spread(asked, before, herd_.random);
  if (shares.empty()) {
    for (BulkItem* item : waiting) end_with(*item, nowhere_to_go(herd_));
    return;
  }
  // Numbers go round-robin, so that web-1, web-2, web-3 land on different hosts. The remainder
  // comes last, because an agent accepts or declines it by the containers that it has with its
  // whole share under way.
  auto item = waiting.begin();
  for (std::uint32_t round = 0; round < asked / shares.size(); ++round) {
    for (const auto& [node, share] : shares) assign(**item++, node);
  }
  for (const auto& [node, share] : shares) {
    if (share.extra == 0) continue;
    assign_extra(**item++, node, before.at(node) + share.base);
  }
}

void BulkCreate::assign(BulkItem& item, const NodeId& node) {
  herd_.assign(node);
  queues_[node].push_back(&item);
  if (workers_[node] >= limits::creates_per_node) return;
  ++workers_[node];
  herd_.tasks.spawn("create", work(shared_from_this(), node));
}

void BulkCreate::assign_extra(BulkItem& item, const NodeId& node,
                              std::optional<std::size_t> max_load) {
  item.max_load = max_load;
  item.extra = true;
  ++extras_[node];
  assign(item, node);
}

/// The next host to ask for an item that others have refused.
std::optional<NodeId> BulkCreate::next_node(const Loads& loads, const BulkItem& item) const {
  if (packs()) return fullest(loads, item.refused_by);
  return next_of_remainder(loads, extras_, item.refused_by, herd_.random);
}

void BulkCreate::reassign(BulkItem& item, const NodeId& not_taken_by) {
  if (plan_.use) plan_.use->give(item.number, "");  // That host has not created it.
  if (item.extra) --extras_[not_taken_by];
  item.extra = false;
  Loads now = loads();
  auto node = next_node(now, item);
  if (!node && !plan_.preferred.empty()) {
    plan_.preferred.clear();
    now = loads();
    node = next_node(now, item);
  }
  if (!node) {
    end(item, BulkItem::State::failed, std::move(item.reply));
    return;
  }
  // The hosts' loads may change faster than this host learns of it. So after many declines an item
  // is sent without `max_load`, or it might go round for ever.
  item.given_before = false;
  const bool insist = packs() || item.declines > 2 * now.size() + 8;
  assign_extra(item, *node, insist ? std::nullopt : std::optional(now.at(*node)));
}

asio::awaitable<void> BulkCreate::work(std::shared_ptr<BulkCreate> /*keep_alive*/, NodeId node) {
  auto& queue = queues_[node];  // References to a map's elements stay valid.
  while (!queue.empty()) {
    BulkItem& item = *queue.front();
    queue.pop_front();
    if (full_.contains(node) && !item.given_before) {
      herd_.release(node);
      take_refusal(item, node);
    } else {
      co_await attempt(item, node);
    }
  }
  --workers_[node];
}

asio::awaitable<void> BulkCreate::attempt(BulkItem& item, NodeId node) {
  TemplateVariables variables = plan_.variables;
  variables.n = item.number;
  variables.hostname = herd_.hostname_of(node);
  auto action = action_for(item, variables);
  Result<void> ready;
  if (!action) {
    ready = action.error();
  } else if (herd_.clock.now() < deadline_) {
    ready = co_await claim_name(item, action->name);
  }
  if (ready && herd_.clock.now() >= deadline_) {
    ready = Error(errc::not_begun, "the deadline passed before work on this container began")
                .at_node(variables.hostname);
  }
  if (!ready) {
    herd_.release(node);
    end_with(item, shown_to(plan_.caller, ready.error()));
    co_return;
  }
  if (plan_.use) plan_.use->give(item.number, variables.hostname);
  placement::put_reason(action->body, reason_for(item, node));
  // An agent of 0.1.0 passes the API version on to its daemon unchanged.
  const NodeStatus* status = herd_.nodes.find(node);
  if (status != nullptr && !status->is_after_0_1) {
    action->api_version =
        docker_client::older_version(action->api_version, status->docker_api_version);
  }
  const auto answer = co_await ask(node, encode_action(*action));
  herd_.release(node);
  classify(item, node, variables.hostname, answer);
}

Result<CreateOneAction> BulkCreate::action_for(const BulkItem& item,
                                               const TemplateVariables& variables) const {
  CreateOneAction action;
  auto name = plan_.exact_body ? Result<std::string>(plan_.exact_name)
                               : render_name(plan_.overrides, variables);
  if (!name) return name.error();
  action.name = std::move(*name);
  auto body = plan_.exact_body ? Result<json>(*plan_.exact_body) : plan_.render(variables);
  if (!body) return body.error();
  action.body = *std::move(body);
  // Only a container that is recreated on another host keeps the marks in its labels.
  if (plan_.use || !plan_.keep_marks) {
    drop_mark(action.body);
    if (!plan_.keep_marks) drop_supersedes(action.body);
    give_swarm_id(action.body, herd_.random);
  }
  if (plan_.use) put_mark(action.body, plan_.use->mark_of(item.number));
  if (plan_.use && action.name.empty()) action.name = name_for(plan_.use->mark_of(item.number));
  action.once = plan_.use != nullptr;
  action.again = item.given_before;
  action.platform = plan_.platform;
  action.api_version = plan_.api_version;
  action.pull = plan_.pull;
  action.start = plan_.start;
  if (!plan_.caller.name.empty()) action.user = plan_.caller;
  action.headers = plan_.headers;
  action.max_load = item.max_load;
  return action;
}

std::string BulkCreate::reason_for(const BulkItem& item, const NodeId& node) const {
  std::vector<std::string> refusals = plan_.reasons;
  for (const auto& [text, status] : item.refusals) refusals.push_back(text);
  return placement::placement_reason(
      herd_.hostname_of(node), plan_.preferred.contains(node) ? plan_.preference : "", refusals);
}

/// An item that another host has refused keeps its claim on the name.
asio::awaitable<Result<void>> BulkCreate::claim_name(BulkItem& item, std::string name) {
  // This host was asked before, and may be creating the container. It makes sure itself that there
  // is only one.
  if (item.given_before) co_return Result<void>();
  if (const auto taken = name_conflict(herd_, name)) co_return *taken;
  // A name made from the idempotency key belongs to this request alone, and only one request with
  // that key runs at a time. A claim on the name would outlive an agent that is killed.
  const bool of_key = plan_.use && name == name_for(plan_.use->mark_of(item.number));
  if (of_key || plan_.exact_body || item.claimed == name) co_return Result<void>();
  auto ticket = co_await claims_.claim(name);
  if (!ticket) co_return ticket.error().at_field("name");
  item.claimed = std::move(name);
  item.ticket = std::move(*ticket);
  co_return Result<void>();
}

asio::awaitable<Result<bus::Reply>> BulkCreate::ask(NodeId node, std::string action) {
  for (;;) {
    const TimePoint now = herd_.clock.now();
    const TimePoint deadline = std::min(deadline_, now + herd_.settings.new_container_timeout);
    auto answer = co_await herd_.bus.request(node, action, deadline);
    const bool pulling =
        answer && answer->status != 200 && code_of(answer->body) == errc::image_pulling;
    if (!pulling) co_return answer;
    // A pull may take longer than any create. Nothing was created yet, and another host would not
    // be quicker: wait for it as `docker run` does. The agent answers when the pull has ended, or
    // after half of its time.
    // Counted from its first answer, so that the agent's own limit ends the pull first, and says
    // why.
    if (!pulls_end_) pulls_end_ = herd_.clock.now() + herd_.settings.pull_timeout;
    if (herd_.clock.now() >= *pulls_end_) co_return answer;
    deadline_ = herd_.clock.now() + allowed_;
  }
}

void BulkCreate::classify(BulkItem& item, const NodeId& node, const std::string& hostname,
                          const Result<bus::Reply>& answer) {
  if (answer) {
    CreateReply reply = read_create_reply(answer->status, answer->body, hostname);
    if (reply.status == 200) {
      end(item, BulkItem::State::created, std::move(reply));
    } else {
      classify_refusal(item, node, std::move(reply));
    }
    return;
  }
  const Error error = answer.error().at_node(hostname);
  item.reply = failed_create(error);
  item.refusals.emplace_back(hostname + ": " + error.message, item.reply.status);
  if (nothing_was_changed(error.code) && !item.given_before) {
    item.refused_by.insert(node);
    reassign(item, node);
  } else {
    end(item, BulkItem::State::unknown, std::move(item.reply));
  }
}

void BulkCreate::classify_refusal(BulkItem& item, const NodeId& node, CreateReply reply) {
  const auto code = reply.code;
  const int status = reply.status;
  const std::optional<std::size_t> load = reply.load;
  item.reply = std::move(reply);
  if (code == errc::declined && load) {
    reported_loads_[node] = *load;
    ++item.declines;
    reassign(item, node);
    return;
  }
  item.refusals.emplace_back(item.reply.host + ": " + item.reply.error, status);
  // After an earlier try only a refusal by the daemon itself proves that nothing was created.
  const bool only_of_this_try = item.given_before && code != errc::docker_refused;
  if (!code || !nothing_was_changed(*code) || only_of_this_try) {
    end(item, BulkItem::State::unknown, std::move(item.reply));
    return;
  }
  const bool ask_others = may_succeed_elsewhere(status) ||
                          (plan_.exact_body && status == 400 && another_may_understand(item));
  if (*code == errc::bad_request || (*code == errc::docker_refused && !ask_others)) {
    if (plan_.use) plan_.use->give(item.number, "");  // A repeat need not wait for that host.
    end(item, BulkItem::State::failed, std::move(item.reply));
  } else {
    // All containers of a bulk are equally large, so this host will refuse the others, too.
    if (packs() && *code == errc::declined) full_[node] = {item.reply, item.refusals.back()};
    item.refused_by.insert(node);
    reassign(item, node);
  }
}

/// The host has refused another item of this bulk, which holds for this item, too.
void BulkCreate::take_refusal(BulkItem& item, const NodeId& node) {
  const Refusal& refusal = full_.at(node);
  item.reply = refusal.reply;
  item.refusals.push_back(refusal.text);
  item.refused_by.insert(node);
  reassign(item, node);
}

void BulkCreate::end_with(BulkItem& item, const Error& error) {
  end(item, BulkItem::State::failed, failed_create(error));
}

void BulkCreate::end(BulkItem& item, BulkItem::State state, CreateReply reply) {
  item.state = state;
  item.reply = std::move(reply);
  if (item.ticket && state != BulkItem::State::failed) item.ticket->used();
  item.ticket.reset();
  if (plan_.grant && state == BulkItem::State::unknown) plan_.grant->in_doubt();
  count(item);
  if (++ended_ < items_.size()) return;
  plan_.grant.reset();
  done_.try_send(boost::system::error_code());
}

void BulkCreate::count(const BulkItem& item) {
  switch (item.state) {
    case BulkItem::State::created:
      if (!item.begun) ++herd_.counters.created;
      break;
    case BulkItem::State::failed:
      ++herd_.counters.failed;
      break;
    case BulkItem::State::unknown:
      ++herd_.counters.unknown;
      break;
    case BulkItem::State::pending:
      break;
  }
}

}  // namespace dockherd::agent
