#include "cli/health/metric_samples.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include "base/split.hpp"

namespace dockherd::cli {

namespace {

/// Takes a value in quotes from the beginning of `text`; \\, \" and \n stand for one character.
std::optional<std::string> take_label_value(std::string_view& text) {
  if (!text.starts_with('"')) return std::nullopt;
  std::string value;
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == '"') {
      text.remove_prefix(at + 1);
      return value;
    }
    const bool escape = text[at] == '\\' && at + 1 < text.size();
    if (escape) ++at;
    value += escape && text[at] == 'n' ? '\n' : text[at];
  }
  return std::nullopt;
}

/// Takes {a="1",b="2"}.
bool take_labels(std::string_view& text, MetricSample& sample) {
  text.remove_prefix(1);
  while (!text.starts_with('}')) {
    const auto equals = text.find('=');
    if (equals == std::string_view::npos) return false;
    const std::string_view name = text.substr(0, equals);
    text.remove_prefix(equals + 1);
    auto value = take_label_value(text);
    if (!value) return false;
    sample.labels.emplace_back(name, std::move(*value));
    if (text.starts_with(',')) text.remove_prefix(1);
  }
  text.remove_prefix(1);
  return true;
}

std::optional<MetricSample> read_sample(std::string_view line) {
  MetricSample sample;
  const auto end = line.find_first_of("{ ");
  if (line.starts_with('#') || end == std::string_view::npos) return std::nullopt;
  sample.name = line.substr(0, end);
  line.remove_prefix(end);
  if (line.starts_with('{') && !take_labels(line, sample)) return std::nullopt;
  if (!line.starts_with(' ')) return std::nullopt;
  line.remove_prefix(1);
  const auto read = std::from_chars(line.data(), line.data() + line.size(), sample.value);
  if (read.ec != std::errc()) return std::nullopt;
  return sample;
}

}  // namespace

std::string_view MetricSample::label(std::string_view label_name) const {
  const auto found = std::ranges::find_if(
      labels, [label_name](const auto& each) { return each.first == label_name; });
  return found == labels.end() ? std::string_view() : found->second;
}

void for_each_sample(std::string_view text, const std::function<void(const MetricSample&)>& take) {
  for (const std::string_view line : split_at(text, "\n")) {
    if (const auto sample = read_sample(line)) take(*sample);
  }
}

}  // namespace dockherd::cli
