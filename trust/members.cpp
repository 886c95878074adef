#include "trust/members.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "base/words.hpp"
#include "trust/user_book.hpp"

namespace dockherd::trust {

namespace {

constexpr std::size_t longest_shown = 80;

}  // namespace

Error refused(const std::string& place, const std::string& why) {
  return forbidden(place + " is not permitted: " + why).at_field(place);
}

Result<void> check_members(const json& object, const std::string& where,
                           const std::vector<Member>& known) {
  const std::string own_place = where.empty() ? "the body" : where.substr(0, where.size() - 1);
  if (!object.is_object()) return refused(own_place, "it must be an object");
  std::set<std::string_view> seen;
  for (const auto& [key, value] : object.items()) {
    const auto member = std::ranges::find_if(
        known, [&key](const Member& candidate) { return same_word(key, candidate.name); });
    if (member == known.end()) {
      return refused(where + shortened(key, longest_shown),
                     "this herd's policy does not know this field");
    }
    const std::string place = where + std::string(member->name);
    if (!seen.insert(member->name).second) return refused(place, "it is given twice");
    if (value.is_null() || !member->check) continue;
    if (auto checked = member->check(place, value); !checked) return checked.error();
  }
  return {};
}

}  // namespace dockherd::trust
