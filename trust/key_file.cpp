#include "trust/key_file.hpp"

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::trust {

namespace {

constexpr std::string_view z85_digits =
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

/// Each group of five digits stands for four bytes, the most significant first.
std::optional<Secret> from_z85(std::string_view text) {
  Secret secret{};
  if (text.size() != secret.size() / 4 * 5 || text.find_first_not_of(z85_digits) != text.npos)
    return std::nullopt;
  for (std::size_t group = 0; group < secret.size() / 4; ++group) {
    std::uint64_t value = 0;
    for (const char digit : text.substr(group * 5, 5))
      value = value * z85_digits.size() + z85_digits.find(digit);
    if (value > UINT32_MAX) return std::nullopt;
    for (std::size_t byte = 0; byte < 4; ++byte)
      secret[group * 4 + byte] = static_cast<std::uint8_t>(value >> (24 - 8 * byte));
  }
  return secret;
}

/// Without its quotes, and without a comment after it.
std::string_view property_value(std::string_view text) {
  if (text.starts_with('"') || text.starts_with('\''))
    return halves_of(text.substr(1), text.front()).first;
  return trimmed(halves_of(text, '#').first);
}

}  // namespace

std::optional<Secret> secret_key_in(std::string_view certificate) {
  for (const std::string_view line : split_at(certificate, "\r\n")) {
    const auto [name, value] = halves_of(line, '=');
    if (trimmed(name) == "secret-key") return from_z85(property_value(trimmed(value)));
  }
  return std::nullopt;
}

Error unusable_key_file(const std::filesystem::path& file, const std::string& why) {
  return Error(errc::bad_config, "the key file " + file.string() + " " + why).at_field("key");
}

}  // namespace dockherd::trust
