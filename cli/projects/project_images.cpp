#include "cli/projects/project_images.hpp"

#include "base/pinned_image_names.hpp"
#include "base/split.hpp"
#include "base/words.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/docker_settings.hpp"
#include "cli/projects/image_build.hpp"
#include "cli/projects/project_calls.hpp"
#include "compose/project_defaults.hpp"
#include "compose/translation/pre_start.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

using docker_client::url_encode;

std::string repository_of(const std::string& image) {
  const std::size_t slash = image.rfind('/');
  return image.substr(0, image.find_first_of(":@", slash == image.npos ? 0 : slash));
}

std::string release_header(std::int64_t build_ms) {
  return std::string(release_image_header) + ": " + std::to_string(build_ms);
}

std::string with_tag(const std::string& image) {
  return repository_of(image) == image ? image + ":latest" : image;
}

}  // namespace

Result<compose::ProjectImage> ProjectImages::inspect(const std::string& image) {
  if (!is_alphanumeric(image, "_.-:/@") || image.find("..") != image.npos)
    return Error(errc::bad_request, quote_json(image) + " is not the name of an image");
  // It is used once, as a pull may follow.
  if (const auto known = known_.images.extract(image))
    return compose::project_image(image, known.mapped());
  const auto inspection = call_api(herd_, "GET", "/images/" + image + "/json");
  if (!inspection) return inspection.error();
  return compose::project_image(image, *inspection);
}

bool ProjectImages::is_built(const json& service) const {
  return service.contains("build") &&
         (!service.contains("image") ||
          (options_.builds && find_text(service, "pull_policy") != "always"));
}

std::string ProjectImages::name_to_build(const std::string& key) const {
  const std::string given = text_at(model_, {"services", key, "image"});
  const std::string& own = facts_.image_prefix;
  if (!given.empty() && given.starts_with(own)) return with_tag(given);
  return own + lower_case(find_text(model_, "name") + "-" + key) + ":latest";
}

Result<void> ProjectImages::build(const std::string& key) {
  if (!begun_.insert(key).second) return {};
  const json& service = member_at(model_, {"services", key});
  BuildOrder order{name_to_build(key), member_at(service, {"build"}),
                   member_at(model_, {"secrets"}), variables_, !facts_.image_prefix.empty()};
  if (service.contains("platform")) order.build["platforms"] = json::array({service["platform"]});
  for (json& context : compose::members_at(order.build, "additional_contexts")) {
    const std::string text = text_at(context, {}), other(halves_of(text, ':').second);
    if (!text.starts_with("service:")) continue;
    if (!member_at(model_, {"services", other}).contains("build"))
      return Error(errc::bad_request, "its build needs " + text + ", which is not built");
    if (auto done = build(other); !done) return done;
    context = "docker-image://" + name_to_build(other);
  }
  const bool builds = options_.builds && !options_.is_dry_run;
  if (options_.builds)
    print_progress(key + (builds ? ": building " : ": would build ") + order.image);
  const auto began = std::chrono::steady_clock::now();
  if (builds) {
    known_.images.clear();
    if (auto done = build_image(herd_, order); !done) return done;
  }
  auto image = inspect(order.image);
  const bool is_missing = !image && is_not_found(image.error());
  if (is_missing && options_.is_dry_run) image = compose::ProjectImage{order.image};
  if (!image) return is_missing ? Error(errc::not_found, "it has not been built") : image.error();
  const std::string repository = repository_of(order.image),
                    tag = std::string(build_tag_prefix) + image->fingerprint;
  if (!options_.is_dry_run) {
    const auto took =
        std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    const auto tagged =
        call_api(herd_, "POST",
                 "/images/" + order.image + "/tag?repo=" + url_encode(repository) + "&tag=" + tag,
                 {}, {release_header(builds ? took.count() : 0)});
    if (!tagged) return tagged.error();
  }
  image->name = repository + ":" + tag;
  facts_.images[key] = by_name_[with_tag(find_text(service, "image"))] = *image;
  return {};
}

Result<void> ProjectImages::pull(const std::string& image, const std::string& platform) {
  HerdRequest request{"POST", "/images/create?fromImage=" + url_encode(with_tag(image)), "",
                      registry_headers(image)};
  if (!platform.empty()) request.target += "&platform=" + url_encode(platform);
  request.headers.push_back(release_header(0));
  request.repeatable = true;
  const auto reply = herd_.call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  for (const std::string_view line : split_at(reply->body, "\n")) {
    if (line.find("\"error") == line.npos) continue;
    if (const std::string error = text_at(json_or_null(line), {"errorDetail", "message"});
        !error.empty())
      return Error(errc::declined, error);
  }
  return {};
}

Result<void> ProjectImages::find_or_pull(const std::string& key) {
  const json& service = model_["services"][key];
  const std::string name = find_text(service, "image");
  if (const auto known = by_name_.find(with_tag(name)); known != by_name_.end()) {
    facts_.images[key] = known->second;
    return {};
  }
  const std::string policy =
      options_.pull.empty() ? find_text(service, "pull_policy") : options_.pull;
  const bool is_renewed =
      policy == "always" || policy == "daily" || policy == "weekly" || policy.starts_with("every_");
  auto image = inspect(name);
  if (!image && !is_not_found(image.error())) return image.error();
  if (is_renewed || (!image && policy != "never")) {
    print_progress(key + (options_.is_dry_run ? ": would pull " : ": pulling ") + name);
    if (options_.is_dry_run) {
      if (!image) image = compose::ProjectImage{name};
    } else if (auto pulled = pull(name, find_text(service, "platform")); !pulled) {
      return pulled;
    } else {
      image = inspect(name);
    }
  }
  if (!image) return image.error();
  facts_.images[key] = by_name_[with_tag(name)] = *image;
  return {};
}

Result<void> ProjectImages::provide(const std::set<std::string>& chosen) {
  // Builds come first, as another service may name the image of one.
  for (const bool wants_built : {true, false}) {
    for (const auto& [key, service] : model_["services"].items()) {
      if (is_built(service) != wants_built || !chosen.contains(key) ||
          service.contains(compose::image_source_mark))
        continue;
      const auto done = wants_built ? build(key) : find_or_pull(key);
      if (!done) return about(key, done.error());
    }
  }
  for (const auto& [key, service] : model_["services"].items()) {
    if (facts_.images.contains(key) || service.contains(compose::image_source_mark)) continue;
    // The volumes of its image decide where the chosen services run.
    if (auto image = inspect(is_built(service) ? name_to_build(key) : find_text(service, "image")))
      facts_.images[key] = *std::move(image);
  }
  for (const auto& [key, service] : model_["services"].items()) {
    if (const auto source = facts_.images.find(find_text(service, compose::image_source_mark));
        source != facts_.images.end())
      facts_.images[key] = source->second;
  }
  return {};
}

}  // namespace dockherd::cli
