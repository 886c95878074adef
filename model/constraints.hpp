// Swarm mode's placement constraints, as "node.labels.zone==east". Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::model {

inline constexpr std::string_view node_labels_key = "node.labels.",
                                  engine_labels_key = "engine.labels.";

struct Constraint {
  std::string key, value;
  bool is_negated = false;

  std::string text() const { return key + (is_negated ? "!=" : "==") + value; }
};

Result<Constraint> read_constraint(std::string_view text);

/// Whether it is as "node.labels.zone" or "engine.labels.disk".
bool is_label_key(std::string_view key);

}  // namespace dockherd::model
