// `dockherd top`: what the containers of all hosts use.
#include <poll.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <array>
#include <chrono>
#include <cstdio>

#include "cli/commands/commands.hpp"
#include "cli/health/top_screen.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/streams/raw_terminal.hpp"

namespace dockherd::cli {

namespace {

using std::chrono::steady_clock;

constexpr std::size_t most_shown = 1'000'000;
constexpr std::chrono::seconds top_interval{2};
constexpr std::chrono::milliseconds key_turn{100};
/// An agent asks its daemon no more than once a second.
constexpr std::chrono::milliseconds between_first_looks{1200};
constexpr std::chrono::seconds longest_look{6};
constexpr std::string_view order_names[] = {"cpu", "mem", "name", "host"};  // By UsageOrder.

class TopCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  Result<HerdUsage> look(HerdClient& herd, const std::function<bool()>& go_on);
  int show_once(HerdClient& herd);
  Result<void> watch(HerdClient& herd);
  void take_keys(std::chrono::milliseconds wait);
  void draw();

  std::string order_name_ = "cpu";
  std::size_t most_ = most_shown;
  bool once_ = false;
  ListingFlags flags_;

  UsageOrder order_ = UsageOrder::cpu;
  UsageMeter meter_;
  HerdUsage usage_;
  std::size_t lines_ = 0;  // On the screen; the next drawing replaces them.
  bool ended_ = false;
};

void TopCommand::declare_own(CLI::App& app) {
  app.add_option("--sort", order_name_, "sort by cpu, mem, name or host")
      ->type_name("ORDER")
      ->check(CLI::IsMember({"cpu", "mem", "name", "host"}).description(""))
      ->capture_default_str();
  app.add_option("-n,--number", most_, "number of containers to show (default: as many as fit)")
      ->type_name("NUMBER")
      ->check(CLI::Range(std::size_t(1), most_shown).description(""));
  app.add_flag("--once", once_, "print one table and exit; the default in a pipe");
  add_listing_options(app, flags_, "ids");
}

Result<HerdUsage> TopCommand::look(HerdClient& herd, const std::function<bool()>& go_on) {
  const auto question = herd.begin(request_of(json{{"action", "list-nodes"}}));
  while (!question->ended()) {
    if (!go_on()) return HerdUsage();
    herd.turn(key_turn);
  }
  const auto reply = question->take();
  if (!reply) return reply.error();
  const auto answer = answer_of(*reply);
  if (!answer) return answer.error();
  const auto hosts = answering_hosts(list_member(*answer, "nodes"));
  return meter_.take(read_host_metrics(herd, hosts, longest_look, go_on));
}

int TopCommand::show_once(HerdClient& herd) {
  const auto always = [] { return true; };
  if (const auto first = look(herd, always); !first) return complain(first.error());
  herd.pause(between_first_looks);
  auto usage = look(herd, always);
  if (!usage) return complain(usage.error());
  sort_usage(usage->containers, order_);
  Listing listing;
  listing.columns = usage_columns;
  listing.key = "ID";
  for (const ContainerUsage& container : usage->containers) {
    if (listing.rows.size() == most_) break;
    json& row = listing.rows.emplace_back(usage_row(container));
    if (!flags_.whole) row["ID"] = container.id.substr(0, 12);
  }
  const int code = show(listing, flags_);
  for (const HostUsage& host : usage->hosts) {
    if (!host.error.empty()) remark("without " + host.name + ": " + host.error);
  }
  return code;
}

void TopCommand::draw() {
  sort_usage(usage_.containers, order_);
  const WindowSize window = window_size().value_or(WindowSize{24, 80});
  const ScreenSize size{static_cast<std::size_t>(window.rows),
                        static_cast<std::size_t>(window.columns)};
  std::string text;
  if (lines_ > 0) text = "\x1b[" + std::to_string(lines_) + "A\r\x1b[J";
  lines_ = 0;
  for (const char c : top_screen(usage_, order_, most_, size, wants_colour())) {
    if (c == '\n') {
      text += '\r';  // In raw mode the terminal does not add it.
      ++lines_;
    }
    text += c;
  }
  print(text);
  std::fflush(stdout);
}

/// q and Ctrl-C end it; the arrows choose what it is sorted by.
void TopCommand::take_keys(std::chrono::milliseconds wait) {
  pollfd keys{STDIN_FILENO, POLLIN, 0};
  if (::poll(&keys, 1, static_cast<int>(wait.count())) <= 0) return;
  std::array<char, 64> typed;
  const ssize_t size = ::read(STDIN_FILENO, typed.data(), typed.size());
  const std::string_view text(typed.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  ended_ = text.empty() || text.find_first_of("qQ\x03\x04") != std::string_view::npos;
  int step = 0;
  if (text.ends_with("[C") || text.ends_with("OC")) step = 1;
  if (text.ends_with("[D") || text.ends_with("OD")) step = 3;
  if (step == 0) return;
  order_ = static_cast<UsageOrder>((static_cast<int>(order_) + step) % 4);
  draw();
}

Result<void> TopCommand::watch(HerdClient& herd) {
  const RawTerminal raw;
  bool first = true;
  while (!ended_) {
    const auto next = steady_clock::now() + (first ? between_first_looks : top_interval);
    auto usage = look(herd, [this] {
      take_keys(std::chrono::milliseconds(0));
      return !ended_;
    });
    if (!usage) return usage.error();
    if (ended_) break;
    usage_ = std::move(*usage);
    draw();
    while (!ended_ && steady_clock::now() < next) take_keys(key_turn);
    first = false;
  }
  return {};
}

int TopCommand::ask(HerdClient& herd) {
  for (std::size_t i = 0; i < std::size(order_names); ++i) {
    if (order_names[i] == order_name_) order_ = static_cast<UsageOrder>(i);
  }
  const bool live =
      !once_ && !flags_.format && !flags_.quiet && output_is_terminal() && input_is_terminal();
  if (!live) return show_once(herd);
  const auto watched = watch(herd);
  return watched ? exit_code::done : complain(watched.error());
}

}  // namespace

std::unique_ptr<Command> make_top_command() {
  return std::make_unique<TopCommand>();
}

}  // namespace dockherd::cli
