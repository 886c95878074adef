#include "engine_api/volumes/merge_volumes.hpp"

#include <algorithm>
#include <utility>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "engine_api/herd/list_query.hpp"
#include "engine_api/herd/named_things.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::engine_api {

std::string volume_name(const ObjectText& volume) {
  return std::string(volume.find("Name"));
}

Merged merge_volumes(std::span<const HostAnswer> answers) {
  NamedThings volumes;
  std::vector<std::string> warnings;
  std::optional<ObjectText> list;
  auto left_out = take_good_answers(answers, NotFound::is_a_failure, [&](const HostAnswer& answer) {
    auto object = ObjectText::parsed(answer.body);
    if (!object || object->find("Volumes").empty()) return false;
    if (!volumes.add(answer.hostname, object->find("Volumes"), volume_name)) return false;
    for (std::string& warning : named_warnings(answer.hostname, object->find("Warnings"))) {
      warnings.push_back(std::move(warning));
    }
    if (!list) list = std::move(object);
    return true;
  });
  if (!list) return nothing_merged(answers);
  list->set("Volumes", volumes.text());
  if (!warnings.empty()) list->set("Warnings", array_text(warnings));
  return merged_into(list->text(), std::move(left_out));
}

bool asks_for_own_volumes(const std::string& filters) {
  auto read = read_filters(filters);
  if (!read) return false;
  for (const char* key : {"name", "volume", "label"}) {
    for (const std::string& value : take_filter(*read, key)) {
      // Users' volumes have an owner, too.
      if (value.find("dockherd") != value.npos && !value.starts_with(trust::owner_label))
        return true;
    }
  }
  return false;
}

std::string without_own_volumes(std::string_view list) {
  const auto elements = list.find("\"dockherd-") == list.npos ? std::nullopt : elements_of(list);
  if (!elements) return std::string(list);
  std::vector<std::string> shown;
  for (const std::string_view element : *elements) {
    const auto volume = ObjectText::sliced(element);
    if (!volume || !is_own_volume(string_of(volume->find("Name")).value_or("")))
      shown.emplace_back(element);
  }
  return array_text(shown);
}

Merged merge_volume_inspections(std::span<const HostAnswer> answers, placement::VolumeHome home) {
  std::vector<ObjectText> copies;
  std::vector<std::string> nodes;
  auto left_out = take_good_answers(answers, NotFound::may_lack_it, [&](const HostAnswer& answer) {
    auto object = ObjectText::parsed(answer.body);
    if (!object || !string_of(object->find("Name"))) return false;
    nodes.push_back(answer.hostname);
    home.take_newer(placement::home_of(*object));
    copies.push_back(*std::move(object));
    return true;
  });
  if (copies.empty()) return nothing_found(answers);
  const auto at_home = std::find(nodes.begin(), nodes.end(), home.host);
  ObjectText& volume = at_home == nodes.end()
                           ? copies.front()
                           : copies[static_cast<std::size_t>(at_home - nodes.begin())];
  placement::show_home(volume, home.host);
  volume.set("Nodes", strings_text(nodes));
  return merged_into(volume.text(), std::move(left_out));
}

}  // namespace dockherd::engine_api
