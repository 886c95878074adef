#include "agent/claims/create_keys.hpp"

#include <algorithm>

#include "agent/actions/herd_client.hpp"
#include "agent/state/reschedule_rules.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// Within this time an agent that has just started, or has lost another, discovers all agents.
constexpr std::chrono::seconds acquaintance{3};
/// How long a request waits while agents come and go, before it is refused.
constexpr std::chrono::seconds longest_unrest{8};
/// If a lost agent was there for less than this, the fault is its own, and this host was not cut
/// off.
constexpr std::chrono::seconds fleeting{10};
/// A claim that is older than this has to be renewed before anything is created.
constexpr std::chrono::seconds claim_holds{2};
constexpr std::chrono::milliseconds claim_key_again_after{50};
constexpr std::chrono::milliseconds longest_claim_pause{1000};
constexpr unsigned claims_tried = 5;

Error refused(int status, std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = status;
  return error;
}

Error unknown_use() {
  return refused(503,
                 "cannot check whether this Idempotency-Key was used before, because agents are "
                 "joining, leaving or not answering; try again soon");
}

bool is_under_way(const Error& error) {
  return error.docker_status == 409;
}

/// Keys of different users are different keys.
std::string scoped(const trust::Principal& caller, const std::string& key) {
  return caller.name + "/" + key;
}

}  // namespace

KeyMark CreateKeys::Use::mark_of(std::uint32_t item) const {
  KeyMark mark;
  mark.key = key;
  mark.item = item;
  mark.user = user;
  mark.request = request;
  return mark;
}

/// A key that is claimed for one request. Tells the arbiters when it ends.
class CreateKeys::Held final : public Use {
 public:
  Held(CreateKeys& keys, std::string scoped_key, std::string token)
      : keys_(keys.alive_), scoped_key_(std::move(scoped_key)), token_(std::move(token)) {
    keys.live_.emplace(token_, this);
  }
  ~Held() override {
    const auto keys = keys_.lock();
    if (!keys) return;
    (*keys)->live_.erase(token_);
    if (!arbiters_.empty()) tell(json{{"ended", true}});
  }
  Held(const Held&) = delete;
  Held& operator=(const Held&) = delete;

  void give(std::uint32_t item, const std::string& hostname) override {
    tell_given({{item, hostname}});
  }
  /// Tells the arbiters what exists already, as an arbiter may have joined only after it was
  /// created.
  void remind() {
    KeyPlaces places;
    for (const auto& [item, container] : made) places[item] = container.host;
    if (!places.empty()) tell_given(std::move(places));
  }

  const std::string& scoped_key() const { return scoped_key_; }
  const std::string& token() const { return token_; }
  TimePoint claimed_at() const { return claimed_at_; }
  void claimed(TimePoint now) { claimed_at_ = now; }
  bool has(const NodeId& arbiter) const { return arbiters_.contains(arbiter); }
  /// An arbiter that does not answer may still take the claim, so it has to hear of its end, too.
  void add(const NodeId& arbiter) { arbiters_.insert(arbiter); }
  /// `answer`: what an arbiter remembers.
  void learn(const std::string& answer) { given.merge(key_places_in(json_or_null(answer))); }
  /// For an arbiter that did not grant this claim itself, as it decides in place of another, or
  /// that has lost what it was told.
  void tell_all_to(const NodeId& arbiter) {
    const auto keys = keys_.lock();
    if (!keys || claimed_at_ == TimePoint()) return;
    arbiters_.insert(arbiter);
    KeyNews news;
    news.key = scoped_key_;
    news.token = token_;
    news.given = told_;
    (*keys)->tell_now({arbiter}, encode_key_news(news));
  }

 private:
  void tell_given(KeyPlaces places) {
    json notice{{"given", json::object()}};
    for (auto& [item, host] : places) {
      notice["given"][std::to_string(item)] = host;
      told_[item] = std::move(host);
    }
    tell(std::move(notice));
  }
  void tell(json notice) const {
    const auto keys = keys_.lock();
    if (!keys) return;
    notice["key"] = scoped_key_;
    notice["token"] = token_;
    (*keys)->tell(std::vector<NodeId>(arbiters_.begin(), arbiters_.end()), notice);
  }

  std::weak_ptr<CreateKeys*> keys_;
  std::set<NodeId> arbiters_;
  std::string scoped_key_;
  std::string token_;
  KeyPlaces told_;
  TimePoint claimed_at_{};  // By all arbiters; zero: not yet.
};

CreateKeys::CreateKeys(Herd& herd, docker_client::Docker& docker)
    : herd_(herd),
      docker_(docker),
      arbiter_(herd),
      started_(herd.clock.now()),
      settled_at_(started_ + acquaintance) {
  herd.events.peer_joined.connect(std::bind_front(&CreateKeys::on_joined, this));
  herd.events.session_renewed.connect(std::bind_front(&CreateKeys::tell_again, this));
  herd.events.peer_departed.connect(
      [this](const DepartedPeer& peer) { on_lost(peer.id, peer.said_goodbye); });
  herd.events.on_notice(topic_key, std::bind_front(&CreateKeys::noted, this));
}

// --- as the host that was asked ------------------------------------------------------------------

/// Agents that joined a moment ago: others may not know yet that they decide.
std::set<NodeId> CreateKeys::newcomers() const {
  std::set<NodeId> young;
  for (const auto& [node, joined] : joined_) {
    if (herd_.clock.now() - joined < acquaintance) young.insert(node);
  }
  return young;
}

/// Asks one arbiter. False when that agent knows no keys, as in older releases.
asio::awaitable<Result<bool>> CreateKeys::claim_of(NodeId arbiter, std::shared_ptr<Held> held) {
  ClaimKeyAction action;
  action.key = held->scoped_key();
  action.token = held->token();
  held->add(arbiter);
  const TimePoint deadline = herd_.clock.now() + limits::arbiter_answers_in;
  const auto answer = co_await herd_.bus.request(arbiter, encode_action(action), deadline, true,
                                                 bus::Lane::control);
  if (!answer) co_return unknown_use();
  if (answer->status == 409) {
    // The field tells this conflict from others, which do not go away by waiting.
    co_return refused(
        409, "a create with this Idempotency-Key is in progress; try again when it has finished")
        .at_field("key");
  }
  if (answer->status == 400) co_return false;
  if (answer->status != 200) co_return unknown_use();
  held->learn(answer->body);
  co_return true;
}

/// Asks the arbiters one after the other, so that of two simultaneous requests the first arbiter
/// lets only one pass. Both have to answer: perhaps only the silent one remembers, or has let pass,
/// another request.
asio::awaitable<Result<void>> CreateKeys::claim(std::shared_ptr<Held> held) {
  std::map<NodeId, bool> asked;  // Whether it knows of keys.
  std::vector<std::vector<NodeId>> ranks;
  ranks.push_back(key_arbiters(herd_, held->scoped_key()));
  ranks.push_back(key_arbiters(herd_, held->scoped_key(), newcomers()));
  for (const std::vector<NodeId>& ranked : ranks) {
    std::size_t needed = arbiters_of_a_key;
    for (const NodeId& arbiter : ranked) {
      if (needed == 0) break;
      auto known = asked.find(arbiter);
      if (known == asked.end()) {
        const auto passed = co_await claim_of(arbiter, held);
        if (!passed) co_return passed.error();
        known = asked.emplace(arbiter, *passed).first;
      }
      if (known->second) --needed;
    }
  }
  held->claimed(herd_.clock.now());
  co_return Result<void>();
}

/// Claims the key, and tries again for a while when it is refused. A client may repeat its request
/// at once through another host, before the arbiters have heard that the first one has ended. And
/// an arbiter that is silent is soon lost, so that another decides.
asio::awaitable<Result<std::shared_ptr<CreateKeys::Held>>> CreateKeys::claim_at_rest(
    std::string key) {
  const TimePoint limit = herd_.clock.now() + longest_unrest;
  std::shared_ptr<Held> held;
  Duration pause = claim_key_again_after;
  for (unsigned under_way = 0;;) {
    if (settled_at_ > limit || herd_.stopping) co_return unknown_use();
    if (herd_.clock.now() < settled_at_) {
      co_await herd_.clock.sleep_until(settled_at_);
      continue;
    }
    if (!held) held = std::make_shared<Held>(*this, key, random_token(herd_.random));
    const auto passed = co_await claim(held);
    if (passed) co_return held;
    if (is_under_way(passed.error())) {
      held.reset();
      if (++under_way == claims_tried) co_return passed.error();
    } else {
      pause = std::min<Duration>(2 * pause, longest_claim_pause);
    }
    if (herd_.clock.now() + pause >= limit) co_return passed.error();
    co_await herd_.clock.sleep_for(pause);
  }
}

asio::awaitable<Result<std::shared_ptr<CreateKeys::Use>>> CreateKeys::begin(
    std::string key, std::string request, trust::Principal caller) {
  if (const auto checked = check_key(key, "key"); !checked) co_return checked.error();
  auto held = co_await claim_at_rest(scoped(caller, key));
  if (!held) co_return held.error();
  const std::shared_ptr<Use> use = *held;
  use->key = std::move(key);
  use->user = std::move(caller.name);
  use->request = request_mark(request);
  const auto found = co_await find_made(use);
  if (!found) co_return found.error();
  // If this agent was frozen meanwhile, others may have taken it for lost and let another request
  // pass.
  if (herd_.clock.now() - (*held)->claimed_at() > claim_holds) {
    const auto still = co_await claim(*held);
    if (!still) co_return still.error();
  }
  (*held)->remind();
  co_return use;
}

asio::awaitable<Result<void>> CreateKeys::find_made(std::shared_ptr<Use> use) {
  FindKeyAction action;
  action.key = use->key;
  action.user = use->user;
  const HerdClient peers(herd_);
  const auto answers =
      co_await peers.ask_all(encode_action(action), peers.task_deadline(), bus::Lane::control);
  std::vector<std::string> silent;
  for (const NodeAnswer& answer : answers) {
    if (!answer.reply || answer.reply->status != 200) {
      silent.push_back(answer.hostname);
      continue;
    }
    KeyedContainer place;
    place.node = answer.node;
    place.host = answer.hostname;
    auto taken = take_found(*use, place, answer.reply->body);
    if (!taken) co_return taken;
  }
  for (const auto& [item, container] : use->made) use->given.erase(item);
  co_return arbiter_silence(*use, silent);
}

/// `place`: where it was found.
Result<void> CreateKeys::take_found(Use& use, const KeyedContainer& place,
                                    const std::string& body) const {
  const JsonReader answer(parse_json(body));
  for (const json& entry : answer.list("found")) {
    const JsonReader reader(entry);
    KeyedContainer container = place;
    container.id = reader.required("id", "a container's id");
    reader.read("begun", container.begun);
    const auto item = reader.integer("item", 1, limits::instances);
    const std::string request = reader.string("request").value_or("");
    if (!reader.ok() || !item) continue;
    if (request != use.request) {
      return refused(422, "this Idempotency-Key was used for another request (container " +
                              container.id.substr(0, 12) + " on " + place.host + ")");
    }
    use.made.emplace(static_cast<std::uint32_t>(*item), std::move(container));
  }
  return {};
}

/// Fails when a container was given to a host that is lost or does not answer: it may be there.
Result<void> CreateKeys::arbiter_silence(const Use& use,
                                         const std::vector<std::string>& silent) const {
  for (const auto& [item, host] : use.given) {
    const bool is_here = !herd_.nodes.named(host).empty();
    const bool answers = !std::ranges::contains(silent, host);
    if (is_here && answers) continue;
    return refused(503, "cannot check whether item " + std::to_string(item) +
                            " of this Idempotency-Key was created: it was given to " + host +
                            (is_here ? ", whose daemon does not answer" : ", which is lost") +
                            "; try again when that host is back");
  }
  return {};
}

void CreateKeys::tell(const std::vector<NodeId>& arbiters, const json& notice) {
  const std::string text = dump_json(notice);
  tell_now(arbiters, text);
  if (notice.contains("ended") && !herd_.stopping) {
    herd_.tasks.spawn("end of a key", say_again(arbiters, text));
  }
}

void CreateKeys::tell_now(const std::vector<NodeId>& arbiters, const std::string& text) {
  for (const NodeId& arbiter : arbiters) {
    if (arbiter != herd_.self()) {
      herd_.bus.notify(arbiter, std::string(topic_key), text);
    } else if (const auto taken = noted(arbiter, text); !taken) {
      herd_.log->debug("invalid notice about an idempotency key error={}", taken.error().message);
    }
  }
}

/// Repeats the notice, as it may be lost with its connection, and an arbiter that does not hear of
/// the end refuses repeated requests.
asio::awaitable<void> CreateKeys::say_again(std::vector<NodeId> arbiters, std::string text) {
  for (const std::chrono::seconds later : {std::chrono::seconds(1), std::chrono::seconds(5)}) {
    co_await herd_.clock.sleep_for(later);
    tell_now(arbiters, text);
  }
}

void CreateKeys::on_joined(const NodeId& peer) {
  joined_[peer] = herd_.clock.now();
  arbiter_.tell(peer);
  tell_new_arbiters();
}

void CreateKeys::tell_again(const NodeId& peer) {
  arbiter_.tell(peer);
  for (const auto& [token, held] : live_)
    if (held->has(peer)) held->tell_all_to(peer);
}

void CreateKeys::on_lost(const NodeId& peer, bool said_goodbye) {
  const TimePoint now = herd_.clock.now();
  const auto joined = joined_.find(peer);
  // When this agent has just started itself, all others are new to it.
  const bool was_passing = joined != joined_.end() && now - joined->second < fleeting &&
                           joined->second - started_ >= fleeting;
  if (joined != joined_.end()) joined_.erase(joined);
  if (!said_goodbye && !was_passing) settled_at_ = std::max(settled_at_, now + acquaintance);
  arbiter_.on_lost(peer);
  tell_new_arbiters();
}

/// Tells new arbiters of all claims that are held here, however many arbiters have gone meanwhile.
void CreateKeys::tell_new_arbiters() {
  for (const auto& [token, held] : live_) {
    std::vector<NodeId> arbiters = key_arbiters(herd_, held->scoped_key());
    if (arbiters.size() > arbiters_of_a_key) arbiters.resize(arbiters_of_a_key);
    for (const NodeId& arbiter : arbiters)
      if (!held->has(arbiter)) held->tell_all_to(arbiter);
  }
}

// --- as any host ---------------------------------------------------------------------------------

asio::awaitable<ActionReply> CreateKeys::find(FindKeyAction action, TimePoint deadline) {
  const std::string filters =
      dump_json(json{{"label", {std::string(key_label) + "=" + action.key}}});
  auto request = docker_client::list_containers_request(true, filters, deadline);
  const auto response = co_await docker_.call(std::move(request));
  if (!response) co_return http_api::error_reply(response.error());
  if (!response->ok()) co_return http_api::error_reply(docker_client::refusal_of(*response));
  const auto list = docker_client::decode_container_list(response->body);
  if (!list) co_return http_api::error_reply(list.error());
  json found = json::array();
  for (const docker_client::ContainerSummary& summary : *list) {
    const auto mark = mark_in(summary.labels);
    // An image may bring these labels, but not the owner's.
    const auto owner = summary.labels.find(std::string(trust::owner_label));
    const bool is_his =
        action.user.empty() || (owner != summary.labels.end() && owner->second == action.user);
    const bool retired = !summary.names.empty() && summary.names.front().contains(retired_mark);
    if (!mark || mark->key != action.key || mark->user != action.user || !is_his || retired)
      continue;
    found.push_back(json{{"id", summary.id},
                         {"item", mark->item},
                         {"request", mark->request},
                         {"begun", summary.state != "created"}});
  }
  co_return ActionReply(200, dump_json(json{{"found", std::move(found)}}));
}

}  // namespace dockherd::agent
