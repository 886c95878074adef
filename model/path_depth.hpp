// How many parts the path of a route has. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace dockherd::model {

/// A prefix with more parts cannot be stripped, as HAProxy needs a rule for each number.
inline constexpr std::ptrdiff_t deepest_prefix = 8;

/// 0 for "example.org/", 2 for "example.org/shop/cart/".
inline std::ptrdiff_t path_depth(std::string_view route) {
  return std::ranges::count(route, '/') - 1;
}

}  // namespace dockherd::model
