// Metrics as text that Prometheus reads, version 0.0.4 of its format. Pure. Must not know what is
// measured.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dockherd::herd_api {

inline constexpr std::string_view metrics_type = "text/plain; version=0.0.4; charset=utf-8";

enum class MetricType { counter, gauge, histogram };

/// Names are written as they are, so they must be constants of the program. Values may be any text.
using Labels = std::vector<std::pair<std::string_view, std::string_view>>;

/// Keeps the format's rules in one place: the lines of a family stand together, and label
/// values are escaped.
class MetricsText {
 public:
  /// Begins a family. What follows are its samples, perhaps none.
  void begin(std::string_view name, MetricType type, std::string_view help);
  /// `suffix`: "_bucket", "_sum" and "_count" of a histogram.
  void add(const Labels& labels, double value, std::string_view suffix = "");

  /// A family with one sample.
  void add_only(std::string_view name, MetricType type, std::string_view help, double value) {
    begin(name, type, help);
    add({}, value);
  }

  std::string take() { return std::move(text_); }

 private:
  void add_label(std::string_view name, std::string_view value);

  std::string text_;
  std::string family_;
};

/// The shortest text that reads as the same number: "0.001", "1800000000", "+Inf".
std::string metric_number(double value);

}  // namespace dockherd::herd_api
