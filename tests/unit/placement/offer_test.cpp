#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "placement/offer.hpp"

namespace dockherd::placement {

namespace {

constexpr std::int64_t one_cpu = 1'000'000'000;
const std::vector<Core> two_sockets{{0, {0, 6}}, {0, {1, 7}},  {0, {2, 8}},
                                    {1, {3, 9}}, {1, {4, 10}}, {1, {5, 11}}};

Share owning(std::int64_t cpus, const std::string& cpuset = "") {
  return share_of({{cpuset_label, "own"}}, {{"NanoCpus", cpus * one_cpu}, {"CpusetCpus", cpuset}});
}

TEST(OwnCpus, are_whole_cores_of_one_socket_and_never_the_first) {
  EXPECT_EQ(choose_cores(two_sockets, {}, one_cpu), (CpuSet{5, 11}));
  EXPECT_EQ(choose_cores(two_sockets, {3, 10}, 3 * one_cpu), (CpuSet{1, 2, 7, 8}));
  EXPECT_EQ(choose_cores(two_sockets, {}, 7 * one_cpu).size(), 8u);
  EXPECT_EQ(choose_cores(two_sockets, {}, 11 * one_cpu), CpuSet());
}

TEST(OwnCpus, are_read_as_the_kernel_writes_them) {
  EXPECT_EQ(read_cpu_set("0-2,8"), (CpuSet{0, 1, 2, 8}));
  for (const char* wrong : {"a", "3-1", "-1", "1;2", "0-2147483647"})
    EXPECT_EQ(read_cpu_set(wrong), CpuSet()) << wrong;
}

TEST(OwnCpus, are_given_once_and_taken_from_those_without_a_cpuset) {
  ShareLedger ledger({}, two_sockets);
  ledger.put("plain", {});
  ledger.put("pinned", share_of({}, {{"CpusetCpus", "0,1"}}));
  EXPECT_TRUE(ledger.cpusets_due().empty());
  ledger.put("first", ledger.admit(owning(6)).value());
  EXPECT_EQ(ledger.admit(owning(2))->cpuset, "2,8");
  EXPECT_FALSE(ledger.admit(owning(3)));
  EXPECT_TRUE(ledger.admit(owning(3), "first"));
  EXPECT_THAT(ledger.cpusets_due(), testing::ElementsAre(testing::Pair("plain", "0,0,1,2,6,7,8")));
}

TEST(OwnCpus, do_not_grow_by_an_update) {
  ShareLedger ledger({}, two_sockets);
  ledger.put("plain", {});
  ledger.put("greedy", owning(2, "0-11"));
  EXPECT_EQ(read_cpu_set(ledger.cpusets_due().at("plain")).size(), 10u);
}

TEST(Offers, count_only_what_limits_a_container) {
  EXPECT_FALSE(ShareLedger({.nano_cpus = 4 * one_cpu}, {}).admit(share_of({}, {{"CpuShares", 1}})));
  const ShareLedger disk({.disk_bytes = 1 << 30}, {});
  EXPECT_TRUE(disk.admit(share_of({{disk_label, "1g"}}, {})));
  EXPECT_FALSE(disk.admit(share_of({{disk_label, "1g"}, {disk_action_label, "warn"}}, {})));
}

TEST(LabelsOfCare, name_what_is_expected) {
  EXPECT_EQ(read_limit_labels({{bandwidth_label, "2.5 Gbit/s"}}).kilobits, 2'500'000u);
  for (const char* rate : {"10", "10mb", "1kbit", "nanmbit", "-5mbit"})
    EXPECT_TRUE(read_limit_labels({{bandwidth_label, rate}}).error) << rate;
  for (const char* label :
       {unhealthy_label, disk_label, disk_action_label, cpuset_label, order_label, pinned_label}) {
    EXPECT_EQ(check_limit_labels({{"Labels", {{label, "yes"}}}}).error().field,
              std::string("Labels.") + label);
  }
  EXPECT_FALSE(check_limit_labels({{"Labels", {{cpuset_label, "own"}}}}));
  EXPECT_FALSE(read_limit_labels({{pinned_label, ""}, {"dockherd.owner", "ann"}}).is_pinned);
}

}  // namespace

}  // namespace dockherd::placement
