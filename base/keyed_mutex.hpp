// One asynchronous mutex for each key.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "base/shared_end.hpp"

namespace dockherd {

/// Must outlive its locks. A key that nobody holds takes no memory.
class KeyedMutex {
 public:
  /// Releases the key when its last copy is destroyed.
  using Lock = std::shared_ptr<void>;

  explicit KeyedMutex(asio::any_io_executor executor) : executor_(std::move(executor)) {}

  asio::awaitable<Lock> lock(std::string key) {
    while (held_.contains(key)) co_await SharedEnd::wait(held_.at(key));
    const auto released = std::make_shared<SharedEnd>(executor_);
    held_.emplace(key, released);
    const Lock guard(released.get(), [this, key, released](void*) {
      held_.erase(key);
      released->come();
    });
    co_return guard;
  }

 private:
  asio::any_io_executor executor_;
  std::map<std::string, std::shared_ptr<SharedEnd>> held_;
};

}  // namespace dockherd
