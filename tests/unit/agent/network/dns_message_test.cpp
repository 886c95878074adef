#include "agent/network/dns_message.hpp"

#include <gtest/gtest.h>

#include "base/hex.hpp"

namespace dockherd::agent {
namespace {

using namespace std::string_literals;

/// A query with recursion wanted and the id 0x1234.
const std::string query_head = "\x12\x34\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00"s;
const std::string web_in_shop = "\x03web\x04shop\x00"s;
const std::string of_type_a = "\x00\x01\x00\x01"s;

std::uint16_t number_of(DnsType type) {
  return static_cast<std::uint16_t>(type);
}

DnsQuestion question_for(const std::string& name, DnsType type) {
  const std::string type_and_class{'\0', static_cast<char>(type), '\0', '\1'};
  const auto question = decode_question(query_head + name + type_and_class);
  EXPECT_TRUE(question);
  return question.value_or(DnsQuestion());
}

std::uint16_t flags_of(const std::string& answer) {
  return static_cast<std::uint16_t>(static_cast<unsigned char>(answer[2]) << 8 |
                                    static_cast<unsigned char>(answer[3]));
}

TEST(DnsQuestion, is_read_from_a_query) {
  const auto question = decode_question(query_head + web_in_shop + of_type_a);
  ASSERT_TRUE(question);
  EXPECT_EQ(question->id, 0x1234);
  EXPECT_TRUE(question->wants_recursion);
  EXPECT_EQ(question->name, "web.shop");
  EXPECT_EQ(question->type, number_of(DnsType::a));
  EXPECT_EQ(question->raw, web_in_shop + of_type_a);
  EXPECT_EQ(question_for("\x03web\x00"s, DnsType::aaaa).type, number_of(DnsType::aaaa));
  EXPECT_EQ(question_for("\x00"s, DnsType::a).name, "") << "the root";
}

TEST(DnsQuestion, may_have_options_behind_it) {
  std::string head = query_head;
  head[2] = 0;
  head[11] = 1;
  const std::string options = "\x00\x00\x29\x10\x00\x00\x00\x00\x00\x00\x00"s;
  const auto question = decode_question(head + web_in_shop + of_type_a + options);
  ASSERT_TRUE(question);
  EXPECT_FALSE(question->wants_recursion);
  EXPECT_EQ(question->raw, web_in_shop + of_type_a);
}

TEST(DnsQuestion, is_nothing_when_any_byte_is_missing) {
  const std::string whole = query_head + web_in_shop + of_type_a;
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(decode_question(whole.substr(0, size))) << size;
  }
}

TEST(DnsQuestion, is_nothing_when_the_head_is_no_querys) {
  const struct {
    std::size_t place;
    char value;
    const char* what;
  } cases[] = {{2, '\x81', "an answer"},     {2, '\x11', "a status request"},
               {2, '\x29', "an update"},     {5, '\x00', "no question"},
               {5, '\x02', "two questions"}, {4, '\x01', "257 questions"}};
  for (const auto& one : cases) {
    std::string message(query_head);
    message.append(web_in_shop).append(of_type_a);
    message[one.place] = one.value;
    EXPECT_FALSE(decode_question(message)) << one.what;
  }
}

TEST(DnsQuestion, is_nothing_when_the_name_is_hostile) {
  const std::string label = "\x3f" + std::string(63, 'a');
  const struct {
    std::string name;
    const char* what;
  } cases[] = {{"\xc0\x0c"s, "a pointer to itself"},
               {"\x03web\xc0\x0c"s, "a pointer behind a label"},
               {"\x40" + std::string(64, 'a') + "\x00"s, "a label of 64 letters"},
               {"\x3fweb\x00"s, "a label beyond the end"},
               {"\x07web.sho\x00"s, "a dot within a label"},
               {label + label + label + label + label + "\x00"s, "315 letters"}};
  for (const auto& one : cases) {
    std::string message(query_head);
    message.append(one.name).append(of_type_a);
    EXPECT_FALSE(decode_question(message)) << one.what;
  }
  EXPECT_TRUE(decode_question(query_head + label + label + label + "\x00"s + of_type_a));
  EXPECT_FALSE(decode_question(query_head + web_in_shop + "\x00\x01\x00\x03"s)) << "not Internet";
}

/// The numbers of questions and answers stand behind id and flags.
std::string head_with(const std::string& answers) {
  return "123485800001" + answers + "00000000";
}

TEST(DnsAnswer, has_the_addresses) {
  const DnsQuestion web = question_for(web_in_shop, DnsType::a);
  DnsAnswer answer;
  answer.addresses = {"10.77.0.2", "10.77.0.3"};
  EXPECT_EQ(hex_of(encode_dns_answer(web, answer, 512)), head_with("0002") + hex_of(web.raw) +
                                                             "c00c000100010000000100040a4d0002" +
                                                             "c00c000100010000000100040a4d0003");
  const DnsQuestion web6 = question_for(web_in_shop, DnsType::aaaa);
  answer.addresses = {"fd00::2"};
  EXPECT_EQ(hex_of(encode_dns_answer(web6, answer, 512)), head_with("0001") + hex_of(web6.raw) +
                                                              "c00c001c0001000000010010" +
                                                              "fd000000000000000000000000000002");
}

TEST(DnsAnswer, has_the_name_of_an_address) {
  const DnsQuestion question = question_for("\x01x\x00"s, DnsType::ptr);
  DnsAnswer answer;
  answer.pointer = "web.shop";
  EXPECT_EQ(
      hex_of(encode_dns_answer(question, answer, 512)),
      head_with("0001") + hex_of(question.raw) + "c00c000c000100000001000a" + hex_of(web_in_shop));
}

TEST(DnsAnswer, may_be_empty_or_a_refusal) {
  DnsQuestion question = question_for(web_in_shop, DnsType::a);
  DnsAnswer answer;
  EXPECT_EQ(flags_of(encode_dns_answer(question, answer, 512)), 0x8580);
  question.wants_recursion = false;
  EXPECT_EQ(flags_of(encode_dns_answer(question, answer, 512)), 0x8480);
  answer.is_refused = true;
  const std::string refusal = encode_dns_answer(question, answer, 512);
  EXPECT_EQ(flags_of(refusal), 0x8485);
  EXPECT_EQ(refusal.size(), query_head.size() + question.raw.size());
}

TEST(DnsAnswer, that_is_too_long_says_so_and_has_what_fits) {
  const DnsQuestion question = question_for(web_in_shop, DnsType::a);
  DnsAnswer answer;
  answer.addresses.assign(40, "10.77.0.2");
  const std::string whole = encode_dns_answer(question, answer, 65'535);
  EXPECT_GT(whole.size(), dns_datagram_bytes);
  EXPECT_EQ(encode_dns_answer(question, answer, whole.size()), whole);
  const std::string cut = encode_dns_answer(question, answer, whole.size() - 1);
  EXPECT_EQ(flags_of(cut), 0x8780);
  answer.addresses.pop_back();
  EXPECT_EQ(cut.substr(4), encode_dns_answer(question, answer, 65'535).substr(4));
}

TEST(AddressInName, is_written_from_its_end) {
  EXPECT_EQ(address_in_name("5.0.77.10.in-addr.arpa"), "10.77.0.5");
  EXPECT_EQ(address_in_name("5.0.77.10.IN-ADDR.ARPA"), "10.77.0.5");
  for (const char* other : {"", "web.shop", "in-addr.arpa", ".in-addr.arpa", "77.10.in-addr.arpa",
                            "1.5.0.77.10.in-addr.arpa", "5.0.77.256.in-addr.arpa",
                            "5.0.77.10.in-addr.arpa.shop", "5.0.77.10", "a.b.c.d.in-addr.arpa"}) {
    EXPECT_EQ(address_in_name(other), "") << other;
  }
}

}  // namespace
}  // namespace dockherd::agent
