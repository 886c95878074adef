// The specification of a service's tasks, decoded once. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/json_path.hpp"
#include "base/resources.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::model {

struct TaskMount {
  enum class Kind { volume, bind, other };

  Kind kind = Kind::other;
  std::string source;  ///< A volume's name may have placeholders. Empty for an anonymous volume.
  bool is_writable = true;
  bool is_local = true;        ///< A volume of the local driver, without options.
  bool is_one_file = false;    ///< Only a path inside the volume is mounted.
  bool is_of_project = false;  ///< Otherwise the volume is external.

  bool is_named_volume() const { return kind == Kind::volume && !source.empty(); }
};

struct NetworkAttachment {
  std::string target;  ///< The network's id or name.
  std::vector<std::string> aliases;
  std::map<std::string, std::string> driver_options;
};

/// A secret or a config that the container gets as a file.
struct FileReference {
  std::string key;     ///< "secret/NAME" or "config/NAME".
  std::string id;      ///< Empty if it is referred to by its name alone.
  std::string target;  ///< The path in the container.
  std::uint32_t mode = 0444, user = 0, group = 0;
};

/// The members are derived from `body`, so make a new specification to change any of them.
struct TaskSpec {
  TaskSpec() = default;
  /// `validated` is the TaskTemplate of a specification that has passed read_service_spec().
  explicit TaskSpec(json validated);

  const json& container() const { return member_at(body, {"ContainerSpec"}); }
  /// Empty if the container has no such label.
  std::string label(std::string_view key) const;

  json body = json::object();  ///< Swarm's TaskSpec, with all that is only passed on to Docker.
  std::string image;
  std::vector<std::string> command;  ///< The entry point and its arguments; empty: the image's.
  bool has_terminal = false;
  ServiceLabels labels;  ///< The container's.
  Resources reservations, limits;
  std::vector<TaskMount> mounts;
  std::vector<NetworkAttachment> networks;
  std::vector<FileReference> files;      ///< The secrets come first.
  std::vector<std::string> spread_over;  ///< As written, including what is no label.
};

inline void to_json(json& value, const TaskSpec& task) {
  value = task.body;
}
inline void from_json(const json& value, TaskSpec& task) {
  task = TaskSpec(value);
}

}  // namespace dockherd::model
