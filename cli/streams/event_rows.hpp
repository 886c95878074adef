// Filters the herd's events, and writes them as rows and lines. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

/// The fields of Docker's event, and its most useful values under names of their own.
extern const std::vector<std::string_view> event_fields;

/// `event` as GET /herd/events has it, with Time, Host, Name and ID added.
json event_row(json event);

/// "2026-11-21T02:06:10.203+00:00 host1 container start web-1 (image=busybox)\n".
std::string event_line(const json& row);

/// For an event by which the herd reports a gap: says which events are missing. Empty for any other
/// event.
std::string gap_text(const json& row);

/// Docker's filters of events. Values of one key are alternatives, but all labels must
/// match.
class EventFilter {
 public:
  EventFilter() : filters_(json::object()) {}
  /// `filters` as filters_of() gives them. Fails with bad_request on an unknown key.
  static Result<EventFilter> of(const json& filters);

  /// "container,image" for the request, because the herd itself filters by type; empty: all.
  std::string types() const;
  /// Whether the event passes all other filters.
  bool wants(const json& row) const;

 private:
  bool fits(const json& row, std::string_view key, const std::string& value) const;

  json filters_;
};

}  // namespace dockherd::cli
