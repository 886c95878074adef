// Finds the lego to run: the host's own, or a copy of the one in the image `legoImage`.
//
// The copy runs on the host as well, so that credentials never reach a container or a disk.
#pragma once

#include "agent/runtime/image_puller.hpp"
#include "agent/state/host_daemon.hpp"
#include "base/keyed_mutex.hpp"

namespace dockherd::agent {

class LegoSource {
 public:
  /// `state` is null for an agent without a state directory.
  LegoSource(Herd& herd, const Daemons& daemons, ImagePuller& puller,
             const config::SettingsStore* state)
      : herd_(herd),
        daemons_(daemons),
        puller_(puller),
        state_(state),
        copying_(herd.tasks.executor()) {}

  /// Returns the program's path.
  asio::awaitable<Result<std::string>> program();

 private:
  asio::awaitable<Result<std::string>> program_of(std::string image);
  asio::awaitable<Result<void>> copy(std::string image, std::filesystem::path target);

  Herd& herd_;
  const Daemons& daemons_;
  ImagePuller& puller_;
  const config::SettingsStore* state_;
  KeyedMutex copying_;
  std::string copied_image_id_;
};

}  // namespace dockherd::agent
