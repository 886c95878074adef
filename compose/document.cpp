#include "compose/document.hpp"

#include <charconv>
#include <cmath>

#include "base/split.hpp"
#include "base/yaml/yaml_reader.hpp"

namespace dockherd::compose {

namespace {

constexpr std::size_t deepest_document = 32, most_expanded_bytes = 4u << 20;

/// As Go's YAML parser reads it: 0x1f, 0o17, 017, 0b11 and 1_000.
std::optional<std::int64_t> integer_in(std::string_view digits) {
  const bool is_negative = digits.starts_with('-');
  if (is_negative || digits.starts_with('+')) digits.remove_prefix(1);
  int base = 10;
  if (digits.size() > 1 && digits.front() == '0') {
    const char kind = static_cast<char>(digits[1] | 0x20);
    base = kind == 'x' ? 16 : kind == 'b' ? 2 : 8;
    digits.remove_prefix(base != 8 || kind == 'o' ? 2 : 1);
  }
  std::int64_t number = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
  if (error != std::errc() || end != digits.data() + digits.size() || digits.starts_with('-'))
    return std::nullopt;
  return is_negative ? -number : number;
}

/// For a scalar without quotes. "on", "yes" and the like stay text.
std::optional<json> typed_scalar(const std::string& text) {
  if (text == "true" || text == "True" || text == "TRUE") return json(true);
  if (text == "false" || text == "False" || text == "FALSE") return json(false);
  if (text.empty() || text.find_first_of("+-.0123456789") != 0) return std::nullopt;
  std::string digits = text;
  std::erase(digits, '_');
  if (const auto whole = integer_in(digits)) return json(*whole);
  if (const auto large = number_of<std::uint64_t>(digits)) return json(*large);
  const auto real = number_of<double>(digits.starts_with('+') ? digits.substr(1) : digits);
  if (real && std::isfinite(*real)) return json(*real);
  return std::nullopt;
}

class DocumentReader {
 public:
  DocumentReader(const std::string& file, const Variables& variables, std::set<std::string>& unset,
                 Scalars scalars)
      : file_(file), variables_(variables), unset_(unset), scalars_(scalars) {}

  Result<json> convert(const YAML::Node& node) {
    bytes_ += 8;
    if (keys_.size() > deepest_document || bytes_ > most_expanded_bytes)
      return fault(node, "its aliases make it too large");
    if (node.IsMap()) return convert_mapping(node);
    if (node.IsScalar()) return convert_scalar(node);
    json list = node.IsSequence() ? json::array() : json();
    for (const YAML::Node& each : node) {
      if (each.Tag() == "!reset") continue;
      auto value = convert_at("[]", each);
      if (!value) return value;
      list.push_back(*std::move(value));
    }
    return list;
  }

  std::vector<Keys> replaced;

 private:
  Error fault(const YAML::Node& node, const std::string& what) const {
    return {errc::bad_request, file_ + ":" + std::to_string(node.Mark().line + 1) + ": " + what};
  }

  Result<json> convert_at(const std::string& key, const YAML::Node& node) {
    keys_.push_back(key);
    if (node.Tag() == "!reset" || node.Tag() == "!override") {
      for (const std::string& each : keys_) bytes_ += each.size() + sizeof(std::string);
      replaced.push_back(keys_);
      std::erase(replaced.back(), "<<");
    }
    auto value = convert(node);
    keys_.pop_back();
    return value;
  }

  Result<json> convert_scalar(const YAML::Node& node) {
    const std::string& written = node.Scalar();
    if (scalars_ == Scalars::typed && (node.Tag() == "?" || node.Tag() == "!override")) {
      if (auto typed = typed_scalar(written)) return *std::move(typed);
    }
    auto text = interpolate(written, variables_, unset_);
    if (!text) return fault(node, text.error().message);
    bytes_ += text->size();
    const bool is_mount = keys_.size() > 3 && keys_[2] == "volumes" &&
                          (keys_.size() == 4 || keys_.back() == "source");
    if (scalars_ == Scalars::typed && is_mount && text->starts_with('/') &&
        (written.starts_with("$PWD") || written.starts_with("${PWD")))
      text->replace(0, 1, working_directory_mark);
    return json(*text);
  }

  Result<json> convert_mapping(const YAML::Node& node) {
    json mapping = json::object(), merged = json::array();
    for (const auto& each : node) {
      const std::string& key = each.first.Scalar();
      bytes_ += key.size();
      auto value = convert_at(key, each.second);
      if (!value) return value;
      if (each.second.Tag() == "!reset") continue;
      if (key == "<<") {
        for (json& other : value->is_array() ? * value : * value = json::array({*value}))
          merged.push_back(std::move(other));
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

  const std::string& file_;
  const Variables& variables_;
  std::set<std::string>& unset_;
  const Scalars scalars_;
  Keys keys_;
  std::size_t bytes_ = 0;
};

}  // namespace

Result<Document> read_document(std::string_view text, const std::string& file,
                               const Variables& variables, std::set<std::string>& unset,
                               Scalars scalars) {
  const auto parsed = parse_yaml(text, file);
  if (!parsed) return Error(errc::bad_request, parsed.error().message);
  DocumentReader reader(file, variables, unset, scalars);
  auto content = reader.convert(parsed->root);
  if (!content) return content.error();
  return Document{*std::move(content), std::move(reader.replaced)};
}

Result<std::string> name_in_document(std::string_view text, const std::string& file,
                                     const Variables& variables) {
  const auto parsed = parse_yaml(text, file);
  if (!parsed) return Error(errc::bad_request, parsed.error().message);
  if (!parsed->root.IsMap()) return std::string();
  std::set<std::string> unset;
  for (const auto& each : parsed->root) {
    if (each.first.Scalar() == "name") return interpolate(each.second.Scalar(), variables, unset);
  }
  return std::string();
}

}  // namespace dockherd::compose
