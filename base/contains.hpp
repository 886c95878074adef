// std::ranges::contains of C++23.
#pragma once

#include <algorithm>
#include <iterator>

namespace dockherd {

template <typename Range, typename Value>
bool contains(const Range& range, const Value& value) {
  return std::find(std::begin(range), std::end(range), value) != std::end(range);
}

}  // namespace dockherd
