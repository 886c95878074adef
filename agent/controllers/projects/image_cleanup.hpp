// Which of a host's images the herd has brought and no longer needs. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/json_structs.hpp"

namespace dockherd::agent {

/// An image that the herd has pulled, and that none of its hosts had.
struct PulledImage {
  std::string name, fingerprint;
  bool owns_name = true;  ///< Otherwise a user had an earlier image of that name, so the tag stays.
  bool was_needed = false;  ///< By a service or a release. Otherwise it is a user's own.
  std::int64_t time = 0;    ///< Seconds since 1970.
};
DOCKHERD_JSON_STRUCT(PulledImage, name, fingerprint, owns_name, was_needed, time)

struct LocalImage {
  std::string id;
  std::vector<std::string> tags;
  std::string fingerprint;  ///< May be empty unless may_be_brought().
  bool is_in_use = false;   ///< By a container, running or not.
};

/// The names of images by who needs them: a project, a service without one, or "" for all others.
using NeededImages = std::map<std::string, std::set<std::string>>;

/// As Docker lists it: "nginx:latest" for "docker.io/library/nginx".
std::string listed_image_name(std::string_view reference);
/// Of an entry in a daemon's list of images.
std::vector<std::string> tags_of_image(const json& listed);
bool may_be_brought(const std::vector<std::string>& tags, const std::vector<PulledImage>& pulled);

/// Owns what is needed, and since when other images have not been.
class ImageCleanup {
 public:
  /// A name must be missing from the records for this long.
  static constexpr std::chrono::seconds confirmation_delay{10};

  explicit ImageCleanup(TimePoint started) : started_(started) {}

  /// Returns whether a name is no longer needed.
  bool set_needed(const NeededImages& images, TimePoint now);
  bool is_needed(const std::string& listed_name) const { return needed_.contains(listed_name); }

  struct Circumstances {
    TimePoint now;
    bool has_all_hosts = true;  ///< Otherwise this agent may never have heard of a release.
    bool is_disk_full = false;
  };
  /// The tags, and the ids of untagged images, that are to be removed now.
  std::vector<std::string> removable(const std::vector<LocalImage>& images,
                                     const std::vector<PulledImage>& pulled,
                                     const Circumstances& circumstances);

 private:
  struct Dropped {
    TimePoint since;
    std::set<std::string> users = {};  ///< Empty if this agent has never seen it needed.
  };

  bool is_replaced(const std::string& name, const Dropped& dropped) const;
  bool is_due(const std::string& name, const Circumstances& circumstances);
  bool is_removable_tag(const std::string& tag, const LocalImage& image, const PulledImage* pulled,
                        const Circumstances& circumstances);

  TimePoint started_;
  std::map<std::string, std::set<std::string>> needed_;  // The users of each name.
  std::map<std::string, Dropped> dropped_;
};

}  // namespace dockherd::agent
