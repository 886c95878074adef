// `dockherd move`, `drain` and `moves`: containers go to other hosts.
#include <CLI/CLI.hpp>
#include <cmath>
#include <map>
#include "cli/commands/commands.hpp"
#include "cli/containers/chosen_containers.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "engine_api/system/node_rows.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds moves_look{250};
constexpr double bytes_a_line = 256 << 20;  // Progress is told again after so many.
constexpr double assumed_bytes_a_second = 100e6;

std::string bytes_text(const json& move) {
  return engine_api::size_text(static_cast<std::int64_t>(number_member(move, "bytes")));
}

/// What a move is doing, will do or has met.
std::string move_note(const json& move) {
  const std::string state = text_member(move, "state"), stops = text_member(move, "stops_because");
  const double bytes = number_member(move, "bytes");
  if (state == "moving")
    return text_member(move, "step") + (bytes >= bytes_a_line ? ", " + bytes_text(move) : "");
  if (state == "planned" && stops.empty()) return "not interrupted";
  if (state == "planned" && bytes < assumed_bytes_a_second) return "stops and starts: " + stops;
  if (state == "planned") {
    return "stops for " + bytes_text(move) + ", " +
           std::to_string(std::lround(bytes / assumed_bytes_a_second)) + " s at 100 MB/s: " + stops;
  }
  const std::string error = text_member(move, "error"), more = text_member(move, "remark");
  return error + (error.empty() || more.empty() ? "" : "; ") + more;
}

int show_moves(const json& moves, const ListingFlags& flags) {
  Listing listing;
  listing.columns = {
      {"Name", "NAME"}, {"From", "FROM"}, {"To", "TO"}, {"State", "STATE"}, {"Note", "NOTE"}};
  listing.key = "Name";
  for (const json& move : moves) {
    listing.rows.push_back({{"Name", text_member(move, "name")},
                            {"From", text_member(move, "from")},
                            {"To", text_member(move, "to")},
                            {"State", text_member(move, "state")},
                            {"Note", move_note(move)}});
  }
  return show(listing, flags);
}

/// Tells each step of some moves, until all have ended.
class MoveWatch {
 public:
  explicit MoveWatch(const json& moves) {
    for (const json& move : moves)
      open_[text_member(move, "from")].try_emplace(text_member(move, "id"));
  }

  int follow(HerdClient& herd) {
    const InterruptWatch watch;
    while (!open_.empty()) {
      herd.pause(moves_look);
      for (auto& [host, told] : open_) {
        const auto answer = herd.verb(json{{"action", "list-moves"}, {"hostname", host}});
        if (interrupted())
          return complain("the moves go on: see dockherd moves", exit_code::interrupted);
        if (!answer)
          return complain(answer.error().message + "; see dockherd moves later", exit_code::failed);
        take(host, list_member(*answer, "moves"), told);
      }
      std::erase_if(open_, [](const auto& host) { return host.second.empty(); });
    }
    return code_;
  }

 private:
  using Told =
      std::map<std::string, std::pair<std::string, int>>;  // By id: the step, and how far it was.

  void take(const std::string& host, const json& moves, Told& told) {
    Told open;
    for (const json& move : moves) {
      auto before = told.extract(text_member(move, "id"));
      if (before.empty()) continue;
      const std::string state = text_member(move, "state"), name = text_member(move, "name") + ": ";
      const std::string note = printable(move_note(move));
      if (state == "moved") {
        print(name + "moved to " + text_member(move, "to") + "\n");
        if (!note.empty()) remark(note);
      } else if (state == "failed" || state == "undecided") {
        code_ = complain(std::string(name)
                             .append(state == "failed" ? "not moved: " : "undecided: ")
                             .append(note),
                         exit_code::failed);
      } else {
        const std::pair now(text_member(move, "step"),
                            static_cast<int>(number_member(move, "bytes") / bytes_a_line));
        if (now != before.mapped()) remark(name + note);
        open.emplace(before.key(), now);
      }
    }
    if (!told.empty())
      code_ = complain("the agent of " + host + " has started anew: ask again", exit_code::failed);
    told = std::move(open);
  }

  std::map<std::string, Told> open_;  // By host.
  int code_ = exit_code::done;
};

/// What `move` and `drain` have in common.
class MovingCommand : public HerdCommand {
 protected:
  void declare_how(CLI::App& app) {
    app.add_option("--to", to_, "the new host; without it the herd chooses")->type_name("HOST");
    app.add_option("--order", order_,
                   "start-first or stop-first; without it start-first where no data is at stake")
        ->type_name("ORDER");
    app.add_option("--parallel", parallel_, "how many leave a host at a time (2)")->type_name("N");
    app.add_flag("--force", force_,
                 "also those that lose folders, devices or neighbours of their host");
    app.add_flag("--dry-run", dry_run_,
                 "only say what would go where, what stops, and what cannot move");
  }

  /// Asks for one container or host after the other.
  int move(HerdClient& herd, const char* action, const char* field,
           const std::vector<std::string>& subjects, bool waits) {
    json request{{"action", action}, {"to", to_}, {"force", force_}};
    if (!order_.empty()) request["order"] = order_;
    if (parallel_) request["parallel"] = *parallel_;
    if (dry_run_) request["dry_run"] = true;
    json moves = json::array();
    int code = exit_code::done;
    for (const std::string& subject : subjects) {
      request[field] = subject;
      const auto answer = herd.verb(request);
      if (!answer) {
        const bool is_of_a_flag = answer.error().field != field && !answer.error().field.empty();
        code = complain(Error(answer.error()).at_field(is_of_a_flag ? answer.error().field : ""));
        break;
      }
      for (const json& each : list_member(*answer, "moves")) moves.push_back(each);
    }
    if (moves.empty() && code == exit_code::done) remark("there is nothing to move");
    if (moves.empty()) return code;
    if (waits && !dry_run_) return std::max(code, MoveWatch(moves).follow(herd));
    show_moves(moves, ListingFlags());
    if (!dry_run_) remark("dockherd moves shows how far they are");
    const bool any_stays = std::any_of(moves.begin(), moves.end(), [](const json& each) {
      return text_member(each, "state") == "failed";
    });
    return any_stays ? exit_code::failed : code;
  }

 private:
  std::string to_;
  std::string order_;
  std::optional<int> parallel_;
  bool force_ = false;
  bool dry_run_ = false;
};

class MoveCommand final : public MovingCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_selection_options(app, selection_);
    declare_how(app);
  }

  int ask(HerdClient& herd) override {
    const auto chosen = find_chosen(herd, selection_);
    if (!chosen) return complain(chosen.error());
    std::vector<std::string> ids;
    for (const ChosenContainer& container : chosen->found) ids.push_back(container.id);
    const int code = move(herd, "move-container", "id", ids, true);
    return code == exit_code::done && !chosen->all ? exit_code::failed : code;
  }

 private:
  SelectionFlags selection_;
};

class DrainCommand final : public MovingCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("HOST", host_, "the host to be emptied")->required();
    app.add_flag("--wait", waits_, "end when all have moved; fail when any has to stay");
    declare_how(app);
  }

  int ask(HerdClient& herd) override { return move(herd, "drain", "hostname", {host_}, waits_); }

 private:
  std::string host_;
  bool waits_ = false;
};

class MovesCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "names"); }

  int ask(HerdClient& herd) override {
    const auto answer = herd.verb(json{{"action", "list-moves"}});
    if (!answer) return complain(answer.error());
    const int code = show_moves(list_member(*answer, "moves"), flags_);
    remark_missing(*answer);
    return code;
  }

 private:
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_move_command() {
  return std::make_unique<MoveCommand>();
}

std::unique_ptr<Command> make_drain_command() {
  return std::make_unique<DrainCommand>();
}

std::unique_ptr<Command> make_moves_command() {
  return std::make_unique<MovesCommand>();
}

}  // namespace dockherd::cli
