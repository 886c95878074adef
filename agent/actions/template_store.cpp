#include "agent/actions/template_store.hpp"

#include <algorithm>
#include <set>
#include <system_error>

#include "base/commented_json.hpp"
#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "base/words.hpp"
#include "docker_client/create_body.hpp"

namespace dockherd::agent {

namespace {

constexpr std::string_view extension = ".json";

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool has_extension(const std::filesystem::path& file) {
  return same_word(file.extension().string(), extension);
}

Error template_error(errc code, std::string message) {
  return Error(code, std::move(message)).at_field("template");
}

}  // namespace

bool is_template_name(std::string_view name) {
  if (name.empty() || name.size() > 128 || !is_letter_or_digit(name.front())) return false;
  return std::ranges::all_of(
      name, [](char c) { return is_letter_or_digit(c) || c == '.' || c == '_' || c == '-'; });
}

std::vector<std::filesystem::path> TemplateStore::files() const {
  std::vector<std::filesystem::path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory_, error), end; !error && entry != end;
       entry.increment(error)) {
    std::error_code status;
    if (std::filesystem::is_regular_file(entry->path(), status)) found.push_back(entry->path());
  }
  std::sort(found.begin(), found.end());
  return found;
}

std::filesystem::path TemplateStore::file_of(std::string_view name) const {
  std::filesystem::path usual = directory_ / (std::string(name) + std::string(extension));
  std::error_code status;
  if (std::filesystem::exists(usual, status)) return usual;
  for (const std::filesystem::path& file : files()) {
    if (file.stem().string() == name && has_extension(file)) return file;
  }
  return usual;
}

Result<json> TemplateStore::load(std::string_view name) const {
  if (!is_template_name(name)) {
    return template_error(errc::bad_request,
                          "template must be a file name without path and \".json\": a letter or "
                          "digit, then at most 127 letters, digits or \"._-\"; got " +
                              quote_json(name.substr(0, 200)));
  }
  const std::filesystem::path file = file_of(name);
  std::error_code status;
  if (!std::filesystem::is_regular_file(file, status)) {
    const std::vector<std::string> known = names();
    return template_error(errc::not_found,
                          "no template " + quote_json(name) + " in " + directory_.string() +
                              (known.empty() ? ", which has none" : "; there is " + join(known)));
  }
  auto text = read_text_file(file, limits::template_bytes);
  if (!text) return template_error(errc::bad_request, "template " + text.error().message);
  auto body = parse_commented_json(*text);
  if (!body) {
    return template_error(errc::bad_request,
                          "template " + file.string() + ": " + body.error().message);
  }
  if (!body->is_object()) {
    return template_error(errc::bad_request, "template " + file.string() +
                                                 " must be an object, Docker's create body; got " +
                                                 describe_type(*body));
  }
  if (auto checked = docker_client::check_create_body(*body); !checked) {
    return template_error(errc::bad_request,
                          "template " + file.string() + ": " + checked.error().message);
  }
  return body;
}

std::vector<std::string> TemplateStore::names() const {
  std::set<std::string> found;
  for (const std::filesystem::path& file : files()) {
    const std::string name = file.stem().string();
    if (has_extension(file) && is_template_name(name)) found.insert(name);
  }
  return {found.begin(), found.end()};
}

std::vector<std::string> TemplateStore::nameless() const {
  std::vector<std::string> found;
  for (const std::filesystem::path& file : files()) {
    const std::string name = file.filename().string();
    if (name.starts_with('.')) continue;  // Hidden: systems keep notes of their own there.
    // An editor on a system that hides file endings has added ".txt".
    const bool is_hidden_text =
        same_word(file.extension().string(), ".txt") && has_extension(file.stem());
    if (is_hidden_text || (has_extension(file) && !is_template_name(file.stem().string()))) {
      found.push_back(name);
    }
  }
  return found;
}

}  // namespace dockherd::agent
