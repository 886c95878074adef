#include "agent/actions/template_render.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/words.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t env_items_limit = 4'096;
constexpr std::size_t cmd_items_limit = 4'096;

std::string_view env_key(std::string_view item) {
  return item.substr(0, item.find('='));
}

Error wrong_part(std::string_view name, std::string_view expected, const json& value) {
  return bad_field(name, std::string(name) + " of the body must be " + std::string(expected) +
                             ", got " + describe_type(value));
}

Result<void> merge_env(json& body, const std::vector<std::string>& overrides) {
  if (overrides.empty()) return {};
  json& env = member_of(body, "Env");
  if (env.is_null()) env = json::array();
  if (!env.is_array()) return wrong_part("Env", "a list of strings", env);
  for (const json& item : env) {
    if (!item.is_string()) return wrong_part("Env", "a list of strings", item);
  }
  for (const std::string& item : overrides) {
    const bool is_rule = placement::is_placement_rule(item);  // There may be several of one key.
    const auto same_key = std::ranges::find_if(env, [&](const json& existing) {
      return !is_rule && env_key(existing.get_ref<const std::string&>()) == env_key(item);
    });
    if (same_key != env.end()) {
      *same_key = item;
    } else {
      env.push_back(item);
    }
  }
  return {};
}

/// Labels stay in the body as they are, whatever their values, except where overridden.
Result<json*> labels_to_fill(json& body) {
  json& labels = member_of(body, "Labels");
  if (labels.is_null()) labels = json::object();
  if (!labels.is_object()) return wrong_part("Labels", "an object of strings", labels);
  return &labels;
}

void expand_values(json& value, const TemplateVariables& variables) {
  if (value.is_string()) {
    auto& text = value.get_ref<std::string&>();
    if (text.contains('{')) text = expand(text, variables);
  } else if (value.is_structured()) {
    for (json& item : value) expand_values(item, variables);
  }
}

/// Calls `replace(name)` for each placeholder-like "{name}" that is not within doubled braces; it
/// returns true when it has appended a replacement.
template <typename Replace>
std::string replace_placeholders(std::string_view text, Replace replace) {
  std::string out;
  out.reserve(text.size());
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t open = text.find('{', at);
    if (open == std::string_view::npos) break;
    const std::size_t close = text.find_first_of("{}", open + 1);
    if (close == std::string_view::npos) break;
    const bool doubled =
        open > 0 && text[open - 1] == '{' && close + 1 < text.size() && text[close + 1] == '}';
    out.append(text.substr(at, open - at));
    if (text[close] == '}' && !doubled && replace(text.substr(open + 1, close - open - 1), out)) {
      at = close + 1;
    } else {
      out.push_back('{');
      at = open + 1;
    }
  }
  out.append(text.substr(at));
  return out;
}

}  // namespace

TemplateOverrides read_overrides(const JsonReader& request) {
  TemplateOverrides overrides;
  overrides.image = request.string("image");
  request.expect(overrides.image != "", "image", "the name of an image");
  overrides.env = request.strings("env", env_items_limit);
  for (const std::string& item : overrides.env) {
    if (env_key(item).empty())
      request.refuse("env", "must be a list of \"KEY=VALUE\", got " + quote_json(item));
  }
  if (const json* cmd = request.any("cmd"); cmd != nullptr && cmd->is_string()) {
    overrides.cmd = std::vector<std::string>{"/bin/sh", "-c", cmd->get<std::string>()};
  } else if (cmd != nullptr) {
    request.expect(cmd->is_array(), "cmd", "a list of strings or a string");
    overrides.cmd = request.strings("cmd", cmd_items_limit);
  }
  const JsonReader labels = request.object("labels");
  for (const auto& [key, value] : labels.whole().items()) {
    if (!value.is_string()) labels.refuse(key, "must be a string, got " + describe_type(value));
    labels.read(key, overrides.labels[key]);
  }
  request.read("name", overrides.name);
  request.check(!overrides.name.empty(), "name", "a container's name");
  overrides.run = read_run_options(request);
  return overrides;
}

std::string expand(std::string_view text, const TemplateVariables& variables) {
  return replace_placeholders(text, [&](std::string_view name, std::string& out) {
    if (name == "n") {
      out += std::to_string(variables.n);
    } else if (name == "hostname") {
      out += variables.hostname;
    } else if (name == "template") {
      out += variables.template_name;
    } else {
      return false;
    }
    return true;
  });
}

bool uses_number(std::string_view text) {
  bool used = false;
  replace_placeholders(text, [&](std::string_view name, std::string&) {
    used = used || name == "n";
    return false;
  });
  return used;
}

Result<json> render_template(json body, const TemplateOverrides& overrides,
                             const TemplateVariables& variables, BodyPlaceholders placeholders) {
  if (body.is_null()) body = json::object();
  if (!body.is_object()) {
    return bad_field("body", "body must be an object, got " + describe_type(body));
  }
  if (overrides.image) member_of(body, "Image") = *overrides.image;
  if (overrides.cmd) member_of(body, "Cmd") = *overrides.cmd;
  std::vector<std::string> env;
  env.reserve(overrides.env.size());
  for (const std::string& entry : overrides.env) env.push_back(expand(entry, variables));
  if (auto merged = merge_env(body, env); !merged) return merged.error();
  if (!overrides.labels.empty()) {
    auto labels = labels_to_fill(body);
    if (!labels) return labels.error();
    for (const auto& [key, value] : overrides.labels) (**labels)[key] = expand(value, variables);
  }
  RunOptions run = overrides.run;
  for (std::vector<std::string>* texts : {&run.ports, &run.volumes}) {
    for (std::string& text : *texts) text = expand(text, variables);
  }
  run.network = expand(run.network, variables);
  if (auto applied = apply_run_options(run, body); !applied) return applied.error();
  if (placeholders == BodyPlaceholders::expanded) expand_values(body, variables);
  if (variables.template_name.empty() && variables.bulk.empty()) return body;
  auto labels = labels_to_fill(body);
  if (!labels) return labels.error();
  if (!variables.template_name.empty()) {
    (**labels)[std::string(label_template)] = variables.template_name;
  }
  if (!variables.bulk.empty()) (**labels)[std::string(label_bulk)] = variables.bulk;
  return body;
}

bool is_container_name(std::string_view name) {
  return name.size() >= 2 && name.size() <= 255 && is_plain_name(name);
}

Result<std::string> render_name(const TemplateOverrides& overrides,
                                const TemplateVariables& variables) {
  if (overrides.name.empty()) return std::string();
  std::string name = expand(overrides.name, variables);
  // Docker takes a leading slash, as its own listings show names with one.
  if (name.front() == '/') name.erase(0, 1);
  if (!is_container_name(name)) {
    return bad_field(
        "name",
        "name must be a letter or digit, then letters, digits or \"_.-\", 2 to 255 bytes, "
        "got " +
            quote_json(name));
  }
  return name;
}

}  // namespace dockherd::agent
