#include "programs/volume_sync/orders.hpp"

#include <fcntl.h>
#include <algorithm>
#include <ctime>

#include "base/split.hpp"
#include "programs/volume_sync/fence.hpp"
#include "programs/volume_sync/freezer.hpp"
#include "programs/volume_sync/holes.hpp"
#include "programs/volume_sync/host_program.hpp"

namespace dockherd::volume_sync {

namespace {

/// What is found while containers are frozen is sent after they have thawed.
constexpr std::size_t most_held_bytes = 128u << 20;

std::string text_of(const PassSummary& summary) {
  return std::string("has_changes=") + (summary.has_changes ? "1" : "0") +
         " size=" + std::to_string(summary.size) + " entries=" + std::to_string(summary.entries);
}

std::vector<std::string> from_on(const std::vector<std::string>& words, std::size_t first) {
  return {words.begin() + static_cast<std::ptrdiff_t>(std::min(first, words.size())), words.end()};
}

std::int64_t now_milliseconds() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

std::string Orders::carry_out(const std::string& line) {
  const auto [first, rest] = halves_of(line, ' ');
  const std::string order(first);
  Words words;
  for (const std::string_view word : split_at(rest, " ")) words.emplace_back(word);
  std::string answer;
  if (order == "root") {
    root_ = open_entry(AT_FDCWD, words.at(0), O_DIRECTORY);
  } else if (order == "host") {
    link_to_host(words.at(0));
  } else if (order == "variable") {
    variables_.emplace_back(rest);
  } else if (order == "fence") {
    FenceDeadlines deadlines;
    for (std::size_t i = 1; i < words.size(); i += 2)
      deadlines.emplace(std::stoll(words.at(i + 1)), words[i]);
    fence_ = start_fence(words.at(0), std::move(deadlines));
  } else if (order == "run") {
    const ProgramOutcome outcome = run_program(words, variables_);
    std::fwrite(outcome.output.data(), 1, outcome.output.size(), stdout);
    output_.flush();
    return std::to_string(outcome.output.size()) + " exit=" + std::to_string(outcome.exit_code);
  } else if (order.starts_with("send-")) {
    answer = on_sender(order, words);
  } else if (order.starts_with("copy-")) {
    answer = on_copy(order, words);
  } else {
    answer = on_folders(order, words);
  }
  return std::to_string(output_.flush()) + " " + answer;
}

Volumes Orders::open_volumes() const {
  Volumes volumes;
  for (const auto& [name, stamps] : volumes_) {
    if (mark_of(root_.get(), name) != mark_)
      throw std::runtime_error("the volume " + name + " has been removed or replaced");
    volumes.emplace(name, open_entry(root_.get(), name + "/_data", O_DIRECTORY));
  }
  return volumes;
}

std::string Orders::send_frozen(const Words& words) {
  const Volumes volumes = open_volumes();
  Freezer freezer(words.at(0), from_on(words, 2));
  output_.hold(most_held_bytes);
  freezer.freeze(std::chrono::milliseconds(digits_of(words.at(1))));
  const PassSummary summary = sender_.send_pass(volumes, Writers::frozen);
  const auto frozen = freezer.finish();
  open_volumes();
  const char* const flaw = !frozen                    ? "too-long"
                           : !freezer.has_found_all() ? "no-cgroup"
                           : summary.met_a_writer     ? "written"
                                                      : "";
  return text_of(summary) + " frozen_us=" + std::to_string(frozen ? frozen->count() : 0) +
         " flaw=" + flaw;
}

/// The agent has compared the stamps with the copies during this round. If the disk was rolled back
/// after that, a new stamp would hide the rollback from all later comparisons.
void Orders::stamp_round(const std::string& standby, std::int64_t moment) {
  open_volumes();  // A new file in a volume that Docker is removing would make that fail.
  for (const auto& [volume, at_start] : volumes_) {
    Stamps now = stamps_of(root_.get(), volume);
    for (const auto& [name, earlier] : at_start) {
      if (now[name] < earlier)
        throw std::runtime_error("the volume " + volume + " was rolled back during the round");
    }
    set_stamp(root_.get(), volume, standby, moment);
  }
}

std::string Orders::on_sender(const std::string& order, const Words& words) {
  if (order == "send-pass") return text_of(sender_.send_pass(open_volumes(), Writers::run));
  if (order == "send-frozen") return send_frozen(words);
  if (order == "send-stamp") {
    stamp_round(words.at(0), digits_of(words.at(1)));
  } else if (order == "send-volumes") {
    mark_ = words.at(0);
    volumes_.clear();
    for (const std::string& name : from_on(words, 1)) volumes_[name] = stamps_of(root_.get(), name);
  } else if (order == "send-inventory") {
    RecordReader input(stdin);
    sender_.take_inventory(input);
  } else {
    throw std::runtime_error("unknown order " + order);
  }
  return "";
}

std::string Orders::on_copy(const std::string& order, const Words& words) {
  if (order == "copy-open") copy_.emplace(words.at(0));
  StandbyCopy& copy = copy_.value();
  if (order == "copy-inventory") {
    copy.begin_rounds(output_);
  } else if (order == "copy-pass") {
    copy.receive(stdin);
  } else if (order == "copy-commit") {
    copy.commit({digits_of(words.at(0)), digits_of(words.at(1)),
                 now_milliseconds() - digits_of(words.at(2)), digits_of(words.at(3)), 0,
                 words.at(4)});
  } else if (order == "copy-hold") {
    copy.hold();
  } else if (order == "copy-close") {
    copy.close();
  } else if (order != "copy-open") {
    throw std::runtime_error("unknown order " + order);
  }
  return copy.state().text() + " now=" + std::to_string(now_milliseconds());
}

std::string Orders::on_folders(const std::string& order, const Words& words) {
  if (order == "mark-of") {
    std::string answer = "mark=" + mark_of(root_.get(), words.at(0));
    for (const auto& [name, moment] : stamps_of(root_.get(), words.at(0)))
      answer.append(" ").append(name).append("=").append(std::to_string(moment));
    return answer;
  }
  if (order == "is-empty")
    return is_empty_folder(root_.get(), words.at(0)) ? "is_empty=1" : "is_empty=0";
  if (order == "mark") {
    set_mark(root_.get(), words.at(0), words.size() > 1 ? words[1] : "");
  } else if (order == "stamp") {
    set_stamp(root_.get(), words.at(0), "", digits_of(words.at(1)));
  } else if (order == "move") {
    move_folder(root_.get(), words.at(0), words.at(1));
  } else if (order == "sync") {
    checked(::syncfs(open_entry(AT_FDCWD, words.at(0), O_DIRECTORY).get()), "syncing");
  } else if (order == "dig-holes") {
    dig_holes(open_entry(AT_FDCWD, words.at(0), O_DIRECTORY).get());
  } else if (order == "thaw") {
    Freezer(words.at(0), from_on(words, 1)).thaw();
  } else {
    throw std::runtime_error("unknown order " + order);
  }
  return "";
}

}  // namespace dockherd::volume_sync
