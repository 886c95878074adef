#include "agent/controllers/traffic/address_hook.hpp"

#include "agent/controllers/outside_program.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/traffic/hook_turn.hpp"
#include "agent/state/notice_codec.hpp"
#include "base/split.hpp"
#include "base/system_programs.hpp"
#include "base/text.hpp"
#include "compose/variables.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_addresses_published = "addresses-published";
constexpr const char* hook_operation = "address hook";
constexpr std::chrono::milliseconds hook_poll_interval{250};
/// An agent that has crashed is back by then. So are the other hosts when a split heals.
constexpr std::chrono::seconds hosts_return_within{3};
constexpr std::chrono::seconds hook_timeout{30}, hook_retry_delay{2}, hook_yield_time{30};
constexpr int failures_before_yielding = 2;
constexpr std::size_t hook_output_lines = 3, max_hook_output = 400;

std::string hook_failure_text(const ProgramOutcome& outcome) {
  if (outcome.has_timed_out)
    return "it did not exit within " + std::to_string(hook_timeout.count()) + " seconds";
  const auto lines = split_at(outcome.output, "\r\n");
  if (lines.empty()) return "it could not be started, or failed without any output";
  const auto first = lines.end() - std::min<std::ptrdiff_t>(std::ssize(lines), hook_output_lines);
  return shortened(join({first, lines.end()}, " "), max_hook_output);
}

}  // namespace

AddressHook::AddressHook(Herd& herd, const Store& store, const HostAvailability& availability,
                         const SettingsExchange& settings, ControlLoop& loop,
                         const trust::HerdKeys& keys)
    : herd_(herd),
      store_(store),
      availability_(availability),
      settings_(settings),
      loop_(loop),
      keys_(keys) {
  if (herd.settings.address_hook.empty()) return;
  loop.add(hook_operation, [this] { return reconcile(); });
  // The peer may have run the hook while the two were apart.
  herd.events.peer_joined.connect([this](const NodeId&) { is_due_ = true; });
  herd.events.host_forgotten.connect(
      [this](const std::string& host, bool&) { addresses_.forget(host); });
  herd.events.on_notice(topic_addresses_published, [this](const NodeId&, const std::string& body) {
    const auto addresses = strings_in(member_at(json_or_null(body), {"addresses"}));
    published_ = {addresses.begin(), addresses.end()};
    return Result<void>();
  });
}

std::string AddressHook::failure() const {
  const std::string& program = herd_.settings.address_hook;
  if (program.empty() || ::access(program.c_str(), X_OK) == 0) return failure_;
  return program + " does not exist, or the agent may not execute it";
}

void AddressHook::look_for_program() {
  const auto can_stand_in = [this](const auto& node) {
    return node.first != herd_.self() && node.second.has_address_hook;
  };
  const bool yields =
      herd_.clock.now() < yields_until_ && std::ranges::any_of(herd_.nodes.nodes(), can_stand_in);
  const bool offers = !yields && ::access(herd_.settings.address_hook.c_str(), X_OK) == 0;
  if (std::exchange(herd_.own_status().has_address_hook, offers) != offers)
    herd_.bus.notify_all(std::string(topic_status), encode_status(herd_.own_status()));
}

void AddressHook::retry_if_secret_changed() {
  const Store::Version record = store_.find(secrets_prefix + address_hook_secret);
  const json secret = record ? record->body : json();
  if (std::exchange(secret_, secret) == secret) return;
  attempted_.clear();
  yields_until_ = {};
}

Duration AddressHook::reconcile() {
  const TimePoint now = herd_.clock.now();
  // An agent that has said goodbye is probably being upgraded, while its proxy serves.
  const auto patience = [this](const std::string& host) -> Duration {
    return availability_.has_said_goodbye(host) ? herd_.settings.lost_task_after
                                                : hosts_return_within;
  };
  addresses_.update(herd_.nodes, settings_.listed_hosts(), patience, now);
  if (!has_hook_turn(herd_.own_status(), herd_.nodes, availability_.unreached_hosts(),
                     store_.has_met_a_peer())) {
    last_without_turn_ = now;
    is_due_ = true;
    // Another host has succeeded since.
    if (herd_.own_status().has_address_hook && !published_.empty()) failure_.clear();
  }
  retry_if_secret_changed();
  look_for_program();
  const Addresses wanted = addresses_.list();
  if (now - last_without_turn_ < hosts_return_within || !addresses_.is_complete() || wanted.empty())
    return hook_poll_interval;
  if (wanted != attempted_) {
    loop_.reset_backoff(hook_operation);
    is_due_ = true;
  }
  if ((is_due_ || wanted != published_) && loop_.is_free(hook_operation)) {
    attempted_ = wanted;
    is_due_ = false;
    loop_.begin(hook_operation, publish(wanted), hook_retry_delay);
  }
  return hook_poll_interval;
}

Result<std::map<std::string, std::string>> AddressHook::variables() const {
  const std::string name = std::string("the secret ") + address_hook_secret;
  const auto secret = store_.read<StoredFile>(secrets_prefix + address_hook_secret);
  if (!secret) return secret.error();
  if (secret->id.empty()) return std::map<std::string, std::string>();
  if (!herd_.is_admins(secret->owner))
    return Error(errc::declined, name + " does not belong to an admin");
  const auto text = trust::unseal(secret->sealed, keys_);
  if (!text) return text.error();
  compose::Variables variables;
  std::set<std::string> unset;
  // The reader's message may quote the secret.
  if (!compose::read_env_file(*text, {}, variables, unset) || !unset.empty())
    return Error(errc::bad_request,
                 name + " must have lines of NAME=VALUE, with single quotes around a value with $");
  return std::map<std::string, std::string>(variables.begin(), variables.end());
}

asio::awaitable<Result<void>> AddressHook::run_program(Addresses addresses) {
  const auto environment = variables();
  if (!environment) co_return environment.error();
  const auto folder = create_private_folder("dockherd-hook");
  if (!folder) co_return folder.error();
  const RemovedFolder removed(*folder);
  OutsideProgram hook{{}, *environment, *folder, hook_timeout};
  hook.words.push_back(herd_.settings.address_hook);
  hook.words.insert(hook.words.end(), addresses.begin(), addresses.end());
  const ProgramOutcome outcome = co_await run_outside_program(herd_.clock, std::move(hook));
  if (outcome.has_succeeded) co_return Result<void>();
  std::string why = hook_failure_text(outcome);
  if (secret_.is_null()) why += std::string(" (there is no secret ") + address_hook_secret + ")";
  co_return Error(outcome.has_timed_out ? errc::timeout : errc::declined, std::move(why));
}

asio::awaitable<Result<void>> AddressHook::publish(Addresses addresses) {
  auto done = co_await run_program(addresses);
  if (!done) {
    if (++failures_ >= failures_before_yielding || done.error().code == errc::timeout)
      yields_until_ = herd_.clock.now() + hook_yield_time;
    published_.clear();  // It may have done a part of its work.
    if (std::exchange(failure_, done.error().message) != done.error().message)
      herd_.log->warn("the address hook has failed error={}", loggable(failure_, max_hook_output));
    co_return done;
  }
  failure_.clear();
  failures_ = 0;
  published_ = std::move(addresses);
  herd_.log->info("the address hook has run addresses={}", dump_json(published_));
  herd_.bus.notify_all(topic_addresses_published, dump_json(json{{"addresses", published_}}));
  co_return done;
}

/// The last host stays in the list, and so does an address that another host has too.
bool AddressHook::is_withdrawal_pending() const {
  const Addresses wanted = addresses_.list();
  const auto is_stale = [&](const std::string& address) {
    return !wanted.contains(address) && (published_.empty() || published_.contains(address));
  };
  return !wanted.empty() && std::ranges::any_of(public_addresses_of(herd_.own_status()), is_stale);
}

asio::awaitable<void> AddressHook::wait_until_withdrawn() {
  if (herd_.settings.address_hook.empty()) co_return;
  const TimePoint deadline = herd_.clock.now() + max_withdrawal_time;
  while (herd_.clock.now() < deadline) {
    co_await herd_.clock.sleep_for(hook_poll_interval);
    reconcile();
    if (herd_.own_status().availability == Availability::unavailable && !is_withdrawal_pending())
      co_return;
  }
  herd_.log->warn("the address hook has not withdrawn this host's addresses in time");
}

}  // namespace dockherd::agent
