#include "agent/network/dns_message.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>

namespace dockherd::agent {

namespace {

constexpr std::size_t header_bytes = 12;
constexpr std::size_t longest_name = 253;
constexpr std::size_t longest_label = 63;
constexpr std::uint16_t internet = 1;
constexpr std::string_view reverse_suffix = ".in-addr.arpa";

constexpr std::uint16_t flag_response = 0x8000;
constexpr std::uint16_t flag_authoritative = 0x0400;
constexpr std::uint16_t flag_truncated = 0x0200;
constexpr std::uint16_t flag_recursion_wanted = 0x0100;
constexpr std::uint16_t flag_recursion_available = 0x0080;
constexpr std::uint16_t operation_bits = 0x7800;
constexpr std::uint16_t code_refused = 5;

std::uint16_t number_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint16_t>(static_cast<std::uint8_t>(bytes[at]) << 8 |
                                    static_cast<std::uint8_t>(bytes[at + 1]));
}

void append_number(std::string& text, std::uint16_t number) {
  text += static_cast<char>(number >> 8);
  text += static_cast<char>(number & 0xff);
}

void add_name(std::string& text, std::string_view name) {
  while (!name.empty()) {
    const std::string_view label = name.substr(0, std::min(name.find('.'), longest_label));
    name.remove_prefix(std::min(name.size(), label.size() + 1));
    if (label.empty()) continue;  // Containers may be called "a..b".
    text += static_cast<char>(label.size());
    text += label;
  }
  text += '\0';
}

void add_record(std::string& text, std::uint16_t type, std::string_view data) {
  append_number(text, std::uint16_t{0xc000 | header_bytes});  // The question's name.
  append_number(text, type);
  append_number(text, internet);
  append_number(text, std::uint16_t{0});
  append_number(text, dns_ttl_seconds);
  append_number(text, static_cast<std::uint16_t>(data.size()));
  text += data;
}

std::string address_bytes(const std::string& address) {
  boost::system::error_code wrong;
  const auto parsed = boost::asio::ip::make_address(address, wrong);
  if (wrong) return "";
  if (parsed.is_v4()) {
    const auto bytes = parsed.to_v4().to_bytes();
    return {bytes.begin(), bytes.end()};
  }
  const auto bytes = parsed.to_v6().to_bytes();
  return {bytes.begin(), bytes.end()};
}

}  // namespace

std::optional<DnsQuestion> decode_question(std::string_view message) {
  if (message.size() < header_bytes) return std::nullopt;
  const std::uint16_t flags = number_at(message, 2);
  const bool is_query = (flags & (flag_response | operation_bits)) == 0;
  if (!is_query || number_at(message, 4) != 1) return std::nullopt;
  DnsQuestion question;
  question.id = number_at(message, 0);
  question.wants_recursion = (flags & flag_recursion_wanted) != 0;
  std::size_t at = header_bytes;
  for (;;) {
    if (at >= message.size()) return std::nullopt;
    const auto size = static_cast<std::uint8_t>(message[at++]);
    if (size == 0) break;
    const bool fits = size <= longest_label && at + size <= message.size() &&
                      question.name.size() + size + 1 <= longest_name;
    if (!fits) return std::nullopt;
    const std::string_view label = message.substr(at, size);
    // A dot within a label could be taken for one between two.
    if (label.find('.') != label.npos) return std::nullopt;
    if (!question.name.empty()) question.name += '.';
    question.name += label;
    at += size;
  }
  if (at + 4 > message.size() || number_at(message, at + 2) != internet) return std::nullopt;
  question.type = number_at(message, at);
  question.raw = std::string(message.substr(header_bytes, at + 4 - header_bytes));
  return question;
}

std::string address_in_name(std::string_view name) {
  std::string lower(name);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](char letter) { return letter >= 'A' && letter <= 'Z' ? letter + 32 : letter; });
  if (!lower.ends_with(reverse_suffix)) return "";
  boost::system::error_code wrong;
  const auto reversed = boost::asio::ip::make_address_v4(
      lower.substr(0, lower.size() - reverse_suffix.size()), wrong);
  if (wrong) return "";
  auto bytes = reversed.to_bytes();
  std::reverse(bytes.begin(), bytes.end());
  return boost::asio::ip::address_v4(bytes).to_string();
}

std::string encode_dns_answer(const DnsQuestion& question, const DnsAnswer& answer,
                              std::size_t longest) {
  std::string records;
  std::uint16_t count = 0;
  bool is_truncated = false;
  for (const std::string& address : answer.addresses) {
    std::string record;
    add_record(record, question.type, address_bytes(address));
    is_truncated = header_bytes + question.raw.size() + records.size() + record.size() > longest;
    if (is_truncated) break;
    records += record;
    ++count;
  }
  if (!answer.pointer.empty()) {
    std::string name;
    add_name(name, answer.pointer);
    add_record(records, question.type, name);
    ++count;
  }
  std::uint16_t flags = flag_response | flag_authoritative | flag_recursion_available;
  if (question.wants_recursion) flags |= flag_recursion_wanted;
  if (answer.is_refused) flags |= code_refused;
  if (is_truncated) flags |= flag_truncated;
  if (header_bytes + question.raw.size() + records.size() > longest) {
    flags |= flag_truncated;
    records.clear();
    count = 0;
  }
  std::string text;
  for (const std::uint16_t number :
       {question.id, flags, std::uint16_t{1}, count, std::uint16_t{0}, std::uint16_t{0}}) {
    append_number(text, number);
  }
  return text + question.raw + records;
}

}  // namespace dockherd::agent
