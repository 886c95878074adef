#include "cli/output/text_table.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>

namespace dockherd::cli {

namespace {

constexpr std::size_t gap = 3;

/// The number of UTF-8 characters.
std::size_t width_of(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}

std::string_view code_of(Colour colour) {
  switch (colour) {
    case Colour::good:
      return "\x1b[32m";
    case Colour::bad:
      return "\x1b[31m";
    case Colour::faint:
      return "\x1b[2m";
    case Colour::plain:
      break;
  }
  return "";
}

std::vector<std::size_t> column_widths(const std::vector<TableRow>& rows) {
  std::vector<std::size_t> widths;
  for (const TableRow& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], width_of(row[i].text));
    }
  }
  return widths;
}

}  // namespace

std::size_t width_of(const std::vector<TableRow>& rows) {
  const auto widths = column_widths(rows);
  const std::size_t gaps = widths.empty() ? 0 : (widths.size() - 1) * gap;
  return std::accumulate(widths.begin(), widths.end(), gaps);
}

std::vector<std::string> wrapped(std::string_view text, std::size_t width) {
  std::vector<std::string> lines(1);
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    if (!lines.back().empty() && width_of(lines.back()) + 1 + width_of(word) > width) {
      lines.emplace_back();
    }
    if (!lines.back().empty()) lines.back() += ' ';
    lines.back() += word;
  }
  return lines;
}

std::string align(const std::vector<TableRow>& rows, bool coloured) {
  const std::vector<std::size_t> widths = column_widths(rows);
  std::string text;
  for (const TableRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      const bool painted = coloured && row[i].colour != Colour::plain;
      if (painted) text += code_of(row[i].colour);
      text += row[i].text;
      if (painted) text += "\x1b[0m";
      if (i + 1 < row.size()) text.append(widths[i] - width_of(row[i].text) + gap, ' ');
    }
    text += '\n';
  }
  return text;
}

Colour colour_of_state(std::string_view state) {
  constexpr std::string_view good[] = {"running", "in the pool"};
  constexpr std::string_view bad[] = {"restarting", "dead", "lost", "daemon down", "not answering"};
  constexpr std::string_view faint[] = {"exited", "created", "out of the pool"};
  const auto has = [state](const auto& words) { return std::ranges::contains(words, state); };
  if (has(good)) return Colour::good;
  if (has(bad)) return Colour::bad;
  return has(faint) ? Colour::faint : Colour::plain;
}

}  // namespace dockherd::cli
