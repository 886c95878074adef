#include "agent/controllers/standby/copy_session.hpp"

#include <fmt/format.h>
#include "agent/controllers/standby/volume_steps.hpp"
#include "base/durations.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

/// After a pass of less than this, few changes are left for the frozen one.
constexpr std::uint64_t short_pass_bytes = 32u << 20;
constexpr int most_running_passes = 4, most_frozen_passes = 3;

std::string volumes_text(const VolumeGroup& group, std::string_view separator) {
  const std::set<std::string> names = volume_names(group);
  return join({names.begin(), names.end()}, separator);
}

Error flaw_of_round(const std::string& flaw, const KnownGroup& group) {
  if (flaw == "too-long")
    return {errc::declined,
            fmt::format("its containers were frozen for {} ms, which was too short to find the "
                        "last changes: raise the label dockherd.standby.freeze",
                        group.wanted.longest_freeze.count())};
  if (flaw == "no-cgroup")
    return {errc::declined,
            "its containers cannot be frozen, because their cgroups were not found"};
  return {errc::declined, "a program on the host writes to it while its containers are frozen"};
}

}  // namespace

void CopySession::close() {
  is_closed_ = true;
  for (const Tool& tool : {sender_, receiver_}) {
    if (tool) tool->close();
  }
}

asio::awaitable<Result<std::optional<TimePoint>>> CopySession::open(Herd& herd, VolumeTools& tools,
                                                                    HostDaemon standby,
                                                                    GroupVersion group) {
  const auto users = co_await tools.user_range();
  if (!users) co_return users.error();
  json question = reference_to(*group);
  question.update({{"epoch", group->epoch}, {"users", *users}});
  const auto prepared = co_await ask_about_volume(herd, standby.name(), "receive",
                                                  std::move(question), longest_volume_step);
  if (!prepared) co_return prepared.error();
  auto tool = co_await tools.start(standby, find_text(*prepared, "container"));
  if (!tool) co_return tool.error();
  receiver_ = *tool;
  tool = co_await tools.on_volumes();
  if (!tool) co_return tool.error();
  sender_ = *tool;
  if (is_closed_) close();
  if (auto opened = co_await receiver_->tell("copy-open " + copy_mount); !opened)
    co_return opened.error();
  std::uint64_t bytes = 0;
  const auto state = co_await receiver_->pipe("copy-inventory", *sender_, "send-inventory", bytes);
  if (!state) co_return state.error();
  if (state->number("moment") == 0) co_return std::optional<TimePoint>();
  contents_.moment = {state->number("epoch"), state->number("moment")};
  const std::string volumes = state->text("volumes");
  for (const std::string_view name : split_at(volumes, ",")) contents_.volumes.emplace(name);
  const std::chrono::milliseconds age(state->number("now") - state->number("taken"));
  co_return std::optional<TimePoint>(herd.clock.now() - age);
}

asio::awaitable<Result<ToolAnswer>> CopySession::pass(std::string order, std::uint64_t& bytes) {
  return sender_->pipe(std::move(order), *receiver_, "copy-pass", bytes);
}

/// Returns whether anything has changed. If not, the copy is as the volumes were when the pass
/// began.
asio::awaitable<Result<bool>> CopySession::send_while_running(std::uint64_t& bytes,
                                                              RoundFigures& round) {
  std::uint64_t last = UINT64_MAX;
  for (int count = 1;; ++count) {
    const std::uint64_t before = bytes;
    const auto answer = co_await pass("send-pass", bytes);
    if (!answer) co_return answer.error();
    round.size = answer->number("size");
    if (answer->number("has_changes") == 0 && count == 1) co_return false;
    const std::uint64_t sent = bytes - before;
    if (sent < short_pass_bytes || sent > last / 2 || count == most_running_passes) co_return true;
    last = sent;
  }
}

asio::awaitable<Result<RoundFigures>> CopySession::send(const RoundContext& context,
                                                        GroupVersion group, std::uint64_t& bytes) {
  const std::string choice =
      fmt::format("send-volumes {} {}", group->mark(group->epoch), volumes_text(*group, " "));
  if (auto chosen = co_await sender_->tell(choice); !chosen) co_return chosen.error();
  RoundFigures round{context.herd.clock.now(), context.next_moment()};
  const auto has_changed = co_await send_while_running(bytes, round);
  if (!has_changed) co_return has_changed.error();
  if (!*has_changed) co_return round;
  for (int count = 1;; ++count) {
    const KeyedMutex::Lock lock = co_await context.freezing.lock(group->key());
    const FreezeGate::Hold hold = co_await context.herd.freezes.before_freeze(
        context.mounted.writers_of(volume_names(*group)));
    if (auto done = co_await context.mounted.catch_up(); !done) co_return done.error();
    round.taken = context.herd.clock.now();
    round.moment = context.next_moment();
    const std::string order =
        fmt::format("send-frozen {} {} {}", cgroups_mount, group->wanted.longest_freeze.count(),
                    join(context.mounted.writers_of(volume_names(*group)), " "));
    is_freezing_ = true;
    const auto answer = co_await pass(order, bytes);
    if (!answer) co_return answer.error();
    is_freezing_ = false;
    round.size = answer->number("size");
    round.frozen = std::chrono::microseconds(answer->number("frozen_us"));
    const std::string flaw = answer->text("flaw");
    if (flaw.empty()) co_return round;
    // The others are usual when a container has just started or stopped.
    if (flaw == "too-long" || count == most_frozen_passes) co_return flaw_of_round(flaw, *group);
  }
}

asio::awaitable<Result<void>> CopySession::stamp(const std::string& standby, std::int64_t moment) {
  return sender_->tell(fmt::format("send-stamp {} {}", standby, moment));
}

asio::awaitable<Result<void>> CopySession::commit(GroupVersion group, RoundFigures round,
                                                  TimePoint now) {
  auto done = co_await receiver_->tell(fmt::format(
      "copy-commit {} {} {} {} {}", group->epoch, round.moment,
      milliseconds_until(round.taken, now).count(), round.size, volumes_text(*group, ",")));
  if (done) contents_ = {{group->epoch, round.moment}, volume_names(*group)};
  co_return done;
}

}  // namespace dockherd::agent
