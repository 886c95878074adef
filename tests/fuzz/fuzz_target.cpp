// libFuzzer's entry points. They run the target that the environment names.
#include "tests/fuzz/fuzz_target.hpp"

#include <cstdio>
#include <map>
#include <string>

namespace dockherd::fuzz {

namespace {

std::map<std::string, InputRunner, std::less<>>& registered_targets() {
  static std::map<std::string, InputRunner, std::less<>> targets;
  return targets;
}

InputRunner chosen_target = nullptr;

}  // namespace

Target::Target(std::string_view name, InputRunner run) {
  registered_targets().emplace(name, run);
}

extern "C" int LLVMFuzzerInitialize(int*, char***) {
  const char* name = std::getenv("DOCKHERD_FUZZ_TARGET");
  const auto found = registered_targets().find(name == nullptr ? "" : name);
  if (found == registered_targets().end()) {
    std::fputs("DOCKHERD_FUZZ_TARGET must be one of:", stderr);
    for (const auto& [known, run] : registered_targets())
      std::fprintf(stderr, " %s", known.c_str());
    std::fputs("\n", stderr);
    std::exit(2);
  }
  chosen_target = found->second;
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  chosen_target(data, size);
  return 0;
}

}  // namespace dockherd::fuzz
