#include "base/size_text.hpp"

#include <array>
#include <cstdio>

namespace dockherd {

namespace {

std::string four_digits(double number) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.4g", number);
  return text.data();
}

}  // namespace

std::string size_text(std::int64_t bytes) {
  constexpr std::array<const char*, 7> units = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
  auto size = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (size >= 1024 && unit + 1 < units.size()) {
    size /= 1024;
    ++unit;
  }
  return four_digits(size) + " " + units[unit];
}

std::string cpus_text(std::int64_t nano_cpus) {
  return four_digits(static_cast<double>(nano_cpus) / 1e9);
}

}  // namespace dockherd
