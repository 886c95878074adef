// DNS messages (RFC 1035), as much as a name server for one herd's names needs. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd::agent {

enum class DnsType : std::uint16_t { a = 1, ptr = 12, aaaa = 28 };

struct DnsQuestion {
  std::uint16_t id = 0;
  bool wants_recursion = false;
  std::string name;  ///< "web.shop", without a dot at its end.
  std::uint16_t type = 0;
  std::string raw;  ///< The question as it was written; answers repeat it.
};

/// Nothing when it is not one question for an Internet name: such a message gets no answer.
std::optional<DnsQuestion> decode_question(std::string_view message);

/// The address that a reverse look-up is about: "5.0.77.10.in-addr.arpa" is 10.77.0.5. Empty for
/// other names.
std::string address_in_name(std::string_view name);

struct DnsAnswer {
  /// Not a name of ours. dockerd then asks its next server.
  bool is_refused = false;
  std::vector<std::string> addresses;  ///< Of the type that was asked for.
  std::string pointer;                 ///< A name, for a reverse look-up.
};

inline constexpr std::size_t dns_datagram_bytes = 512;
inline constexpr std::uint16_t dns_ttl_seconds = 1;

/// An answer that is longer than `longest` bytes has the addresses that fit, and says that there
/// are more. Most clients then ask again by TCP; busybox and musl before 1.2.4 take what they have.
std::string encode_dns_answer(const DnsQuestion& question, const DnsAnswer& answer,
                              std::size_t longest);

}  // namespace dockherd::agent
