// `dockherd logs`: past and new output of containers on any host.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>

#include "cli/commands/commands.hpp"
#include "cli/containers/chosen_containers.hpp"
#include "cli/herd/herd_command.hpp"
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

class LogsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  int read(HerdClient& herd, const ChosenContainers& chosen, const LogQuery& query) const;
  void show(const std::vector<LogOrder::Placed>& placed, const NamedLines* names) const;

  SelectionFlags selection_;
  bool follow_ = false;
  bool timestamps_ = false;
  std::string tail_ = "all";
  std::optional<std::string> since_;
};

void LogsCommand::declare_own(CLI::App& app) {
  app.add_flag("-f,--follow", follow_, "go on with what they say from now on, until they end");
  app.add_option("-n,--tail", tail_, "only so many of the last lines of each")->type_name("NUMBER");
  app.add_option("--since", since_, "only since then: 10m (ago), 2026-11-21T09:30")
      ->type_name("TIME");
  app.add_flag("-t,--timestamps", timestamps_, "the time before each line");
  add_selection_options(app, selection_);
}

int LogsCommand::ask(HerdClient& herd) {
  LogQuery query;
  query.follow = follow_;
  query.tail = tail_;
  const bool counts = !tail_.empty() && std::all_of(tail_.begin(), tail_.end(),
                                                    [](char c) { return c >= '0' && c <= '9'; });
  if (!counts && tail_ != "all") {
    return complain("--tail must be a whole number or all, not \"" + tail_ + "\"",
                    exit_code::usage);
  }
  if (since_) {
    const auto since = read_moment("--since", *since_, now_nano());
    if (!since) return complain(since.error());
    query.since_nano = *since;
  }
  const auto chosen = find_chosen(herd, selection_);
  if (!chosen) return complain(chosen.error());
  if (chosen->found.size() > most_logs) {
    return complain(std::to_string(chosen->found.size()) + " containers are more than the " +
                        std::to_string(most_logs) + " whose logs can be read at a time",
                    exit_code::failed);
  }
  return read(herd, *chosen, query);
}

int LogsCommand::read(HerdClient& herd, const ChosenContainers& chosen,
                      const LogQuery& query) const {
  std::vector<std::string> shown;
  std::vector<std::unique_ptr<LogStream>> streams;
  for (const ChosenContainer& container : chosen.found) {
    shown.push_back(container.shown);
    streams.push_back(std::make_unique<LogStream>(herd, container, query));
  }
  const NamedLines names(shown, wants_colour());
  LogOrder order(streams.size(), follow_ ? std::optional(follower_patience) : std::nullopt);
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
    show(order.take(now), shown.size() > 1 ? &names : nullptr);
    if (!output_is_written()) return code;
  }
  return code;
}

void LogsCommand::show(const std::vector<LogOrder::Placed>& placed, const NamedLines* names) const {
  std::string text;
  for (std::size_t i = 0; i < placed.size(); ++i) {
    const auto& [container, entry] = placed[i];
    const std::string line = (timestamps_ ? entry.stamp + " " : "") + entry.text;
    text += names == nullptr ? line : names->of(container, line);
    if (i + 1 < placed.size() && placed[i + 1].entry.of == entry.of) continue;
    pass_on(entry.of, text);
    text.clear();
  }
}

}  // namespace

std::unique_ptr<Command> make_logs_command() {
  return std::make_unique<LogsCommand>();
}

}  // namespace dockherd::cli
