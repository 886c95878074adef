// On each host: removes the images and the build cache that the herd has brought and that no kept
// release needs.
#pragma once

#include "agent/controllers/control_loop.hpp"
#include "agent/controllers/projects/brought_images.hpp"
#include "agent/controllers/projects/project_book.hpp"
#include "agent/runtime/volume_book.hpp"
#include "engine_api/images/removal_gate.hpp"

namespace dockherd::agent {

class ImageCleaner {
 public:
  ImageCleaner(Herd& herd, Store& store, const Daemons& daemons, BroughtImages& brought,
               engine_api::RemovalGate& gate, const ProjectBook& projects,
               const VolumeBook& volumes, ControlLoop& loop);

 private:
  void reconcile();
  NeededImages needed_images() const;
  bool update_needed();
  asio::awaitable<Result<void>> clean();
  asio::awaitable<Result<std::vector<LocalImage>>> list_images();
  asio::awaitable<Result<void>> prune_build_cache();
  /// Returns whether a build is among those that are gone.
  bool forget_absent(const std::vector<LocalImage>& images, const std::set<std::string>& removed);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  BroughtImages& brought_;
  engine_api::RemovalGate& gate_;
  const ProjectBook& projects_;
  const VolumeBook& volumes_;
  ControlLoop& loop_;
  std::optional<ImageCleanup> cleanup_;
  std::set<TimePoint> rounds_due_;
  std::map<std::string, std::string> fingerprints_;      // By the image's id.
  std::map<std::string, std::string> container_images_;  // By the container's id.
  bool has_unneeded_cache_ = false;
};

}  // namespace dockherd::agent
