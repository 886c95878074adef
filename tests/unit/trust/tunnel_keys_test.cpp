#include "trust/tunnel_keys.hpp"

#include <gtest/gtest.h>

#include <set>

namespace dockherd::trust {
namespace {

TEST(TunnelKeys, follow_from_the_herds_key_and_the_hosts_name_alone) {
  const HerdKey key = HerdKey::generate();
  const TunnelKeys own = tunnel_keys_of(key, "web1");
  EXPECT_EQ(own.public_key.size(), 44u);
  EXPECT_EQ(tunnel_keys_of(key, "web1").public_key, own.public_key);
  const std::set<std::string> all{own.public_key, own.private_key,
                                  tunnel_keys_of(key, "web2").public_key,
                                  tunnel_keys_of(HerdKey::generate(), "web1").public_key};
  EXPECT_EQ(all.size(), 4u);
}

}  // namespace
}  // namespace dockherd::trust
