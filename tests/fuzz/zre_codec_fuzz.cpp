#include "bus/zre_codec.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace zre_codec_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  const auto message = bus::decode_zre(fuzz::text_of(data, size));
  if (!message) return;
  const auto again = bus::decode_zre(bus::encode_zre(*message));
  fuzz::require(again && *again == *message);
}

const dockherd::fuzz::Target target("zre_codec", run_input);

}  // namespace zre_codec_fuzz
