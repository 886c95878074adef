#include "trust/users.hpp"

#include "base/words.hpp"

namespace dockherd::trust {

bool is_user_name(std::string_view text) {
  constexpr std::size_t longest = 64;
  return text.size() <= longest && is_plain_name(text);
}

}  // namespace dockherd::trust
