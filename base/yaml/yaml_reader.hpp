// Typed reading of YAML that people write, with the line in every error. The only place that knows
// yaml-cpp, whose exceptions end here.
#pragma once

#include <yaml-cpp/yaml.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace dockherd {

/// A wrapper, because YAML::Node accepts any type and so cannot stand in a Result by itself.
struct YamlDocument {
  explicit YamlDocument(const YAML::Node& node) : root(node) {}
  YAML::Node root;
};

/// One document, with a null root for an empty text. Fails with bad_config, "FILE:LINE: …", on
/// broken syntax, on several documents, and on nesting deeper than a configuration needs (the
/// parser calls itself for each level). Never throws.
Result<YamlDocument> parse_yaml(std::string_view text, const std::string& file);

/// Reads the typed fields of one mapping and keeps the first error, as JsonReader does. Errors are
/// bad_config, "FILE:LINE: FIELD must be EXPECTED, got …", with the field's full name.
class YamlReader {
 public:
  /// A null node is an empty mapping. Fails on other things than a mapping, on keys not among
  /// `known` and on a key given twice. `where` prefixes field names ("bus."). `outcome` gets the
  /// first error, and outlives the reader.
  YamlReader(const YAML::Node& node, std::string file, std::string where,
             std::initializer_list<std::string_view> known, Result<void>& outcome);

  /// A nested mapping; an empty one when absent.
  YamlReader mapping(std::string_view key, std::initializer_list<std::string_view> known) const {
    return {find(key), file_, where_ + std::string(key) + ".", known, outcome_};
  }

  bool has(std::string_view key) const { return !find(key).IsNull(); }
  std::optional<std::string> string(std::string_view key) const;
  std::optional<bool> boolean(std::string_view key) const;
  /// Whole decimal numbers within [low, high] only.
  std::optional<std::int64_t> integer(std::string_view key, std::int64_t low,
                                      std::int64_t high) const;
  std::vector<std::string> strings(std::string_view key, std::size_t max_items) const;

  /// Unless it holds: "FIELD must be EXPECTED, got VALUE", and then `more`.
  void expect(bool holds, std::string_view key, std::string_view expected,
              const std::string& more = "") const;
  /// Where more than one value is at fault: "FIELD: WHY".
  void refuse(std::string_view key, const std::string& why) const;

 private:
  YAML::Node find(std::string_view key) const;
  void fail(const YAML::Node& at, const std::string& field, const std::string& message) const;
  void wrong_at(const YAML::Node& node, const std::string& field, std::string_view expected,
                const std::string& more = "") const;

  YAML::Node node_;
  std::string file_;
  std::string where_;
  Result<void>& outcome_;
};

}  // namespace dockherd
