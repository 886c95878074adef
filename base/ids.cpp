#include "base/ids.hpp"

#include <cstring>

#include "base/hex.hpp"

namespace dockherd {

std::optional<NodeId> NodeId::from_hex(std::string_view hex) {
  if (hex.size() != 32) return std::nullopt;
  Bytes bytes{};
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const int high = hex_value(hex[2 * i]);
    const int low = hex_value(hex[2 * i + 1]);
    if (high < 0 || low < 0) return std::nullopt;
    bytes[i] = static_cast<std::uint8_t>(high * 16 + low);
  }
  return NodeId(bytes);
}

std::optional<NodeId> NodeId::from_bytes(std::string_view raw) {
  if (raw.size() != 16) return std::nullopt;
  Bytes bytes{};
  std::memcpy(bytes.data(), raw.data(), raw.size());
  return NodeId(bytes);
}

NodeId NodeId::random(std::mt19937_64& generator) {
  Bytes bytes{};
  for (std::size_t i = 0; i < bytes.size(); i += 8) {
    const std::uint64_t word = generator();
    std::memcpy(bytes.data() + i, &word, sizeof word);
  }
  return NodeId(bytes);
}

std::string NodeId::hex() const {
  std::string text = hex_of({reinterpret_cast<const char*>(bytes_.data()), bytes_.size()});
  for (char& digit : text)
    if (digit >= 'a') digit = static_cast<char>(digit - 'a' + 'A');
  return text;
}

std::string random_token(std::mt19937_64& generator) {
  return hex_of(std::uint64_t{generator()});
}

std::mt19937_64 make_random_generator() {
  std::random_device device;
  std::seed_seq seed{device(), device(), device(), device(), device(), device()};
  return std::mt19937_64(seed);
}

bool looks_like_container_id(std::string_view text) {
  return text.size() <= 64 && is_hex(text);
}

}  // namespace dockherd
