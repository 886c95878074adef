// The decoders of actions that have files of their own. Internal to `actions`.
#pragma once

#include <span>
#include <string_view>

#include "agent/actions/actions.hpp"
#include "base/json_fields.hpp"

namespace dockherd::agent {

struct ActionEntry {
  std::string_view operation;
  /// The action counts only if `request` has no error afterwards.
  Action (*decode)(const JsonReader& request, std::string_view operation);
};

/// Those that only agents send each other.
std::span<const ActionEntry> peer_actions();

/// The actions about containers that exist.
Action decode_container(const JsonReader& request, std::string_view operation);
Action decode_move(const JsonReader& request, std::string_view operation);
Action decode_work(const JsonReader& request, std::string_view operation);

/// Reads the field `headers`: HTTP headers for Docker.
std::vector<std::pair<std::string, std::string>> read_headers(const JsonReader& request);

}  // namespace dockherd::agent
