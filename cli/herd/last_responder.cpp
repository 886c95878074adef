#include "cli/herd/last_responder.hpp"

#include <chrono>
#include <fstream>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "cli/herd/docker_context.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::minutes responder_lifetime{10};

bool fails_over_by_ssh(const HerdTarget& target) {
  return target.addresses.size() > 1 && target.addresses.front().ssh;
}

std::filesystem::path responder_file(const HerdTarget& target) {
  std::uint64_t sum = fnv1a_start;
  for (const HerdAddress& address : target.addresses) sum = fnv1a(sum, address.text() + ",");
  return user_folder("XDG_CACHE_HOME", ".cache") / ("responder-" + hex_of(sum));
}

}  // namespace

std::size_t last_responder(const HerdTarget& target) {
  if (!fails_over_by_ssh(target)) return 0;
  const std::filesystem::path file = responder_file(target);
  std::error_code failure;
  const auto written = std::filesystem::last_write_time(file, failure);
  if (failure || std::filesystem::file_time_type::clock::now() - written > responder_lifetime)
    return docker_context_address(target).value_or(0);
  std::size_t address = 0;
  std::ifstream(file) >> address;
  return address < target.addresses.size() ? address : 0;
}

void remember_responder(const HerdTarget& target, std::size_t address) {
  if (!fails_over_by_ssh(target)) return;
  const std::filesystem::path file = responder_file(target);
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  std::ofstream(file) << address << '\n';
  repoint_docker_context(target, address);
}

}  // namespace dockherd::cli
