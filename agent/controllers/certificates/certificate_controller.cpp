#include "agent/controllers/certificates/certificate_controller.hpp"

#include "agent/controllers/certificates/account_keys.hpp"
#include "agent/store/agent_steps.hpp"
#include "agent/store/split_guard.hpp"
#include "base/counted.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/text.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_orders_at_once = 4;
constexpr std::chrono::seconds orders_look{1}, ingresses_ready_within{5}, write_tried_after{2};
constexpr std::chrono::milliseconds ingresses_look{100};
/// A certificate that is not stored is lost, and authorities give few for one name.
constexpr std::chrono::hours outcome_written_within{1};

/// An edit of the body as a struct. One that is not there yet is an empty one.
template <typename Body>
RecordEdit edit_as(std::function<Result<void>(Body&)> edit) {
  return [edit = std::move(edit)](json& stored) -> Result<void> {
    auto body = stored.is_null() ? Body() : struct_from<Body>(stored, "a certificate's record");
    if (!body) return body.error();
    if (auto edited = edit(*body); !edited) return edited;
    stored.update(json(*body));
    return {};
  };
}

}  // namespace

CertificateController::CertificateController(Herd& herd, Store& store, ControlLoop& loop,
                                             SwarmHosts& hosts, CertificateBook& book, Lego& lego,
                                             Webhook& webhook, const trust::HerdKeys& keys)
    : herd_(herd),
      store_(store),
      loop_(loop),
      hosts_(hosts),
      book_(book),
      lego_(lego),
      webhook_(webhook),
      keys_(keys) {
  loop.add("certificates", [this] { return reconcile(); }).woken_by(book.changed);
}

OrderFacts CertificateController::facts_for(const Certificate& certificate,
                                            Challenge challenge) const {
  const config::AcmeOptions& acme = herd_.settings.acme;
  json method{
      acme.email,        acme.directory,  acme.authority.string(),     acme.dns_provider,
      acme.dns_resolver, acme.checks_dns, challenge == Challenge::dns, book_.account().version};
  // Without an image, the hash is the same as that of older agents.
  if (!acme.lego_image.empty()) method.push_back(acme.lego_image);
  // This agent's own attempt is over by the time that its key in the loop is free again.
  const auto agent = NodeId::from_hex(certificate.agent);
  return {wall_seconds(herd_), acme.directory, hex_of(fnv1a(fnv1a_start, dump_json(method))),
          agent && *agent != herd_.self() && herd_.nodes.find(*agent) != nullptr};
}

std::optional<Duration> CertificateController::reconcile() {
  const auto& wanted = book_.plan().wanted;
  if (wanted.empty() && book_.all().empty()) return std::nullopt;
  if (!hosts_.leads()) return orders_look;
  const std::int64_t now = wall_seconds(herd_);
  for (const auto& [key, entry] : book_.all()) {
    if (wanted.contains(entry.certificate.name) || !can_be_dropped(entry.certificate, now))
      continue;
    const RecordEdit drop = [now](json& body) {
      const auto certificate = struct_from<Certificate>(body, "");
      if (certificate && can_be_dropped(*certificate, now)) body = json();
      return Result<void>();
    };
    loop_.begin(key, store_.try_change(key, drop, false));
  }
  begin_orders();
  return orders_look;
}

/// Renewals come first, so that many new names that fail do not use up the account's orders.
void CertificateController::begin_orders() {
  std::vector<std::tuple<bool, std::int64_t, std::string, Challenge>> due;
  for (const auto& [name, challenge] : book_.plan().wanted) {
    const Certificate& certificate = book_.find(name);
    if (!certificate.is_asked_for &&
        !needs_renewal(certificate, herd_.settings.acme.directory, wall_seconds(herd_)))
      continue;
    if (loop_.is_free("order/" + name) && is_due(certificate, facts_for(certificate, challenge)))
      due.emplace_back(certificate.sealed.is_null(), certificate.attempts, name, challenge);
  }
  std::ranges::sort(due);
  AcmeAccount account = book_.account();
  std::size_t orders = orders_;
  for (const auto& [is_new, attempts, name, challenge] : due) {
    if (orders++ >= most_orders_at_once || !take_order(account, wall_seconds(herd_))) break;
    loop_.begin("order/" + name, order(name, challenge), write_tried_after);
  }
}

asio::awaitable<Result<void>> CertificateController::write_account(json variables) {
  if (auto may = may_create_record(herd_, store_, account_key); !may) co_return may;
  const auto key = create_account_key();
  if (!key) co_return key.error();
  const RecordEdit edit = edit_as<AcmeAccount>([&](AcmeAccount& account) -> Result<void> {
    const auto opened = trust::unseal(account.sealed, keys_);
    json secrets = json_or_null(opened ? *opened : "");
    if (opened && variables.is_null()) return {};
    if (!opened && !account.sealed.is_null() && variables.is_null()) return opened.error();
    if (!opened) {
      secrets["key"] = key->pem;
      account.thumbprint = key->thumbprint;
    }
    secrets["variables"] = variables;
    account.version += variables.is_null() ? 0 : 1;
    account.sealed = trust::seal(dump_json(secrets), keys_);
    return {};
  });
  co_return co_await change_or_create(herd_, store_, account_key, edit);
}

asio::awaitable<Result<void>> CertificateController::ask_for(std::string name) {
  const RecordEdit edit = edit_as<Certificate>([&name](Certificate& certificate) {
    certificate.name = name;
    certificate.is_asked_for = true;
    certificate.next_attempt = 0;
    return Result<void>();
  });
  const std::string key = certificate_key(name);
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may;
  co_return co_await change_or_create(herd_, store_, key, edit);
}

/// A validation that fails counts against a limit. Hosts that do not answer are not waited for.
asio::awaitable<void> CertificateController::wait_for_ingresses(std::string name) {
  const json body{{"name", name}};
  const auto is_not_ready = [](const auto& host) { return host.second && *host.second == false; };
  for (const TimePoint deadline = herd_.clock.now() + ingresses_ready_within;
       herd_.clock.now() < deadline;) {
    const StepAnswers answers = co_await ask_hosts(herd_, working_hosts(herd_), challenge_step,
                                                   body, herd_.settings.task_timeout);
    if (std::ranges::none_of(answers, is_not_ready)) co_return;
    co_await herd_.clock.sleep_for(ingresses_look);
  }
}

/// Returns the id of the attempt. Fails with `declined` when the record says that none is due.
asio::awaitable<Result<std::string>> CertificateController::claim(std::string name,
                                                                  Challenge challenge) {
  const std::string key = certificate_key(name), id = hex_of(herd_.random());
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may.error();
  const RecordEdit count = edit_as<AcmeAccount>([this](AcmeAccount& account) -> Result<void> {
    if (take_order(account, wall_seconds(herd_))) return {};
    return Error(errc::busy, "the account has ordered too many certificates recently");
  });
  if (auto counted = co_await store_.change(account_key, count); !counted)
    co_return counted.error();
  const RecordEdit begin = edit_as<Certificate>([&](Certificate& certificate) -> Result<void> {
    if (certificate.order == id) return {};
    const OrderFacts facts = facts_for(certificate, challenge);
    if (!is_due(certificate, facts)) return Error(errc::declined, "no order is due");
    certificate.name = name;
    begin_order(certificate, facts, id, herd_.self().hex());
    return {};
  });
  if (auto begun = co_await change_or_create(herd_, store_, key, begin); !begun)
    co_return begun.error();
  co_return id;
}

asio::awaitable<Result<std::string>> CertificateController::fetch(std::string name,
                                                                  Challenge challenge) {
  const auto opened = trust::unseal(book_.account().sealed, keys_);
  if (!opened) co_return Error(errc::not_sent, "the account: " + opened.error().message);
  const json secrets = json_or_null(*opened);
  LegoOrder order{std::move(name), challenge, herd_.settings.acme, find_text(secrets, "key"),
                  labels_in(member_at(secrets, {"variables"}))};
  co_return co_await lego_.order(std::move(order));
}

asio::awaitable<Result<void>> CertificateController::write_outcome(std::string name, std::string id,
                                                                   Result<std::string> pem) {
  const auto bundle = pem ? trust::CertificateBundle::read(*pem) : pem.error();
  const std::string error = bundle ? "" : herd_.settings.hostname + ": " + bundle.error().message;
  const std::string sentence = "no certificate for " + name + ": " + error;
  bool is_news = false;
  const RecordEdit edit = edit_as<Certificate>([&](Certificate& certificate) {
    const std::int64_t now = wall_seconds(herd_);
    certificate.name = name;
    if (bundle && (certificate.order == id || bundle->facts().not_after > certificate.not_after)) {
      complete_order(certificate, trust::seal(*pem, keys_), bundle->facts().not_before,
                     bundle->facts().not_after, {now, herd_.settings.acme.directory, ""});
    } else if (certificate.order == id) {
      const bool has_asked = bundle.error().code != errc::not_sent;
      is_news = has_asked || certificate.error != error;
      fail_order(certificate, error, has_asked, now);
    }
    return Result<void>();
  });
  if (bundle) herd_.log->info("a certificate is issued name={}", name);
  if (!bundle)
    herd_.log->warn("a certificate is not issued name={} error={}", name, loggable(error, 700));
  for (const TimePoint deadline = herd_.clock.now() + outcome_written_within;;) {
    auto written = co_await store_.change(certificate_key(name), edit);
    if (written && is_news)
      webhook_.tell("certificate-failed", sentence,
                    {{"name", name}, {"expires", book_.find(name).not_after}});
    if (written || herd_.clock.now() > deadline) co_return written;
    co_await herd_.clock.sleep_for(write_tried_after);
  }
}

asio::awaitable<Result<void>> CertificateController::order(std::string name, Challenge challenge) {
  const Counted counted(orders_);
  if (book_.account().thumbprint.empty()) {
    if (auto written = co_await write_account(json()); !written) co_return written;
  }
  if (challenge == Challenge::http) co_await wait_for_ingresses(name);
  const auto id = co_await claim(name, challenge);
  if (!id) co_return id.error();
  herd_.log->info("a certificate is ordered name={}", name);
  auto pem = co_await fetch(name, challenge);
  co_return co_await write_outcome(std::move(name), *id, std::move(pem));
}

}  // namespace dockherd::agent
