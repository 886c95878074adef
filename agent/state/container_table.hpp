// This host's own containers as its daemon lists them, kept up to date by docker_watcher. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "docker_client/docker_types.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::agent {

using docker_client::ContainerSummary;

/// The changes of the table that the rest of the herd has to hear of.
struct TableChanges {
  std::vector<std::pair<std::string, std::vector<std::string>>>
      put;                           ///< New or renamed: id, names.
  std::vector<std::string> removed;  ///< Ids.

  bool empty() const { return put.empty() && removed.empty(); }
  void add(TableChanges more);
};

class ContainerTable {
 public:
  /// Adds a container that exists but that the daemon has not listed yet.
  TableChanges adopt(const std::string& id, std::vector<std::string> names);
  TableChanges put(ContainerSummary summary);
  TableChanges remove(const std::string& id);
  /// Changes the name without waiting for the daemon's next list.
  TableChanges rename(const std::string& id, const std::string& name);
  /// When exactly it was created, in nanoseconds since 1970.
  void set_created_nano(const std::string& id, std::int64_t nano);
  std::int64_t created_nano(const std::string& id) const;
  /// Shows a container by an outdated answer until there is a better one: its names stay, and a
  /// container that is not known is not brought back.
  void show_until_listed(ContainerSummary summary);

  bool has(const std::string& id) const { return entries_.contains(id); }
  std::size_t size() const { return entries_.size(); }
  /// How many containers Docker lists when it is not asked for all.
  std::size_t running() const { return running_; }
  std::vector<std::string> ids() const;
  /// Ids and names of all, by id.
  std::vector<std::pair<std::string, std::vector<std::string>>> names() const;

  /// The list as the daemon orders it, newest first: a JSON array, each entry as the daemon gave it
  /// with `dockerInstance` put before its members. Cached until the table changes.
  engine_api::OwnList action_list(std::string_view hostname) const;
  /// The same list as the herd's Docker API shows it: all containers, or those that run. Cached
  /// until the table changes.
  engine_api::OwnList herd_list(const engine_api::NodeView& node, engine_api::NameStyle style,
                                bool all) const;
  /// True when an entry's Status counts seconds, so that it is wrong a moment later.
  bool counts_seconds() const { return seconds_ > 0; }

 private:
  struct Entry {
    std::vector<std::string> names;
    std::int64_t created = 0;       // Unix seconds.
    std::int64_t created_nano = 0;  // 0: not known.
    std::string text;               // Empty until listed.
    bool counts_seconds = false;
    bool runs = false;  // Docker lists it even when it is not asked for all.
  };

  std::vector<const Entry*> newest_first() const;

  void store(Entry& entry, ContainerSummary summary);
  void forget(const Entry& entry);
  void forget_texts();

  std::map<std::string, Entry> entries_;
  std::size_t seconds_ = 0;
  std::size_t running_ = 0;
  std::uint64_t version_ = 0;  // Changes with any entry.
  // Cached lists. One without text has to be built again.
  mutable engine_api::OwnList action_list_;
  mutable engine_api::OwnList herd_lists_[2];  // [0]: those that run, [1]: all.
};

}  // namespace dockherd::agent
