// Any bytes as an archive: nothing is made up, and pieces give what the whole gives.
#include "engine_api/images/tar_filter.hpp"

#include <algorithm>
#include "tests/fuzz/fuzz_target.hpp"

namespace tar_filter_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  using engine_api::TarFilter;
  // Inputs are text with "~" for zeros, so that the corpus can be read.
  std::string archive(fuzz::text_of(data, size));
  std::replace(archive.begin(), archive.end(), '~', '\0');
  fuzz::require(
      archive.starts_with(TarFilter([](const std::string&) { return true; }).feed(archive)));
  const auto some = [](const std::string& name) { return name.size() % 2 == 0; };
  TarFilter in_pieces(some);
  std::string given;
  for (std::size_t at = 0; at < size; at += 37) given += in_pieces.feed(archive.substr(at, 37));
  fuzz::require(given == TarFilter(some).feed(archive));
}

const dockherd::fuzz::Target target("tar_filter", run_input);

}  // namespace tar_filter_fuzz
