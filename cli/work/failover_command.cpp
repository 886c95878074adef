// `dockherd failover`: starts a volume's containers on its standby copy.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cmath>

#include "base/durations.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/start_watch.hpp"
#include "cli/work/volume_operation.hpp"
#include "cli/work/work_commands.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {
namespace {

/// A takeover that has a problem for so long needs the user.
constexpr std::chrono::seconds takeover_patience{45};

std::string seconds_in_words(double seconds) {
  return duration_text(std::max<std::int64_t>(std::llround(std::ceil(seconds)), 0));
}

void tell_failover(const json& plan) {
  const std::string from = text_member(plan, "from"), to = text_member(plan, "to");
  const json& containers = list_member(plan, "containers");
  remark(printable(names_text(member(plan, "volumes")) + ": from " + from + " to " + to +
                   (containers.empty() ? "" : ", with " + names_text(containers))));
  if (member(plan, "loses") != true) {
    remark("nothing is lost: " +
           (plan.contains("age") ? "a move has already copied all data there"
                                 : from + " stops the containers, and sends the last changes"));
  } else {
    const double age = number_member(plan, "age");
    remark("the copy is " + seconds_in_words(age) +
           " old, and everything written since then is lost" +
           (plan.contains("away")
                ? ": about " + seconds_in_words(age - number_member(plan, "away")) +
                      " of writes, if " + from + " has been off since it was last heard of"
                : ""));
    if (plan.contains("away"))
      remark("if " + from + " is only cut off, its containers may still accept writes there");
    remark(from + " will keep its data under another name");
  }
  for (const json& note : list_member(plan, "notes")) remark(printable(value_text(note)));
}

/// The failover's containers as they are now. `volume` is a row of list-volumes.
std::vector<WatchedContainer> read_failed_over(HerdClient& herd, const json& failover,
                                               const json& volume) {
  using docker_client::url_encode;
  std::vector<WatchedContainer> all;
  const auto add_unknown = [&all](const std::string& name, const Error& error) {
    // It was removed meanwhile, or the name is that of a service without replicas.
    if (!is_not_found(error))
      all.push_back({name, WatchedContainer::State::down, "", error.message});
  };
  const std::vector<std::string> services = strings_in(member(failover, "services"));
  for (const std::string& name : services) {
    const json filters{{"service", {name}}};
    if (const auto tasks =
            call_api(herd, "GET", "/tasks?filters=" + url_encode(dump_json(filters))))
      std::ranges::move(
          watched_tasks(name, *tasks,
                        std::ranges::contains(list_member(volume, "services"), json(name))),
          std::back_inserter(all));
    else
      add_unknown(name, tasks.error());
  }
  for (const std::string& name : strings_in(member(failover, "containers"))) {
    if (std::ranges::contains(services, name)) continue;
    // With the host, because the old one may still have a container of that name.
    const std::string path = "/containers/" + text_member(failover, "to") + "/" + name + "/json";
    if (const auto inspection = call_api(herd, "GET", path))
      all.push_back(watched_container(name, *inspection));
    else
      add_unknown(name, inspection.error());
  }
  return all;
}

int wait_for_takeover(HerdClient& herd, const json& failover) {
  const std::string to = text_member(failover, "to");
  const json question{
      {"action", "list-volumes"}, {"name", failover.at("volumes").at(0)}, {"sizes", false}};
  const auto began = std::chrono::steady_clock::now();
  StartWatch watch;
  bool has_remarked = false;
  return follow(herd, question, [&](const json& answer) -> std::optional<int> {
    const json& rows = list_member(answer, "volumes");
    const json row = rows.empty() ? json() : rows.front();
    const auto elapsed = std::chrono::steady_clock::now() - began;
    const bool is_late = elapsed >= takeover_patience;
    if (text_member(row, "host") != to || text_member(row, "state") != "available") {
      if (!is_late) return std::nullopt;
      return complain(printable(to + " has not taken over yet, and keeps trying: " +
                                names_text(member(row, "problems"))),
                      exit_code::failed);
    }
    const auto verdict = watch.update(read_failed_over(herd, failover, row), elapsed, is_late);
    if (!verdict && !std::exchange(has_remarked, true))
      remark("checking that its containers keep running");
    if (!verdict || interrupted()) return std::nullopt;
    if (verdict->has_failed)
      return complain(printable(to + " has taken over, but " + verdict->message),
                      exit_code::failed);
    if (!verdict->message.empty()) remark(printable("warning: " + verdict->message));
    print(printable(text_member(row, "name") + " is on " + to) + "\n");
    return exit_code::done;
  });
}

int follow_failover(HerdClient& herd, const json& failover) {
  if (failover.contains("operation")) {
    if (const auto done = follow_operation(herd, failover); !done)
      return interrupted() ? exit_code::interrupted : complain_of_work(done.error());
  }
  return wait_for_takeover(herd, failover);
}

class FailoverCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("NAME", name_,
                   "a volume, a container or a service that mounts it, or cluster/NAME")
        ->required();
    app.add_option("--to", to_, "use this host's copy, even if another may be newer")
        ->type_name("HOST");
    app.add_flag("--force", is_forced_, "skip the final sync, even though the volume's host is up");
    app.add_flag("--dry-run", is_dry_run_, "only show what would be lost");
    app.add_flag("-y,--yes", yes_, "do not ask first; needed without a terminal");
  }

  int ask(HerdClient& herd) override {
    json request{{"action", "failover"}, {"name", name_}, {"to", to_}, {"force", is_forced_}};
    // Without a question there is no need to look first.
    if (is_dry_run_ || !yes_) {
      request["dry_run"] = true;
      const auto plan = herd.action(request);
      if (!plan) return complain_of_work(plan.error());
      tell_failover(*plan);
      if (is_dry_run_) return exit_code::done;
      if (const auto code = ask_first("Fail over?", false)) return *code;
      request.erase("dry_run");
      request.update(
          {{"from", member(*plan, "from")}, {"lossless", member(*plan, "loses") != true}});
    }
    const auto answer = herd.action(request);
    if (!answer) return complain_of_work(answer.error());
    const InterruptWatch interrupt;
    if (yes_) tell_failover(*answer);
    const int code = follow_failover(herd, *answer);
    if (code == exit_code::interrupted) {
      remark("dockherd: stopped waiting, but the failover continues: see \"dockherd volume ls\"");
      end_by_that_signal();
    }
    return code;
  }

 private:
  std::string name_, to_;
  bool is_forced_ = false, is_dry_run_ = false, yes_ = false;
};

}  // namespace

std::unique_ptr<Command> make_failover_command() {
  return std::make_unique<FailoverCommand>();
}

}  // namespace dockherd::cli
