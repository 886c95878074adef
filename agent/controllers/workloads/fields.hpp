// Reads the fields of an action about jobs or clusters. Numbers and flags may be text, as in YAML.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_path.hpp"

namespace dockherd::agent {

inline constexpr std::size_t longest_work_name = 40;

/// Keeps the first error; a wrong field reads as an absent one. Borrows the object.
class Fields {
 public:
  /// `where` is put before the names in errors: "services.web.".
  explicit Fields(const json& object, std::string where = "")
      : object_(object), where_(std::move(where)) {}

  const json& any(std::string_view key) const { return member_at(object_, {key}); }
  bool has(std::string_view key) const { return !any(key).is_null(); }
  std::string text(std::string_view key);
  /// A list, or one alone.
  std::vector<std::string> texts(std::string_view key);
  std::int64_t number(std::string_view key, std::int64_t low, std::int64_t high,
                      std::int64_t otherwise);
  bool flag(std::string_view key);
  /// "10m"; 0 for "never".
  std::int64_t seconds(std::string_view key, std::int64_t otherwise = 0);
  /// An absolute path in a container.
  std::string folder(std::string_view key);
  /// Required: for something new.
  std::string name(std::string_view key);
  /// Puts image, cmd, env, labels, workdir, gpus and the options of `docker run` into a create
  /// body.
  json container(json body);

  void expect(bool holds, std::string_view key, const std::string& expected);
  void fail(Error error);
  const Result<void>& verdict() const { return verdict_; }

 private:
  const json& object_;
  std::string where_;
  Result<void> verdict_;
};

bool is_work_name(std::string_view name);

}  // namespace dockherd::agent
