// Keeps the image that a project's service was deployed with, after its tag has moved to another.
//
// A host that runs the service gives the image a second tag, the pin. A task uses the pin only when
// the name in its specification means another image by then.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/runtime/image_check.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

struct ImageReference {
  std::string name, fingerprint;
  std::string pin;  ///< Empty if the name cannot move, or the service is not a project's.

  /// Whether the inspection is that of the deployed image.
  bool matches(const json& inspection) const;
};

/// Pure.
ImageReference image_reference_of(const model::TaskSpec& task);

class PinnedImages {
 public:
  PinnedImages(Herd& herd, const Daemons& daemons, ServiceBook& book, ImageCheck& images,
               ControlLoop& loop);

  /// Pins the image if its name still means it. Returns whether that is so.
  asio::awaitable<Result<bool>> pin(ImageReference image);
  /// The name under which this host has the deployed image, which it may fetch from another host.
  /// That is the plain name if no host has a pin.
  asio::awaitable<Result<std::string>> resolve(ImageReference image);

 private:
  asio::awaitable<Result<void>> pin_running();

  Herd& herd_;
  const Daemons& daemons_;
  ServiceBook& book_;
  ImageCheck& images_;
  std::set<std::string> checked_;  // The pins that pin_running() has dealt with.
};

}  // namespace dockherd::agent
