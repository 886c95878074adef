#include "engine_api/images/tag_meaning.hpp"

#include <algorithm>
#include <map>

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/object_text.hpp"
#include "base/pinned_image_names.hpp"
#include "docker_client/image_version.hpp"
#include "engine_api/images/image_ids.hpp"
#include "engine_api/images/merge_images.hpp"

namespace dockherd::engine_api {
namespace {

constexpr std::size_t fewest_image_digits = 12;

struct ImageVersion {
  WallTime created{}, tagged{};  // `tagged` stays 0 where no host knows.
  WallTime got_any_tag{};
  std::vector<std::size_t> hosts;
};

WallTime time_in(const ObjectText& object, std::string_view key) {
  return std::max(WallTime(),
                  docker_client::parse_docker_time(string_of(object.find(key)).value_or("")));
}

void add_version(const ObjectText& image, std::size_t index,
                 std::map<std::string, ImageVersion>& versions) {
  ImageVersion& version = versions[docker_client::version_key(image)];
  version.created = std::max(version.created, time_in(image, "Created"));
  version.hosts.push_back(index);
  const auto metadata = ObjectText::sliced(image.find("Metadata"));
  const auto tags = elements_of(image.find("RepoTags"));
  // LastTagTime changes with any tag of the image, also with the one that a move adds.
  if (!metadata || !tags || image.find("RepoTags").contains(moved_image_prefix)) return;
  const WallTime last = time_in(*metadata, "LastTagTime");
  version.got_any_tag = std::max(version.got_any_tag, last);
  // A release pins an image only while its tag means that image.
  const auto is_users = [](std::string_view tag) { return tag.find(pinned_image_prefix) != 1; };
  if (std::ranges::count_if(*tags, is_users) == 1) version.tagged = std::max(version.tagged, last);
}

const ImageVersion& meant_version(const std::map<std::string, ImageVersion>& versions) {
  const auto best_by = [&versions](auto rank) -> const ImageVersion& {
    return std::ranges::max_element(versions, {},
                                    [&rank](const auto& each) { return rank(each.second); })
        ->second;
  };
  const auto is_dated = [](const auto& each) { return each.second.tagged > WallTime(); };
  if (std::ranges::all_of(versions, is_dated))
    return best_by([](const ImageVersion& each) { return each.tagged; });
  const ImageVersion& youngest = best_by([](const ImageVersion& each) { return each.created; });
  // It was built under this tag, unless the tag was given back to an older image since.
  const WallTime last =
      best_by([](const ImageVersion& each) { return each.got_any_tag; }).got_any_tag;
  if (last > WallTime() && youngest.got_any_tag == last) return youngest;
  return best_by(
      [](const ImageVersion& each) { return std::pair(each.hosts.size(), each.created); });
}

}  // namespace

bool is_tag(std::string_view image) {
  return !image.empty() && image.find('@') == image.npos && !image.starts_with("sha256:") &&
         !(image.size() >= fewest_image_digits && is_hex(image));
}

std::vector<std::size_t> hosts_up_to_date(std::span<const HerdNode> hosts,
                                          std::span<const HostAnswer> answers) {
  std::map<std::string, std::map<std::string, ImageVersion>> by_architecture;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto image =
        answers[i].status == 200 ? ObjectText::sliced(answers[i].body) : std::nullopt;
    if (image) add_version(*image, i, by_architecture[hosts[i].facts.architecture]);
  }
  std::vector<std::size_t> current;
  for (const auto& [architecture, versions] : by_architecture) {
    const ImageVersion& meant = meant_version(versions);
    current.insert(current.end(), meant.hosts.begin(), meant.hosts.end());
  }
  std::ranges::sort(current);
  return current;
}

std::string inspection_with_digests(std::span<const HostAnswer> answers,
                                    const std::vector<std::size_t>& hosts) {
  const std::string& first = answers[hosts.front()].body;
  auto shown = ObjectText::sliced(first);
  ImageNames digests;
  digests.add(shown->find("RepoDigests"));
  const std::size_t own = digests.real().size();
  for (const std::size_t host : hosts) {
    const auto other = ObjectText::sliced(answers[host].body);
    if (docker_client::version_key(*other) == docker_client::version_key(*shown) &&
        time_in(*other, "Created") == time_in(*shown, "Created"))
      digests.add(other->find("RepoDigests"));
  }
  if (digests.real().size() == own) return first;
  shown->set("RepoDigests", digests.text());
  return shown->text() + "\n";
}

}  // namespace dockherd::engine_api
