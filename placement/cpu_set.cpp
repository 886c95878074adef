#include "placement/cpu_set.hpp"

#include <algorithm>
#include <charconv>
#include <map>

namespace dockherd::placement {

namespace {

constexpr int most_cpus = 8192;  // Of Linux.

}  // namespace

CpuSet read_cpu_set(std::string_view text) {
  CpuSet cpus;
  int steps = 0;  // Ranges may overlap.
  const char* end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    int first = -1;
    at = std::from_chars(at, end, first).ptr;
    int last = first;
    if (at != end && *at == '-') at = std::from_chars(at + 1, end, last).ptr;
    if (first < 0 || last < first || last >= most_cpus || (at != end && *at++ != ',')) return {};
    steps += last - first + 1;
    if (steps > 2 * most_cpus) return {};
    while (first <= last) cpus.insert(first++);
  }
  return cpus;
}

std::string cpu_set_text(const CpuSet& cpus) {
  std::string text;
  for (const int cpu : cpus) text += (text.empty() ? "" : ",") + std::to_string(cpu);
  return text;
}

std::string leftover_text(const CpuSet& cpus) {
  return cpus.empty() ? "" : std::to_string(*cpus.begin()) + "," + cpu_set_text(cpus);
}

bool is_leftover(std::string_view text) {
  return !text.empty() && text == leftover_text(read_cpu_set(text));
}

CpuSet choose_cores(const std::vector<Core>& cores, const CpuSet& taken, std::int64_t nano_cpus) {
  const auto is_enough = [nano_cpus](const CpuSet& cpus) {
    return std::ssize(cpus) * 1'000'000'000 >= nano_cpus;
  };
  std::map<int, CpuSet> of_socket;
  CpuSet of_any;
  for (std::size_t i = cores.size(); i-- > 1;) {
    const CpuSet& cpus = cores[i].cpus;
    if (std::ranges::any_of(cpus, [&taken](int cpu) { return taken.contains(cpu); })) continue;
    CpuSet& together = of_socket[cores[i].socket];
    together.insert(cpus.begin(), cpus.end());
    if (is_enough(together)) return together;
    if (!is_enough(of_any)) of_any.insert(cpus.begin(), cpus.end());
  }
  return is_enough(of_any) ? of_any : CpuSet();
}

}  // namespace dockherd::placement
