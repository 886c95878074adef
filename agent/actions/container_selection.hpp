// Finds the containers that fit a selection in the lists of the hosts. Pure: their answers in,
// containers and answers to the client out. Must not know what is done with them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/actions/actions.hpp"
#include "agent/actions/herd_lists.hpp"
#include "agent/actions/replies.hpp"

namespace dockherd::agent {

struct SelectedContainer {
  std::string id;  ///< 64 hexadecimal digits.
  std::string name;
  NodeId node;  ///< Its owner.
  std::string hostname;
  std::string image;
  std::string state;
};

/// What a selection has found.
struct FoundContainers {
  std::vector<SelectedContainer> containers;  ///< By hostname, then newest first.
  /// Hosts that gave no list, as missing_hosts() writes them.
  std::vector<std::string> missing;
};

/// Docker's filters for a selection. They let all selected containers pass, and few others. Empty:
/// no filter is needed.
std::string filters_for(const ContainerSelection& selection);

/// `answers` are envelopes with lists that were created with filters_for(). A container that
/// several agents beside one daemon list is returned once.
FoundContainers find_selected(const ContainerSelection& selection,
                              const std::vector<NodeAnswer>& answers,
                              const std::vector<LostNode>& lost, TimePoint now);

/// The refusal when no container is selected, too many are, or another number than was expected.
/// Nothing when the request may go on.
std::optional<ActionReply> refusal_of(const ContainerSelection& selection,
                                      std::optional<std::uint32_t> expected,
                                      const FoundContainers& found);

/// The answer to a dry run: {"selected": [{"id", "name", "dockerInstance", "image", "state"}],
/// "summary": {"asked"}, "missing"}.
ActionReply selected_reply(const FoundContainers& found);

}  // namespace dockherd::agent
