// `dockherd wait`: until containers run, are healthy or have ended.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/containers/selection.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/projects/service_target.hpp"

namespace dockherd::cli {

namespace {

using std::chrono::steady_clock;

constexpr std::chrono::milliseconds look_pause{500};
constexpr std::chrono::milliseconds look_turn{100};
/// Each request may take this long, however little time is left.
constexpr std::chrono::seconds shortest_look{1};
/// How long a host may be away. It is away for a moment while its agent restarts.
constexpr std::chrono::seconds host_returns_within{30};
/// After that, it takes a moment until all agents know its containers again.
constexpr std::chrono::seconds known_again_within{3};
/// A container that is restarted is "exited" for a moment. One that stays so for longer has ended.
constexpr std::chrono::seconds starts_again_within{2};
/// Thirty years. A clock cannot hold much more.
constexpr double longest_wait_seconds = 1e9;
constexpr std::size_t most_ends_awaited = 64;
constexpr std::size_t most_named = 5;

/// One container that is waited for.
struct Awaited {
  std::string id;     ///< Id or name, for requests.
  std::string shown;  ///< Its name in messages.
  std::string state;  ///< At the last inspection; empty before the first.
  std::optional<int> exit_code;
  /// Docker's own wait. It also knows the exit code of a container that is removed or restarted at
  /// once.
  std::unique_ptr<HerdTransfer> end;
  steady_clock::time_point host_answered = steady_clock::now();
  steady_clock::time_point known = host_answered;
  steady_clock::time_point alive = host_answered;
};

Awaited awaited(const std::string& id, const std::string& shown) {
  Awaited container;
  container.id = id;
  container.shown = shown;
  return container;
}

/// The exit code that Docker's wait has returned. Nothing while it waits, or when it broke;
/// await_ends() then begins another.
std::optional<int> take_end(Awaited& container) {
  if (!container.end || !container.end->ended()) return std::nullopt;
  const auto reply = container.end->take();
  container.end.reset();
  if (!reply || reply->status >= 400) return std::nullopt;
  const auto body = parse_json(reply->body);
  if (!body || !member(*body, "Error").is_null()) return std::nullopt;
  const json& code = member(*body, "StatusCode");
  return code.is_number() ? std::optional(code.get<int>()) : std::nullopt;
}

class WaitCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  Result<json> ask_in_time(HerdClient& herd, const json& question) const;
  Result<void> choose(HerdClient& herd);
  Result<void> look(HerdClient& herd);
  void await_ends(HerdClient& herd);
  Result<bool> has_come(Awaited& container, const json& item) const;
  Result<bool> is_gone(Awaited& container, const json& item) const;
  void tell_end(const Awaited& container);
  int time_over() const;

  SelectionFlags selection_;
  std::string until_ = "running";
  double timeout_seconds_ = 0;

  std::optional<steady_clock::time_point> ends_at_;
  std::vector<Awaited> waiting_;
  steady_clock::time_point herd_answered_;
  bool several_ = false;
  int code_ = exit_code::done;
};

void WaitCommand::declare_own(CLI::App& app) {
  app.add_option("--for", until_, "state to wait for: running, healthy or exited")
      ->type_name("GOAL")
      ->check(CLI::IsMember({"running", "healthy", "exited"}).description(""))
      ->capture_default_str();
  app.add_option("--timeout", timeout_seconds_, "give up after this time, with exit code 124")
      ->type_name("SECONDS")
      ->transform(in_seconds);
  add_selection_options(app, selection_);
}

/// As HerdClient::action(), but fails with errc::timeout when the time is over.
Result<json> WaitCommand::ask_in_time(HerdClient& herd, const json& question) const {
  const auto limit = std::max(ends_at_.value_or(steady_clock::time_point::max()),
                              steady_clock::now() + shortest_look);
  const auto transfer = herd.begin(request_of(question));
  while (!transfer->ended()) {
    if (steady_clock::now() >= limit) return Error(errc::timeout, "no answer in time");
    herd.turn(look_turn);
  }
  const auto reply = transfer->take();
  if (!reply) return reply.error();
  return answer_of(*reply);
}

Result<void> WaitCommand::choose(HerdClient& herd) {
  selection_.references = with_services_resolved(herd, selection_.references);
  const auto selection = selection_of(selection_);
  if (!selection) return selection.error();
  for (const std::string& name : selection_.references) waiting_.push_back(awaited(name, name));
  if (!selection_.selects()) return {};
  json request = *selection;
  request["action"] = "inspect-container";
  request["dry_run"] = true;
  const auto answer = ask_in_time(herd, request);
  if (!answer) return answer.error();
  for (const json& container : list_member(*answer, "selected")) {
    waiting_.push_back(awaited(text_member(container, "id"), text_member(container, "name")));
  }
  return {};
}

/// For a container that cannot be inspected: whether it is gone for good. Fails when that is not
/// what the user waits for, and when its host stays away.
Result<bool> WaitCommand::is_gone(Awaited& container, const json& item) const {
  const auto now = steady_clock::now();
  const double status = number_member(item, "statusCode");
  const bool host_is_away = status == 502 || status == 503 || status == 504;
  if (host_is_away) container.known = now;
  const bool may_return = host_is_away ? now - container.host_answered < host_returns_within
                                       : now - container.known < known_again_within;
  const bool was_there = !container.state.empty();
  if (was_there && may_return) return false;
  if (was_there && status == 404 && until_ == "exited") return true;
  return Error(errc::not_found, container.shown + ": " + text_member(item, "error"));
}

/// Whether the container has reached the goal, by its inspection.
Result<bool> WaitCommand::has_come(Awaited& container, const json& item) const {
  container.exit_code = take_end(container);
  if (container.exit_code) return true;
  if (number_member(item, "statusCode") >= 400) return is_gone(container, item);
  const json& body = member(member(item, "Response"), "Body");
  const json& state = member(body, "State");
  container.id = text_member(body, "Id");
  container.state = text_member(state, "Status");
  container.host_answered = container.known = steady_clock::now();
  const bool has_exited = container.state == "exited" || container.state == "dead";
  const auto exit_code = static_cast<int>(number_member(state, "ExitCode"));
  if (until_ == "exited") {
    if (has_exited) container.exit_code = exit_code;
    return has_exited;
  }
  if (!has_exited) container.alive = container.known;
  if (container.known - container.alive > starts_again_within) {
    return Error(errc::not_found, container.shown + " has exited (" + std::to_string(exit_code) +
                                      "); \"--for exited\" waits for that");
  }
  if (until_ == "running") return container.state == until_;
  const json& health = member(state, "Health");
  if (health.is_null() && container.state == "running") {
    return Error(errc::not_found, container.shown + " has no health check");
  }
  if (!health.is_null()) container.state += ", " + text_member(health, "Status");
  return text_member(health, "Status") == "healthy";
}

void WaitCommand::tell_end(const Awaited& container) {
  if (container.exit_code) {
    const std::string code = std::to_string(*container.exit_code);
    print((several_ ? container.shown + " " : "") + code + "\n");
  } else {
    code_ =
        complain(container.shown + " was removed, and its exit code is unknown", exit_code::failed);
  }
}

/// Inspects all containers, and keeps those that have not reached the goal in `waiting_`.
Result<void> WaitCommand::look(HerdClient& herd) {
  json request{{"action", "inspect-container"}, {"ids", json::array()}};
  for (const Awaited& container : waiting_) request["ids"].push_back(container.id);
  const auto answer = ask_in_time(herd, request);
  const auto now = steady_clock::now();
  if (!answer) {
    const int status = answer.error().docker_status;
    const bool may_return = status == 0 || status >= 500;
    if (may_return && now - herd_answered_ < host_returns_within) return {};
    return answer.error();
  }
  herd_answered_ = now;
  const json& items = list_member(*answer, "containers");
  std::vector<Awaited> left;
  for (std::size_t i = 0; i < waiting_.size() && i < items.size(); ++i) {
    const auto come = has_come(waiting_[i], items[i]);
    if (!come) return come.error();
    if (!*come) {
      left.push_back(std::move(waiting_[i]));
    } else if (until_ == "exited") {
      tell_end(waiting_[i]);
    }
  }
  waiting_ = std::move(left);
  return {};
}

/// Docker's "not-running" is also true for a container that has never been started, so that one
/// needs "next-exit".
void WaitCommand::await_ends(HerdClient& herd) {
  for (std::size_t i = 0; i < waiting_.size() && i < most_ends_awaited; ++i) {
    Awaited& container = waiting_[i];
    if (container.end || container.state.empty()) continue;
    HerdRequest request;
    request.method = "POST";
    request.target = "/containers/" + container.id + "/wait?condition=" +
                     (container.state == "created" ? "next-exit" : "not-running");
    request.repeatable = true;
    container.end = herd.begin(std::move(request));
  }
}

int WaitCommand::time_over() const {
  std::string named;
  for (std::size_t i = 0; i < waiting_.size() && i < most_named; ++i) {
    const std::string& state = waiting_[i].state;
    named += (i == 0 ? "" : ", ") + waiting_[i].shown +
             (state.empty() ? " does not answer" : " is " + state);
  }
  if (waiting_.size() > most_named) {
    named += " and " + std::to_string(waiting_.size() - most_named) + " others";
  }
  return complain("not " + until_ + " in time: " + named, exit_code::time_is_over);
}

int WaitCommand::ask(HerdClient& herd) {
  if (timeout_seconds_ < 0) return complain("--timeout must not be negative", exit_code::usage);
  if (timeout_seconds_ > 0) {
    ends_at_ = steady_clock::now() +
               std::chrono::duration_cast<steady_clock::duration>(
                   std::chrono::duration<double>(std::min(timeout_seconds_, longest_wait_seconds)));
  }
  if (const auto chosen = choose(herd); !chosen) return complain(chosen.error());
  several_ = waiting_.size() > 1;
  while (!waiting_.empty()) {
    const auto looked = look(herd);
    const bool is_over = ends_at_ && steady_clock::now() >= *ends_at_;
    if (!looked && !(is_over && looked.error().code == errc::timeout)) {
      return complain(looked.error());
    }
    if (waiting_.empty()) break;
    if (is_over) return time_over();
    if (until_ == "exited") await_ends(herd);
    herd.pause(look_pause);
  }
  return code_;
}

}  // namespace

std::unique_ptr<Command> make_wait_command() {
  return std::make_unique<WaitCommand>();
}

}  // namespace dockherd::cli
