#include "agent/controllers/projects/image_cleanup.hpp"

#include <algorithm>

#include "agent/runtime/replace/same_image.hpp"
#include "base/pinned_image_names.hpp"

namespace dockherd::agent {

namespace {

/// After `dockherd down`, the next `up` or a restore should find the same images.
constexpr std::chrono::hours last_image_kept_for{7 * 24};
/// The same on a full disk. A build's release may still wait for its turn.
constexpr std::chrono::hours last_image_kept_at_least{1};
constexpr std::chrono::minutes unknown_pin_kept_for{30};

std::string_view repository_in(std::string_view name) {
  name = name.substr(0, name.find('@'));
  const std::size_t slash = name.rfind('/');
  return name.substr(0, name.find(':', slash == name.npos ? 0 : slash));
}

bool is_pin(const std::string& tag) {
  return tag.starts_with(pinned_image_prefix);
}

}  // namespace

std::string listed_image_name(std::string_view reference) {
  for (const std::string_view prefix : {"docker.io/", "index.docker.io/", "library/"}) {
    if (reference.starts_with(prefix)) reference.remove_prefix(prefix.size());
  }
  return std::string(reference) + (repository_in(reference) == reference ? ":latest" : "");
}

std::vector<std::string> tags_of_image(const json& listed) {
  std::vector<std::string> tags = strings_in(member_at(listed, {"RepoTags"}));
  // Docker 20.10 lists "<none>:<none>", and containerd's store lists digests among the tags.
  std::erase_if(tags, [](const auto& tag) { return tag.find_first_of("<@") != tag.npos; });
  return tags;
}

bool may_be_brought(const std::vector<std::string>& tags, const std::vector<PulledImage>& pulled) {
  const auto is_candidate = [&pulled](const std::string& tag) {
    return tag.find(std::string(":") + build_tag_prefix) != tag.npos ||
           std::ranges::any_of(pulled, [&tag](const PulledImage& each) {
             return each.name == tag || digest_alias_of(each.name) == tag;
           });
  };
  return std::ranges::any_of(tags, is_candidate) ||
         (!pulled.empty() && std::ranges::all_of(tags, is_pin));
}

bool ImageCleanup::set_needed(const NeededImages& images, TimePoint now) {
  auto before = std::exchange(needed_, {});
  for (const auto& [user, names] : images) {
    for (const std::string& name : names) {
      needed_[listed_image_name(name)].insert(user);
      if (std::string alias = digest_alias_of(name); !alias.empty()) needed_[alias].insert(user);
    }
  }
  std::erase_if(dropped_, [this](const auto& each) { return needed_.contains(each.first); });
  std::erase_if(before, [this](const auto& each) { return needed_.contains(each.first); });
  for (auto& [name, users] : before) dropped_[name] = {now, std::move(users)};
  return !before.empty();
}

/// Whether each of its last users now needs another image of the same repository.
bool ImageCleanup::is_replaced(const std::string& name, const Dropped& dropped) const {
  const std::string repository(repository_in(name));
  std::set<std::string> users = dropped.users;
  for (auto each = needed_.lower_bound(repository);
       each != needed_.end() && each->first.starts_with(repository); ++each) {
    if (repository_in(each->first) != repository) continue;
    std::erase_if(
        users, [&each](const auto& user) { return !user.empty() && each->second.contains(user); });
  }
  return users.empty() && !dropped.users.empty();
}

bool ImageCleanup::is_due(const std::string& name, const Circumstances& circumstances) {
  if (needed_.contains(name)) return false;
  const TimePoint now = circumstances.now;
  const Dropped& dropped = dropped_.try_emplace(name, Dropped{now}).first->second;
  if (is_pin(name))
    return now >= (dropped.users.empty() ? started_ + unknown_pin_kept_for
                                         : dropped.since + confirmation_delay);
  if (is_replaced(name, dropped)) return now - dropped.since >= confirmation_delay;
  return (circumstances.has_all_hosts || !dropped.users.empty()) &&
         now - dropped.since >=
             (circumstances.is_disk_full ? last_image_kept_at_least : last_image_kept_for);
}

bool ImageCleanup::is_removable_tag(const std::string& tag, const LocalImage& image,
                                    const PulledImage* pulled, const Circumstances& circumstances) {
  if (pulled != nullptr && tag == digest_alias_of(pulled->name))
    return !needed_.contains(tag) && is_due(pulled->name, circumstances);
  const bool is_build = !image.fingerprint.empty() &&
                        tag.ends_with(std::string(":") + build_tag_prefix + image.fingerprint);
  const bool is_pulled = pulled != nullptr && pulled->owns_name && pulled->name == tag;
  return (is_pin(tag) || is_build || is_pulled) && is_due(tag, circumstances);
}

std::vector<std::string> ImageCleanup::removable(const std::vector<LocalImage>& images,
                                                 const std::vector<PulledImage>& pulled,
                                                 const Circumstances& circumstances) {
  std::vector<std::string> names;
  std::set<std::string> present;
  for (const LocalImage& image : images) {
    std::vector<const PulledImage*> pulls;
    for (const PulledImage& each : pulled) {
      if (each.was_needed && each.fingerprint == image.fingerprint) pulls.push_back(&each);
    }
    present.insert(image.tags.begin(), image.tags.end());
    for (const PulledImage* each : pulls) present.insert(each->name);
    if (image.is_in_use || needed_.contains(image.id)) continue;
    for (const std::string& tag : image.tags) {
      const auto goes_as = [&](const PulledImage* each) {
        return is_removable_tag(tag, image, each, circumstances);
      };
      if (goes_as(nullptr) || std::ranges::any_of(pulls, goes_as)) names.push_back(tag);
    }
    // It was pulled by its digest, or a later pull has taken its tag.
    const auto is_outdated = [&](const PulledImage* each) {
      return !each->name.contains('@') || (each->owns_name && is_due(each->name, circumstances));
    };
    if (image.tags.empty() && !pulls.empty() && std::ranges::all_of(pulls, is_outdated))
      names.push_back(image.id);
  }
  std::erase_if(dropped_, [&present](const auto& each) { return !present.contains(each.first); });
  return names;
}

}  // namespace dockherd::agent
