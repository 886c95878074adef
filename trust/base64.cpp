#include "trust/base64.hpp"

#include <openssl/evp.h>

#include "base/words.hpp"

namespace dockherd::trust {

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');  // OpenSSL adds a zero.
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  text.pop_back();
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string letters(text);
  std::erase_if(letters, [](char each) { return each == '\r' || each == '\n'; });
  const std::size_t unpadded = letters.find_last_not_of('=') + 1;
  const std::size_t padding = letters.size() - unpadded;
  if (letters.size() % 4 != 0 || padding > 2 ||
      !is_alphanumeric(std::string_view(letters).substr(0, unpadded), "+/"))
    return std::nullopt;
  std::string bytes(letters.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(letters.data()),
                      static_cast<int>(letters.size())) < 0)
    return std::nullopt;
  bytes.resize(bytes.size() - padding);
  return bytes;
}

}  // namespace dockherd::trust
