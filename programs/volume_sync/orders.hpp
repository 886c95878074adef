// The orders by which an agent keeps standby copies and backups. README.md lists them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "programs/volume_sync/sender.hpp"
#include "programs/volume_sync/standby_copy.hpp"
#include "programs/volume_sync/volume_folders.hpp"

namespace dockherd::volume_sync {

class Orders {
 public:
  explicit Orders(std::int64_t settles_in) : sender_(output_, settles_in) {}

  /// Returns the number of bytes that it has written to standard output, and words NAME=VALUE.
  std::string carry_out(const std::string& line);

 private:
  using Words = std::vector<std::string>;

  std::string on_sender(const std::string& order, const Words& words);
  std::string on_copy(const std::string& order, const Words& words);
  std::string on_folders(const std::string& order, const Words& words);
  std::string send_frozen(const Words& words);
  void stamp_round(const std::string& standby, std::int64_t moment);
  Volumes open_volumes() const;

  RecordWriter output_{stdout};
  Sender sender_;
  OwnedDescriptor root_;  // Of the daemon's volumes.
  std::string mark_;
  std::map<std::string, Stamps> volumes_;  // By name, with the stamps at the start of the round.
  Words variables_;
  std::optional<StandbyCopy> copy_;
  std::jthread fence_;
};

}  // namespace dockherd::volume_sync
