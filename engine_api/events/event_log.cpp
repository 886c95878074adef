#include "engine_api/events/event_log.hpp"

#include <algorithm>
#include <charconv>

#include "base/event_time.hpp"
#include "base/object_text.hpp"
#include "engine_api/events/event_text.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/list_query.hpp"
#include "trust/users.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::size_t weight_besides_line = 128;

std::size_t weight_of(const KeptEvent& event) {
  return event.line.size() + weight_besides_line;
}

}  // namespace

std::optional<KeptEvent> kept_event(std::string line) {
  const auto event = ObjectText::sliced(line);
  if (!event) return std::nullopt;
  KeptEvent kept;
  kept.type = string_of(event->find("Type")).value_or("");
  kept.time_nano = integer_of(event->find("timeNano")).value_or(0);
  const auto actor = ObjectText::sliced(event->find("Actor")).value_or(ObjectText());
  const auto attributes = ObjectText::sliced(actor.find("Attributes")).value_or(ObjectText());
  kept.owner = string_of(attributes.find(trust::owner_label)).value_or("");
  kept.line = std::move(line);
  return kept;
}

void EventLog::push(KeptEvent event) {
  bytes_ += weight_of(event);
  events_.push_back(std::move(event));
  while (events_.size() > most_events_ || (bytes_ > most_bytes_ && events_.size() > 1)) {
    complete_since_ = std::max(complete_since_, moment_after(events_.front().time_nano));
    bytes_ -= weight_of(events_.front());
    events_.pop_front();
    ++first_;
  }
}

void EventLog::push_gap(std::int64_t since_nano, std::int64_t until_nano) {
  KeptEvent gap;
  gap.time_nano = until_nano;
  gap.type = herd_type;
  gap.line = gap_event(since_nano, until_nano);
  push(std::move(gap));
}

std::int64_t EventLog::latest() const {
  return events_.empty() ? complete_since_ : events_.back().time_nano;
}

KeptQuery KeptQuery::read(const Query& query) {
  KeptQuery kept;
  kept.since = read_event_time(query_value(query, "since").value_or(""));
  const std::string past = query_value(query, "past").value_or("");
  std::from_chars(past.data(), past.data() + past.size(), kept.past);
  auto filters = read_filters(query_value(query, "filters").value_or(""));
  if (!filters) return kept;
  for (std::string& type : take_filter(*filters, "type")) kept.types.insert(std::move(type));
  const std::string mark = std::string(trust::owner_label) + "=";
  for (const std::string& label : take_filter(*filters, "label")) {
    if (label.starts_with(mark)) kept.owner = label.substr(mark.size());
  }
  return kept;
}

bool KeptQuery::wants(const KeptEvent& event) const {
  if (event.type == herd_type) return true;
  return (types.empty() || types.contains(event.type)) && (owner.empty() || owner == event.owner);
}

KeptReader::KeptReader(const EventLog& log, KeptQuery query)
    : log_(log),
      query_(std::move(query)),
      next_(log.end()),
      past_end_(log.end()),
      last_(query_.since.value_or(log.latest())) {
  if (query_.since) {
    next_ = log_.first();
    // A reader that asks for everything, from time 0 or the nanosecond after it, gets what there
    // is, and no gap is reported.
    if (*query_.since > moment_after(0) && *query_.since < log_.complete_since())
      gap_since_ = query_.since;
    return;
  }
  for (std::size_t found = 0; found < query_.past && next_ > log_.first();) {
    if (query_.wants(log_.at(--next_))) ++found;
  }
}

std::optional<std::string> KeptReader::next(std::int64_t now_nano) {
  if (next_ < log_.first()) {  // It has read too slowly.
    if (!gap_since_) gap_since_ = last_;
    next_ = log_.first();
  }
  if (gap_since_) {
    const std::int64_t since = *std::exchange(gap_since_, std::nullopt);
    return gap_event(since, std::max(since, log_.complete_since()));
  }
  while (next_ < log_.end() && (marked_ || next_ < past_end_)) {
    const KeptEvent& event = log_.at(next_);
    const bool too_old = next_ < past_end_ && query_.since && event.time_nano < *query_.since;
    ++next_;
    if (too_old || !query_.wants(event)) continue;
    last_ = event.time_nano;
    return event.line;
  }
  if (std::exchange(marked_, true)) return std::nullopt;
  return mark_event(now_nano);
}

}  // namespace dockherd::engine_api
