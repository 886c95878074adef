// Puts files into this host's volumes, and keeps what was there under another name. Nothing is
// copied, and each call can be repeated after a crash.
#pragma once

#include <string>
#include "agent/controllers/standby/volume_tools.hpp"
#include "agent/runtime/volume_book.hpp"

namespace dockherd::agent {

/// "db-from-host1-20261229-120000", in UTC. Pure.
std::string kept_name(const std::string& volume, const std::string& host, std::int64_t when);

/// Borrows its arguments. `tool` is one of VolumeTools::on_volumes().
class VolumePlaces {
 public:
  VolumePlaces(HostDaemon own, VolumeTool& tool) : own_(std::move(own)), tool_(tool) {}

  /// Moves a folder into a new volume `kept`, unless it is empty. Returns the name, which has a
  /// number appended if `kept` has data already; empty when nothing was kept.
  asio::awaitable<Result<std::string>> keep(std::string path, std::string volume, std::string owner,
                                            std::string kept);
  /// Leaves an empty volume with these labels and that home, and keeps what it had. One that a
  /// container mounts keeps its labels. Returns what keep() does.
  asio::awaitable<Result<std::string>> empty(std::string volume, placement::VolumeLabels labels,
                                             std::string home, std::string kept);
  /// A daemon that dies while it creates a volume leaves it empty and without its labels. It would
  /// count as another user's.
  asio::awaitable<Result<void>> remove_if_half_created(std::string volume);

 private:
  asio::awaitable<Result<std::string>> name_without_data(std::string wanted);

  HostDaemon own_;
  VolumeTool& tool_;
};

/// Fails when this host has a volume of that name that the copy must not take the place of.
asio::awaitable<Result<void>> check_place(HostDaemon own, std::string volume,
                                          placement::VolumeLabels labels);

/// Tells all hosts that have such a volume that its contents are here.
asio::awaitable<Result<void>> announce_home(const Daemons& daemons, std::string volume);

/// A home label that names the host, chosen now.
std::string home_label_for(const Herd& herd, const std::string& host);
std::string owner_in_labels(const placement::VolumeLabels& labels);

}  // namespace dockherd::agent
