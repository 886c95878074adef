#include "cli/commands/move_watch.hpp"

#include <cmath>
#include <cstdio>
#include <map>

#include "base/size_text.hpp"
#include "base/text.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds moves_look{250};
constexpr double bytes_a_line = 256 << 20;  // Progress is told again after so many.

std::string member_as_bytes(const json& move, const char* key) {
  return size_text(static_cast<std::int64_t>(number_member(move, key)));
}

std::string about_seconds(const json& move, const char* key) {
  return "about " + std::to_string(std::lround(number_member(move, key))) + " s";
}

bool has_failed(const json& move) {
  return text_member(move, "state") == "failed";
}

/// What a move is doing, will do or has met.
std::string move_note(const json& move) {
  const std::string state = text_member(move, "state"), stops = text_member(move, "stops_because");
  if (state == "moving") {
    if (number_member(move, "seconds_left") < 2) return text_member(move, "step");
    return text_member(move, "step") + ", " + member_as_bytes(move, "bytes") + " of " +
           member_as_bytes(move, "total_bytes") + ", " + about_seconds(move, "seconds_left") +
           " left";
  }
  std::vector<std::string> notes;
  if (state == "planned") {
    notes.push_back(text_member(move, "image"));
    notes.push_back(text_member(move, "kind") == "volume" ? "a volume that no container mounts"
                    : stops.empty() ? "not interrupted"
                                    : "is stopped for " +
                                          about_seconds(move, "standstill_seconds") + ": " + stops);
    if (number_member(move, "total_bytes") > 0)
      notes.push_back(member_as_bytes(move, "total_bytes") + " to copy");
  } else if (!has_failed(move) && number_member(move, "standstill_seconds") > 0) {
    notes.push_back("it was down for " + dump_json(member(move, "standstill_seconds")) + " s");
  }
  notes.insert(notes.end(), {text_member(move, "error"), text_member(move, "remark")});
  std::erase(notes, "");
  return join(notes, "; ");
}

class MoveWatch {
 public:
  explicit MoveWatch(const json& moves) {
    for (const json& move : moves) {
      update_ = text_member(move, "update");
      if (!tell_end(move))
        open_[text_member(move, update_.empty() ? "from" : "coordinator")].try_emplace(
            text_member(move, "id"));
    }
  }

  int follow(HerdClient& herd) {
    const InterruptWatch watch;
    while (!open_.empty()) {
      herd.pause(moves_look);
      for (auto& [host, told] : open_) {
        json question{{"action", "list-moves"}, {"hostname", host}};
        if (!update_.empty()) question.update({{"action", "list-updates"}, {"update", update_}});
        const auto answer = herd.action(question);
        if (interrupted()) return give_up(herd, question);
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

  /// Ctrl-C cancels the rest of a rolling update. Moves go on.
  int give_up(HerdClient& herd, json question) const {
    if (update_.empty())
      return complain("the moves continue: see dockherd moves", exit_code::interrupted);
    const InterruptWatch next;  // Forgets the signal, which would end the call.
    question["action"] = "cancel-updates";
    const auto cancelled = herd.action(question);
    return complain(cancelled ? "no further container is updated: see dockherd moves"
                              : "the update continues: " + cancelled.error().message,
                    exit_code::interrupted);
  }

  /// False when it has not ended.
  bool tell_end(const json& move) {
    const std::string state = text_member(move, "state"), name = text_member(move, "name") + ": ";
    if (state == "waiting" || state == "planned" || state == "moving") return false;
    const std::string note = printable(move_note(move)),
                      image = printable(text_member(move, "image"));
    if (state == "failed" || state == "undecided") {
      const char* failure = image.empty() ? "not moved" : "not updated";
      code_ =
          complain(name + (state == "failed" ? failure : state) + ": " + note, exit_code::failed);
    } else if (state == "skipped") {
      remark(name + "left as it is");
      code_ = exit_code::failed;
    } else if (state == "current") {
      print(name + (image.empty() ? "is empty on this host" : "has the current " + image) + "\n");
    } else {
      print(name + state + " to " + (state == "moved" ? text_member(move, "to") : image) + "\n");
      if (!note.empty()) remark(name + note);
    }
    return true;
  }

  void take(const std::string& host, const json& moves, Told& told) {
    Told open;
    for (const json& move : moves) {
      auto before = told.extract(text_member(move, "id"));
      if (before.empty() || tell_end(move)) continue;
      const std::pair now(text_member(move, "step"),
                          static_cast<int>(number_member(move, "bytes") / bytes_a_line));
      if (now != before.mapped())
        remark(text_member(move, "name") + ": " + printable(move_note(move)));
      open.emplace(before.key(), now);
    }
    if (!told.empty())
      code_ = complain("the agent of " + host + " has restarted: try again", exit_code::failed);
    told = std::move(open);
  }

  std::map<std::string, Told> open_;  // By host.
  std::string update_;                // The id of the rolling update, if it is one.
  int code_ = exit_code::done;
};

}  // namespace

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

int show_plan(const json& moves) {
  show_moves(moves, ListingFlags());
  std::fflush(stdout);  // Before the progress on standard error.
  return std::ranges::any_of(moves, has_failed) ? exit_code::failed : exit_code::done;
}

int follow_moves(HerdClient& herd, const json& moves) {
  return MoveWatch(moves).follow(herd);
}

}  // namespace dockherd::cli
