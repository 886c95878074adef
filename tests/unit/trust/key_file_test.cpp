#include "trust/key_file.hpp"

#include <gtest/gtest.h>
#include <zmq.h>

namespace dockherd::trust {
namespace {

TEST(KeyFile, reads_what_zeromq_encodes) {
  for (std::size_t first = 0; first < 256; ++first) {
    Secret secret{};
    for (std::size_t i = 0; i < secret.size(); ++i)
      secret[i] = static_cast<std::uint8_t>(first * (i + 1));
    std::array<char, 41> text{};
    zmq_z85_encode(text.data(), secret.data(), secret.size());
    EXPECT_EQ(secret_key_in(std::string("curve\n    secret-key = \"") + text.data() + "\"\n"),
              secret);
  }
}

TEST(KeyFile, takes_any_quoting_and_comments_but_no_damaged_key) {
  const std::string key(40, '1');
  for (const std::string& value : {key, "'" + key + "'", key + " # ours", '"' + key + "\" # ours"})
    EXPECT_TRUE(secret_key_in("# secret-key = old\ncurve\n    secret-key=" + value)) << value;
  for (const std::string& value :
       {std::string(), key + "1", key.substr(1) + "~", std::string(40, '$')})
    EXPECT_FALSE(secret_key_in("curve\n    secret-key = " + value)) << value;
}

}  // namespace
}  // namespace dockherd::trust
