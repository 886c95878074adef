#include "cli/health/top_screen.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "base/size_text.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/text_table.hpp"

namespace dockherd::cli {

const std::vector<Column> usage_columns = {
    {"Name", "NAME"},         {"Host", "HOST"},
    {"Cpu", "CPU %"},         {"Memory", "MEMORY"},
    {"Received", "NET IN/s"}, {"Sent", "NET OUT/s"},
    {"ID", "ID", false},      {"MemoryBytes", "MEMORY BYTES", false},
};

namespace {

std::string percent_text(double percent) {
  const auto tenths = std::llround(percent * 10);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

std::string bytes_text(double bytes) {
  return size_text(static_cast<std::int64_t>(bytes));
}

TableRow titles_of(UsageOrder order) {
  TableRow titles;
  for (const Column& column : usage_columns) {
    if (column.in_table) titles.push_back({std::string(column.title), Colour::plain});
  }
  constexpr std::size_t sorted_column[] = {2, 3, 0, 1};  // By UsageOrder.
  titles[sorted_column[static_cast<std::size_t>(order)]].text += "*";
  return titles;
}

TableRow host_cells(const HostUsage& host) {
  if (!host.error.empty()) return {{printable(host.name)}, {printable(host.error), Colour::bad}};
  return {
      {printable(host.name)},
      {std::to_string(host.running) + " running"},
      {"CPU " + percent_text(host.cpu_percent) + " % of " +
       std::to_string(std::llround(host.cpus))},
      {"memory " + bytes_text(host.used_memory_bytes) + " of " + bytes_text(host.memory_bytes)}};
}

HostUsage sum_of(const std::vector<HostUsage>& hosts) {
  HostUsage sum;
  sum.name = std::to_string(hosts.size()) + " hosts";
  for (const HostUsage& host : hosts) {
    sum.cpu_percent += host.cpu_percent * host.cpus;
    sum.cpus += host.cpus;
    sum.memory_bytes += host.memory_bytes;
    sum.running += host.running;
    sum.used_memory_bytes += host.used_memory_bytes;
  }
  if (sum.cpus > 0) sum.cpu_percent /= sum.cpus;
  return sum;
}

/// Cuts lines that are too long: the terminal would wrap them and move all others.
std::string cut_lines(const std::string& text, std::size_t columns) {
  std::string cut;
  std::size_t width = 0;
  bool in_code = false;  // Codes of colours have no width.
  for (const char c : text) {
    if (c == '\x1b') in_code = true;
    const bool begins = (static_cast<unsigned char>(c) & 0xc0) != 0x80;
    if (c == '\n') width = 0;
    if (!in_code && c != '\n' && begins) ++width;
    if (in_code || c == '\n' || width <= columns) cut += c;
    if (in_code && c == 'm') in_code = false;
  }
  return cut;
}

}  // namespace

json usage_row(const ContainerUsage& container) {
  return json{{"Name", container.name},
              {"Host", container.host},
              {"ID", container.id},
              {"Cpu", percent_text(container.cpu_percent)},
              {"Memory", bytes_text(container.memory_bytes)},
              {"MemoryBytes", static_cast<std::int64_t>(container.memory_bytes)},
              {"Received", bytes_text(container.received)},
              {"Sent", bytes_text(container.sent)}};
}

std::string top_screen(const HerdUsage& usage, UsageOrder order, std::size_t most, ScreenSize size,
                       bool coloured) {
  std::vector<TableRow> hosts;
  if (usage.hosts.size() <= size.rows / 2) {
    for (const HostUsage& host : usage.hosts) hosts.push_back(host_cells(host));
  } else {
    hosts.push_back(host_cells(sum_of(usage.hosts)));
  }
  std::vector<TableRow> containers{titles_of(order)};
  // An empty line, the titles, and a line for the cursor.
  const std::size_t room = size.rows - std::min(size.rows, hosts.size() + 3);
  const std::size_t shown = std::min({usage.containers.size(), room, most});
  for (std::size_t i = 0; i < shown; ++i) {
    const json row = usage_row(usage.containers[i]);
    TableRow& cells = containers.emplace_back();
    for (const Column& column : usage_columns) {
      if (column.in_table) {
        cells.push_back({printable(row.at(column.field).get<std::string>()), Colour::plain});
      }
    }
  }
  return cut_lines(align(hosts, coloured) + "\n" + align(containers, coloured), size.columns);
}

}  // namespace dockherd::cli
