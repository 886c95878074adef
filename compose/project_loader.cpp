#include "compose/project_loader.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/text.hpp"
#include "compose/merge.hpp"
#include "compose/project_checks.hpp"
#include "compose/project_defaults.hpp"
#include "compose/schema.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t deepest_reference = 32, most_files_read = 1'000;

/// What relative paths and variables mean in a file.
struct Scope {
  Path directory;
  Variables variables;

  std::string absolute(const std::string& path) const {
    const auto home = variables.find("HOME");
    if (!path.starts_with('~') || home == variables.end()) return path_in(directory, path);
    return path_in(home->second, "./" + path.substr(1));
  }
  void make_absolute(json& holder, const char* key) const {
    if (!find_text(holder, key).empty()) holder[key] = absolute(holder[key]);
  }
};

bool is_remote_context(const std::string& context) {
  return context.find("://") != context.npos || context.starts_with("git@") ||
         context.starts_with("github.com/") || context.starts_with("service:");
}

void resolve_service_paths(json& service, const Scope& scope) {
  for (json& mount : members_at(service, "volumes")) {
    const std::string source = find_text(mount, "source");
    if (find_text(mount, "type") != "bind" || source.empty()) continue;
    if (!source.starts_with('/') || source.starts_with(working_directory_mark)) {
      mount[local_mark] = true;
      mount["source"] = scope.absolute(source);
    }
  }
  for (json& file : members_at(service, "env_file")) scope.make_absolute(file, "path");
  for (json& file : members_at(service, "label_file")) file = scope.absolute(file);
  if (!service.contains("build")) return;
  json& build = service["build"];
  if (!is_remote_context(find_text(build, "context"))) scope.make_absolute(build, "context");
  for (json& context : members_at(build, "additional_contexts")) {
    if (context.is_string() && !is_remote_context(context)) context = scope.absolute(context);
  }
}

void resolve_paths(json& model, const Scope& scope) {
  for (json& service : members_at(model, "services")) resolve_service_paths(service, scope);
  for (const char* kind : {"secrets", "configs"})
    for (json& file : members_at(model, kind)) scope.make_absolute(file, "file");
  for (json& volume : members_at(model, "volumes")) {
    if (find_text(volume, "driver") == "local" && text_at(volume, {"driver_opts", "o"}) == "bind")
      scope.make_absolute(volume["driver_opts"], "device");
  }
}

class ProjectLoader {
 public:
  ProjectLoader(const FileReader& read, Project& project, std::set<std::string>& unset)
      : read_(read), project_(project), unset_(unset) {}

  Result<json> load(const std::vector<Path>& files, const Scope& scope) {
    json model = json::object();
    for (const Path& file : files) {
      auto document = document_of(file, scope);
      if (!document) return document.error();
      if (auto done = follow_references(file, scope, *document); !done) return done.error();
      for (const Keys& keys : document->replaced) erase_at(model, keys);
      merge_into(model, document->content);
    }
    for (json& service : members_at(model, "services")) {
      if (service.contains("build")) service["build"].emplace("context", scope.directory);
      take_missing_values(service, scope.variables);
    }
    return model;
  }

 private:
  /// In long form, with absolute paths.
  Result<Document> document_of(const Path& file, const Scope& scope) {
    if (++files_read_ > most_files_read)
      return Error(errc::too_large, "a project must include and extend fewer than 1,000 files");
    const auto text = read_(file);
    if (!text) return text.error();
    auto document = read_document(*text, file, scope.variables, unset_);
    if (!document) return document;
    auto content = in_long_form(document->content, project_.warnings);
    if (!content) return Error(errc::bad_request, file.string() + ": " + content.error().message);
    resolve_paths(document->content = *std::move(content), scope);
    return document;
  }

  Result<void> follow_references(const Path& file, const Scope& scope, Document& document) {
    json& content = document.content;
    if (auto entered = enter(file); !entered) return entered;
    json included = json::object();
    for (const json& entry : member_at(content, {"include"})) {
      const auto other = include(entry, scope);
      if (!other) return other.error();
      merge_into(included, *other);
    }
    content.erase("include");
    for (const Keys& keys : document.replaced) erase_at(included, keys);
    merge_into(included, content);
    content = std::move(included);
    for (const auto& [name, service] : member_at(content, {"services"}).items()) {
      if (auto done = extend(name, file, scope, document); !done) return done;
    }
    under_way_.pop_back();
    return {};
  }

  Result<void> enter(const std::string& reference) {
    const bool is_circle = std::ranges::contains(under_way_, reference);
    under_way_.push_back(reference);
    if (!is_circle && under_way_.size() <= deepest_reference) return {};
    return Error(errc::bad_request, "include and extends must not form a cycle: " +
                                        shortened(join(under_way_, " > "), 1'000));
  }

  Result<json> include(const json& entry, const Scope& outer) {
    std::vector<Path> files, env_files;
    for (const json& path : member_at(entry, {"path"})) files.emplace_back(outer.absolute(path));
    for (const json& path : member_at(entry, {"env_file"}))
      env_files.emplace_back(outer.absolute(path));
    if (files.empty()) return Error(errc::bad_request, "include must have a path");
    Scope scope{files.front().parent_path(), outer.variables};
    if (entry.contains("project_directory"))
      scope.directory = outer.absolute(entry["project_directory"]);
    if (auto done = add_env_files(env_files, scope.directory, read_, scope.variables, unset_);
        !done)
      return done.error();
    auto model = load(files, scope);
    if (model)
      for (const char* own : {"name", "version", "x-dockherd"}) model->erase(own);
    return model;
  }

  /// Replaces the service by what it extends, with its own keys on top.
  Result<void> extend(const std::string& name, const Path& file, const Scope& scope,
                      Document& document) {
    json& service = document.content["services"][name];
    if (!service.contains("extends")) return {};
    if (auto entered = enter(file.string() + ": " + name); !entered) return entered;
    const std::string base_name = find_text(service["extends"], "service");
    Path base_file = file;
    Scope base_scope = scope;
    Result<Document> other = Document();
    const bool is_elsewhere = service["extends"].contains("file");
    if (is_elsewhere) {
      base_file = scope.absolute(service["extends"]["file"]);
      base_scope.directory = base_file.parent_path();
      other = document_of(base_file, base_scope);
      if (!other) return other.error();
    }
    Document& holder = is_elsewhere ? *other : document;
    if (!member_at(holder.content, {"services"}).contains(base_name))
      return Error(errc::bad_request, "services." + name + ".extends: " + base_file.string() +
                                          " has no service " + quote_json(base_name));
    if (auto done = extend(base_name, base_file, base_scope, holder); !done) return done;
    json merged = holder.content["services"][base_name];
    extended_bytes_ += dump_json(merged).size();
    if (extended_bytes_ > 4 * most_file_bytes)
      return Error(errc::too_large, "what the services extend must have less than 4 MiB in all");
    for (const Keys& keys : document.replaced) {
      if (keys.size() > 2 && keys[0] == "services" && keys[1] == name)
        erase_at(merged, {keys.begin() + 2, keys.end()});
    }
    service.erase("extends");
    merge_into(merged, service);
    service = std::move(merged);
    under_way_.pop_back();
    return {};
  }

  const FileReader& read_;
  Project& project_;
  std::set<std::string>& unset_;
  std::vector<std::string> under_way_;  // The files and services that lead to the present one.
  std::size_t files_read_ = 0, extended_bytes_ = 0;
};

}  // namespace

Result<void> read_value_files(json& service, Variables known, const FileReader& read,
                              std::set<std::string>& unset) {
  for (const auto& [name, value] : labels_in(member_at(service, {"environment"})))
    known.emplace(name, value);
  for (const auto& [list, target] :
       {std::pair("env_file", "environment"), std::pair("label_file", "labels")}) {
    Variables values;
    for (const json& entry : member_at(service, {list})) {
      const std::string file =
          entry.is_string() ? entry.get<std::string>() : find_text(entry, "path");
      const auto text = read(file);
      if (!text && text.error().code == errc::not_found && member_at(entry, {"required"}) == false)
        continue;
      if (!text) return text.error();
      if (find_text(entry, "format") == "raw") {
        read_raw_env_file(*text, known, values);
      } else if (auto done = read_env_file(*text, known, values, unset); !done) {
        return Error(errc::bad_request, file + ":" + done.error().message);
      }
    }
    for (const auto& [name, value] : values) service[target].emplace(name, value);
    service.erase(list);
  }
  return {};
}

Result<Project> load_project(const ProjectFiles& files, const FileReader& read) {
  Project project;
  std::set<std::string> unset = files.unset;
  auto model =
      ProjectLoader(read, project, unset).load(files.files, {files.directory, files.variables});
  if (!model) return model.error();
  project.model = *std::move(model);
  project.model["name"] = files.name;
  project.model.erase("version");
  add_defaults(project.model);
  project.disabled = disable_by_profiles(project.model, files.profiles);
  if (auto checked = check_project(project.model, project.disabled); !checked)
    return checked.error();
  drop_unused(project.model);
  for (json& service : project.model["services"]) {
    if (auto done = read_value_files(service, files.variables, read, unset); !done)
      return done.error();
  }
  for (const std::string& name : unset)
    project.warnings.insert("$" + name +
                            " is not set here, and so empty; $$ leaves it to the container");
  return project;
}

}  // namespace dockherd::compose
