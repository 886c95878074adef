#include "agent/network/name_table.hpp"

#include <gmock/gmock.h>

#include "agent/network/linked_hosts.hpp"
#include "tests/unit/agent/network/endpoints.hpp"

namespace dockherd::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class NameTableTest : public testing::Test {
 protected:
  void tell_of(const NodeId& node, const std::string& hostname, char container,
               const std::string& address) {
    NamesUpdate update;
    update.hosts[node] = {hostname, false, false,
                          notice_with({endpoint_of(container, shop_vni, address, {"db"})})};
    update.hosts[node].all.all = true;
    table.apply(update, now);
  }
  void start_agent() { table.apply({true, {}, {}, {}}, now); }
  void wait(Duration time) { table.apply({}, now += time); }
  static std::vector<std::string> databases_in(const NameTable& asked) {
    std::vector<std::string> addresses;
    for (const Endpoint& each : asked.directory().named("db", shop_vni, "10.77.0.9"))
      addresses.push_back(each.address);
    return addresses;
  }

  const NodeId before{{1}}, after{{2}};
  NameTable table;
  TimePoint now{};
};

TEST_F(NameTableTest, keeps_what_the_last_agent_told_until_the_host_has_told_it_again) {
  tell_of(before, "h2", 'a', "10.77.1.2");
  now += std::chrono::hours(30);
  start_agent();
  wait(std::chrono::minutes(1));
  EXPECT_THAT(databases_in(table), ElementsAre("10.77.1.2"));
  tell_of(after, "h2", 'b', "10.77.1.3");
  EXPECT_TRUE(table.directory().has(before));
  wait(LinkedHosts::handed_over_in);
  EXPECT_FALSE(table.directory().has(before));
  EXPECT_THAT(databases_in(table), ElementsAre("10.77.1.3"));
}

TEST_F(NameTableTest, forgets_a_host_of_which_the_new_agent_never_hears) {
  tell_of(before, "h2", 'a', "10.77.1.2");
  tell_of(after, "h3", 'b', "10.77.2.2");
  start_agent();
  tell_of(after, "h3", 'b', "10.77.2.2");
  EXPECT_THAT(databases_in(table), UnorderedElementsAre("10.77.1.2", "10.77.2.2"));
  wait(LinkedHosts::handed_over_in);
  EXPECT_THAT(databases_in(table), ElementsAre("10.77.2.2"))
      << "a copy that is known to run comes first";
  wait(LinkedHosts::kept_for);
  EXPECT_FALSE(table.directory().has(before));
  EXPECT_TRUE(table.directory().has(after));
}

TEST_F(NameTableTest, keeps_the_last_agents_askers_while_the_new_one_looks_for_them) {
  table.apply({true, {}, NameAskers{{"a", {}}}, {}}, now);
  table.apply({true, {}, NameAskers{}, {}}, now);
  EXPECT_TRUE(table.askers().contains("a"));
  wait(LinkedHosts::handed_over_in);
  EXPECT_THAT(table.askers(), IsEmpty());
}

TEST_F(NameTableTest, can_be_handed_to_another_process) {
  tell_of(before, "h2", 'a', "10.77.1.2");
  table.apply({false,
               std::vector<NamedNetwork>{{"id", "shop", shop_vni, "10.77.0.1", "10.77.0.0/16"}},
               {},
               {}},
              now);
  NameTable next;
  next.apply(table.everything(), now);
  EXPECT_THAT(databases_in(next), ElementsAre("10.77.1.2"));
  EXPECT_EQ(next.networks(), table.networks());
}

}  // namespace
}  // namespace dockherd::agent
