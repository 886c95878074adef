#include "agent/controllers/projects/release_verdict.hpp"

namespace dockherd::agent {

namespace {

struct JudgedService {
  model::ServiceStatus status;
  bool is_watched = true;  ///< The release has changed it, and so answers for it.
  bool goes_back = false;  ///< If it fails.
};

JudgedService judge_service(const StoredRelease& release, const model::ReleaseService& wanted,
                            const ObservedServices& services) {
  JudgedService judged;
  const auto found = services.find(wanted.name());
  // A new leader may not have heard of the write yet.
  if (found == services.end() || found->second.record->release.step != release.current_step()) {
    judged.status.name = wanted.name();
    judged.status.state = model::ServiceState::failing;
    judged.status.message = "it was removed during the release";
    return judged;
  }
  const Service& service = *found->second.record;
  judged.status = found->second.status;
  judged.is_watched = service.release.was_changed;
  // A migration has the action "pause" only so that its old version does not run again.
  judged.goes_back =
      found->second.must_complete || wanted.spec.settings.update.failure_action == "rollback";
  if (judged.is_watched && service.index != service.release.index &&
      service.revision != service.release.revision) {
    const bool was_rolled_back = service.update.is_rollback();
    judged.status.state = model::ServiceState::failed;
    judged.status.message =
        was_rolled_back ? service.update.message : "it was changed by hand during the release";
    judged.status.output = service.update.output;
    judged.goes_back = judged.goes_back && was_rolled_back;
  }
  return judged;
}

}  // namespace

ReleaseVerdict judge_release(const StoredRelease& release, const ReleaseContents& contents,
                             const ObservedServices& services, model::FailureTimer& timer,
                             Duration now) {
  using State = model::ServiceState;
  ReleaseVerdict verdict;
  std::vector<model::ReleaseFailure> of_others;
  bool is_busy = false, is_waiting = false, are_others_busy = false;
  for (const model::ReleaseService& wanted : contents.services) {
    JudgedService judged = judge_service(release, wanted, services);
    timer.apply(judged.status, now);
    const State state = judged.status.state;
    const bool is_watched = judged.is_watched || contents.watches_all;
    (is_watched ? is_busy : are_others_busy) |= state == State::starting || state == State::failing;
    is_waiting |= is_watched && state == State::waiting;
    if (state != State::failed) continue;
    (is_watched ? verdict.failures : of_others)
        .push_back(
            {wanted.spec.key + " has failed: " + judged.status.message, judged.status.output});
    verdict.goes_back |= is_watched && judged.goes_back;
  }
  // After a failure that only pauses, another service may still call for a rollback.
  verdict.is_final = (verdict.goes_back && !release.is_going_back()) ||
                     (!is_busy && (!is_waiting || !verdict.failures.empty()));
  if (verdict.is_final || is_busy || are_others_busy || of_others.empty()) return verdict;
  // A service that was broken before must not undo a release, unless the release has to wait for
  // it.
  const auto is_awaited_in_vain = [&](const auto& each) {
    const std::string& name = each.first;
    return each.second.status.state >= State::failing &&
           std::ranges::any_of(services, [&name](const auto& other) {
             return other.second.status.state == State::waiting &&
                    other.second.record->spec.depends_on(name);
           });
  };
  if (std::ranges::none_of(services, is_awaited_in_vain)) return verdict;
  return {true, std::move(of_others), true};
}

}  // namespace dockherd::agent
