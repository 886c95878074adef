// What the decoders of actions have in common, and the decoders that have files of their own.
// Internal to `actions`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/actions/actions.hpp"

namespace dockherd::agent {

// NOLINTBEGIN(bugprone-macro-parentheses): a declared name cannot stand in parentheses.
/// Evaluates a Result<optional<T>>, returning its error from the enclosing function.
#define DOCKHERD_READ(variable, expression)                 \
  auto variable##_result = (expression);                    \
  if (!variable##_result) return variable##_result.error(); \
  auto& variable = *variable##_result
// NOLINTEND(bugprone-macro-parentheses)

struct ActionEntry {
  std::string_view operation;
  Result<Action> (*decode)(const JsonReader& request, std::string_view operation);
};

/// Those that only agents send each other.
std::span<const ActionEntry> peer_actions();

/// The actions about containers that exist.
Result<Action> decode_container(const JsonReader& request, std::string_view operation);

Result<Action> decode_move(const JsonReader& request, std::string_view operation);

Result<Action> decode_work(const JsonReader& request, std::string_view operation);

/// "FIELD is missing, expected …".
Error missing_field(std::string_view field, std::string_view expected);

/// Reads the field `headers`: HTTP headers for Docker.
Result<std::vector<std::pair<std::string, std::string>>> read_headers(const JsonReader& request);

}  // namespace dockherd::agent
