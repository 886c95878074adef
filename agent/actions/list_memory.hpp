// Keeps the last lists of other hosts, so that an unchanged list is not sent again. Pure.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agent/actions/herd_lists.hpp"

namespace dockherd::agent {

/// Adds the tag of its list to an envelope. take_tag() removes and returns it; empty when there is
/// none, as from an agent of an earlier version.
void add_tag(std::string& envelope, std::string_view tag);
std::string take_tag(std::string& envelope);

/// A host's answer when its list still has the tag that the request named.
inline constexpr int unchanged_status = 304;

/// The last list of each host, with its tag.
class ListMemory {
 public:
  struct Known {
    std::string tag;  ///< For ListAction::known. Empty: there is none.
    std::shared_ptr<const std::string> envelope;
  };

  Known of(const NodeId& node) const;
  /// Keeps a new list. An answer that says "unchanged" gets the list whose tag the request named
  /// (`asked`): a newer one may have been stored meanwhile.
  void complete(NodeAnswer& answer, const Known& asked);
  void forget_others_than(const std::vector<NodeId>& nodes);

  /// As merge_lists(), but the text is cached as long as the lists stay the same.
  ActionReply merge(const std::vector<NodeAnswer>& answers, const std::vector<LostNode>& lost,
                    const ListAction& action, std::string_view hostname, TimePoint now);

 private:
  std::map<NodeId, Known> known_;
  std::vector<std::shared_ptr<const std::string>> merged_of_;
  ListShape merged_shape_ = ListShape::both;
  std::string merged_;
};

}  // namespace dockherd::agent
