// Gets the herd the images of a project, and finds out what each name means now.
#pragma once

#include "cli/containers/project_view.hpp"
#include "cli/projects/herd_facts.hpp"
#include "compose/translation/project_facts.hpp"
#include "compose/translation/project_names.hpp"
#include "compose/variables.hpp"

namespace dockherd::cli {

struct ImageOptions {
  bool builds = true;
  std::string pull;  ///< "always", "missing" or "never"; empty: as each service says.
  bool is_dry_run = false;
};

/// Borrows all that it is given.
class ProjectImages {
 public:
  ProjectImages(HerdClient& herd, const json& model, const compose::Variables& variables,
                const ImageOptions& options, compose::ProjectFacts& facts, KnownObjects& known)
      : herd_(herd),
        model_(model),
        variables_(variables),
        options_(options),
        facts_(facts),
        known_(known) {}

  /// Fills in the facts' images. A dry run says what it would build and pull. It takes a build to
  /// give what the last one gave. Only the images of the `chosen` services are built or pulled.
  Result<void> provide(const std::set<std::string>& chosen);

 private:
  bool is_built(const json& service) const;
  std::string name_to_build(const std::string& key) const;
  Result<void> build(const std::string& key);
  Result<void> find_or_pull(const std::string& key);
  Result<void> pull(const std::string& image, const std::string& platform);
  Result<compose::ProjectImage> inspect(const std::string& image);

  HerdClient& herd_;
  const json& model_;
  const compose::Variables& variables_;
  const ImageOptions& options_;
  compose::ProjectFacts& facts_;
  KnownObjects& known_;
  std::set<std::string> begun_;  // The services whose builds have.
  std::map<std::string, compose::ProjectImage>
      by_name_;  // By the names in the file, with their tags.
};

}  // namespace dockherd::cli
