#include "agent/actions/container_selection.hpp"

#include <set>

#include "agent/actions/template_render.hpp"
#include "base/glob.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// The container's own name out of `Names`. Docker lists aliases from links there, too, as
/// "/other/alias".
std::string own_name(std::string_view names) {
  const auto listed = slice_json_array(names);
  if (!listed) return {};
  for (const std::string_view each : *listed) {
    const std::string name = string_of(each).value_or("");
    const std::size_t begin = name.starts_with('/') ? 1 : 0;
    if (name.find('/', begin) == std::string::npos) return name.substr(begin);
  }
  return {};
}

SelectedContainer read_entry(std::string_view entry, const NodeAnswer& answer) {
  SelectedContainer container;
  container.node = answer.node;
  container.hostname = answer.hostname;
  const auto members = slice_json_object(entry);
  if (!members) return container;
  for (const JsonMember& member : *members) {
    if (member.key == "Id") container.id = string_of(member.value).value_or("");
    if (member.key == "Names") container.name = own_name(member.value);
    if (member.key == "Image") container.image = string_of(member.value).value_or("");
    if (member.key == "State") container.state = string_of(member.value).value_or("");
  }
  return container;
}

/// "label app=web, state running".
std::string words_for(const ContainerSelection& selection) {
  std::vector<std::string> words;
  words.reserve(selection.labels.size());
  for (const std::string& label : selection.labels) words.push_back("label " + label);
  for (const auto& [what, value] :
       {std::pair("template ", selection.template_name), std::pair("host ", selection.hostname),
        std::pair("name ", selection.name), std::pair("state ", selection.state)}) {
    if (!value.empty()) words.push_back(what + value);
  }
  return shortened(join(words), 512);
}

/// A refusal that also names the hosts without an answer, as they might have changed the result.
ActionReply refuse_selection(errc code, std::string text, const FoundContainers& found) {
  if (!found.missing.empty()) {
    text += "; " + std::to_string(found.missing.size()) +
            (found.missing.size() == 1 ? " host" : " hosts") + " did not list its containers";
  }
  ActionReply reply = http_api::error_reply(Error(code, std::move(text)).at_field("select"));
  reply.body = with_members(reply.body, "\"missing\":" + array_text(found.missing));
  return reply;
}

}  // namespace

std::string filters_for(const ContainerSelection& selection) {
  json filters = json::object();
  std::vector<std::string> labels = selection.labels;
  if (!selection.template_name.empty()) {
    labels.push_back(std::string(label_template) + "=" + selection.template_name);
  }
  if (!labels.empty()) filters["label"] = std::move(labels);
  if (!selection.state.empty()) filters["status"] = {selection.state};
  // Docker takes a regular expression. The part before the first * or ? is enough for it, as
  // find_selected() checks the whole name.
  const std::string begin = selection.name.substr(0, selection.name.find_first_of("*?"));
  if (!begin.empty()) filters["name"] = {"^" + begin};
  return filters.empty() ? std::string() : dump_json(filters);
}

FoundContainers find_selected(const ContainerSelection& selection,
                              const std::vector<NodeAnswer>& answers,
                              const std::vector<LostNode>& lost, TimePoint now) {
  FoundContainers found;
  found.missing = missing_hosts(answers, lost, now);
  std::set<std::string> ids;
  for (const NodeAnswer& answer : answers) {
    if (!has_list(answer)) continue;
    const auto entries = slice_json_array(list_in(answer.body()));
    if (!entries) continue;
    for (const std::string_view entry : *entries) {
      SelectedContainer container = read_entry(entry, answer);
      const bool named = selection.name.empty() || fits_glob(selection.name, container.name,
                                                             Wildcards::star_and_question_mark);
      if (named && ids.insert(container.id).second)
        found.containers.push_back(std::move(container));
    }
  }
  return found;
}

std::optional<ActionReply> refusal_of(const ContainerSelection& selection,
                                      std::optional<std::uint32_t> expected,
                                      const FoundContainers& found) {
  const std::size_t selected = found.containers.size();
  const std::string by = words_for(selection);
  if (selected == 0) {
    return refuse_selection(errc::not_found, "no container is selected by " + by, found);
  }
  const std::string count = std::to_string(selected);
  if (selected > limits::ids_per_request) {
    return refuse_selection(errc::bad_request,
                            count + " containers are selected by " + by + ", expected at most " +
                                std::to_string(limits::ids_per_request),
                            found);
  }
  if (expected && *expected != selected) {
    return refuse_selection(errc::ambiguous,
                            "expected " + std::to_string(*expected) + " containers, " + count +
                                " are selected by " + by + "; nothing was done",
                            found);
  }
  return std::nullopt;
}

ActionReply selected_reply(const FoundContainers& found) {
  std::vector<std::string> entries;
  entries.reserve(found.containers.size());
  for (const SelectedContainer& each : found.containers) {
    entries.push_back("{\"id\":" + quote_json(each.id) + ",\"name\":" + quote_json(each.name) +
                      ",\"dockerInstance\":" + quote_json(each.hostname) + ",\"image\":" +
                      quote_json(each.image) + ",\"state\":" + quote_json(each.state) + "}");
  }
  return {200, "{\"selected\":" + array_text(entries) +
                   ",\"summary\":{\"asked\":" + std::to_string(entries.size()) +
                   "},\"missing\":" + array_text(found.missing) + "}"};
}

}  // namespace dockherd::agent
