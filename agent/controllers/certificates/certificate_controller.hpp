// Orders and renews the herd's certificates, on the leader.
//
// An attempt is written into the certificate's record before it is made. So there is one at a time
// in the herd, the smaller side of a split makes none, and the next leader knows when it may try
// again.
#pragma once

#include <string>

#include "agent/controllers/certificates/certificate_book.hpp"
#include "agent/controllers/certificates/lego.hpp"
#include "agent/controllers/services/swarm_hosts.hpp"
#include "agent/controllers/workloads/webhook.hpp"

namespace dockherd::agent {

/// The step by which the leader asks whether a host answers the challenge for {"name"}.
inline constexpr const char* challenge_step = "challenge";

class CertificateController {
 public:
  CertificateController(Herd& herd, Store& store, ControlLoop& loop, SwarmHosts& hosts,
                        CertificateBook& book, Lego& lego, Webhook& webhook,
                        const trust::HerdKeys& keys);

  /// Has a certificate ordered now, whatever its age and delay.
  asio::awaitable<Result<void>> ask_for(std::string name);
  /// Replaces lego's variables. Without any, it only sees that the account exists.
  asio::awaitable<Result<void>> write_account(json variables);

 private:
  std::optional<Duration> reconcile();
  void begin_orders();
  OrderFacts facts_for(const Certificate& certificate, Challenge challenge) const;
  asio::awaitable<Result<void>> order(std::string name, Challenge challenge);
  asio::awaitable<void> wait_for_ingresses(std::string name);
  asio::awaitable<Result<std::string>> claim(std::string name, Challenge challenge);
  asio::awaitable<Result<std::string>> fetch(std::string name, Challenge challenge);
  asio::awaitable<Result<void>> write_outcome(std::string name, std::string id,
                                              Result<std::string> pem);

  Herd& herd_;
  Store& store_;
  ControlLoop& loop_;
  SwarmHosts& hosts_;
  CertificateBook& book_;
  Lego& lego_;
  Webhook& webhook_;
  const trust::HerdKeys& keys_;
  std::size_t orders_ = 0;  // Under way on this agent.
};

}  // namespace dockherd::agent
