#include "agent/controllers/projects/image_cleanup.hpp"

#include <algorithm>

#include "agent/runtime/replace/same_image.hpp"
#include "base/pinned_image_names.hpp"

namespace dockherd::agent {

namespace {

/// A build's release may still wait for its turn.
constexpr std::chrono::hours unreleased_image_kept_for{1};
/// After `dockherd down`, the next `up` or a restore should find the same images.
constexpr std::chrono::hours last_image_kept_for{7 * 24};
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

bool ImageCleanup::set_needed(const std::vector<std::string>& names, TimePoint now) {
  const std::set<std::string> before = std::exchange(needed_, {});
  for (const std::string& name : names) needed_.insert(listed_image_name(name));
  bool has_dropped = false;
  for (const std::string& name : before) {
    if (needed_.contains(name)) continue;
    dropped_[name] = now;
    has_dropped = true;
  }
  for (auto* times : {&dropped_, &first_seen_})
    std::erase_if(*times, [this](const auto& each) { return needed_.contains(each.first); });
  return has_dropped;
}

/// Whether another version of the same repository is needed.
bool ImageCleanup::has_successor(std::string_view name) const {
  const std::string repository(repository_in(name));
  return std::ranges::any_of(std::string_view(":@"), [&](char separator) {
    const auto next = needed_.lower_bound(repository + separator);
    return next != needed_.end() && repository_in(*next) == repository;
  });
}

bool ImageCleanup::is_due(const std::string& name, const Circumstances& circumstances) {
  if (needed_.contains(name)) return false;
  const TimePoint now = circumstances.now;
  const auto dropped = dropped_.find(name);
  if (is_pin(name))
    return now >= (dropped == dropped_.end() ? started_ + unknown_pin_kept_for
                                             : dropped->second + confirmation_delay);
  const bool was_needed = dropped != dropped_.end();
  const TimePoint since =
      was_needed ? dropped->second : first_seen_.try_emplace(name, now).first->second;
  if (!was_needed && !circumstances.has_all_hosts) return false;
  if (!has_successor(name))
    return now - since >=
           (circumstances.is_disk_full ? unreleased_image_kept_for : last_image_kept_for);
  return now - since >=
         (was_needed ? Duration(confirmation_delay) : Duration(unreleased_image_kept_for));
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
      return each->name.find('@') == std::string::npos || is_due(each->name, circumstances);
    };
    if (image.tags.empty() && !pulls.empty() && std::ranges::all_of(pulls, is_outdated))
      names.push_back(image.id);
  }
  for (auto* times : {&dropped_, &first_seen_})
    std::erase_if(*times, [&present](const auto& each) { return !present.contains(each.first); });
  return names;
}

}  // namespace dockherd::agent
