#include "agent/claims/name_claims.hpp"

#include <algorithm>

#include "agent/claims/arbiters.hpp"
#include "agent/state/notice_codec.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// How long a used name stays claimed: the owner's notice of the new container is on its way.
constexpr std::chrono::seconds until_heard_of{5};
/// The arbiter may hear of a removal later than the host that is asked for the name again.
constexpr std::chrono::milliseconds removal_is_heard_in{500};
constexpr std::chrono::milliseconds ask_arbiter_again{20};
constexpr const char* being_created = "a container that is being created";
/// A name with fewer hexadecimal digits is the beginning of an id only by chance.
constexpr std::size_t fewest_id_digits = 6;

Error conflict(const std::string& name, const std::string& by,
               const std::string& advice =
                   "You have to remove (or rename) that container to be able to reuse that name.") {
  Error error(errc::docker_refused, "Conflict. The container name \"/" + name +
                                        "\" is already in use by " + by + ". " + advice);
  error.docker_status = 409;
  return error;
}

}  // namespace

/// Tells the arbiter how the claim ended, in every case.
class NameClaims::Held final : public Ticket {
 public:
  Held(std::weak_ptr<NameClaims*> claims, NodeId arbiter, std::string name, std::string token)
      : claims_(std::move(claims)),
        arbiter_(arbiter),
        name_(std::move(name)),
        token_(std::move(token)) {}
  ~Held() override {
    if (const auto claims = claims_.lock()) (*claims)->release(arbiter_, name_, token_, used_);
  }
  Held(const Held&) = delete;
  Held& operator=(const Held&) = delete;

  void used() override { used_ = true; }

 private:
  std::weak_ptr<NameClaims*> claims_;
  NodeId arbiter_;
  std::string name_;
  std::string token_;
  bool used_ = false;
};

std::optional<Error> NameClaims::taken(const std::string& name) const {
  Resolution holders = herd_.directory.named(name);
  // The name may be the short id of another container. Names are looked up first, so the new
  // container would get what is meant for the other.
  if (holders.candidates.empty() && name.size() >= fewest_id_digits && is_hex(name)) {
    holders = herd_.directory.resolve(name);
  }
  if (holders.candidates.empty()) return std::nullopt;
  return conflict(name, "container \"" + holders.candidates.front().id + "\"");
}

std::optional<Error> NameClaims::taken_by_lost_host(const std::string& name) const {
  const auto host = herd_.nodes.lost_with_name(name, herd_.clock.now());
  if (!host) return std::nullopt;
  return conflict(
      name, "a container of " + host->hostname + ", which is lost",
      "If that host does not come back soon, free its containers' names with: dockherd forget " +
          host->hostname);
}

asio::awaitable<Result<std::shared_ptr<NameClaims::Ticket>>> NameClaims::claim(
    std::string name, LostHosts lost, IfAgentIsGone if_gone) {
  if (name.empty()) co_return std::shared_ptr<Ticket>();
  if (const auto error = taken(name)) co_return *error;
  if (lost == LostHosts::keep_names) {
    if (const auto error = taken_by_lost_host(name)) co_return *error;
  }
  ClaimNameAction action;
  action.name = name;
  action.token = random_token(herd_.random);
  action.ends_with_sender = if_gone == IfAgentIsGone::ends_soon;
  const TimePoint heard_by = herd_.clock.now() + removal_is_heard_in;
  Verdict verdict;
  for (;;) {
    ArbiterRequest request(name, encode_action(action), limits::arbiter_answers_in);
    verdict = co_await ask_arbiter(herd_, std::move(request));
    if (!verdict.reply || verdict.reply->status != 409) break;
    Error refused = conflict(name, being_created);
    const json body = json_or_null(verdict.reply->body);
    if (body.contains("error")) refused.message = find_text(body, "error");
    // This host knows of no container with the name: perhaps it has heard of a removal first.
    const bool is_certain = member_at(body, {"is_claimed"}) == true;
    if (is_certain || taken(name) || herd_.clock.now() >= heard_by) co_return refused;
    co_await herd_.clock.sleep_for(ask_arbiter_again);
  }
  // Without an answer from an arbiter, this host decides by what it knows, as in a split herd.
  std::shared_ptr<Ticket> ticket =
      std::make_shared<Held>(alive_, verdict.arbiter, name, action.token);
  co_return ticket;
}

ActionReply NameClaims::decide(const NodeId& from, const ClaimNameAction& action) {
  const TimePoint now = herd_.clock.now();
  std::erase_if(claims_, [now](const auto& claim) { return claim.second.until <= now; });
  if (const auto error = taken(action.name)) return http_api::error_reply(*error);
  const auto ends_with = action.ends_with_sender ? std::optional(from) : std::nullopt;
  const auto [claim, free] = claims_.try_emplace(
      action.name, Claim{action.token, now + limits::longest_create, ends_with});
  if (!free && claim->second.token != action.token) {
    ActionReply reply = http_api::error_reply(conflict(action.name, being_created));
    json body = *parse_json(reply.body);
    body["is_claimed"] = true;
    reply.body = dump_json(body);
    return reply;
  }
  return {200, "{}"};
}

void NameClaims::release(const NodeId& arbiter, const std::string& name, const std::string& token,
                         bool used) {
  if (arbiter == herd_.self()) {
    end_claim(name, token, used);
    return;
  }
  ReleasedName released;
  released.name = name;
  released.token = token;
  released.used = used;
  herd_.bus.notify(arbiter, std::string(topic_name_released), encode_released_name(released));
}

void NameClaims::end_claim(const std::string& name, const std::string& token, bool used) {
  const auto claim = claims_.find(name);
  if (claim == claims_.end() || claim->second.token != token) return;
  if (used) {
    claim->second.until = herd_.clock.now() + until_heard_of;
  } else {
    claims_.erase(claim);
  }
}

/// The claims do not end at once. If only the agent was killed, its daemon completes the work, and
/// the restarted agent reports the result.
void NameClaims::on_departed(const NodeId& agent) {
  for (auto& [name, claim] : claims_) {
    if (claim.ends_with == agent)
      claim.until = std::min(claim.until, herd_.clock.now() + until_heard_of);
  }
}

Result<void> NameClaims::released(const std::string& notice) {
  const auto released = decode_released_name(notice);
  if (!released) return released.error();
  end_claim(released->name, released->token, released->used);
  return {};
}

}  // namespace dockherd::agent
