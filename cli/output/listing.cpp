#include "cli/output/listing.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iterator>
#include <utility>

#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/text_table.hpp"

namespace dockherd::cli {

namespace {

std::string listing_keys(const Listing& listing) {
  std::string text;
  for (const json& row : listing.rows) {
    const json& key = row.at(listing.key);
    for (const json& each : key.is_array() ? key : json::array({key})) {
      text += value_text(each) + "\n";
    }
  }
  return text;
}

/// `spare`: see Column.
void leave_out_columns(std::vector<TableRow>& table, std::vector<int> spare, std::size_t width) {
  while (spare.size() > 1 && width_of(table) > width) {
    const auto least = std::max_element(spare.rbegin(), spare.rend());
    const auto place = std::distance(least, spare.rend()) - 1;
    spare.erase(spare.begin() + place);
    for (TableRow& row : table) row.erase(row.begin() + place);
  }
}

std::string plain_table(const Listing& listing, bool coloured, std::size_t width) {
  std::vector<TableRow> table(1);
  std::vector<int> spare;
  for (const Column& column : listing.columns) {
    if (!column.in_table) continue;
    table.front().push_back({std::string(column.title), Colour::plain});
    spare.push_back(column.spare);
  }
  for (const json& row : listing.rows) {
    TableRow& cells = table.emplace_back();
    for (const Column& column : listing.columns) {
      if (!column.in_table) continue;
      Cell& cell = cells.emplace_back();
      cell.text = printable(value_text(row.at(column.field)));
      if (column.field == "State") cell.colour = colour_of_state(cell.text);
    }
  }
  if (width > 0) leave_out_columns(table, std::move(spare), width);
  return align(table, coloured);
}

/// Tabs separate the cells, as with Docker.
TableRow cells_of(std::string_view line) {
  TableRow row;
  for (;;) {
    const auto tab = line.find('\t');
    row.push_back({printable(line.substr(0, tab)), Colour::plain});
    if (tab == std::string_view::npos) return row;
    line.remove_prefix(tab + 1);
  }
}

std::string formatted_table(const Listing& listing, const RowFormat& format) {
  json titles = json::object();
  for (const Column& column : listing.columns) titles[column.field] = column.title;
  std::vector<TableRow> table{cells_of(format.head(titles))};
  for (const json& row : listing.rows) table.push_back(cells_of(format.of(row)));
  return align(table, false);
}

}  // namespace

void add_listing_options(CLI::App& app, ListingFlags& flags, const std::string& key) {
  app.add_flag("-q,--quiet", flags.quiet, "only " + key);
  app.add_flag("--no-trunc", flags.whole, "do not truncate the output");
  app.add_option("--format", flags.format,
                 "json, or a template such as '{{.Name}}' or 'table {{.Name}}\\t{{.Host}}'")
      ->type_name("FORMAT");
}

Result<std::string> render(const Listing& listing, const ListingFlags& flags, bool coloured,
                           std::size_t width) {
  if (flags.quiet) return listing_keys(listing);
  const std::string format = flags.format.value_or("table");
  if (format == "table") return plain_table(listing, coloured, flags.whole ? 0 : width);
  std::vector<std::string_view> fields;
  fields.reserve(listing.columns.size());
  for (const Column& column : listing.columns) fields.push_back(column.field);
  constexpr std::string_view table = "table ";
  const bool aligned = format.starts_with(table);
  const auto parsed = RowFormat::parse(
      format == "json" ? "{{json .}}" : std::string_view(format).substr(aligned ? table.size() : 0),
      fields);
  if (!parsed) return parsed.error();
  if (aligned) return formatted_table(listing, *parsed);
  std::string text;
  for (const json& row : listing.rows) text += parsed->of(row) + "\n";
  return text;
}

int show(const Listing& listing, const ListingFlags& flags) {
  const std::size_t width = output_is_terminal() ? output_width() : 0;
  const auto text = render(listing, flags, wants_colour(), width);
  if (!text) return complain(text.error());
  print(*text);
  return exit_code::done;
}

}  // namespace dockherd::cli
