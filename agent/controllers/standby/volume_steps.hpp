// Requests between agents about volumes: the step "volume" of the action "work".
#pragma once

#include <optional>
#include <string>
#include "agent/runtime/volume_book.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

inline constexpr const char* volume_step = "volume";

/// Nothing unless its agent knows standbys, and its daemon is up.
std::optional<engine_api::HerdNode> working_host(const Daemons& daemons, const std::string& name);

/// `operation` and `fields`: see VolumeService::take_step(). Errors name the host.
asio::awaitable<Result<json>> ask_about_volume(Herd& herd, std::string host, std::string operation,
                                               json fields, Duration limit);

/// The fields by which a step names a group.
json reference_to(const KnownGroup& group);
/// Waits a moment for the version that the caller had.
asio::awaitable<Result<GroupVersion>> group_referred_to(Herd& herd, const VolumeBook& book,
                                                        json fields);

/// For steps that start a helper container.
inline constexpr std::chrono::seconds longest_volume_step{60};

}  // namespace dockherd::agent
