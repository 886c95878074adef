#include "cli/containers/image_rows.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "base/size_text.hpp"
#include "cli/output/json_access.hpp"
#include "docker_client/image_version.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view no_name = "<none>:<none>";
constexpr std::size_t short_image_id = 12;

struct FoundImage {
  std::set<std::string> ids;
  std::vector<std::string> hosts;
  std::vector<std::string> ids_of_hosts;
  std::int64_t size_bytes = 0;
};

/// Ids do not tell: they differ between the two kinds of store.
std::vector<std::string> hosts_with(const std::string& name, const FoundImage& image,
                                    const InspectImage& inspect) {
  const json meant = image.ids.size() > 1 && inspect ? inspect(name) : json();
  if (!meant.is_object()) return image.hosts;
  std::map<std::string, bool> is_meant;
  std::vector<std::string> hosts;
  for (std::size_t i = 0; i < image.hosts.size(); ++i) {
    const auto [known, is_new] = is_meant.emplace(image.ids_of_hosts[i], false);
    if (is_new)
      known->second = docker_client::run_alike(dump_json(meant), dump_json(inspect(known->first)));
    if (known->second) hosts.push_back(image.hosts[i]);
  }
  return hosts;
}

std::string image_id(const json& entry, bool whole) {
  const std::string id = text_member(entry, "Id");
  const auto colon = id.find(':');
  return whole || colon == std::string::npos ? id : id.substr(colon + 1, short_image_id);
}

std::vector<std::string> names_of(const json& entry) {
  std::vector<std::string> names = strings_in(member(entry, "RepoTags"));
  std::erase(names, no_name);
  return names;
}

std::vector<std::string> without(const std::vector<std::string>& all,
                                 const std::vector<std::string>& some) {
  std::vector<std::string> left;
  std::copy_if(all.begin(), all.end(), std::back_inserter(left),
               [&some](const auto& host) { return !std::ranges::contains(some, host); });
  return left;
}

}  // namespace

std::vector<json> image_rows(const json& answer, bool whole, const InspectImage& inspect) {
  std::map<std::string, FoundImage> named;
  std::map<std::string, FoundImage> nameless;
  std::map<std::string, std::vector<std::string>> hosts_by_id;
  std::vector<std::string> hosts;
  for (const json& host : list_member(answer, "images")) {
    if (number_member(host, "statusCode") != 200) continue;
    const std::string hostname = text_member(host, "dockerInstance");
    hosts.push_back(hostname);
    for (const json& entry : list_member(member(host, "Response"), "Body")) {
      const std::string id = image_id(entry, whole);
      hosts_by_id[id].push_back(hostname);
      std::vector<FoundImage*> places;
      for (const std::string& name : names_of(entry)) places.push_back(&named[name]);
      if (places.empty()) places.push_back(&nameless[id]);
      for (FoundImage* image : places) {
        image->ids.insert(id);
        image->hosts.push_back(hostname);
        image->ids_of_hosts.push_back(text_member(entry, "Id"));
        image->size_bytes = static_cast<std::int64_t>(number_member(entry, "Size"));
      }
    }
  }
  std::vector<json> rows;
  const auto add = [&rows, &hosts](const std::string& name, const FoundImage& image,
                                   const std::vector<std::string>& holders) {
    rows.push_back(json{{"Name", name},
                        {"ID", image.ids.size() == 1 ? json(*image.ids.begin()) : json(image.ids)},
                        {"Size", size_text(image.size_bytes)},
                        {"Hosts", holders},
                        {"Missing", without(hosts, holders)}});
  };
  for (const auto& [name, image] : named) add(name, image, hosts_with(name, image, inspect));
  for (const auto& [id, image] : nameless) add("<none>", image, hosts_by_id[id]);
  return rows;
}

}  // namespace dockherd::cli
