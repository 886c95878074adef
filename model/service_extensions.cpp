#include "model/service_extensions.hpp"

#include <algorithm>
#include <set>

#include "base/hex.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "model/spec_shapes.hpp"

namespace dockherd::model {

namespace {

constexpr std::size_t most_bundles = 250, most_listed_names = 250, short_id_digits = 12;

Error wrong_extension(const std::string& label, const std::string& what) {
  return bad_field("Labels", "the label " + label + what);
}

std::set<std::string> partners_in(const json& container) {
  std::set<std::string> partners;
  for (const char* member : namespace_modes) {
    const std::string mode = text_at(container, {"HostConfig", member});
    if (mode.starts_with(service_mode_prefix))
      partners.insert(mode.substr(service_mode_prefix.size()));
  }
  return partners;
}

Result<void> check_json_extension(const std::string& label, const std::string& text) {
  const auto value = parse_json(text);
  if (!value) return wrong_extension(label, " must be JSON: " + value.error().message);
  if (auto checked = check_extension_shape(label.substr(extension_prefix.size()), *value); !checked)
    return wrong_extension(label, ": " + checked.error().message);
  if (label == container_extension && partners_in(*value).size() > 1)
    return wrong_extension(label, " must share the namespaces of one service only");
  if (label != files_extension) return {};
  std::size_t parts = 0;
  for (const auto& [target, configs] : value->items()) {
    parts += configs.size();
    if (!target.starts_with('/') || configs.empty() || parts > most_bundles)
      return wrong_extension(label, " must have absolute paths with up to 250 configs in all");
  }
  return {};
}

Result<void> check_extension(const std::string& label, const std::string& text) {
  if (label == container_extension || label == files_extension || label == hooks_extension)
    return check_json_extension(label, text);
  if (label == container_name_extension &&
      (!is_plain_name(text) || (is_hex(text) && text.size() >= short_id_digits)))
    return wrong_extension(label, " must be the name of a container, and not look like an id");
  const auto items = split_at(text, ",");
  if (items.size() > most_listed_names) return wrong_extension(label, " must list up to 250 names");
  for (const std::string_view item : items) {
    if (label == colocate_extension && !is_plain_name(item) && !item.starts_with('/'))
      return wrong_extension(label, " must list volumes, as in rows,uploads");
    const std::string_view condition = halves_of(item, ':', "service_started").second;
    if (label == depends_on_extension && condition != "service_started" &&
        condition != "service_healthy" && condition != "service_completed_successfully")
      return wrong_extension(label, " must list services, as in cache,db:service_healthy");
  }
  return {};
}

}  // namespace

Result<void> check_extensions(const ServiceLabels& labels) {
  const std::vector<std::string_view> known{
      container_extension,  files_extension,          hooks_extension,  colocate_extension,
      depends_on_extension, container_name_extension, one_off_extension};
  for (const auto& [label, text] : labels) {
    if (!label.starts_with(extension_prefix)) continue;
    if (!std::ranges::contains(known, label))
      return wrong_extension(shortened(label, 80), " must be " + suggest(label, known));
    if (auto checked = check_extension(label, text); !checked) return checked;
  }
  return {};
}

std::string extension_text(const ServiceLabels& labels, const char* label) {
  const auto found = labels.find(label);
  return found == labels.end() ? "" : found->second;
}

json extension_json(const ServiceLabels& labels, const char* label) {
  const auto found = labels.find(label);
  return found == labels.end() ? json() : json_or_null(found->second);
}

bool shapes_containers(const std::string& label) {
  return label.starts_with("dockherd.") && label != depends_on_extension &&
         label != container_name_extension && label != colocate_extension;
}

std::string partner_service(const ServiceLabels& labels) {
  const std::set<std::string> partners = partners_in(extension_json(labels, container_extension));
  return partners.empty() ? "" : *partners.begin();
}

}  // namespace dockherd::model
