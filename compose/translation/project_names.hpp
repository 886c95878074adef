// What the parts of a project are called in the herd. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::compose {

/// "shop", and "shop-ann" for the operator Ann's: the names of services are unique among all users.
std::string full_project_name(std::string_view project, std::string_view operator_name);

/// 16 hexadecimal digits of its SHA-256.
std::string fingerprint_of(std::string_view bytes);

class ProjectNames {
 public:
  ProjectNames(std::string project, std::string_view operator_name)
      : project_(std::move(project)), full_(full_project_name(project_, operator_name)) {}

  const std::string& project() const { return project_; }
  const std::string& full() const { return full_; }

  /// "shop_web". Any text gives a valid name of a service, a volume or a config.
  std::string of(std::string_view key) const;
  /// That of the model's network, volume, secret or config.
  std::string of(const std::string& key, const json& resource) const;
  /// The labels that say which project something belongs to, beside its own.
  json labels(const json& own = {}) const;

 private:
  std::string project_, full_;
};

}  // namespace dockherd::compose
