#include "agent/controllers/certificates/certificate_rules.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include "base/host_names.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t minute_seconds = 60, hour_seconds = 3'600, day_seconds = 86'400;
/// After the first attempt, the second, and so on. The first is short, for an agent that has died.
constexpr std::array<std::int64_t, 8> attempt_delays{10,
                                                     2 * minute_seconds,
                                                     15 * minute_seconds,
                                                     hour_seconds,
                                                     2 * hour_seconds,
                                                     4 * hour_seconds,
                                                     8 * hour_seconds,
                                                     day_seconds};
/// 250 orders at once, and then one in so many seconds.
constexpr std::int64_t orders_at_once = 250, seconds_for_an_order = 36;

std::int64_t delay_after(std::int64_t attempts) {
  return attempt_delays.at(
      static_cast<std::size_t>(std::clamp<std::int64_t>(attempts, 1, attempt_delays.size()) - 1));
}

/// The time in "retry after 2026-01-02 03:04:05 UTC", as a rate limit's error has it; else 0.
std::int64_t retry_time_in(const std::string& error) {
  constexpr std::string_view words = "retry after ";
  std::string text = lower_case(error);
  const std::size_t at = text.find(words);
  if (at == text.npos) return 0;
  text = text.substr(at + words.size(), 19);
  std::ranges::replace(text, 't', ' ');
  std::tm parts{};
  return ::strptime(text.c_str(), "%Y-%m-%d %H:%M:%S", &parts) == nullptr ? 0 : ::timegm(&parts);
}

/// Empty when an authority may give one for it.
std::string why_no_name_of_dns(const std::string& name, const config::AcmeOptions& acme) {
  constexpr std::string_view reserved[] = {"local", "internal", "test", "invalid", "example",
                                           "lan",   "home",     "corp", "arpa"};
  const std::string_view last = std::string_view(name).substr(name.rfind('.') + 1);
  const bool is_public_authority = acme.directory.contains("letsencrypt.org/");
  if (!is_host_pattern(name) || last == name || last == "localhost" || digits_of(last) >= 0 ||
      (is_public_authority && std::ranges::contains(reserved, last)))
    return "it is not a public DNS name";
  return "";
}

class CertificatePlanner {
 public:
  CertificatePlanner(const config::NodeOptions& settings, bool has_key)
      : settings_(settings), has_key_(has_key) {}

  /// `asked`: "http", "dns" or empty.
  void add(const std::string& host, const std::string& asked) {
    const bool has_dns = !settings_.acme.dns_provider.empty();
    const bool by_dns = is_wildcard(host) || asked == "dns";
    std::string why = why_no_name_of_dns(host, settings_.acme);
    if (by_dns && !has_dns) why = "it needs a DNS challenge: set acmeDns";
    if (!has_key_) why = "the herd has no key to encrypt it with";
    if (settings_.acme.email.empty()) why = "acmeEmail is not set";
    if (!why.empty()) return refuse(host, why);
    Challenge& challenge = plan_.wanted.try_emplace(host, Challenge::http).first->second;
    if (by_dns) challenge = Challenge::dns;
  }
  void refuse(const std::string& host, const std::string& why) { plan_.refused.emplace(host, why); }

  /// A name keeps its own certificate until the wildcard for it has been issued.
  CertificatePlan done(const KnownCertificates& known) {
    const auto wanted = plan_.wanted;
    std::erase_if(plan_.wanted, [&](const auto& each) {
      const std::string wildcard = wildcard_of(each.first);
      return wildcard != each.first && wanted.contains(wildcard) &&
             (known.is_issued(wildcard) || !known.is_issued(each.first));
    });
    std::erase_if(plan_.refused,
                  [&wanted](const auto& each) { return wanted.contains(each.first); });
    return std::move(plan_);
  }

 private:
  const config::NodeOptions& settings_;
  bool has_key_;
  CertificatePlan plan_;
};

}  // namespace

std::string CertificatePlan::name_for(const std::string& host) const {
  if (wanted.contains(host)) return host;
  return wanted.contains(wildcard_of(host)) && !refused.contains(host) ? wildcard_of(host) : "";
}

CertificatePlan plan_certificates(const IngressPlan& ingress, const config::NodeOptions& settings,
                                  const KnownCertificates& known) {
  CertificatePlanner planner(settings, known.has_key);
  const std::string workspaces = "*." + settings.workspace_domain;
  for (const auto& [route, targets] : ingress.web) {
    const std::string host = model::host_of_route(route);
    if (host.empty() || known.has_file(host)) continue;
    const auto options = ingress.options.find(route);
    std::string asked = options == ingress.options.end() ? "" : options->second.certificate;
    if (asked.empty() && ingress.private_names.contains(route) &&
        !settings.acme.dns_provider.empty())
      asked = "dns";
    if (asked == "none") {
      planner.refuse(host, "its label dockherd.http.certificate turns that off");
    } else if (wildcard_of(host) == workspaces && settings.workspace_domain != "localhost") {
      planner.add(workspaces, asked);  // One for each workspace would soon reach a rate limit.
    } else if (ingress.uncertified.contains(route)) {
      planner.refuse(host, "no admin has allowed its owner to use that domain");
    } else {
      planner.add(host, asked);
    }
  }
  if (!settings.api_name.host.empty()) planner.add(settings.api_name.host, "");
  return planner.done(known);
}

bool needs_renewal(const Certificate& certificate, const std::string& directory, std::int64_t now) {
  const std::int64_t life = certificate.not_after - certificate.not_before;
  return certificate.sealed.is_null() || certificate.directory != directory ||
         now >= certificate.not_after - life / 3;
}

bool is_due(const Certificate& certificate, const OrderFacts& facts) {
  if (!certificate.order.empty() && facts.is_under_way &&
      facts.now < certificate.began + longest_order_seconds)
    return false;
  if (!certificate.is_asked_for && !needs_renewal(certificate, facts.directory, facts.now))
    return false;
  // Other settings may be the cure, but a label that goes back and forth must not order each time.
  const bool may_hurry =
      certificate.method != facts.method && retry_time_in(certificate.error) < facts.now &&
      (certificate.attempts < 4 || facts.now >= certificate.began + 15 * minute_seconds);
  return facts.now >= certificate.next_attempt || may_hurry;
}

bool can_be_dropped(const Certificate& certificate, std::int64_t now) {
  return now > certificate.not_after && now > certificate.next_attempt + hour_seconds;
}

void begin_order(Certificate& certificate, const OrderFacts& facts, std::string order,
                 std::string agent) {
  certificate.order = std::move(order);
  certificate.agent = std::move(agent);
  certificate.began = facts.now;
  certificate.method = facts.method;
  certificate.next_attempt = facts.now + delay_after(++certificate.attempts);
}

void fail_order(Certificate& certificate, const std::string& error, bool has_asked,
                std::int64_t now) {
  certificate.order.clear();
  certificate.error = error;
  std::int64_t delay = delay_after(certificate.attempts);
  if (!has_asked) delay = std::min(delay, 2 * minute_seconds);
  // Failures that the authority has not seen must not delay later attempts by hours.
  if (!has_asked && certificate.attempts > 2) --certificate.attempts;
  // A certificate that is about to expire gets some more tries.
  if (certificate.not_after > now)
    delay = std::min(delay, std::max(hour_seconds, (certificate.not_after - now) / 4));
  certificate.next_attempt =
      std::max(now + delay, std::min(retry_time_in(error), now + 7 * day_seconds));
}

void complete_order(Certificate& certificate, json sealed, std::int64_t not_before,
                    std::int64_t not_after, const OrderFacts& facts) {
  certificate.sealed = std::move(sealed);
  certificate.directory = facts.directory;
  certificate.not_before = not_before;
  certificate.not_after = not_after;
  certificate.is_asked_for = false;
  if (needs_renewal(certificate, facts.directory, facts.now)) {
    certificate.attempts = attempt_delays.size();
    return fail_order(certificate,
                      "the new certificate is already due for renewal: check the clock", true,
                      facts.now);
  }
  certificate.order.clear();
  certificate.error.clear();
  certificate.attempts = certificate.next_attempt = 0;
}

bool take_order(AcmeAccount& account, std::int64_t now) {
  const std::int64_t paid_until = std::max(account.paid_until, now) + seconds_for_an_order;
  if (paid_until - now > orders_at_once * seconds_for_an_order) return false;
  account.paid_until = paid_until;
  return true;
}

}  // namespace dockherd::agent
