// Lets coroutines that ask the same question at the same moment share one call.
#pragma once

#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <memory>
#include <string>

#include "base/error.hpp"
#include "base/shared_end.hpp"

namespace dockherd {

/// Only a call that has not begun is shared, so no caller gets an answer that is older than its
/// question. Must outlive its callers.
template <typename Value>
class SharedCalls {
 public:
  /// `call` does not run if another caller's with that key is about to begin.
  asio::awaitable<Result<Value>> run(std::string key, asio::awaitable<Result<Value>> call) {
    if (const auto found = waiting_.find(key); found != waiting_.end()) {
      const std::shared_ptr<Call> joined = found->second.lock();
      if (joined != nullptr && !joined->has_ended) {
        co_await SharedEnd::wait(joined->end);
        co_return joined->result;
      }
    }
    const auto executor = co_await asio::this_coro::executor;
    const auto shared = std::make_shared<Call>();
    shared->end = std::make_shared<SharedEnd>(executor);
    const std::unique_ptr<Call, Ender> ender(shared.get());
    waiting_[key] = shared;
    co_await asio::post(executor, asio::use_awaitable);
    waiting_.erase(key);
    shared->result = co_await std::move(call);
    co_return shared->result;
  }

 private:
  struct Call {
    std::shared_ptr<SharedEnd> end;
    Result<Value> result = Error(errc::canceled, "the call was canceled");
    bool has_ended = false;
  };
  /// Also wakes the others if the first caller is canceled.
  struct Ender {
    void operator()(Call* call) const {
      call->has_ended = true;
      call->end->come();
    }
  };

  std::map<std::string, std::weak_ptr<Call>> waiting_;
};

}  // namespace dockherd
