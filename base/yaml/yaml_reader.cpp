#include "base/yaml/yaml_reader.hpp"

#include <yaml-cpp/eventhandler.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>

#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd {

namespace {

// Our own files nest four levels deep.
constexpr std::size_t depth_limit = 32;

Error at_line(const std::string& file, int zero_based_line, const std::string& what) {
  const std::string place = zero_based_line < 0 ? "" : ":" + std::to_string(zero_based_line + 1);
  return {errc::bad_config, file + place + ": " + what};
}

/// Counts every bracket, also in strings and comments, and every "- " that begins a line: more
/// than the parser will nest, never less. Nesting by indentation needs a line for each level;
/// there the parser's own limit of 500 levels serves.
Result<void> check_yaml_depth(std::string_view text, const std::string& file) {
  std::size_t flow = 0;
  std::size_t block = 0;
  bool at_beginning = true;  // Only indentation and "- ", "? ", ": " so far on this line.
  int line = 0;
  for (const char c : text) {
    if (c == '\n') {
      ++line;
      block = 0;
      at_beginning = true;
    } else if (c == '[' || c == '{') {
      ++flow;
    } else if ((c == ']' || c == '}') && flow > 0) {
      --flow;
    }
    const bool indicator = c == '-' || c == '?' || c == ':';
    if (at_beginning && indicator) ++block;
    at_beginning = at_beginning && (indicator || c == ' ' || c == '\t' || c == '\n');
    if (flow > depth_limit || block > depth_limit) {
      return at_line(file, line, "nested deeper than " + std::to_string(depth_limit) + " levels");
    }
  }
  return {};
}

/// Remembers where a document begins and drops what is in it.
class DocumentLine final : public YAML::EventHandler {
 public:
  void OnDocumentStart(const YAML::Mark& mark) override { line = mark.line; }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override {}
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t,
                const std::string&) override {}
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}

  int line = -1;
};

std::string describe(const YAML::Node& node) {
  if (node.IsMap()) return "a mapping";
  if (node.IsSequence()) return "a list";
  if (node.IsScalar()) return quote_json(node.Scalar().substr(0, 200));
  return "nothing";
}

std::optional<bool> parse_boolean(const std::string& text) {
  const auto is = [&text](const char* word) { return same_word(text, word); };
  if (is("true") || is("yes") || is("on")) return true;
  if (is("false") || is("no") || is("off")) return false;
  return std::nullopt;
}

/// Text copied from a web page may have no-break spaces, which are letters to YAML.
std::string with_plain_spaces(std::string_view text) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  std::string plain(text);
  for (auto at = plain.find(no_break_space); at != plain.npos;
       at = plain.find(no_break_space, at)) {
    plain.replace(at, no_break_space.size(), " ");
  }
  return plain;
}

/// The first line that is indented by a tab, counted from 0.
std::optional<int> line_indented_by_tab(std::string_view text) {
  int line = 0;
  for (; !text.empty(); ++line) {
    const std::string_view first = text.substr(0, text.find('\n'));
    const std::size_t indent = std::min(first.find_first_not_of(" \t"), first.size());
    if (first.substr(0, indent).find('\t') != first.npos) return line;
    text.remove_prefix(std::min(text.size(), first.size() + 1));
  }
  return std::nullopt;
}

}  // namespace

Result<YamlDocument> parse_yaml(std::string_view given, const std::string& file) {
  const std::string text = with_plain_spaces(given);
  if (auto depth = check_yaml_depth(text, file); !depth) return depth.error();
  try {
    std::istringstream stream(text);
    YAML::Parser parser(stream);
    DocumentLine first;
    DocumentLine second;
    // Two calls at most: with a closing bracket that was never opened, the parser would find
    // documents without end.
    if (parser.HandleNextDocument(first) && parser.HandleNextDocument(second)) {
      return at_line(file, second.line, "expected a single document, but more text follows it");
    }
    return YamlDocument(YAML::Load(text));
  } catch (const YAML::Exception& error) {
    if (const auto tab = line_indented_by_tab(text)) {
      return at_line(file, *tab, "the line begins with a tab; YAML is indented with spaces");
    }
    const bool is_about_alias = error.msg == YAML::ErrorMsg::ALIAS_NOT_FOUND ||
                                error.msg.starts_with(YAML::ErrorMsg::UNKNOWN_ANCHOR);
    return at_line(file, error.mark.line,
                   "invalid YAML: " + error.msg +
                       (is_about_alias ? "; a value that begins with * needs quotes" : ""));
  } catch (const std::exception& error) {
    return at_line(file, -1, std::string("invalid YAML: ") + error.what());
  }
}

YamlReader::YamlReader(const YAML::Node& node, std::string file, std::string where,
                       std::initializer_list<std::string_view> known, Result<void>& outcome)
    : node_(node), file_(std::move(file)), where_(std::move(where)), outcome_(outcome) {
  if (!node.IsDefined() || node.IsNull()) return;
  if (!node.IsMap()) {
    wrong_at(node, where_.empty() ? "the file" : where_.substr(0, where_.size() - 1),
             "a mapping with " + suggest("", known));
    return;
  }
  std::set<std::string> seen;
  for (const auto& entry : node) {
    if (!outcome_) return;
    if (!entry.first.IsScalar()) wrong_at(entry.first, "a key", "a word");
    const std::string& key = entry.first.Scalar();
    const std::string name = where_ + key;
    if (!std::ranges::contains(known, key))
      fail(entry.first, name,
           "unknown key " + quote_json(name) + ", expected " + suggest(key, known));
    if (!seen.insert(key).second)
      fail(entry.first, name, name + " must be given once, got it twice");
  }
}

YAML::Node YamlReader::find(std::string_view key) const {
  if (!node_.IsDefined() || !node_.IsMap()) return {};
  for (const auto& entry : node_) {
    if (entry.first.IsScalar() && entry.first.Scalar() == key) return entry.second;
  }
  return {};
}

void YamlReader::fail(const YAML::Node& at, const std::string& field,
                      const std::string& message) const {
  if (outcome_) outcome_ = at_line(file_, at.Mark().line, message).at_field(field);
}

void YamlReader::wrong_at(const YAML::Node& node, const std::string& field,
                          std::string_view expected, const std::string& more) const {
  fail(node, field, field + " must be " + std::string(expected) + ", got " + describe(node) + more);
}

void YamlReader::expect(bool holds, std::string_view key, std::string_view expected,
                        const std::string& more) const {
  if (!holds) wrong_at(find(key), where_ + std::string(key), expected, more);
}

void YamlReader::refuse(std::string_view key, const std::string& why) const {
  const std::string field = where_ + std::string(key);
  fail(find(key), field, field + ": " + why);
}

std::optional<std::string> YamlReader::string(std::string_view key) const {
  const YAML::Node node = find(key);
  expect(node.IsNull() || node.IsScalar(), key, "a string");
  return node.IsScalar() ? std::optional(node.Scalar()) : std::nullopt;
}

std::optional<bool> YamlReader::boolean(std::string_view key) const {
  const YAML::Node node = find(key);
  const auto value = node.IsScalar() ? parse_boolean(node.Scalar()) : std::nullopt;
  expect(value || node.IsNull(), key, "true or false");
  return value;
}

std::optional<std::int64_t> YamlReader::integer(std::string_view key, std::int64_t low,
                                                std::int64_t high) const {
  const YAML::Node node = find(key);
  const auto value = number_of<std::int64_t>(node.IsScalar() ? node.Scalar() : "");
  if (value && *value >= low && *value <= high) return value;
  expect(node.IsNull(), key,
         "a whole number from " + std::to_string(low) + " to " + std::to_string(high));
  return std::nullopt;
}

std::vector<std::string> YamlReader::strings(std::string_view key, std::size_t max_items) const {
  const YAML::Node node = find(key);
  expect(node.IsNull() || node.IsSequence(), key, "a list of strings");
  expect(node.size() <= max_items, key,
         "a list of at most " + std::to_string(max_items) + " strings");
  std::vector<std::string> items;
  if (!outcome_) return items;
  for (const auto& item : node) {
    if (!item.IsScalar()) wrong_at(item, where_ + std::string(key), "a list of strings");
    items.push_back(item.Scalar());
  }
  return items;
}

}  // namespace dockherd
