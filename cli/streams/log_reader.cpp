#include "cli/streams/log_reader.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>

#include "cli/containers/chosen_containers.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/streams/container_output.hpp"
#include "cli/streams/log_order.hpp"
#include "cli/streams/log_stream.hpp"

namespace dockherd::cli {

namespace {

/// Each log needs a connection to the host, which allows 512 for each client.
constexpr std::size_t most_logs = 400;
/// How long a follower waits for lines of other hosts, so that all are printed in order.
constexpr std::chrono::milliseconds follower_patience{200};
constexpr std::chrono::milliseconds held_turn{50};
constexpr std::chrono::milliseconds quiet_turn{1000};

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

int read_logs(HerdClient& herd, const ChosenContainers& chosen, const LogQuery& query,
              const LogFlags& flags) {
  std::vector<std::string> shown;
  std::vector<std::unique_ptr<LogStream>> streams;
  for (const ChosenContainer& container : chosen.found) {
    shown.push_back(container.shown);
    streams.push_back(std::make_unique<LogStream>(herd, container, query));
  }
  const NamedLines names(shown, wants_colour());
  LogOrder order(streams.size(), flags.follow ? std::optional(follower_patience) : std::nullopt);
  int code = chosen.all ? exit_code::done : exit_code::failed;
  for (std::size_t open = streams.size(); open > 0 || order.holds();) {
    herd.turn(order.holds() ? held_turn : quiet_turn);
    const auto now = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < streams.size(); ++i) {
      if (!streams[i]) continue;
      order.add(i, streams[i]->step(), now);
      if (!streams[i]->ended()) continue;
      if (const auto& error = streams[i]->error()) {
        code = complain(shown[i] + ": " + error->message, exit_code::failed);
      }
      order.end(i);
      streams[i].reset();
      --open;
    }
    show_lines(order.take(now), shown.size() > 1 ? &names : nullptr, flags);
    if (!output_is_written()) return code;
  }
  return code;
}

}  // namespace

void add_log_options(CLI::App& app, LogFlags& flags) {
  app.add_flag("-f,--follow", flags.follow, "keep printing new output, until they exit");
  app.add_option("-n,--tail", flags.tail, "only so many of the last lines of each")
      ->type_name("NUMBER");
  app.add_option("--since", flags.since, "only since then: 10m (ago), 2026-11-21T09:30")
      ->type_name("TIME");
  app.add_flag("-t,--timestamps", flags.timestamps, "the time before each line");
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
  const auto chosen = find_chosen(herd, selection);
  if (!chosen) return complain(chosen.error());
  if (chosen->found.size() > most_logs) {
    return complain(std::to_string(chosen->found.size()) + " containers are more than the " +
                        std::to_string(most_logs) + " whose logs can be read at a time",
                    exit_code::failed);
  }
  return read_logs(herd, *chosen, query, flags);
}

}  // namespace dockherd::cli
