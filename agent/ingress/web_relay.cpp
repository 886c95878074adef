#include "agent/ingress/web_relay.hpp"

#include <cerrno>
#include <cstring>

#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"
#include "trust/base64.hpp"

namespace dockherd::agent {

namespace {

/// For so long an HTTP route is known after its last container, which may be replaced just now.
constexpr std::chrono::minutes name_stays{5};
constexpr std::size_t least_spare_routes = 128;
/// So that a change of routes does not wait for long while many certificates arrive.
constexpr std::size_t most_certificates_at_once = 100;

}  // namespace

WebRelay::WebRelay(Clock& clock, HaproxySettings settings,
                   const std::filesystem::path& certificates, Logger log)
    : clock_(clock),
      settings_(std::move(settings)),
      log_(std::move(log)),
      certificates_(clock, settings_.directory + "/certificates", certificates, log_),
      process_(clock, settings_.directory, "web") {}

void WebRelay::resume(WebState state, const std::vector<pid_t>& processes) {
  state_ = std::move(state);
  process_.adopt(processes);
  for (const auto& [route, number] : state_.tables.numbers) {
    if (state_.tables.maps[routes_map].contains(route)) names_seen_[route] = clock_.now();
  }
}

void WebRelay::keep_names(IngressPlan& plan) {
  const TimePoint now = clock_.now();
  for (const auto& [name, targets] : plan.web) names_seen_.insert_or_assign(name, now);
  for (const std::string& name : plan.expected) names_seen_.try_emplace(name, now);
  std::erase_if(names_seen_, [now](const auto& seen) { return now - seen.second > name_stays; });
  if (plan.may_lack_records) {
    plan.logins.merge(logins_);
    plan.maintenance.merge(pages_);
  }
  if (!plan.is_available.has_value())
    plan.is_available = process_.runs() && state_.tables.maps[options_map].contains(available_key);
  logins_ = plan.logins;
  pages_ = plan.maintenance;
  for (const auto& [name, seen] : names_seen_) plan.web.try_emplace(name);
  for (const auto& [name, page] : plan.maintenance) plan.web.try_emplace(name);
}

WebTables WebRelay::tables_for(const IngressPlan& plan,
                               std::map<std::string, std::size_t> numbers) const {
  return web_tables(plan, std::move(numbers),
                    [this](const std::string& name) { return certificates_.has_own_for(name); });
}

asio::awaitable<Result<void>> WebRelay::serve(IngressPlan plan) {
  keep_names(plan);
  if (plan.web.empty() && plan.challenges.empty()) {
    process_.end();
    co_return Result<void>();
  }
  const bool was_hung = co_await process_.end_if_hung();
  if (was_hung) log_->warn("restarting the haproxy for HTTP routes, as it does not answer");
  if (certificates_.refresh()) served_.reset();
  std::string frontends = web_frontends(
      settings_,
      {!certificates_.wanted().empty(), plan.trusted_proxies, plan.has_access_log, page_ids(plan)});
  Result<void> done;
  const bool can_change = process_.runs() && frontends == state_.frontends;
  if (can_change) done = co_await change(plan);
  if (!done) log_->info("haproxy is replaced reason={}", loggable(done.error().message, 256));
  if (!can_change || !done) done = co_await replace_process(plan, std::move(frontends));
  if (done) served_ = std::move(plan);
  if (done && clock_.now() >= next_deletion_) co_await delete_unused_servers();
  co_return done;
}

/// Certificates come first, as a route that has one is redirected to HTTPS.
asio::awaitable<Result<void>> WebRelay::change(const IngressPlan& plan) {
  if (auto changed = co_await change_certificates(); !changed) co_return changed;
  if (served_ == plan) co_return Result<void>();
  WebTables tables = tables_for(plan, state_.tables.numbers);
  if (tables.numbers.size() > state_.backends)
    co_return Error(errc::too_large, "it has no room for more routes");
  const auto told =
      co_await process_.tell(web_commands(settings_.directory, state_.tables, tables));
  if (!told) co_return told.error();
  if (!were_carried_out(*told)) co_return Error(errc::declined, *told);
  state_.tables = std::move(tables);
  co_return Result<void>();
}

asio::awaitable<Result<void>> WebRelay::expect(std::string command, std::string in_answer) {
  const auto told = co_await process_.ask(std::move(command));
  if (!told) co_return told.error();
  if (told->find(in_answer) == told->npos) co_return Error(errc::declined, *told);
  co_return Result<void>();
}

asio::awaitable<Result<void>> WebRelay::load_certificate(std::string file, bool is_new) {
  const auto pem = read_text_file(file, limits::json_bytes);
  if (!pem) co_return pem.error();
  const std::string list = settings_.directory + "/" + certificate_list;
  Result<void> done;
  if (is_new) done = co_await expect("new ssl cert " + file, "New empty");
  if (done) done = co_await expect("set ssl cert " + file + " <<\n" + *pem, "Transaction");
  if (done) done = co_await expect("commit ssl cert " + file, "Success");
  if (done && is_new) done = co_await expect("add ssl crt-list " + list + " " + file, "Success");
  co_return done;
}

asio::awaitable<Result<void>> WebRelay::change_certificates() {
  if (state_.certificates == certificates_.wanted()) co_return Result<void>();
  const CertificateHashes wanted = certificates_.wanted(), before = state_.certificates;
  std::size_t loaded = 0;
  for (const auto& [file, hash] : wanted) {
    const auto known = before.find(file);
    if (known != before.end() && known->second == hash) continue;
    if (++loaded > most_certificates_at_once) co_return Result<void>();
    if (auto done = co_await load_certificate(file, known == before.end()); !done) co_return done;
    state_.certificates[file] = hash;
  }
  for (const auto& [file, hash] : before) {
    if (wanted.contains(file)) continue;
    const std::string list = settings_.directory + "/" + certificate_list;
    std::string command = join({"del ssl crt-list", list, file}, " ");
    Result<void> done = co_await expect(std::move(command), "deleted");
    if (done) done = co_await expect("del ssl cert " + file, "deleted");
    if (!done) co_return done;
    state_.certificates.erase(file);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> WebRelay::replace_process(const IngressPlan& plan,
                                                        std::string frontends) {
  const std::size_t routes = plan.web.size();
  WebState next{std::move(frontends), routes + std::max(least_spare_routes, routes / 4),
                tables_for(plan, {}), certificates_.wanted()};
  std::map<std::string, std::string> files;
  for (const auto& [file, map] : next.tables.maps) files[file] = map_text(map);
  for (const auto& [file, hash] : next.certificates) files[certificate_list] += file + "\n";
  const std::set<std::string> pages = page_ids(plan);
  for (const auto& [route, page] : plan.maintenance)
    files[page_file(pages, page_id(page))] = trust::from_base64(page).value_or("");
  for (const auto& [file, text] : files) {
    if (!trust::replace_file(settings_.directory + "/" + file, text))
      co_return Error(errc::internal, settings_.directory + ": " + std::strerror(errno));
  }
  state_.frontends.clear();
  auto started = co_await process_.start(next.frontends + web_backends(next.tables, next.backends));
  if (started) state_ = std::move(next);
  co_return started;
}

/// HAProxy refuses for one that still has connections; it is tried again the next time.
asio::awaitable<void> WebRelay::delete_unused_servers() {
  next_deletion_ = clock_.now() + settings_.server_stays / 4;
  const auto servers = co_await process_.ask(show_servers);
  if (!servers) co_return;
  std::vector<std::string> commands = unused_servers(*servers, settings_.server_stays.count());
  for (std::string& command : commands) command.insert(0, "del server ");
  co_await process_.tell(std::move(commands));
}

asio::awaitable<RouteCounts> WebRelay::count_requests() {
  if (!process_.runs()) co_return RouteCounts();
  const auto backends = co_await process_.ask(show_backends);
  if (!backends) co_return RouteCounts();
  RouteCounts counts = read_route_counts(*backends, state_.tables.numbers);
  std::erase_if(counts, [this](const auto& each) { return !names_seen_.contains(each.first); });
  co_return counts;
}

}  // namespace dockherd::agent
