// Port: a running dockherd-carrier that takes orders (programs/volume_sync/README.md). The
// simulation has one without files.
#pragma once

#include <map>
#include <memory>
#include <string>
#include "agent/state/host_daemon.hpp"
#include "base/split.hpp"

namespace dockherd::agent {

struct ToolAnswer {
  std::map<std::string, std::string, std::less<>> values;
  std::string output;

  std::string text(std::string_view name) const {
    const auto found = values.find(name);
    return found == values.end() ? "" : found->second;
  }
  std::int64_t number(std::string_view name) const {
    return std::max<std::int64_t>(digits_of(text(name)), 0);
  }
};

/// Its program ends with this object. After a failure it takes no more orders.
class VolumeTool {
 public:
  virtual ~VolumeTool() = default;

  virtual asio::awaitable<Result<ToolAnswer>> ask(std::string order) = 0;
  /// The output of `order` is the input of the other's order, and is counted in `bytes`.
  virtual asio::awaitable<Result<ToolAnswer>> pipe(std::string order, VolumeTool& other,
                                                   std::string others_order,
                                                   std::uint64_t& bytes) = 0;
  /// Ends the calls under way.
  virtual void close() = 0;

  asio::awaitable<Result<void>> tell(std::string order) {
    const auto answer = co_await ask(std::move(order));
    if (!answer) co_return answer.error();
    co_return Result<void>();
  }
  /// An empty text removes the mark.
  asio::awaitable<Result<void>> mark(const std::string& volume, const std::string& text) {
    return tell("mark " + volume + (text.empty() ? "" : " " + text));
  }
};
using Tool = std::shared_ptr<VolumeTool>;

class VolumeToolPort {
 public:
  virtual ~VolumeToolPort() = default;
  /// For a container that has been created.
  virtual asio::awaitable<Result<Tool>> start(HostDaemon host, std::string container) = 0;
};

}  // namespace dockherd::agent
