// Which containers a command is for: by name or id, or all that have something in common.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace CLI {
class App;
}

namespace dockherd::cli {

struct SelectionFlags {
  std::vector<std::string> references;  ///< Names, HOST/NAME, ids or unique beginnings of ids.
  std::vector<std::string> labels;      ///< "app=web" or "app"; a container must have all.
  std::optional<std::string> template_name;
  std::optional<std::string> host;
  std::optional<std::string> name;  ///< "web-*"
  std::optional<std::string> state;

  /// Whether containers are selected by what they have in common.
  bool selects() const { return !labels.empty() || template_name || host || name || state; }
};

void add_selection_options(CLI::App& app, SelectionFlags& flags);
/// The same without CONTAINER: only the options that select by what containers have in common.
void add_selectors(CLI::App& app, SelectionFlags& flags);

/// The part of an action's request that says which containers: `ids` or `select`
/// (docs/reference/rest.md). Fails with bad_request when `flags` have neither, or both.
Result<json> selection_of(const SelectionFlags& flags);

}  // namespace dockherd::cli
