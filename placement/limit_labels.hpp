// The labels by which a container tells the herd how to treat it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::placement {

inline constexpr const char* unhealthy_label = "dockherd.unhealthy";
inline constexpr const char* disk_label = "dockherd.disk";
inline constexpr const char* disk_action_label = "dockherd.disk.action";
inline constexpr const char* bandwidth_label = "dockherd.bandwidth";
inline constexpr const char* cpuset_label = "dockherd.cpuset";
inline constexpr const char* gpus_label = "dockherd.gpus";
inline constexpr const char* order_label = "dockherd.order";
inline constexpr const char* pinned_label = "dockherd.resident";

/// What becomes of an unhealthy container.
enum class Remedy { ignore, restart, move };
inline constexpr const char* remedy_words = "ignore, restart or move";
std::optional<Remedy> remedy_of(std::string_view word);

struct LimitLabels {
  std::optional<Remedy> remedy;
  std::int64_t disk_bytes = 0;  ///< 0: no limit.
  bool only_warns = false;      ///< Of its disk.
  std::uint32_t kilobits = 0;   ///< A second; 0: no limit.
  bool has_own_cpus = false;
  bool has_own_gpus = false;
  bool is_pinned = false;      ///< It belongs to its host, and is no managed container of the herd.
  std::optional<Error> error;  ///< Of a label that is not understood, and so has no effect.
};

LimitLabels read_limit_labels(const json& labels);

/// For the body of a create through the herd.
Result<void> check_limit_labels(const json& body);

/// Whether a container with this program is the herd's agent or its dockherd-net.
bool is_herds_program(std::string_view path);

}  // namespace dockherd::placement
