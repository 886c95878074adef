#include "herd_api/metrics_text.hpp"

#include <charconv>
#include <cmath>

#include "base/json_reader.hpp"

namespace dockherd::herd_api {

namespace {

std::string_view type_name(MetricType type) {
  switch (type) {
    case MetricType::counter:
      return "counter";
    case MetricType::gauge:
      return "gauge";
    case MetricType::histogram:
      return "histogram";
  }
  return "untyped";
}

bool is_plain(std::string_view value) {
  for (const char c : value)
    if (c < ' ' || c > '~' || c == '"' || c == '\\') return false;
  return true;
}

/// Replaces bytes that are not UTF-8: Prometheus would reject the whole scrape for one of them.
std::string valid_text(std::string_view value) {
  const auto text = parse_json(quote_json(value));
  return text && text->is_string() ? text->get<std::string>() : std::string();
}

}  // namespace

std::string metric_number(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  char digits[32];
  // Whole numbers are easier to read without an exponent.
  const bool whole = std::abs(value) < 1e15 && value == std::trunc(value);
  const auto end =
      whole ? std::to_chars(digits, digits + sizeof digits, static_cast<long long>(value))
            : std::to_chars(digits, digits + sizeof digits, value);
  return {digits, end.ptr};
}

void MetricsText::begin(std::string_view name, MetricType type, std::string_view help) {
  family_ = name;
  text_.append("# HELP ").append(name).append(" ").append(help).append("\n");
  text_.append("# TYPE ").append(name).append(" ").append(type_name(type)).append("\n");
}

void MetricsText::add(const Labels& labels, double value, std::string_view suffix) {
  text_.append(family_).append(suffix);
  if (!labels.empty()) {
    char before = '{';
    for (const auto& [name, text] : labels) {
      text_ += std::exchange(before, ',');
      add_label(name, text);
    }
    text_ += '}';
  }
  text_.append(" ").append(metric_number(value)).append("\n");
}

void MetricsText::add_label(std::string_view name, std::string_view value) {
  text_.append(name).append("=\"");
  if (is_plain(value)) {
    text_ += value;
  } else {
    for (const char c : valid_text(value)) {
      if (c == '\n') {
        text_ += "\\n";
        continue;
      }
      if (c == '"' || c == '\\') text_ += '\\';
      text_ += c;
    }
  }
  text_ += '"';
}

}  // namespace dockherd::herd_api
