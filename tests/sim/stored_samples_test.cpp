// Today's agents start on what a release has left on its daemons:
// tests/wire/samples/stored-RELEASE, which tests/long/write_stored_samples.py has written.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/controllers/jobs/job.hpp"
#include "agent/controllers/workloads/cluster.hpp"
#include "agent/runtime/replace/move_record.hpp"
#include "agent/store/record.hpp"
#include "engine_api/networks/network_span.hpp"
#include "placement/volume_home.hpp"
#include "tests/sim/wired_herd.hpp"
#include "tests/wire/samples/sample_files.hpp"

namespace dockherd::sim {

namespace {

std::optional<agent::MoveRecord> move_in(const json& volume) {
  const auto entry = entry_in(agent::stored_moves, volume);
  return entry ? record_in(*entry) : std::nullopt;
}

using namespace std::chrono_literals;

/// Members may be added. One that is renamed, dropped or read differently shows as another change.
json changes_but_additions(const json& stored, const json& rewritten) {
  json changes = json::array();
  for (const json& change : json::diff(stored, rewritten)) {
    if (change["op"] != "add") changes.push_back(change);
  }
  return changes;
}

class StoredByRelease : public testing::TestWithParam<const char*> {
 protected:
  StoredByRelease() {
    for (const auto& [file, text] : wire::read_samples(std::string("stored-") + GetParam()))
      hosts[wire::kind_of(file)] = json::parse(text);
  }

  /// Those of all hosts that have this label.
  std::vector<json> labelled(const char* kind, const char* label) const {
    std::vector<json> found;
    for (const auto& [name, host] : hosts) {
      for (const json& each : host.at(kind)) {
        if (each.at("Labels").contains(label)) found.push_back(each);
      }
    }
    return found;
  }

  void start_agents() {
    for (const auto& [name, stored] : hosts) {
      world.add_host();
      SimHost& host = world.host(name);
      host.end_agent(Ending::killed);
      host.clock_offset = std::chrono::seconds(stored.at("time")) - 1'767'225'600s;
      host.daemon().set_networks(stored.at("networks").dump());
      for (const json& volume : stored.at("volumes")) world.volumes[name][volume["Name"]] = volume;
    }
    world.heal();
    world.time.run_for(30s);
  }

  /// One member of each row of a list, by another member.
  std::map<std::string, json> listed(const std::string& kind, const char* key, const char* member) {
    std::map<std::string, json> values;
    const json answer = world.ask(*world.hosts.back(), {{"action", "list-" + kind}});
    EXPECT_FALSE(answer.contains("unreadable")) << answer;
    for (const json& row : answer.at(kind)) values[row.at(key)] = row.at(member);
    return values;
  }

  std::map<std::string, json> hosts;
  WiredHerd world{1};
};

TEST_P(StoredByRelease, every_member_of_its_records_is_read) {
  std::set<std::string> keys;
  for (const json& volume : labelled("volumes", "dockherd.card")) {
    const json stored = json::parse(find_text(volume["Labels"], "dockherd.card"));
    const auto copy = struct_from<agent::Replica>(stored, "copy").value();
    EXPECT_EQ(changes_but_additions(stored, copy), json::array());
    const json& body = copy.record.body;
    const json read = copy.key.starts_with("job/")
                          ? json(struct_from<agent::Job>(body, "job").value())
                          : json(struct_from<agent::Cluster>(body, "cluster").value());
    EXPECT_EQ(changes_but_additions(body, read), json::array()) << copy.key;
    keys.insert(copy.key);
  }
  EXPECT_THAT(keys, testing::ElementsAre("cluster/lab.ann", "job/broken.ann", "job/nightly.ann",
                                         "job/sums.ann", "job/waiter.ann"));
}

TEST_P(StoredByRelease, every_member_of_its_move_record_is_read) {
  std::vector<std::string> moves;
  for (const json& volume : labelled("volumes", "dockherd.move")) {
    const auto record = move_in(volume);
    if (!record) continue;  // The off switch and the mark on the new host have this label, too.
    const auto fields = [](const json& of) {
      return json::parse(find_text(of.at("Labels"), "dockherd.move"));
    };
    EXPECT_EQ(changes_but_additions(fields(volume), stored_form_of(*record)), json::array());
    moves.push_back(record->name + " to " + record->to);
  }
  EXPECT_THAT(moves, testing::ElementsAre("db to host2"));
}

TEST_P(StoredByRelease, the_labels_of_its_networks_and_volumes_are_read) {
  const auto networks = labelled("networks", "dockherd.span");
  EXPECT_EQ(networks.size(), 2 * hosts.size());
  for (const json& network : networks) {
    const std::string label = find_text(network["Labels"], "dockherd.span");
    const auto span = engine_api::decode_span(label);
    ASSERT_TRUE(span) << label;
    EXPECT_EQ(changes_but_additions(json::parse(label), json::parse(encode_span(*span))),
              json::array());
  }
  std::set<std::string> homes;
  for (const json& volume : labelled("volumes", "dockherd.home")) {
    if (volume["Name"] == "notes")
      homes.insert(placement::read_home(find_text(volume["Labels"], "dockherd.home")).host);
  }
  EXPECT_THAT(homes, testing::ElementsAre(testing::MatchesRegex("host[123]")));
}

TEST_P(StoredByRelease, agents_go_on_with_it) {
  using testing::ElementsAre;
  using testing::Pair;
  start_agents();
  EXPECT_THAT(listed("jobs", "name", "state"),
              ElementsAre(Pair("broken.ann", "failed"), Pair("nightly.ann", "scheduled"),
                          Pair("sums.ann", "done"), Pair("waiter.ann", "waiting")));
  EXPECT_THAT(listed("clusters", "name", "share"), ElementsAre(Pair("lab.ann", "/files")));
  EXPECT_THAT(listed("nodes", "hostname", "in_pool"),
              ElementsAre(Pair("host1", true), Pair("host2", true), Pair("host3", false)));
  for (const KeptLinks& links : world.links) EXPECT_EQ(links.connected.size(), 2u);
  for (const auto& [name, volume] : world.volumes["host1"])
    EXPECT_FALSE(move_in(volume)) << "the move was not ended: " << name;
  const json cancel{{"action", "cancel-job"}, {"name", "nightly.ann"}};
  EXPECT_EQ(world.ask(*world.hosts.back(), cancel)["state"], "cancelled");
}

INSTANTIATE_TEST_SUITE_P(Releases, StoredByRelease, testing::Values("0.2"));

}  // namespace

}  // namespace dockherd::sim
