#include "programs/task_helper/socket_table.hpp"

#include <gtest/gtest.h>

namespace dockherd::task_helper {
namespace {

TEST(SocketTable, counts_clients_of_listening_ports_from_outside) {
  const std::string listener =
      "  sl  local_address rem_address   st tx_queue rx_queue\n"
      "   0: 00000000:0050 00000000:0000 0A 00000000:00000000\n";
  const auto with = [&listener](const char* line) { return clients_in(listener + line); };
  EXPECT_EQ(with(""), 0u);
  EXPECT_EQ(with("   1: 0500000A:0050 0100000A:C350 01 0:0\n"), 1u);
  EXPECT_EQ(with("   1: 0500000A:0050 0100000A:C350 08 0:0\n"), 1u) << "it has sent all, and waits";
  EXPECT_EQ(with("   1: 0500000A:0050 0100000A:C350 06 0:0\n"), 0u) << "TIME_WAIT";
  EXPECT_EQ(with("   1: 0500000A:C350 0100000A:1538 01 0:0\n"), 0u)
      << "its own connection to a database";
  EXPECT_EQ(with("   1: 0100007F:0050 0100007F:C350 01 0:0\n"), 0u);
  EXPECT_EQ(
      with("1: 0000000000000000FFFF00000500000A:0050 0000000000000000FFFF00000100000A:C350 01\n"),
      1u);
  EXPECT_EQ(
      with("1: 0000000000000000FFFF00000100007F:0050 0000000000000000FFFF00000100007F:C350 01\n"),
      0u);
  EXPECT_EQ(
      with("1: 00000000000000000000000001000000:0050 00000000000000000000000001000000:C350 01\n"),
      0u);
}

}  // namespace
}  // namespace dockherd::task_helper
