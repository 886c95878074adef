#include "trust/token_protocol.hpp"

namespace dockherd::trust {

std::string_view token_in_protocols(std::string_view protocols) {
  const auto begin = protocols.find(token_protocol);
  if (begin == protocols.npos) return {};
  const std::string_view token = protocols.substr(begin + token_protocol.size());
  return token.substr(0, token.find_first_of(", \t"));
}

}  // namespace dockherd::trust
