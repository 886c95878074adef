#include "config/rebalancing.hpp"

namespace dockherd::config {

Result<void> read_rebalancing(const JsonReader& reader, Rebalancing& bounds) {
  const auto moves = reader.integer("moves", 1, 1'000);
  if (!moves) return moves.error();
  const auto tolerance = reader.integer("tolerance", 1, 100'000);
  if (!tolerance) return tolerance.error();
  const auto interrupts = reader.boolean("interrupt");
  if (!interrupts) return interrupts.error();
  bounds = {moves->value_or(bounds.moves), tolerance->value_or(bounds.tolerance),
            interrupts->value_or(bounds.interrupts)};
  return {};
}

}  // namespace dockherd::config
