#include "engine_api/images/build_progress.hpp"

#include <algorithm>
#include <utility>

#include "base/hex.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::string_view digest_start = "sha256:";
constexpr std::string_view built_start = "Successfully built ";  // Before API 1.30.

}  // namespace

std::string BuildProgress::feed(std::string_view bytes) {
  std::string passed;
  while (!bytes.empty()) {
    const std::string_view piece =
        bytes.substr(0, std::min(bytes.find('\n'), bytes.size() - 1) + 1);
    bytes.remove_prefix(piece.size());
    pending_ += piece;
    too_long_ = too_long_ || pending_.size() > limits::docker_event_bytes;
    if (too_long_) passed += std::exchange(held_, {}) + std::exchange(pending_, {});
    if (piece.ends_with('\n')) passed += finish();
  }
  return passed;
}

std::string BuildProgress::finish() {
  const std::string line = std::exchange(pending_, {});
  if (std::exchange(too_long_, false) || line.empty()) return "";
  if (!take(line) || held_.size() > limits::docker_event_bytes)
    return std::exchange(held_, {}) + line;
  held_ += line;
  return "";
}

bool BuildProgress::take(std::string_view line) {
  const auto object = ObjectText::parsed(line);
  if (!object) return false;
  if (!object->find("error").empty() || !object->find("errorDetail").empty()) failed_ = true;
  if (const auto aux = ObjectText::sliced(object->find("aux"))) {
    const auto id = string_of(aux->find("ID"));
    if (id && id->starts_with(digest_start)) image_id_ = *id;
  }
  if (const auto status = string_of(object->find("status"))) take_stream(*status);
  const std::string stream = string_of(object->find("stream")).value_or("");
  take_stream(stream);
  return stream.starts_with(built_start) || stream.starts_with("Successfully tagged ");
}

void BuildProgress::take_stream(std::string_view text) {
  while (!text.empty() && text.back() == '\n') text.remove_suffix(1);
  if (text.starts_with(digest_start) && is_hex(text.substr(digest_start.size()))) {
    image_id_ = text;  // A quiet build or an import prints nothing else.
  } else if (image_id_.empty() && text.starts_with(built_start) &&
             is_hex(text.substr(built_start.size()))) {
    image_id_ = text.substr(built_start.size());
  }
}

std::string with_tag(std::string name) {
  if (split_tag(name).tag.empty()) name += ":latest";
  return name;
}

TaggedName split_tag(std::string_view name) {
  const auto colon = name.rfind(':');
  const auto slash = name.rfind('/');
  const bool tagged = colon != name.npos && (slash == name.npos || slash < colon);
  TaggedName parts;
  parts.repository = name.substr(0, tagged ? colon : name.npos);
  if (tagged) parts.tag = name.substr(colon + 1);
  return parts;
}

}  // namespace dockherd::engine_api
