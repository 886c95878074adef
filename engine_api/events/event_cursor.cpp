#include "engine_api/events/event_cursor.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/split.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::size_t hash_digits = 8;

std::optional<std::int64_t> whole_nano(std::string_view digits) {
  const auto number = number_of<std::int64_t>(digits);
  return number < 0 ? std::nullopt : number;
}

/// Must be the same on every machine and in every release.
std::string hash_of(std::string_view text) {
  const auto hash = static_cast<std::uint32_t>(fnv1a(fnv1a_start, text));
  return hex_of(std::uint64_t{hash}).substr(16 - hash_digits);
}

/// A hostname without '~', which separates hosts in an id.
std::string escaped(const std::string& hostname) {
  std::string text = docker_client::url_encode(hostname);
  for (auto at = text.find('~'); at != text.npos; at = text.find('~', at)) {
    text.replace(at, 1, "%7E");
  }
  return text;
}

}  // namespace

std::optional<EventCursor> EventCursor::read(std::string_view id) {
  const std::string_view own = id.substr(0, id.find('~'));
  const auto dash = own.find('-');
  const auto time = whole_nano(own.substr(0, dash));
  if (!time || dash == own.npos || own.size() != dash + 1 + hash_digits) return std::nullopt;
  EventCursor cursor;
  cursor.time_nano = *time;
  id.remove_prefix(own.size());
  while (!id.empty()) {
    id.remove_prefix(1);
    const std::string_view host = id.substr(0, id.find('~'));
    const auto dot = host.rfind('.');
    if (dot == host.npos || cursor.behind.size() == most_behind) return std::nullopt;
    const auto until = whole_nano(host.substr(dot + 1));
    if (!until) return std::nullopt;
    if (dot == 0) {
      cursor.time_nano = *until;
    } else {
      cursor.behind[percent_decode(host.substr(0, dot))] = *until;
    }
    id.remove_prefix(host.size());
  }
  return cursor;
}

std::int64_t EventCursor::told_of(const std::string& hostname) const {
  const auto late = behind.find(hostname);
  return late == behind.end() ? time_nano : late->second;
}

void EventCursor::note(const std::string& hostname, std::int64_t event_nano) {
  if (event_nano >= time_nano) {
    time_nano = event_nano;
    behind.erase(hostname);
  } else {
    leave_behind(hostname, std::max(event_nano, behind.contains(hostname) ? behind[hostname] : 0));
  }
}

void EventCursor::caught_up(const std::string& hostname, std::int64_t until_nano) {
  const auto late = behind.find(hostname);
  if (late == behind.end()) return;
  late->second = std::max(late->second, until_nano);
  if (late->second >= time_nano) behind.erase(late);
}

void EventCursor::leave_behind(const std::string& hostname, std::int64_t until_nano) {
  if (until_nano >= time_nano) {
    behind.erase(hostname);
  } else if (behind.size() < most_behind || behind.contains(hostname)) {
    behind[hostname] = until_nano;
  }
}

std::string EventCursor::id_of(std::string_view event, std::int64_t event_nano) const {
  std::string id = std::to_string(event_nano) + "-" + hash_of(event);
  if (event_nano != time_nano) id += "~." + std::to_string(time_nano);
  for (const auto& [hostname, until] : behind) {
    id += "~" + escaped(hostname) + "." + std::to_string(until);
  }
  return id;
}

}  // namespace dockherd::engine_api
