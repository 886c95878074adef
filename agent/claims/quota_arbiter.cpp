#include "agent/claims/quota_arbiter.hpp"

#include "agent/actions/herd_client.hpp"
#include "agent/claims/arbiters.hpp"
#include "agent/claims/user_rules.hpp"
#include "agent/state/notice_codec.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_claims = 4096;  // Claims of one user that are under way.
constexpr std::chrono::milliseconds quota_poll_interval{20};
constexpr std::chrono::milliseconds wait_for_others{100};
constexpr unsigned tries_at_most = 6;

json to_json(const Resources& usage) {
  return json{{"containers", usage.containers},
              {"nano_cpus", usage.nano_cpus},
              {"memory_bytes", usage.memory_bytes}};
}

/// What so many containers with this create body take.
Resources usage_by(const json& body, std::uint32_t instances) {
  const Resources asked = asked_by(body);
  Resources usage;
  usage.containers = instances;
  usage.nano_cpus = asked.nano_cpus * instances;
  usage.memory_bytes = asked.memory_bytes * instances;
  return usage;
}

Error unavailable(std::string why) {
  Error error(errc::docker_refused, std::move(why));
  error.docker_status = 503;
  return error;
}

/// "containers: 10 of 10 are used, 1 more asked"; nothing when it fits.
std::optional<std::string> beyond(const char* what, std::int64_t used, std::int64_t asked,
                                  const std::optional<std::int64_t>& quota, double unit,
                                  const char* unit_name) {
  if (!quota || asked == 0 || saturated_sum(used, asked) <= *quota) return std::nullopt;
  const auto text = [unit](std::int64_t amount) {
    const auto whole = static_cast<std::int64_t>(unit);
    if (amount % whole == 0) return std::to_string(amount / whole);
    return dump_json(json(static_cast<double>(amount) / unit));
  };
  return std::string(what) + ": " + text(used) + unit_name + " of " + text(*quota) + unit_name +
         " are used, " + text(asked) + unit_name + " more asked";
}

std::string why_beyond(const trust::Quota& quota, const Resources& used, const Resources& asked) {
  std::vector<std::string> reasons;
  for (const auto& reason :
       {beyond("containers", used.containers, asked.containers, quota.containers, 1, ""),
        beyond("CPUs", used.nano_cpus, asked.nano_cpus, quota.nano_cpus, 1e9, ""),
        beyond("memory", used.memory_bytes, asked.memory_bytes, quota.memory_bytes, 1 << 20,
               " MiB")}) {
    if (reason) reasons.push_back(*reason);
  }
  return join(reasons, "; ");
}

Resources usage_in(const JsonReader& reader) {
  Resources usage;
  reader.read("containers", usage.containers, 0);
  reader.read("nano_cpus", usage.nano_cpus, 0);
  reader.read("memory_bytes", usage.memory_bytes, 0);
  return usage;
}

}  // namespace

/// Tells the arbiter when it ends.
class QuotaArbiter::Held final : public Grant {
 public:
  Held(std::weak_ptr<QuotaArbiter*> arbiter, NodeId node, std::string user, std::string token)
      : arbiter_(std::move(arbiter)),
        node_(node),
        user_(std::move(user)),
        token_(std::move(token)) {}
  ~Held() override {
    const auto arbiter = arbiter_.lock();
    if (arbiter && !in_doubt_) (*arbiter)->release(node_, user_, token_);
  }
  Held(const Held&) = delete;
  Held& operator=(const Held&) = delete;

  void in_doubt() override { in_doubt_ = true; }

 private:
  std::weak_ptr<QuotaArbiter*> arbiter_;
  NodeId node_;
  std::string user_;
  std::string token_;
  bool in_doubt_ = false;
};

asio::awaitable<Result<std::shared_ptr<QuotaArbiter::Grant>>> QuotaArbiter::claim(
    trust::Principal user, const json& body, std::uint32_t instances) {
  const trust::User* rules = users_of(herd_).find(user.name);
  if (user.name.empty() || rules == nullptr || rules->quota.empty()) {
    co_return std::shared_ptr<Grant>();
  }
  if (auto stated = states_what_is_counted(body, rules->quota); !stated) co_return stated.error();
  const Resources asked = usage_by(body, instances);
  ClaimQuotaAction action;
  action.user = user.name;
  action.token = random_token(herd_.random);
  action.asked = asked;
  ArbiterRequest request("quota " + user.name, encode_action(action), herd_.settings.task_timeout);
  request.verdicts = {200, 403, 503};
  request.on_no_verdict = [&](const NodeId& arbiter) { release(arbiter, user.name, action.token); };
  const Verdict verdict = co_await ask_arbiter(herd_, std::move(request));
  if (verdict.reply && verdict.reply->status == 200) {
    std::shared_ptr<Grant> grant =
        std::make_shared<Held>(alive_, verdict.arbiter, user.name, action.token);
    co_return grant;
  }
  if (verdict.reply) {
    std::string why = error_in(verdict.reply->body);
    if (verdict.reply->status == 403) co_return trust::forbidden(std::move(why));
    co_return unavailable(std::move(why));
  }
  co_return unavailable("no agent could say how much of the quota of " + user.name +
                        " is used; nothing was created, try again");
}

asio::awaitable<Result<void>> QuotaArbiter::would_grant(trust::Principal user, json body,
                                                        std::uint32_t instances) {
  const trust::User* rules = users_of(herd_).find(user.name);
  if (user.name.empty() || rules == nullptr || rules->quota.empty()) co_return Result<void>();
  if (auto stated = states_what_is_counted(body, rules->quota); !stated) co_return stated.error();
  const Resources more = usage_by(body, instances);
  co_return co_await has_room(user.name, more);
}

asio::awaitable<Result<void>> QuotaArbiter::has_room(std::string user, Resources more) {
  auto used = co_await usage_in_herd(user, herd_.clock.now() + herd_.settings.task_timeout);
  if (!used) co_return used.error();
  co_return weigh(user, *used, {}, more);
}

asio::awaitable<Result<void>> QuotaArbiter::is_within(std::string user, trust::Quota quota) {
  const auto found = co_await usage_in_herd(user, herd_.clock.now() + herd_.settings.task_timeout);
  if (!found) co_return found.error();
  if (why_beyond(quota, Resources(), found->used).empty()) co_return Result<void>();
  co_return trust::forbidden(user + " has more than the quota permits: remove containers first");
}

asio::awaitable<Result<QuotaArbiter::InHerd>> QuotaArbiter::usage_in_herd(std::string user,
                                                                          TimePoint deadline) {
  UsageAction action;
  action.user = user;
  const HerdClient peers(herd_);
  const auto answers = co_await peers.ask_all(encode_action(action), deadline, bus::Lane::control);
  InHerd found;
  for (const auto& answer : answers) {
    const JsonReader reader(
        parse_json(answer.reply && answer.reply->status == 200 ? answer.reply->body : ""));
    if (!reader.ok()) {
      co_return unavailable(answer.hostname + " did not report what " + user +
                            " has there; nothing was created, try again");
    }
    found.used = sum(found.used, usage_in(reader));
    found.being_made = sum(found.being_made, usage_in(reader.object("being_made")));
  }
  co_return found;
}

asio::awaitable<ActionReply> QuotaArbiter::decide(ClaimQuotaAction action, TimePoint deadline) {
  const TimePoint now = herd_.clock.now();
  std::erase_if(claims_[action.user],
                [now](const auto& claim) { return claim.second.until <= now; });
  std::map<std::string, Claim> before = claims_[action.user];
  Claim own;
  own.asked = action.asked;
  own.until = now + limits::longest_create;
  // Stored at once, so that other claims that are decided meanwhile count it.
  if (before.size() < most_claims) claims_[action.user][action.token] = own;
  Error refusal = unavailable("too many creates of " + action.user + " are under way");
  for (unsigned tries = 0; tries < tries_at_most && before.size() < most_claims; ++tries) {
    const auto used = co_await usage_in_herd(action.user, deadline - quota_poll_interval);
    if (!used) {
      refusal = used.error();
      break;
    }
    const auto verdict = weigh(action.user, *used, before, own.asked);
    if (verdict) co_return ActionReply(200, "{}");
    refusal = verdict.error();
    // An earlier claim may end soon, or its end may not have been heard of yet.
    if (before.empty() || herd_.clock.now() + wait_for_others >= deadline) break;
    co_await herd_.clock.sleep_for(wait_for_others);
    const auto& open = claims_[action.user];
    std::erase_if(before, [&open](const auto& claim) { return !open.contains(claim.first); });
  }
  auto& claims = claims_[action.user];
  claims.erase(action.token);
  if (claims.empty()) claims_.erase(action.user);
  co_return http_api::error_reply(refusal);
}

/// Claims that were granted before the hosts were asked count even if they have ended meanwhile: a
/// host may have answered before it counted the new container. What the hosts are creating was
/// granted, too, but perhaps by an arbiter that is gone; so the larger of the two sums counts.
Result<void> QuotaArbiter::weigh(const std::string& user, const InHerd& found,
                                 const std::map<std::string, Claim>& granted,
                                 const Resources& asked) const {
  const trust::User* rules = users_of(herd_).find(user);
  if (rules == nullptr) {
    return trust::forbidden("the user " + user + " is not in the users file of " +
                            herd_.settings.hostname);
  }
  Resources under_way;
  for (const auto& [token, claim] : granted) under_way = sum(under_way, claim.asked);
  const Resources all = sum(found.used, larger(found.being_made, under_way));
  const std::string why = why_beyond(rules->quota, all, asked);
  if (why.empty()) return {};
  return trust::forbidden("this goes beyond the quota of " + user + ": " + why);
}

asio::awaitable<ActionReply> QuotaArbiter::usage(UsageAction action, TimePoint deadline) {
  auto used = reservations_.usage_of(action.user);
  while (!used && herd_.clock.now() + quota_poll_interval < deadline) {
    co_await herd_.clock.sleep_for(quota_poll_interval);
    used = reservations_.usage_of(action.user);
  }
  if (!used) {
    co_return http_api::error_reply(
        unavailable(herd_.settings.hostname + " has not counted its containers yet"));
  }
  json answer = to_json(*used);
  answer["being_made"] = to_json(reservations_.being_made_for(action.user));
  co_return ActionReply(200, dump_json(answer));
}

void QuotaArbiter::release(const NodeId& arbiter, const std::string& user,
                           const std::string& token) {
  ReleasedGrant grant;
  grant.user = user;
  grant.token = token;
  const std::string notice = encode_released_grant(grant);
  if (arbiter == herd_.self()) {
    const auto done = released(notice);
    if (!done) herd_.log->error("a grant was not released error={}", done.error().message);
    return;
  }
  herd_.bus.notify(arbiter, std::string(topic_quota_released), notice);
}

Result<void> QuotaArbiter::released(const std::string& notice) {
  const auto released = decode_released_grant(notice);
  if (!released) return released.error();
  const auto claims = claims_.find(released->user);
  if (claims == claims_.end()) return {};
  claims->second.erase(released->token);
  if (claims->second.empty()) claims_.erase(claims);
  return {};
}

}  // namespace dockherd::agent
