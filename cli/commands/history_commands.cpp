// `dockherd timeline` and `dockherd usage`: what has happened, and what was used.
#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "base/event_time.hpp"
#include "base/size_text.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/time_text.hpp"
#include "model/history.hpp"

namespace dockherd::cli {

namespace {

/// Sends the action, with `since` as a length of time.
Result<json> ask_about_the_past(HerdClient& herd, json question, const std::string& since) {
  if (!since.empty()) {
    const auto moment = read_moment("--since", since, now_nano());
    if (!moment) return moment.error();
    const std::int64_t seconds = (now_nano() - *moment) / nanos_per_second;
    if (seconds < 0) return Error(errc::bad_request, "--since must be in the past");
    question["since"] = std::to_string(std::max<std::int64_t>(seconds, 1)) + "s";
  }
  auto answer = herd.action(question);
  if (answer || answer.error().field != "action") return answer;
  return Error(errc::declined, "the agent at " + herd.address().text() +
                                   " is too old to keep a history: upgrade it");
}

/// "2026-11-21 02:06:10", in this machine's time zone.
std::string second_text(std::int64_t seconds) {
  return local_time_text(seconds * nanos_per_second).substr(0, 19).replace(10, 1, " ");
}

class TimelineCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("project", project_, "only the events of this project")->type_name("PROJECT");
    app.add_option("--since", since_, "only since then: 1d (ago), 2026-11-21T09:30")
        ->type_name("TIME");
    app.add_option("--kind", kind_, "only release, failover, problem or change")->type_name("KIND");
    app.add_option("-n,--tail", tail_, "number of recent events to show (default: 100)")
        ->type_name("NUMBER");
    add_listing_options(app, flags_, "events");
  }

  int ask(HerdClient& herd) override {
    if (project_.find('/') != project_.npos)
      return complain("the timeline is kept by project: name one without a service",
                      exit_code::usage);
    const auto answer = ask_about_the_past(
        herd, {{"action", "list-timeline"}, {"name", project_}, {"kind", kind_}, {"tail", tail_}},
        since_);
    if (!answer) return complain(answer.error());
    Listing listing{{{"Time", "TIME"},
                     {"Kind", "KIND", true, 1},
                     {"User", "USER"},
                     {"Project", "PROJECT", false},
                     {"Event", "EVENT"}},
                    "Event",
                    {}};
    for (const json& each : member_at(*answer, {"events"})) {
      const auto event = struct_from<model::TimelineEvent>(each, "an event");
      if (!event) return complain(event.error());
      listing.rows.push_back({{"Time", second_text(event->time / 1'000)},
                              {"Kind", event->kind},
                              {"User", event->user},
                              {"Project", event->project},
                              {"Event", event->text}});
    }
    if (listing.rows.empty() && !project_.empty())
      complain("there are no such events of a project " + quote_json(project_), exit_code::done);
    std::ranges::reverse(listing.rows);
    return show(listing, flags_);
  }

 private:
  std::string project_, since_, kind_, tail_ = "100";
  ListingFlags flags_;
};

class UsageCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("subject", subject_, "a project or a service; without it, the hosts as a whole")
        ->type_name("PROJECT[/SERVICE]");
    app.add_option("--service", service_, "a service that is not in a project")->type_name("NAME");
    app.add_option("--host", host_, "only on this host")->type_name("HOST");
    app.add_option("--since", since_, "period to show, up to a week, such as 1d (default: 1h)")
        ->type_name("TIME");
    add_listing_options(app, flags_, "times");
  }

  int ask(HerdClient& herd) override {
    if (!subject_.empty() && !service_.empty())
      return complain("--service is for a service without a project: use PROJECT/SERVICE",
                      exit_code::usage);
    const auto [project, key] = halves_of(subject_, '/', service_);
    const auto answer = ask_about_the_past(
        herd, {{"action", "list-usage"}, {"name", project}, {"service", key}, {"hostname", host_}},
        since_);
    const auto usage =
        answer ? struct_from<model::UsageHistory>(*answer, "the usage") : answer.error();
    if (!usage) return complain(usage.error());
    if (const auto missing = strings_in(member_at(*answer, {"missing"})); !missing.empty())
      complain("this leaves out " + join(missing) + ": no answer", exit_code::done);
    const bool is_of_hosts = subject_.empty() && service_.empty();
    if (usage->points.empty())
      complain("nothing has been recorded" + (is_of_hosts ? "" : " for " + subject_ + service_) +
                   " in that time. Hosts take a sample every minute",
               exit_code::done);
    Listing listing{{{"Time", "TIME"},
                     {"CPU", "CPU"},
                     {"Memory", "MEMORY"},
                     {"DiskUsed", "DISK USED", is_of_hosts},
                     {"DiskIO", "DISK I/O", !is_of_hosts},
                     {"Requests", "REQUESTS"},
                     {"Errors", "ERRORS"}},
                    "Time",
                    {}};
    for (const model::UsagePoint& point : usage->points)
      listing.rows.push_back({{"Time", second_text(point.time).substr(0, 16)},
                              {"CPU", fmt::format("{:.1f}%", point.cpus * 100)},
                              {"Memory", size_text(point.memory_bytes)},
                              {"DiskUsed", size_text(point.disk_used_bytes)},
                              {"DiskIO", size_text(point.disk_bytes_per_second) + "/s"},
                              {"Requests", point.requests},
                              {"Errors", point.errors}});
    return show(listing, flags_);
  }

 private:
  std::string subject_, service_, host_, since_ = "1h";
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_timeline_command() {
  return std::make_unique<TimelineCommand>();
}

std::unique_ptr<Command> make_usage_command() {
  return std::make_unique<UsageCommand>();
}

}  // namespace dockherd::cli
