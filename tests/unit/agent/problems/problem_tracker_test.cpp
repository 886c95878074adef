#include "agent/problems/problem_tracker.hpp"

#include <gmock/gmock.h>

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// A leader that surveys once a second, and whose channel takes every message.
struct TrackingLeader {
  std::vector<std::string> run(int seconds, const std::vector<Problem>& found) {
    Survey survey;
    survey.observer = "h1";
    survey.is_in_minority = is_in_minority;
    survey.unobserved_hosts = unobserved;
    for (const Problem& problem : found) survey.add(problem);
    std::vector<std::string> messages;
    for (const std::int64_t end = now + seconds; now < end; ++now) {
      tracker.apply(survey, TimePoint(std::chrono::seconds(now)), now, ledger);
      for (const LedgerEntry& entry : std::vector(ledger.entries)) {
        if (!is_connected || !entry.is_due_for("chat") || ledger.is_held_back(entry, "chat", now))
          continue;
        messages.push_back((entry.is_open() ? "" : "resolved ") + entry.problem.id());
        ledger.note_sent(entry, "chat");
      }
    }
    return messages;
  }

  ProblemTracker tracker;
  ProblemLedger ledger;
  std::set<std::string> unobserved;
  std::int64_t now = 1'000;
  bool is_connected = true, is_in_minority = false;
};

Problem lost_host(const std::string& name) {
  return make_problem(problem_kinds::host_lost, name, Severity::error, "", "");
}

Problem down_service(const std::string& caused_by = "") {
  Problem problem = make_problem(problem_kinds::service_down, "web", Severity::error, "", "");
  problem.caused_by = caused_by;
  return problem;
}

TEST(ProblemTracker, reports_a_lasting_problem_once_and_a_short_one_never) {
  TrackingLeader leader;
  EXPECT_THAT(leader.run(10, {down_service()}), IsEmpty());
  EXPECT_THAT(leader.run(1, {}), IsEmpty());
  EXPECT_THAT(leader.run(60, {down_service()}), ElementsAre("service-down web"));
  EXPECT_EQ(leader.ledger.entries.at(0).problem.started, 1'011);
  EXPECT_THAT(leader.run(5, {}), IsEmpty());
  EXPECT_THAT(leader.run(60, {down_service()}), IsEmpty());
  EXPECT_THAT(leader.run(60, {}), ElementsAre("resolved service-down web"));
}

TEST(ProblemTracker, a_flapping_problem_is_always_listed_but_then_reported_only_if_it_lasts) {
  TrackingLeader leader;
  for (int flap = 1; flap <= 30; ++flap) {
    EXPECT_EQ(leader.run(30, {lost_host("h2")}).size(), flap <= 3 ? 1u : 0u);
    EXPECT_NE(leader.ledger.find_open("host-lost h2"), nullptr);
    EXPECT_EQ(leader.run(60, {}).size(), flap <= 3 ? 1u : 0u);
    EXPECT_EQ(leader.ledger.find_open("host-lost h2"), nullptr);
  }
  EXPECT_THAT(leader.run(130, {lost_host("h2")}), ElementsAre("host-lost h2"));
  EXPECT_THAT(leader.run(900, {}), ElementsAre("resolved host-lost h2"));
  EXPECT_THAT(leader.run(30, {lost_host("h2")}), ElementsAre("host-lost h2"));
}

TEST(ProblemTracker, reports_a_consequence_only_if_it_outlasts_its_cause) {
  for (const bool outlasts : {false, true}) {
    TrackingLeader leader;
    EXPECT_THAT(leader.run(60, {lost_host("h2"), down_service("host-lost h2")}),
                ElementsAre("host-lost h2"));
    EXPECT_NE(leader.ledger.find_open("service-down web"), nullptr);
    EXPECT_THAT(leader.run(12, {down_service()}), ElementsAre("resolved host-lost h2"));
    EXPECT_EQ(
        leader.run(60, outlasts ? std::vector{down_service()} : std::vector<Problem>()).size(),
        outlasts ? 1u : 0u);
  }
}

TEST(ProblemTracker, a_consequence_that_has_missed_the_message_gets_its_own) {
  TrackingLeader leader;
  leader.run(120, {lost_host("h2")});
  EXPECT_THAT(leader.run(60, {lost_host("h2"), down_service("host-lost h2")}),
              ElementsAre("service-down web"));
}

TEST(ProblemTracker, reports_a_warning_that_becomes_an_error_and_waits_for_a_host_that_is_away) {
  TrackingLeader leader;
  Problem disk = make_problem(problem_kinds::disk_space, "h2", Severity::warning, "", "");
  disk.host = "h2";
  EXPECT_THAT(leader.run(60, {disk}), ElementsAre("disk-space h2"));
  disk.severity = Severity::error;
  EXPECT_THAT(leader.run(60, {disk}), ElementsAre("disk-space h2"));
  leader.unobserved = {"h2"};
  EXPECT_THAT(leader.run(60, {}), IsEmpty());
  leader.unobserved.clear();
  EXPECT_THAT(leader.run(60, {}), ElementsAre("resolved disk-space h2"));
}

TEST(ProblemTracker, the_two_sides_of_a_split_resolve_only_what_they_have_reported) {
  TrackingLeader isolated, others;
  isolated.is_connected = false;
  isolated.run(60, {lost_host("h2"), lost_host("h3")});
  others.run(60, {lost_host("h1")});
  isolated.ledger.merge(others.ledger);
  isolated.run(20, {});
  isolated.is_connected = true;
  EXPECT_THAT(isolated.run(1, {}), ElementsAre("resolved host-lost h1"));
}

TEST(ProblemTracker, a_host_that_was_cut_off_leaves_no_false_outages_in_the_list) {
  TrackingLeader isolated, others;
  isolated.is_connected = false;
  isolated.is_in_minority = true;
  isolated.run(60, {lost_host("h2"), lost_host("h3")});
  isolated.ledger.merge(others.ledger);
  EXPECT_EQ(isolated.ledger.entries.size(), 2u);
  others.run(60, {lost_host("h1")});
  isolated.ledger.merge(others.ledger);
  ASSERT_EQ(isolated.ledger.entries.size(), 1u);
  EXPECT_NE(isolated.ledger.find_open("host-lost h1"), nullptr);
}

TEST(ProblemTracker, a_returning_leader_repeats_nothing) {
  TrackingLeader first, second;
  first.run(60, {down_service()});
  second.now = 1'030;
  second.run(30, {down_service()});
  first.ledger.merge(second.ledger);
  EXPECT_EQ(first.ledger.entries.size(), 1u);
  first.run(60, {});
  second.ledger.merge(first.ledger);
  EXPECT_THAT(second.run(60, {}), IsEmpty());
}

TEST(ProblemTracker, a_flood_of_consequences_displaces_no_message) {
  TrackingLeader leader;
  std::vector<Problem> found(ProblemLedger::max_open, down_service("host-lost h2"));
  for (std::size_t i = 0; i < found.size(); ++i) found[i].subject = std::to_string(i);
  found.push_back(lost_host("h2"));
  EXPECT_THAT(leader.run(7, found), ElementsAre("host-lost h2"));
  found.push_back(lost_host("h3"));
  EXPECT_THAT(leader.run(7, found), ElementsAre("host-lost h3"));
  EXPECT_THAT(leader.run(12, {}), ElementsAre("resolved host-lost h2", "resolved host-lost h3"));
}

TEST(ProblemTracker, the_ledger_is_bounded_and_an_outdated_one_revives_nothing) {
  TrackingLeader leader;
  leader.run(60, {down_service()});
  const ProblemLedger outdated = leader.ledger;
  std::vector<Problem> many(2 * ProblemLedger::max_open);
  for (std::size_t i = 0; i < many.size(); ++i) many[i] = lost_host(std::to_string(i));
  leader.run(12, {});
  leader.is_connected = false;
  leader.run(6, many);
  EXPECT_EQ(leader.ledger.entries.size(), ProblemLedger::max_open + 1);
  leader.run(12, {});
  leader.ledger.merge(outdated);
  EXPECT_EQ(leader.ledger.entries.size(), ProblemLedger::max_resolved);
  EXPECT_EQ(leader.ledger.find_open("service-down web"), nullptr);
}

}  // namespace
}  // namespace dockherd::agent
