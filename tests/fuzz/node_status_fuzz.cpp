// What another agent may say of itself.
#include "agent/state/node_table.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace node_status_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  const auto status = agent::decode_status(std::string(fuzz::text_of(data, size)));
  if (!status) {
    fuzz::require(!status.error().message.empty());
    return;
  }
  fuzz::require(!status->hostname.empty() && !status->state().empty());
  const auto again = agent::decode_status(agent::encode_status(*status));
  fuzz::require(again && *again == *status);
}

const dockherd::fuzz::Target target("node_status", run_input);

}  // namespace node_status_fuzz
