// `dockherd move`, `update`, `drain`, `rebalance` and `moves`: containers get successors.
#include <CLI/CLI.hpp>
#include <set>

#include "cli/commands/commands.hpp"
#include "cli/commands/move_watch.hpp"
#include "cli/containers/chosen_containers.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

Error without_subject(Error error) {
  if (error.field == "id" || error.field == "hostname") error.field.clear();
  return error;
}

/// Adds the moves that the request begins. Returns the exit code.
int ask_to_move(HerdClient& herd, const json& request, json& moves) {
  const auto answer = herd.action(request);
  if (!answer) return complain(without_subject(answer.error()));
  for (const json& each : list_member(*answer, "moves")) moves.push_back(each);
  return exit_code::done;
}

/// What `move`, `update` and `drain` have in common.
struct MoveFlags {
  std::string to, order;
  std::optional<int> parallel;
  bool force = false, never_stops = false, copies_stopped = false, dry_run = false,
       together = false;

  void declare(CLI::App& app, const char* without_host) {
    app.add_option("--to", to, std::string("target host; by default, ") + without_host)
        ->type_name("HOST");
    app.add_option("--order", order,
                   "start-first or stop-first (default: start-first unless it has data)")
        ->type_name("ORDER");
    app.add_flag("--no-interrupt", never_stops,
                 "refuse to move containers that would have downtime");
    app.add_flag("--dry-run", dry_run, "only show the plan and the expected downtime");
  }

  void declare_for_leaving(CLI::App& app) {
    declare(app, "the herd chooses");
    app.add_option("--parallel", parallel, "number of simultaneous moves per host (default: 2)")
        ->type_name("N");
    app.add_flag("--force", force,
                 "move even if host folders, devices or linked containers stay behind");
    app.add_flag("--no-precopy", copies_stopped, "copy volumes only after the stop");
  }

  json request(const char* action, const char* field, const std::string& subject) const {
    json request{{"action", action},
                 {field, subject},
                 {"to", to},
                 {"order", order},
                 {"force", force},
                 {"interrupt", !never_stops},
                 {"precopy", !copies_stopped}};
    if (parallel) request["parallel"] = *parallel;
    if (dry_run) request["dry_run"] = true;
    if (together) request["together"] = true;
    return request;
  }
};

class MoveCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_selection_options(app, selection_);
    flags_.declare_for_leaving(app);
    app.add_flag("--together", flags_.together, "also move the containers that share its volumes");
  }

  int ask(HerdClient& herd) override {
    const auto chosen = find_chosen(herd, selection_);
    if (!chosen) return complain(chosen.error());
    if (!chosen->all && !selection_.selects())
      return complain("nothing was moved; use --to to specify a host", exit_code::failed);
    json moves = json::array();
    int code = exit_code::done;
    for (const ChosenContainer& container : chosen->found) {
      if (code == exit_code::done)
        code = ask_to_move(herd, flags_.request("move-container", "id", container.id), moves);
    }
    if (!moves.empty())
      code = std::max(code, flags_.dry_run ? show_plan(moves) : follow_moves(herd, moves));
    return code == exit_code::done && !chosen->all ? exit_code::failed : code;
  }

 private:
  SelectionFlags selection_;
  MoveFlags flags_;
};

class UpdateCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    add_selection_options(app, selection_);
    app.add_option("--image", image_,
                   "new image (default: the current image of each container's tag)")
        ->type_name("IMAGE");
    app.add_flag("-a,--all", all_,
                 "update all containers with an outdated image; not with --image");
    flags_.declare(app, "each stays where it is");
    app.add_flag("-y,--yes", yes_, "do not ask first when containers are selected");
    app.add_flag("--cancel", cancels_, "stop rolling updates after the current container");
  }

  int ask(HerdClient& herd) override {
    if (cancels_) return cancel(herd);
    if (all_ && !image_.empty())
      return complain("--image cannot be used with --all: name or select the containers",
                      exit_code::usage);
    if (all_ && !selection_.state) selection_.state = "running";
    const auto chosen = find_chosen(herd, selection_);
    if (!chosen) return complain(chosen.error());
    if (!chosen->all && !selection_.selects())
      return complain("nothing was updated; use --image to specify an image", exit_code::failed);
    json plan = json::array();
    for (const ChosenContainer& container : chosen->found) {
      json request = request_for(container.id);
      request["dry_run"] = true;
      if (const int code = ask_to_move(herd, request, plan); code != exit_code::done) return code;
      if (all_ && !plan.empty() && text_member(plan.back(), "state") == "current")
        plan.erase(plan.size() - 1);
    }
    int code = chosen->all ? exit_code::done : exit_code::failed;
    if (plan.empty()) {
      remark("all have their current images; docker pull fetches newer ones");
      return code;
    }
    if (selection_.selects() && !flags_.dry_run && !yes_ && somebody_watches()) {
      show_plan(plan);
      if (!confirm("Update them?")) return exit_code::failed;
    }
    return std::max(code, flags_.dry_run ? show_plan(plan) : update(herd, plan));
  }

 private:
  json request_for(const std::string& id) const {
    json request = flags_.request("update-container", "id", id);
    request["image"] = image_;
    return request;
  }

  int cancel(HerdClient& herd) const {
    if (all_ || selection_.selects() || !selection_.references.empty() || flags_.dry_run)
      return complain("--cancel stops all rolling updates, and takes no other arguments",
                      exit_code::usage);
    const auto answer = herd.action(json{{"action", "cancel-updates"}});
    if (!answer) return complain(answer.error());
    const json& rows = list_member(*answer, "moves");
    if (rows.empty()) remark("no container waits for an update");
    for (const json& row : rows) {
      if (member(row, "state") == "waiting" || member(row, "state") == "planned")
        print(printable(text_member(row, "name")) + ": left as it is\n");
    }
    return remark_missing(*answer) ? exit_code::failed : exit_code::done;
  }

  int update(HerdClient& herd, const json& plan) const {
    json request = request_for("");
    request.erase("id");
    request["action"] = "update-containers";
    for (const json& row : plan) request["ids"].push_back(member(row, "id"));
    const auto begun = herd.action(request);
    if (begun) return follow_moves(herd, list_member(*begun, "moves"));
    return begun.error().field == "action" ? update_in_turn(herd, plan) : complain(begun.error());
  }

  /// For agents of release 0.2, which have no rolling updates.
  int update_in_turn(HerdClient& herd, const json& plan) const {
    if (plan.size() > 1)
      remark("this agent is an older version, so the update stops if this command is interrupted");
    std::set<std::string> failed;
    int worst = exit_code::done;
    for (const json& row : plan) {
      const std::string image = text_member(row, "image");
      int code = exit_code::done;
      if (text_member(row, "state") != "planned") {
        code = follow_moves(herd, json::array({row}));
      } else if (failed.contains(image)) {
        remark(text_member(row, "name") + ": left as it is");
      } else {
        json begun = json::array();
        code = ask_to_move(herd, request_for(text_member(row, "id")), begun);
        if (code == exit_code::done) code = follow_moves(herd, begun);
        if (code != exit_code::done) failed.insert(image);
      }
      if (code == exit_code::interrupted)
        return complain("no container after " + text_member(row, "name") + " is updated", code);
      worst = std::max(worst, code);
    }
    return worst;
  }

  SelectionFlags selection_;
  MoveFlags flags_;
  std::string image_;
  bool all_ = false, yes_ = false, cancels_ = false;
};

class DrainCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("HOST", host_, "the host to be emptied")->required();
    app.add_flag("--wait", waits_, "wait until all containers have moved, and fail if one cannot");
    flags_.declare_for_leaving(app);
  }

  int ask(HerdClient& herd) override {
    json moves = json::array();
    int code = ask_to_move(herd, flags_.request("drain", "hostname", host_), moves);
    if (moves.empty() && code == exit_code::done) remark("there is nothing to move");
    if (moves.empty()) return code;
    if (waits_ && !flags_.dry_run) {
      code = follow_moves(herd, moves);
      return code == exit_code::done ? move_latecomers(herd, moves) : code;
    }
    code = show_plan(moves);
    if (!flags_.dry_run) remark("dockherd moves shows their progress");
    return code;
  }

 private:
  /// Those whose create or move was under way when the drain began.
  int move_latecomers(HerdClient& herd, const json& known) const {
    std::set<std::string> ids;
    for (const json& row : known) ids.insert(text_member(row, "id"));
    json question = flags_.request("drain", "hostname", host_), left = json::array(),
         moves = json::array();
    question["dry_run"] = true;
    int code = ask_to_move(herd, question, left);
    for (const json& row : left) {
      const std::string id = text_member(row, "id");
      if (!ids.contains(id) && text_member(row, "kind") != "volume")
        code = std::max(code, ask_to_move(herd, flags_.request("move-container", "id", id), moves));
    }
    return std::max(code, follow_moves(herd, moves));
  }

  std::string host_;
  MoveFlags flags_;
  bool waits_ = false;
};

class RebalanceCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("--moves", moves_, "maximum number of moves (default: 100)")->type_name("N");
    app.add_option("--tolerance", tolerance_,
                   "allowed difference in containers per host (default: 1)")
        ->type_name("N");
    app.add_flag("--interrupt", interrupts_, "also move containers that would have downtime");
    app.add_flag("--dry-run", dry_run_, "only show the plan");
    app.add_flag("-y,--yes", yes_, "do not ask first");
  }

  int ask(HerdClient& herd) override {
    json question{{"action", "rebalance"}, {"interrupt", interrupts_}, {"dry_run", true}};
    if (moves_) question["moves"] = *moves_;
    if (tolerance_) question["tolerance"] = *tolerance_;
    json plan = json::array();
    int code = ask_to_move(herd, question, plan);
    if (plan.empty() && code == exit_code::done)
      remark(std::string("no move would make the hosts more even") +
             (interrupts_ ? "" : "; those that would have downtime move only with --interrupt"));
    if (plan.empty()) return code;
    show_plan(plan);
    if (dry_run_) return code;
    if (!yes_ && somebody_watches() && !confirm("Move them?")) return exit_code::failed;
    json begun = json::array();
    for (const json& row : plan) {
      const json request{{"action", "move-container"},
                         {"id", member(row, "id")},
                         {"to", member(row, "to")},
                         {"interrupt", interrupts_}};
      code = std::max(code, ask_to_move(herd, request, begun));
    }
    return std::max(code, follow_moves(herd, begun));
  }

 private:
  std::optional<int> moves_, tolerance_;
  bool interrupts_ = false, dry_run_ = false, yes_ = false;
};

class MovesCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override { add_listing_options(app, flags_, "names"); }

  int ask(HerdClient& herd) override {
    const auto answer = herd.action(json{{"action", "list-moves"}});
    if (!answer) return complain(answer.error());
    json rows = list_member(*answer, "moves");
    std::set<std::string> listed;
    for (const json& row : rows) listed.insert(text_member(row, "id"));
    // Only the coordinator of a rolling update knows the containers whose turn has not come.
    const auto updates = herd.action(json{{"action", "list-updates"}});
    const json rolling = updates ? list_member(*updates, "moves") : json::array();
    for (auto row = rolling.rbegin(); row != rolling.rend(); ++row) {
      const std::string state = text_member(*row, "state");
      if (state == "waiting" || state == "planned" ||
          ((state == "skipped" || state == "failed") &&
           listed.insert(text_member(*row, "id")).second))
        rows.push_back(*row);
    }
    const int code = show_moves(rows, flags_);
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

std::unique_ptr<Command> make_update_command() {
  return std::make_unique<UpdateCommand>();
}

std::unique_ptr<Command> make_rebalance_command() {
  return std::make_unique<RebalanceCommand>();
}

}  // namespace dockherd::cli
