#include "cli/work/compose_file.hpp"

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text_file.hpp"
#include "config/yaml_reader.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t most_compose_bytes = 1u << 20;
constexpr int deepest_compose = 32;

class ComposeFile {
 public:
  ComposeFile(std::filesystem::path file, Variables environment, std::set<std::string>& unset)
      : file_(std::move(file)), variables_(std::move(environment)), unset_(unset) {}

  Result<json> read() {
    auto text = read_text_file(file_, most_compose_bytes);
    if (!text) return text.error();
    if (std::error_code failure;
        std::filesystem::is_regular_file(file_.parent_path() / ".env", failure)) {
      auto defaults = env_file(".env");
      if (!defaults) return defaults.error();
      variables_.merge(*defaults);
    }
    auto document = config::parse_yaml(*text, file_);
    if (!document) return document.error();
    auto all = convert(document->root, 0);
    if (!all) return all.error();
    if (!member_at(*all, {"services"}).is_object()) return all;
    for (json& service : (*all)["services"]) {
      if (!service.is_object()) continue;
      if (auto done = fill_environment(service); !done) return done.error();
    }
    return all;
  }

 private:
  Error fault(const YAML::Node& node, const std::string& what) const {
    return {errc::bad_request,
            file_.string() + ":" + std::to_string(node.Mark().line + 1) + ": " + what};
  }

  Result<json> convert(const YAML::Node& node, int depth) {
    bytes_ += 8;
    if (depth > deepest_compose || bytes_ > 2 * most_compose_bytes)
      return fault(node, "its aliases make it too large");
    if (node.IsMap()) return convert_mapping(node, depth);
    if (node.IsScalar()) {
      const auto text = interpolate(node.Scalar(), variables_, unset_);
      if (!text) return fault(node, text.error().message);
      bytes_ += text->size();
      return json(*text);
    }
    json list = node.IsSequence() ? json::array() : json();
    for (const YAML::Node& each : node) {
      auto value = convert(each, depth + 1);
      if (!value) return value.error();
      list.push_back(*std::move(value));
    }
    return list;
  }

  Result<json> convert_mapping(const YAML::Node& node, int depth) {
    json mapping = json::object(), merged = json::array();
    for (const auto& each : node) {
      const std::string& key = each.first.Scalar();
      bytes_ += key.size();
      auto value = convert(each.second, depth + 1);
      if (!value) return value.error();
      if (key == "<<") {
        merged = value->is_array() ? *value : json::array({*value});
      } else if (!mapping.emplace(key, *std::move(value)).second) {
        return fault(each.first, key + " is there twice");
      }
    }
    for (const json& other : merged) {
      if (!other.is_object()) return fault(node, "<< must name mappings");
      mapping.insert(other.begin(), other.end());
    }
    return mapping;
  }

  Result<Variables> env_file(const std::string& name) {
    auto text = read_text_file(file_.parent_path() / name, most_compose_bytes);
    if (!text) return text.error();
    auto variables = read_env_file(*text, variables_, unset_);
    return variables ? variables
                     : Error(errc::bad_request, name + ": " + variables.error().message);
  }

  Result<void> fill_environment(json& service) {
    json all = json::object();
    for (const json& each : member_at(service, {"env_file"})) {
      const auto variables =
          env_file(each.is_string() ? each.get<std::string>() : find_text(each, "path"));
      if (variables) all.update(*variables);
      if (!variables && find_text(each, "required") != "false") return variables.error();
    }
    service.erase("env_file");
    json& given = service["environment"];
    for (const auto& [key, value] : given.items()) {
      if (given.is_object()) {
        all[key] = value;
        continue;
      }
      if (!value.is_string()) return {};  // The herd says what is wrong.
      const auto& text = value.get_ref<const std::string&>();
      all[text.substr(0, text.find('='))] =
          text.find('=') == text.npos ? json() : json(halves_of(text, '=').second);
    }
    for (const auto& [key, value] : all.items()) {
      if (value.is_null() && variables_.contains(key)) value = variables_[key];
    }
    given = all;
    return {};
  }

  const std::filesystem::path file_;
  Variables variables_;
  std::set<std::string>& unset_;
  std::size_t bytes_ = 0;
};

}  // namespace

Result<json> read_compose_file(const std::filesystem::path& file, Variables environment,
                               std::set<std::string>& unset) {
  return ComposeFile(file, std::move(environment), unset).read();
}

}  // namespace dockherd::cli
