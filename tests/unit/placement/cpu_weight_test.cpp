#include "placement/cpu_weight.hpp"

#include <gtest/gtest.h>

#include "placement/reservation.hpp"

namespace dockherd::placement {
namespace {

std::string weighed(const std::string& text, std::int64_t host_cpus) {
  json body = json::parse(text);
  give_cpu_weight(body, host_cpus);
  return body.dump();
}

TEST(CpuWeight, is_the_part_of_the_host_that_the_cpus_are) {
  const std::string two = R"({"HostConfig":{"CpuShares":2}})";
  EXPECT_EQ(weighed(two, 8), R"({"HostConfig":{"CpuShares":256},"Labels":{"dockherd.cpus":"2"}})");
  EXPECT_EQ(weighed(two, 0), R"({"HostConfig":{"CpuShares":1024},"Labels":{"dockherd.cpus":"2"}})");
  EXPECT_EQ(weighed(R"({"HostConfig":{"CpuShares":1},"Labels":{"a":"b"}})", 1000),
            R"({"HostConfig":{"CpuShares":2},"Labels":{"a":"b","dockherd.cpus":"1"}})");
}

TEST(CpuWeight, of_what_is_one_already_stays) {
  for (const char* body :
       {R"({"HostConfig":{"CpuShares":512}})", R"({"HostConfig":{"CpuShares":0}})",
        R"({"HostConfig":{"CpuShares":"2"}})", R"({"CpuShares":2})", "[]"}) {
    EXPECT_EQ(weighed(body, 8), body);
  }
}

TEST(CpuWeight, leaves_the_reservation_as_it_was) {
  const json made = json::parse(weighed(R"({"HostConfig":{"CpuShares":3}})", 4));
  const json inspection{{"HostConfig", made["HostConfig"]},
                        {"Config", {{"Labels", made["Labels"]}}}};
  EXPECT_EQ(reservation_of_inspection(inspection).nano_cpus, 3'000'000'000);
}

}  // namespace
}  // namespace dockherd::placement
