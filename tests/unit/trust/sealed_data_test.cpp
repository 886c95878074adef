#include "trust/sealed_data.hpp"

#include <gtest/gtest.h>

#include "trust/base64.hpp"

namespace dockherd::trust {
namespace {

TEST(Base64, has_the_examples_of_its_standard) {
  for (const auto& [bytes, text] : {std::pair("", ""), std::pair("f", "Zg=="),
                                    std::pair("fo", "Zm8="), std::pair("foobar", "Zm9vYmFy")}) {
    EXPECT_EQ(to_base64(bytes), text);
    EXPECT_EQ(from_base64(text), bytes);
  }
  EXPECT_EQ(from_base64("Zm9v\r\nYmFy\n"), "foobar");
  for (const char* wrong : {"Zg", "Z===", "Zg==Zg==", "Zm9 ", "===="})
    EXPECT_FALSE(from_base64(wrong)) << wrong;
}

TEST(SealedData, opens_only_with_a_key_that_it_was_sealed_for) {
  const HerdKeys keys{HerdKey::generate()};
  const std::string data("a\0secret", 8);
  json sealed = seal(data, keys);
  EXPECT_EQ(unseal(sealed, keys).value(), data);
  EXPECT_NE(sealed, seal(data, keys));
  EXPECT_FALSE(sealed.contains("plain"));
  EXPECT_FALSE(unseal(sealed, {HerdKey::generate()}));
  EXPECT_FALSE(unseal(sealed, {}));

  std::string stored = from_base64(sealed["data"].get<std::string>()).value_or("");
  EXPECT_EQ(stored.find("secret"), stored.npos);
  stored.at(14) ^= 1;
  sealed["data"] = to_base64(stored);
  EXPECT_FALSE(unseal(sealed, keys));
}

TEST(SealedData, follows_the_steps_of_a_change_of_the_key) {
  const HerdKey old = HerdKey::generate(), next = HerdKey::generate();
  json sealed = seal("word", {old});
  EXPECT_FALSE(resealed(sealed, {old}, OtherKeys::dropped));
  EXPECT_FALSE(resealed(sealed, {next}, OtherKeys::dropped))
      << "what cannot be opened stays as it is";
  sealed = resealed(sealed, {old, next}, OtherKeys::kept).value_or(json());
  EXPECT_FALSE(resealed(sealed, {next, old}, OtherKeys::dropped));
  EXPECT_FALSE(resealed(sealed, {old}, OtherKeys::kept));
  EXPECT_EQ(unseal(sealed, {old}).value(), "word");
  sealed = resealed(sealed, {next}, OtherKeys::dropped).value_or(json());
  EXPECT_EQ(unseal(sealed, {next}).value(), "word");
  EXPECT_FALSE(unseal(sealed, {old}));
}

TEST(SealedData, is_plain_until_the_herd_has_a_key) {
  const HerdKeys keys{HerdKey::generate()};
  const json plain = seal("text", {});
  EXPECT_EQ(unseal(plain, {}).value(), "text");
  const json sealed = resealed(plain, keys, OtherKeys::kept).value_or(json());
  EXPECT_FALSE(unseal(sealed, {}));
  EXPECT_EQ(unseal(sealed, keys).value(), "text");
}

}  // namespace
}  // namespace dockherd::trust
