// Sizes and amounts of CPUs as Docker prints them. Pure.
#pragma once

#include <cstdint>
#include <string>

namespace dockherd {

/// "1.463 GiB", as Docker writes sizes: four digits.
std::string size_text(std::int64_t bytes);

/// Four digits at most: "0.5".
std::string cpus_text(std::int64_t nano_cpus);

}  // namespace dockherd
