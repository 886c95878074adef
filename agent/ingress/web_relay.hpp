// The HAProxy that serves HTTP routes. It is changed by commands while it runs, and replaced only
// for what commands cannot do.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/ingress/haproxy_process.hpp"
#include "agent/ingress/web_certificates.hpp"
#include "agent/ingress/web_config.hpp"
#include "agent/ingress/web_statistics.hpp"

namespace dockherd::agent {

/// What the running process has been told.
struct WebState {
  std::string frontends;  ///< Empty: not known, so it needs a new process.
  std::size_t backends = 0;
  WebTables tables;
  CertificateHashes certificates;
};

class WebRelay {
 public:
  /// `certificates`: the folder `httpCertificates`.
  WebRelay(Clock& clock, HaproxySettings settings, const std::filesystem::path& certificates,
           Logger log);

  asio::awaitable<Result<void>> serve(IngressPlan plan);
  void add_certificate(const std::string& name, const std::string& pem) {
    certificates_.add(name, pem);
  }
  asio::awaitable<RouteCounts> count_requests();

  bool runs() { return process_.runs(); }
  bool has_certificates() const { return !state_.certificates.empty(); }

  const WebState& state() const { return state_; }
  std::vector<pid_t> processes() const { return process_.processes(); }
  void resume(WebState state, const std::vector<pid_t>& processes);

 private:
  void keep_names(IngressPlan& plan);
  WebTables tables_for(const IngressPlan& plan, std::map<std::string, std::size_t> numbers) const;
  asio::awaitable<Result<void>> change(const IngressPlan& plan);
  asio::awaitable<Result<void>> change_certificates();
  asio::awaitable<Result<void>> load_certificate(std::string file, bool is_new);
  asio::awaitable<Result<void>> expect(std::string command, std::string in_answer);
  asio::awaitable<Result<void>> replace_process(const IngressPlan& plan, std::string frontends);
  asio::awaitable<void> delete_unused_servers();

  Clock& clock_;
  HaproxySettings settings_;
  Logger log_;
  WebCertificates certificates_;
  HaproxyProcess process_;
  WebState state_;
  std::optional<IngressPlan> served_;
  std::map<std::string, TimePoint> names_seen_;
  std::map<std::string, std::vector<std::string>> logins_;
  std::map<std::string, std::string> pages_;
  TimePoint next_deletion_{};
};

}  // namespace dockherd::agent
