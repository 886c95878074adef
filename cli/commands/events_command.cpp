// `dockherd events`: what happens on all hosts.
#include <CLI/CLI.hpp>
#include <cstdio>

#include "base/event_time.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/filters.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"
#include "cli/streams/event_follower.hpp"
#include "cli/streams/event_rows.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds events_turn{250};
/// With --until, all events have arrived when nothing more comes for this long.
constexpr std::chrono::seconds all_told_after{1};

class EventsCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  Result<void> read_options();
  void show(json event) const;

  std::optional<std::string> since_text_;
  std::optional<std::string> until_text_;
  std::vector<std::string> filter_texts_;
  std::optional<std::string> format_text_;

  std::string since_;
  std::optional<std::int64_t> until_nano_;
  EventFilter filter_;
  std::optional<RowFormat> format_;
};

void EventsCommand::declare_own(CLI::App& app) {
  app.add_option(
         "--since", since_text_,
         "show events since this time, such as 10m or 2026-11-21T09:30 (default: the last 200)")
      ->type_name("TIME");
  app.add_option("--until", until_text_, "show events up to this time, then exit")
      ->type_name("TIME");
  add_filter_option(app, filter_texts_,
                    "type=container, event=die, container=web, image=busybox, label=app=web, "
                    "node=host1");
  app.add_option("--format", format_text_, "json, or a template such as '{{.Host}} {{.Name}}'")
      ->type_name("FORMAT");
}

Result<void> EventsCommand::read_options() {
  const std::int64_t now = now_nano();
  if (since_text_) {
    const auto since = read_moment("--since", *since_text_, now);
    if (!since) return since.error();
    since_ = event_time_text(*since);
  }
  if (until_text_) {
    const auto until = read_moment("--until", *until_text_, now);
    if (!until) return until.error();
    until_nano_ = *until;
  }
  const auto filters = filters_of(filter_texts_);
  if (!filters) return filters.error();
  auto filter = EventFilter::of(*filters);
  if (!filter) return filter.error();
  filter_ = std::move(*filter);
  if (!format_text_) return {};
  auto format =
      RowFormat::parse(*format_text_ == "json" ? "{{json .}}" : *format_text_, event_fields);
  if (!format) return format.error();
  format_ = std::move(*format);
  return {};
}

void EventsCommand::show(json event) const {
  const json row = event_row(std::move(event));
  if (const std::string gap = gap_text(row); !gap.empty()) return remark(gap);
  if (until_nano_ && number_member(row, "timeNano") >= static_cast<double>(*until_nano_)) return;
  if (!filter_.wants(row)) return;
  print(format_ ? format_->of(row) + "\n" : event_line(row));
  std::fflush(stdout);
}

int EventsCommand::ask(HerdClient& herd) {
  if (const auto read = read_options(); !read) return complain(read.error());
  EventFollower events(herd, since_, filter_.types(),
                       [this](json event) { show(std::move(event)); });
  for (;;) {
    if (const auto told = events.step(events_turn); !told) return complain(told.error());
    if (!output_is_written()) return exit_code::done;  // main() decides on the exit code.
    const bool is_over = until_nano_ && now_nano() >= *until_nano_;
    if (is_over && events.quiet_for() > all_told_after) return exit_code::done;
  }
}

}  // namespace

std::unique_ptr<Command> make_events_command() {
  return std::make_unique<EventsCommand>();
}

}  // namespace dockherd::cli
