// Whatever another agent may say of its networks: what is taken reads the same when it is written
// again, and the directory keeps its rules.
#include "agent/network/network_directory.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace networks_notice_fuzz {

namespace {

using namespace dockherd;
using namespace dockherd::agent;

/// Beside another host that has the same, so that one is not taken for the other.
void check_directory(const NetworksNotice& notice) {
  const NodeId node({1}), other({2});
  const std::string nothing = NetworkDirectory().sum(node);
  NetworkDirectory directory;
  directory.apply(other, notice);
  directory.apply(node, notice);
  const std::string sum = directory.sum(node);
  fuzz::require(sum == directory.sum(other));
  directory.apply(node, notice);
  fuzz::require(sum == directory.sum(node));
  const NetworksNotice all = directory.snapshot(node);
  NetworkDirectory told;
  told.apply(node, all);
  fuzz::require(told.sum(node) == sum && told.snapshot(node) == all);
  for (const Endpoint& endpoint : all.endpoints) {
    for (const std::string& name : endpoint.names) {
      fuzz::require(!told.named(name, endpoint.vni, endpoint.address).empty());
    }
  }
  directory.remove_node(node);
  fuzz::require(directory.sum(node) == nothing && directory.sum(other) == sum);
  directory.remove_node(other);
  for (const Endpoint& endpoint : all.endpoints) {
    fuzz::require(directory.name_at(endpoint.address, endpoint.vni, endpoint.address).empty());
    for (const std::string& name : endpoint.names) {
      fuzz::require(directory.named(name, endpoint.vni, endpoint.address).empty());
    }
  }
}

}  // namespace

void run_input(const std::uint8_t* data, std::size_t size) {
  const auto notice = decode_networks(std::string(fuzz::text_of(data, size)));
  if (!notice) {
    fuzz::require(!notice.error().message.empty());
    return;
  }
  const auto again = decode_networks(encode_networks(*notice));
  fuzz::require(again && *again == *notice);
  check_directory(*notice);
}

const dockherd::fuzz::Target target("networks_notice", run_input);

}  // namespace networks_notice_fuzz
