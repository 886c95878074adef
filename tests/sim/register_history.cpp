#include "tests/sim/register_history.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dockherd::sim {

namespace {

/// What the operation read, followed by its own number.
std::vector<int> order_seen_by(int number, const RegisterOperation& operation) {
  std::vector<int> order = operation.read.value_or(std::vector<int>());
  order.push_back(number);
  return order;
}

bool is_prefix(const std::vector<int>& part, const std::vector<int>& whole) {
  return part.size() <= whole.size() && std::equal(part.begin(), part.end(), whole.begin());
}

/// Each operation in the order must have read what stands before it, and must not have been invoked
/// after a later one was acknowledged.
void check_order(const RegisterHistory& history, const std::vector<int>& order,
                 std::vector<std::string>& violations) {
  std::int64_t latest_invocation = 0;
  for (auto place = order.begin(); place != order.end(); ++place) {
    const auto found = history.operations.find(*place);
    if (found == history.operations.end() ||
        found->second.read != std::vector(order.begin(), place)) {
      violations.push_back(fmt::format("{} stands where it was never written", *place));
      continue;
    }
    const RegisterOperation& operation = found->second;
    if (operation.removes && place + 1 != order.end())
      violations.push_back(fmt::format("the register is there after its removal by {}", *place));
    if (operation.acknowledged && *operation.acknowledged < latest_invocation)
      violations.push_back(fmt::format("{} stands behind one that began after its end", *place));
    latest_invocation = std::max(latest_invocation, operation.invoked);
  }
}

/// Some removal must have read all that was acknowledged, or be the last of that itself.
bool absence_is_explained(const RegisterHistory& history, const std::vector<int>& order) {
  return std::any_of(history.operations.begin(), history.operations.end(), [&](const auto& each) {
    const auto& [number, operation] = each;
    return operation.removes && operation.read && operation.invoked < *history.found_absent &&
           is_prefix(order, order_seen_by(number, operation));
  });
}

}  // namespace

std::vector<std::string> violations_in(const RegisterHistory& history) {
  std::map<int, std::vector<int>> acknowledged;
  std::vector<int> longest;
  for (const auto& [number, operation] : history.operations) {
    if (!operation.acknowledged) continue;
    const std::vector<int>& order = acknowledged[number] = order_seen_by(number, operation);
    if (order.size() > longest.size()) longest = order;
  }
  std::vector<std::string> violations;
  for (const auto& [number, order] : acknowledged) {
    if (!is_prefix(order, longest))
      violations.push_back(fmt::format("{} was acknowledged and is lost", number));
  }
  check_order(history, longest, violations);
  if (!history.found_absent) return violations;
  if (!absence_is_explained(history, longest))
    violations.emplace_back("the register is gone, and no removal explains it");
  for (const auto& [number, order] : acknowledged) {
    if (history.operations.at(number).invoked > *history.found_absent)
      violations.push_back(fmt::format("{} found the register after it was gone", number));
  }
  return violations;
}

}  // namespace dockherd::sim
