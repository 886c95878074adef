#include "cli/streams/event_rows.hpp"

#include <algorithm>
#include <cstdint>

#include "base/event_time.hpp"
#include "base/text.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/time_text.hpp"

namespace dockherd::cli {

const std::vector<std::string_view> event_fields = {"Time", "Host", "Type", "Action",
                                                    "Name", "ID",   "Actor"};

namespace {

const std::vector<std::string_view> known_filters = {"type",  "event", "container",
                                                     "image", "label", "node"};

/// An event has all labels of its container; only these attributes are shown.
constexpr std::string_view shown_attributes[] = {"image", "exitCode", "signal", "container",
                                                 "others"};

const json& attributes_of(const json& event) {
  return member(member(event, "Actor"), "Attributes");
}

/// "busybox" also stands for all its tags and digests.
bool is_image(const std::string& image, const std::string& wanted) {
  return image == wanted || image.starts_with(wanted + ":") || image.starts_with(wanted + "@");
}

}  // namespace

json event_row(json event) {
  const json& attributes = attributes_of(event);
  const std::string id = text_member(member(event, "Actor"), "ID");
  const std::string name = text_member(attributes, "name");
  const std::string host = text_member(attributes, "node.name");
  const json& nano = member(event, "timeNano");
  event["Time"] = nano.is_number() ? local_time_text(nano.get<std::int64_t>()) : "";
  event["Host"] = host;
  event["Name"] = name.empty() ? id : name.substr(name.rfind('/') == 0 ? 1 : 0);
  event["ID"] = id;
  return event;
}

std::string event_line(const json& row) {
  std::vector<std::string> words;
  for (const std::string_view field : {"Time", "Host", "Type", "Action", "Name"}) {
    if (const std::string word = text_member(row, field); !word.empty()) words.push_back(word);
  }
  std::vector<std::string> details;
  for (const std::string_view key : shown_attributes) {
    const std::string value = text_member(attributes_of(row), key);
    if (!value.empty()) details.push_back(std::string(key) + "=" + value);
  }
  if (!details.empty()) words.push_back("(" + join(details) + ")");
  return printable(join(words, " ")) + "\n";
}

std::string gap_text(const json& row) {
  if (member(row, "Type") != "herd" || member(row, "Action") != "gap") return "";
  const auto time_of = [&row](std::string_view key) {
    const auto nano = read_event_time(text_member(attributes_of(row), key));
    return nano ? local_time_text(*nano) : "some time";
  };
  const std::string host = text_member(row, "Host");
  return "events" + (host.empty() ? "" : " of " + host) + " from " + time_of("since") + " to " +
         time_of("until") + " are no longer known";
}

Result<EventFilter> EventFilter::of(const json& filters) {
  for (const auto& [key, values] : filters.items()) {
    if (!std::ranges::contains(known_filters, key)) {
      return Error(errc::bad_request,
                   "--filter " + key + " is not known, expected " + suggest(key, known_filters));
    }
  }
  EventFilter filter;
  filter.filters_ = filters;
  return filter;
}

std::string EventFilter::types() const {
  return join(list_member(filters_, "type").get<std::vector<std::string>>(), ",");
}

bool EventFilter::fits(const json& row, std::string_view key, const std::string& value) const {
  const std::string type = text_member(row, "Type");
  const std::string id = text_member(row, "ID");
  const json& attributes = attributes_of(row);
  if (key == "event") {
    const std::string action = text_member(row, "Action");
    return action == value || action.starts_with(value + ":");
  }
  if (key == "node") return text_member(row, "Host") == value;
  if (key == "container") {
    const std::string name = text_member(row, "Name");
    const std::string placed = text_member(row, "Host") + "/" + name;
    return type == "container" && (name == value || placed == value || id.starts_with(value));
  }
  if (key == "image") {
    return is_image(type == "image" ? id : text_member(attributes, "image"), value);
  }
  const auto equals = value.find('=');
  const json& label = member(attributes, value.substr(0, equals));
  return label.is_string() && (equals == std::string::npos || label == value.substr(equals + 1));
}

bool EventFilter::wants(const json& row) const {
  for (const auto& [key, values] : filters_.items()) {
    if (key == "type") continue;
    const auto fit = [this, &row, &name = key](const json& value) {
      return fits(row, name, value.get<std::string>());
    };
    const bool fitting =
        key == "label" ? std::ranges::all_of(values, fit) : std::ranges::any_of(values, fit);
    if (!fitting) return false;
  }
  return true;
}

}  // namespace dockherd::cli
