#include "compose/translation/project_names.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/words.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t longest_project_part = 63, name_mark_digits = 8;

std::string with_plain_letters(std::string text) {
  std::ranges::replace_if(
      text, [](char letter) { return !is_alphanumeric({&letter, 1}, "_-"); }, '-');
  return text;
}

}  // namespace

std::string full_project_name(std::string_view project, std::string_view operator_name) {
  std::string name(project);
  if (!operator_name.empty()) name.append("-").append(lower_case(operator_name));
  return with_plain_letters(std::move(name));
}

std::string fingerprint_of(std::string_view bytes) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  const void* data = bytes.data();
  ::SHA256(static_cast<const unsigned char*>(data), bytes.size(), digest.data());
  return hex_of(std::string(digest.begin(), digest.begin() + 8));
}

std::string ProjectNames::of(std::string_view key) const {
  const std::string whole = full_ + "_" + std::string(key);
  std::string name = with_plain_letters(whole);
  if (name.size() <= longest_project_part) return name;
  name.resize(longest_project_part - name_mark_digits - 1);
  return name + "-" + fingerprint_of(whole).substr(0, name_mark_digits);
}

std::string ProjectNames::of(const std::string& key, const json& resource) const {
  const std::string given = find_text(resource, "name");
  const bool is_default =
      given == project_ + "_" + key && member_at(resource, {"external"}) != true;
  return is_default ? full_ + "_" + key : given;
}

json ProjectNames::labels(const json& own) const {
  json all = json::object();
  for (const auto& [key, value] : own.items()) all[key] = value.is_null() ? json("") : value;
  all.update({{compose_project_label, full_}, {stack_label, full_}});
  return all;
}

}  // namespace dockherd::compose
