// Whatever a program may ask of dockherd-net: what is taken means the same when it is written
// again.
#include "programs/net/requests.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace net_request_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  const auto text = fuzz::text_of(data, size);
  const auto request = net::decode_request(text);
  if (request) {
    const auto again = net::decode_request(net::encode_request(*request));
    fuzz::require(again && *again == *request);
  } else {
    fuzz::require(request.error().code == errc::bad_request && !request.error().message.empty());
  }
  net::decode_answer(text);
  const auto vni = net::vni_of_vxlan(text);
  fuzz::require(!vni || (*vni >= net::first_vni && *vni <= net::last_vni));
  const auto address = net::address_in_tunnel(text);
  fuzz::require(!address || address->is_v6());
}

const dockherd::fuzz::Target target("net_request", run_input);

}  // namespace net_request_fuzz
