// `dockherd job`.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <utility>

#include "base/split.hpp"
#include "cli/containers/project_view.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/cluster_wait.hpp"
#include "cli/work/job_fetch.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t job_bar_width = 20;

std::string said(const json& object, std::string_view key) {
  return value_text(member(object, key));
}

std::string remark_on(const json& job) {
  if (number_member(job, "next") == 0) return text_member(job, "why");
  return "next " + from_now(number_member(job, "next")) +
         (text_member(job, "why").empty() ? "" : "; " + said(job, "why"));
}

/// "sim: running, 120 of 1000 done, 6 running, 874 waiting: the hosts are full".
std::string job_line(const json& job) {
  std::string line = said(job, "name") + ": " + said(job, "state");
  if (text_member(job, "schedule").empty()) {
    line += ", " + said(job, "done") + " of " + said(job, "tasks") + " done";
    for (const char* kind : {"failed", "running", "waiting"}) {
      const bool is_left = kind == std::string_view("waiting") && number_member(job, "ended") > 0;
      if (number_member(job, kind) > 0)
        line += ", " + said(job, kind) + " " + (is_left ? "not run" : kind);
    }
  }
  return printable(remark_on(job).empty() ? line : line + ": " + remark_on(job));
}

std::string job_bar(const json& job) {
  std::string bar;
  double sum = 0;
  for (const auto& [kind, sign] :
       {std::pair("done", '#'), {"failed", 'x'}, {"running", '>'}, {"waiting", '.'}}) {
    sum += number_member(job, kind);
    bar.resize(
        static_cast<std::size_t>(
            std::clamp(sum / std::max(1.0, number_member(job, "tasks")), 0.0, 1.0) * job_bar_width),
        sign);
  }
  return "[" + bar + "] ";
}

int show_job(HerdClient&, const json& job) {
  const auto named = [](const json& each) {
    return printable("task " + said(each, "task") + ", attempt " + said(each, "attempt") + " on " +
                     said(each, "host"));
  };
  print(job_line(job) + "\n");
  for (const json& attempt : list_member(job, "attempts")) print(named(attempt) + "\n");
  for (const json& failure : list_member(job, "failures")) {
    print(named(failure) + ": " + printable(said(failure, "reason")) + "\n");
    const std::string lines = text_member(failure, "lines");
    for (const std::string_view line : split_at(lines, "\r\n"))
      print("  | " + printable(line) + "\n");
  }
  if (number_member(job, "failed") > 0)
    print("failed tasks: " + said(job, "failed_tasks") + "; \"dockherd job retry " +
          said(job, "name") + "\" runs them again\n");
  return exit_code::done;
}

int watch_job(HerdClient& herd, const json& first) {
  std::string shown;
  return follow(
      herd, {{"action", "inspect-job"}, {"name", member(first, "name")}},
      [&](const json& job) -> std::optional<int> {
        const std::string state = text_member(job, "state"), line = job_line(job);
        const bool goes_on = state == "waiting" || state == "running";
        // A line that is too long for the terminal says why nothing runs, and stays.
        const bool is_redrawn =
            errors_are_terminal() &&
            (state != "waiting" || job_bar_width + 3 + line.size() < terminal_width());
        if (errors_are_terminal()) std::fputs("\r\x1b[K", stderr);
        if (goes_on && is_redrawn)
          std::fputs((job_bar(job) + line).substr(0, terminal_width() - 1).c_str(), stderr);
        if (goes_on && !is_redrawn && std::exchange(shown, line) != line) remark(line);
        if (goes_on) return std::nullopt;
        show_job(herd, job);
        if (state == "done") remark("its output: dockherd job logs " + said(job, "name"));
        return state == "done" || state == "scheduled" ? exit_code::done : exit_code::failed;
      });
}

int show_log(const json& answer, bool was_named) {
  if (text_member(answer, "host").empty()) {
    remark("task " + said(answer, "task") + " has written nothing, or has not run yet");
  } else if (!was_named && number_member(answer, "tasks") > 1) {
    remark("task " + said(answer, "task") + "; specify another task by its number");
  }
  print(text_member(answer, "log"));
  if (member(answer, "is_shortened") == true)
    remark("these are the last 512 KiB: \"dockherd job fetch\" copies the log");
  if (member(answer, "is_cut") == true) remark(std::string("this log ") + cut_log_remark);
  return remark_missing(answer) ? exit_code::failed : exit_code::done;
}

class JobCommand final : public ActionCommands {
 protected:
  void declare_own(CLI::App& app) override {
    const Show begun = [this](HerdClient& herd, const json& job) {
      if (waits_) return watch_job(herd, job);
      print(said(job, "name") + "\n");
      return exit_code::done;
    };
    declare_run(
        add_action(app, "run", "Submits a job. Its command follows --.", "run-job", "NAME", begun));
    add_listing_options(
        *add_action(app, "ls", "Lists jobs, and why they wait.", "list-jobs", nullptr,
                    [this](HerdClient&, const json& answer) { return list(answer); })
             .alias("list"),
        flags_, "names");
    add_action(app, "show", "Shows what runs, and what has failed.", "inspect-job", "JOB...",
               show_job);
    add_inspect(app, "inspect-job", "JOB...", [](const json& job) { return job; });
    add_action(app, "watch", "Follows jobs until they finish, and fails if a job fails.",
               "inspect-job", "JOB...", watch_job)
        .alias("wait");
    CLI::App& logs = add_action(app, "logs", "Prints a task's output.", "job-logs", "JOB",
                                [this](HerdClient&, const json& answer) {
                                  return show_log(answer, request_.contains("task"));
                                });
    add_field(logs, "TASK", "task", "",
              "task number (default: the last failed task, or the first task)");
    add_field(logs, "-n,--tail", "tail", "LINES", "only the last lines");
    add_action(app, "fetch", "Downloads all results and logs.", "job-files", "JOB",
               [this](HerdClient& herd, const json& offer) {
                 return fetch_job(herd, offer,
                                  folder_.empty() ? text_member(request_, "name") : folder_);
               })
        .add_option("DIRECTORY", folder_, "target folder (default: the job's name)");
    add_action(app, "cancel", "Stops jobs, or pauses schedules.", "cancel-job", "JOB...", begun)
        .alias("stop");
    CLI::App& retry = add_action(app, "retry", "Runs failed and cancelled tasks again.",
                                 "retry-job", "JOB...", begun);
    retry.add_flag_callback(
        "--all", [this] { request_["all"] = true; }, "also run the completed tasks again");
    retry.add_flag("--wait", waits_, "wait until the job ends");
    add_action(app, "rm", "Deletes jobs with their results and logs.", "delete-job", "JOB...",
               [this](HerdClient&, const json& answer) { return show_deleted(answer); })
        .alias("delete")
        ->alias("remove");
  }

  /// A job may also be given a project for its cluster, and then runs in its default network.
  Result<json> carry_out(HerdClient& herd) override {
    auto answer = herd.action(request_);
    if (answer || !is_not_found(answer.error()) || answer.error().field != "cluster") return answer;
    const auto found = find_cluster_or_project(herd, text_member(request_, "cluster"));
    if (!found) return answer;
    json request = request_;
    request.erase("cluster");
    request.emplace("network", text_member(cluster_in(*found), "full_name") + "_default");
    return herd.action(request);
  }

 private:
  void declare_run(CLI::App& run) {
    add_field(run, "--cluster", "cluster", "CLUSTER",
              "use this cluster's image, network and files");
    add_field(run, "--array", "array", "NUMBERS",
              "run one task per number, such as 1-1000; {n} becomes the number");
    add_field(run, "--parallel", "parallel", "NUMBER", "maximum number of simultaneous tasks");
    add_field(run, "--retries", "retries", "NUMBER",
              "how often to retry a failed task (default: 0)");
    add_field(run, "--time", "time", "TIME", "time limit per attempt, such as 10m");
    add_field(run, "--priority", "priority", "NUMBER",
              "your job with the highest priority runs first (default: 0)");
    add_list(run, "--after", "after", "JOB", "start when this job is done; can be repeated");
    add_field(run, "--results", "results", "PATH", "folder to keep from each task, such as /out");
    add_field(run, "--log-size", "log_size", "SIZE",
              "how much of each task's log to keep, or all (default: 4 MB)");
    add_field(run, "--lost", "lost", "WHAT",
              "what to do with a lost host's tasks: again or hold (default: again)");
    add_field(run, "--schedule", "schedule", "CRON",
              "at these times: '30 2 * * *' in UTC, or 'CRON_TZ=Europe/Berlin @daily'");
    add_container_fields(run);
    add_field(run, "--network", "network", "NETWORK", "connect the containers to this network");
    add_field(run, "-w,--workdir", "workdir", "PATH", "working directory of the tasks");
    run.add_flag("--wait", waits_, "wait until the job ends");
  }

  int list(const json& answer) const {
    remark_unreadable(answer);
    Listing listing;
    listing.columns = {{"Name", "NAME"},       {"State", "STATE"},
                       {"Done", "DONE"},       {"Running", "RUNNING"},
                       {"Failed", "FAILED"},   {"Created", "SUBMITTED", true, 1},
                       {"Why", "WHY IT WAITS"}};
    listing.key = "Name";
    for (const json& job : list_member(answer, "jobs")) {
      listing.rows.push_back({{"Name", said(job, "name")},
                              {"State", said(job, "state")},
                              {"Done", text_member(job, "schedule").empty()
                                           ? said(job, "done") + "/" + said(job, "tasks")
                                           : ""},
                              {"Running", member(job, "running")},
                              {"Failed", member(job, "failed")},
                              {"Created", from_now(number_member(job, "created"))},
                              {"Why", remark_on(job)}});
    }
    return show(listing, flags_);
  }

  ListingFlags flags_;
  std::string folder_;
  bool waits_ = false;
};

}  // namespace

std::unique_ptr<Command> make_job_command() {
  return std::make_unique<JobCommand>();
}

}  // namespace dockherd::cli
