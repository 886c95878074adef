#include "cli/streams/log_reader.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <set>

#include "base/event_time.hpp"
#include "base/move_names.hpp"
#include "base/service_names.hpp"
#include "base/text.hpp"
#include "cli/containers/chosen_containers.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/streams/container_output.hpp"
#include "cli/streams/log_order.hpp"
#include "cli/streams/log_stream.hpp"
#include "model/history.hpp"

namespace dockherd::cli {

namespace {

/// Each log needs a connection to the host, which allows 512 for each client.
constexpr std::size_t most_logs = 400;
constexpr std::size_t kept_logs_at_once = 8;
/// How long a follower waits for lines of other hosts, so that all are printed in order.
constexpr std::chrono::milliseconds follower_patience{200};
constexpr std::chrono::milliseconds held_turn{50};
constexpr std::chrono::milliseconds quiet_turn{1000}, new_containers_interval{1000};

void show_lines(const std::vector<LogOrder::Placed>& placed, const NamedLines* names,
                const LogFlags& flags) {
  std::string text;
  for (std::size_t i = 0; i < placed.size(); ++i) {
    const auto& [container, entry] = placed[i];
    const std::string line = (flags.timestamps ? entry.stamp + " " : "") + entry.text;
    text += names == nullptr ? line : names->of(container, line);
    if (i + 1 < placed.size() && placed[i + 1].entry.of == entry.of) continue;
    pass_on(entry.of, text);
    text.clear();
  }
}

/// Warns of what may be missing. An agent of an earlier release keeps no logs.
std::vector<model::KeptLog> find_kept_logs(HerdClient& herd, const LogFlags& flags,
                                           std::int64_t since_nano) {
  json question{{"action", "list-logs"}, {"name", flags.project}, {"service", flags.service}};
  // A minute more allows for a clock that differs.
  question["since"] =
      std::to_string(std::max<std::int64_t>(now_nano() - since_nano, 0) / nanos_per_second + 60) +
      "s";
  const auto answer = herd.action(question);
  std::vector<model::KeptLog> logs;
  if (!answer) {
    if (answer.error().field != "action")
      complain("the logs of removed tasks are left out: " + answer.error().message,
               exit_code::done);
    return logs;
  }
  if (const auto missing = strings_in(member_at(*answer, {"missing"})); !missing.empty())
    complain("logs that are kept on " + join(missing) + " are left out: no answer",
             exit_code::done);
  for (const json& each : member_at(*answer, {"logs"})) {
    auto log = struct_from<model::KeptLog>(each, "a log");
    if (log && log->ended >= since_nano / nanos_per_second) logs.push_back(*std::move(log));
  }
  std::ranges::sort(logs, {}, &model::KeptLog::started);
  return logs;
}

/// The daemon answers 409 while it removes a container, and 404 afterwards.
bool says_it_is_removed(const Error& error) {
  return error.docker_status == 404 || error.docker_status == 409;
}

class LogReader {
 public:
  /// `kept_since`: the logs of tasks that were removed after this time are wanted, too.
  LogReader(HerdClient& herd, const SelectionFlags& selection, const LogFlags& flags,
            std::optional<std::int64_t> kept_since)
      : herd_(herd),
        selection_(selection),
        flags_(flags),
        kept_since_(kept_since),
        order_(0, flags.follow ? std::optional(follower_patience) : std::nullopt) {}

  int run(const ChosenContainers& chosen, const std::vector<model::KeptLog>& kept,
          const LogQuery& query) {
    if (!chosen.all) code_ = exit_code::failed;
    open(chosen.found, query);
    queue(kept, query);
    const auto began = std::chrono::steady_clock::now();
    auto searched = began;
    while (flags_.follows_new || !streams_.empty() || !queued_.empty() || order_.holds()) {
      const bool reads_kept = open_queued();
      const auto longest = order_.holds() ? held_turn : quiet_turn;
      if (streams_.empty()) {
        herd_.pause(longest);
      } else {
        herd_.turn(longest);
      }
      const auto now = std::chrono::steady_clock::now();
      collect(now);
      // A follower is not impatient while older lines are still to come.
      show_lines(order_.take(reads_kept ? began : now),
                 shown_.size() > 1 || flags_.follows_new ? &names_ : nullptr, flags_);
      if (!output_is_written()) break;
      if (!flags_.follows_new || now - searched < new_containers_interval) continue;
      searched = now;
      open_new_containers();
    }
    return code_;
  }

 private:
  /// A container that has been read before continues where it ended.
  void open(const std::vector<ChosenContainer>& containers, const LogQuery& query) {
    for (const ChosenContainer& container : containers) {
      const std::size_t index = indices_.try_emplace(container.id, shown_.size()).first->second;
      if (index == shown_.size()) {
        shown_.push_back(container.shown);
        if (flags_.follows_new && container.shown.ends_with(starting_suffix))
          shown_.back().resize(container.shown.size() - starting_suffix.size());
        if (is_leaving(container.shown, container.id))
          shown_.back().resize(container.shown.size() - leaving_name("", container.id).size());
        queries_.push_back(query);
      }
      if (streams_.contains(index) || streams_.size() >= most_logs) continue;
      streams_.try_emplace(index, herd_, container, queries_[index]);
      order_.reopen(index);
    }
    names_ = NamedLines(shown_, wants_colour());
  }

  void queue(const std::vector<model::KeptLog>& logs, const LogQuery& query) {
    for (const model::KeptLog& log : logs) {
      const std::size_t index = shown_.size();
      if (!indices_.try_emplace(log.container, index).second) continue;
      shown_.push_back(log.name);
      queries_.push_back(query);
      queue_kept(index, log);
    }
    names_ = NamedLines(shown_, wants_colour());
  }

  void queue_kept(std::size_t index, const model::KeptLog& log) {
    removed_.insert(index);
    queries_[index].follow = false;
    order_.reopen(index);
    order_.begins_at(index, log.started * nanos_per_second);
    queued_.push_back({log.container, log.name, log.host, log.has_terminal, log.task});
  }

  /// For containers that were removed after they had been chosen.
  void queue_removed(const std::set<std::size_t>& removed) {
    if (removed.empty() || !kept_since_) return;
    for (const model::KeptLog& log : find_kept_logs(herd_, flags_, *kept_since_)) {
      const auto known = indices_.find(log.container);
      if (known != indices_.end() && removed.contains(known->second))
        queue_kept(known->second, log);
    }
  }

  /// Returns whether kept logs are being read.
  bool open_queued() {
    std::erase_if(open_kept_, [this](std::size_t index) { return !streams_.contains(index); });
    for (; !queued_.empty() && open_kept_.size() < kept_logs_at_once; queued_.pop_front()) {
      const std::size_t index = indices_.at(queued_.front().id);
      streams_.try_emplace(index, herd_, queued_.front(), queries_[index]);
      open_kept_.push_back(index);
    }
    return !open_kept_.empty();
  }

  void open_new_containers() {
    auto question = selection_of(selection_);
    if (question) (*question)["action"] = "inspect-container";
    const auto answer = question ? herd_.action(*question) : question;
    LogQuery from_the_start;
    from_the_start.follow = true;
    if (answer) open(read_chosen(*answer), from_the_start);
  }

  void collect(LogOrder::Time now) {
    std::set<std::size_t> newly_removed;
    for (auto& [index, stream] : streams_) {
      order_.add(index, stream.step(), now);
      if (!stream.ended()) continue;
      const std::optional<Error>& error = stream.error();
      if (error && says_it_is_removed(*error) && selection_.selects()) {
        if (removed_.insert(index).second) newly_removed.insert(index);
      } else if (error) {
        code_ = complain(shown_[index] + ": " + error->message, exit_code::failed);
      }
      order_.end(index);
      queries_[index] = stream.rest();
    }
    std::erase_if(streams_, [](const auto& each) { return each.second.ended(); });
    queue_removed(newly_removed);
  }

  HerdClient& herd_;
  const SelectionFlags& selection_;
  const LogFlags& flags_;
  std::optional<std::int64_t> kept_since_;
  std::map<std::string, std::size_t> indices_;  // By the container's id.
  std::vector<std::string> shown_;
  std::vector<LogQuery> queries_;
  std::map<std::size_t, LogStream> streams_;
  std::deque<ChosenContainer> queued_;  // Kept logs that have yet to be read.
  std::vector<std::size_t> open_kept_;
  std::set<std::size_t> removed_;  // Their kept logs are not looked for again.
  NamedLines names_{{}, false};
  LogOrder order_;
  int code_ = exit_code::done;
};

}  // namespace

void add_log_options(CLI::App& app, LogFlags& flags) {
  app.add_flag("-f,--follow", flags.follow, "follow the output until the containers exit");
  app.add_option("-n,--tail", flags.tail, "number of lines to show from the end of each log")
      ->type_name("NUMBER");
  app.add_option(
         "--since", flags.since,
         "since this time, such as 10m or 2026-11-21T09:30; includes a service's earlier tasks")
      ->type_name("TIME");
  app.add_flag("-t,--timestamps", flags.timestamps, "show timestamps");
}

int show_logs(HerdClient& herd, const SelectionFlags& selection, const LogFlags& flags) {
  LogQuery query;
  query.follow = flags.follow;
  query.tail = flags.tail;
  const bool counts =
      !flags.tail.empty() && flags.tail.find_first_not_of("0123456789") == flags.tail.npos;
  if (!counts && flags.tail != "all") {
    return complain("--tail must be a whole number or all, not \"" + flags.tail + "\"",
                    exit_code::usage);
  }
  if (flags.since) {
    const auto since = read_moment("--since", *flags.since, now_nano());
    if (!since) return complain(since.error());
    query.since_nano = *since;
  }
  auto chosen = find_chosen(herd, selection);
  const bool adds_kept =
      !flags.project.empty() && flags.tail != "0" && !(chosen && flags.prefers_containers);
  const std::optional<std::int64_t> kept_since = adds_kept ? query.since_nano : std::nullopt;
  std::vector<model::KeptLog> kept;
  if (kept_since) kept = find_kept_logs(herd, flags, *kept_since);
  if (!chosen && !kept.empty()) chosen = ChosenContainers();
  if (!chosen) return complain(chosen.error());
  if (chosen->found.size() > most_logs) {
    return complain(std::to_string(chosen->found.size()) + " containers are more than the " +
                        std::to_string(most_logs) + " whose logs can be read at a time",
                    exit_code::failed);
  }
  return LogReader(herd, selection, flags, kept_since).run(*chosen, kept, query);
}

}  // namespace dockherd::cli
