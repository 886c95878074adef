#include "bus/gossip_codec.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace gossip_codec_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  const auto text = fuzz::text_of(data, size);
  const auto message = bus::decode_gossip(text);
  if (!message) return;
  fuzz::require(bus::encode_gossip(*message) == text);
  if (const auto tuple = bus::to_tuple(*message)) {
    fuzz::require(bus::to_tuple(bus::to_publish(*tuple)) == tuple);
  }
}

const dockherd::fuzz::Target target("gossip_codec", run_input);

}  // namespace gossip_codec_fuzz
