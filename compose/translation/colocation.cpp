#include "compose/translation/colocation.hpp"

#include <numeric>

#include "base/text.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::compose {

namespace {

/// Each of its containers has its own host's volumes.
bool is_one_for_each_host(const ServiceDraft& draft) {
  return draft.is_global() ||
         (replicas_in(draft.service()) > 1 &&
          amount_at(draft.service(), {"deploy", "placement", "max_replicas_per_node"}) == 1);
}

/// Its ties, itself, and the service whose namespaces it shares.
std::set<std::string> bonds_of(const ServiceDraft& draft) {
  std::set<std::string> bonds = draft.ties;
  bonds.insert(std::string(model::service_mode_prefix) + draft.names.of(draft.key));
  for (const char* member : model::namespace_modes) {
    const std::string mode = text_at(draft.extension, {"HostConfig", member});
    if (mode.starts_with(model::service_mode_prefix)) bonds.insert(mode);
  }
  return bonds;
}

}  // namespace

void colocate(std::vector<ServiceDraft>& drafts) {
  std::vector<std::size_t> joined_to(drafts.size());
  std::iota(joined_to.begin(), joined_to.end(), 0);
  const auto group_of = [&joined_to](std::size_t at) {
    while (joined_to[at] != at) at = joined_to[at] = joined_to[joined_to[at]];
    return at;
  };
  std::map<std::string, std::size_t> first_with;
  for (std::size_t at = 0; at < drafts.size(); ++at) {
    if (is_one_for_each_host(drafts[at])) continue;
    for (const std::string& bond : bonds_of(drafts[at]))
      joined_to[group_of(at)] = group_of(first_with.try_emplace(bond, at).first->second);
  }
  std::map<std::size_t, std::set<std::string>> ties;
  for (std::size_t at = 0; at < drafts.size(); ++at) {
    if (!is_one_for_each_host(drafts[at]))
      ties[group_of(at)].insert(drafts[at].ties.begin(), drafts[at].ties.end());
  }
  for (std::size_t at = 0; at < drafts.size(); ++at) {
    const std::set<std::string>& all = ties[group_of(at)];
    if (all.empty()) continue;
    const std::string list = join({all.begin(), all.end()}, ",");
    drafts[at].spec["Labels"][model::colocate_extension] = list;
    if (replicas_in(drafts[at].service()) > 1)
      drafts[at].remark("all its replicas run on the host that has " + shortened(list, 200));
  }
}

}  // namespace dockherd::compose
