// Whatever a container may send to the agent's name server: each answer is to the question that was
// asked, and fits into a datagram.
#include "agent/network/dns_message.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace dns_fuzz {

namespace {

using namespace dockherd;
using namespace dockherd::agent;

constexpr std::size_t head_bytes = 12;

void check(const DnsQuestion& question, const DnsAnswer& answer) {
  std::string text = encode_dns_answer(question, answer, dns_datagram_bytes);
  fuzz::require(text.size() <= dns_datagram_bytes);
  fuzz::require(text.substr(head_bytes, question.raw.size()) == question.raw);
  fuzz::require(!decode_question(text));
  text[2] &= 0x01;  // Not an answer any more, but the question in it.
  const auto again = decode_question(text);
  fuzz::require(again && again->id == question.id && again->raw == question.raw);
  fuzz::require(again->name == question.name && again->type == question.type);
  fuzz::require(again->wants_recursion == question.wants_recursion);
}

}  // namespace

void run_input(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  address_in_name(text);
  const auto question = decode_question(text);
  if (!question) return;
  DnsAnswer answer;
  check(*question, answer);
  answer.is_refused = true;
  check(*question, answer);
  answer.is_refused = false;
  answer.pointer = question->name;
  check(*question, answer);
  answer.addresses.assign(size % 64, "10.77.0.2");
  check(*question, answer);
}

const dockherd::fuzz::Target target("dns", run_input);

}  // namespace dns_fuzz
