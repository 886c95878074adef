// An event that any number of listeners can subscribe to.
#pragma once

#include <functional>
#include <utility>
#include <vector>

namespace dockherd {

/// Listeners subscribe in their constructors, are called in that order, and must live for as long
/// as the signal is emitted.
template <typename... Arguments>
class Signal {
 public:
  void connect(std::function<void(Arguments...)> listener) {
    listeners_.push_back(std::move(listener));
  }

  void emit(Arguments... arguments) const {
    for (const auto& listener : listeners_) listener(arguments...);
  }

 private:
  std::vector<std::function<void(Arguments...)>> listeners_;
};

}  // namespace dockherd
