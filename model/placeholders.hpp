// Swarm mode's placeholders in variables, hostnames and the sources of mounts, as {{.Task.Slot}}.
// Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::model {

struct PlaceholderValues {
  const std::map<std::string, std::string>& service_labels;
  std::string service_id = {}, service_name = {};
  std::string node_id = {}, hostname = {}, system = {}, architecture = {};
  std::string task_id = {}, task_name = {}, slot = {};
};

/// Fails for any other part of Go's templates. `place` is for the error.
Result<void> check_placeholders(std::string_view text, const std::string& place);
std::string expand_placeholders(std::string_view text, const PlaceholderValues& values);

/// What expand_placeholders() turns back into the text, whatever braces that has.
std::string as_plain_text(std::string_view text);

/// Whether the text is another one for each host, or for each task of a slot.
bool differs_within_a_slot(std::string_view text);

}  // namespace dockherd::model
