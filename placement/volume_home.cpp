#include "placement/volume_home.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/ranking.hpp"
#include "base/workload_names.hpp"

namespace dockherd::placement {

void VolumeHome::take_newer(VolumeHome other) {
  if (other.host.empty()) return;
  // Without a host, the time is that of the volume's creation, which outdates an earlier home.
  if (host.empty() ? other.chosen_when >= chosen_when : other.chosen_when > chosen_when)
    *this = std::move(other);
}

VolumeHome read_home(std::string_view label) {
  const std::size_t at = label.find('@');
  VolumeHome home;
  home.host = label.substr(0, at);
  if (at != label.npos) home.chosen_when = label.substr(at + 1);
  return home;
}

bool is_shared_volume(std::string_view scope, const json* options) {
  if (scope == "global") return true;
  if (options != nullptr && find_text(*options, "o") == shared_files_options) return true;
  const json* type = options == nullptr ? nullptr : find_member(*options, "type");
  constexpr std::string_view of_servers[] = {"nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs"};
  return type != nullptr && type->is_string() &&
         std::ranges::contains(of_servers, type->get_ref<const std::string&>());
}

std::string home_among(const std::vector<std::string>& hosts, std::string_view thing) {
  return hosts.empty() ? "" : rank_for(Ranking::homes, thing, hosts, 1).front();
}

VolumeHome home_of(const ObjectText& volume) {
  const auto labels = ObjectText::sliced(volume.find("Labels"));
  return labels ? read_home(string_of(labels->find(home_label)).value_or("")) : VolumeHome();
}

void show_home(ObjectText& volume, const std::string& home) {
  if (home.empty()) return;
  if (auto labels = ObjectText::sliced(volume.find("Labels"))) {
    labels->erase(home_label);
    volume.set("Labels", labels->text());
  }
  volume.set("Home", quote_json(home));
}

}  // namespace dockherd::placement
