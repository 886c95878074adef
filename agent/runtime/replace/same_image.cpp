#include "agent/runtime/replace/same_image.hpp"

#include "agent/runtime/transfers.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "docker_client/image_version.hpp"
#include "engine_api/images/build_progress.hpp"

namespace dockherd::agent {

namespace {

/// Enough for an image whose name has the id or digest in it. The ids themselves differ between
/// image stores.
bool has_same_layers(const json& one, const json& other) {
  return !one.is_null() &&
         member_at(one, {"RootFS", "Layers"}) == member_at(other, {"RootFS", "Layers"});
}

asio::awaitable<Result<std::string>> copy_image_if_needed(const HostDaemon& to,
                                                          const HostDaemon& from,
                                                          ImageCheck& images, std::string name,
                                                          const json& used, bool compares_builds) {
  const std::string id = find_text(used, "Id");
  const auto there = co_await to.inspect_image(name);
  if (!there) co_return there.error();
  // The same files are not enough. The container keeps the settings of its old image, and an update
  // would take those for the user's own.
  if (docker_client::is_same_build(*there, used) ||
      (!compares_builds && docker_client::run_alike(dump_json(*there), dump_json(used))))
    co_return name;
  const auto here = co_await from.inspect_image(engine_api::with_tag(name));
  bool is_a_tag = here && find_text(*here, "Id") == id && name.find("sha256:") == name.npos;
  if (is_a_tag && there->is_null()) {
    // A copy under this tag would be tagged last, and so become what the tag means in the herd.
    const json newer = co_await images.replacement_of(name);
    is_a_tag = newer.is_null();
  }
  if (!is_a_tag || !there->is_null()) {
    name = moved_image_name(id);
    if (const auto moved = co_await to.inspect_image(name); moved && has_same_layers(*moved, used))
      co_return name;
    auto tagged = co_await from.post("/images/" + id + "/tag?" + repo_and_tag(name));
    if (!tagged) co_return tagged.error();
  }
  const std::vector targets(1, to.node());
  if (auto sent = co_await transfer_image(from.api(), from.node(), targets, name); !sent)
    co_return sent.error();
  co_return name;
}

}  // namespace

std::string moved_image_name(const std::string& id) {
  return moved_image_prefix + id.substr(id.find(':') + 1, 12);
}

std::string repo_and_tag(const std::string& image) {
  const engine_api::TaggedName parts = engine_api::split_tag(image);
  return "repo=" + parts.repository + "&tag=" + parts.tag;
}

std::string digest_alias_of(const std::string& image) {
  const std::size_t at = image.find('@');
  if (at == image.npos) return "";
  return moved_image_prefix + image.substr(image.rfind(':') + 1);
}

asio::awaitable<Result<std::string>> bring_image_to(const HostDaemon& to, const HostDaemon& from,
                                                    ImageCheck& images, std::string name,
                                                    const json& used, bool compares_builds) {
  auto brought = co_await copy_image_if_needed(to, from, images, name, used, compares_builds);
  const std::string alias = digest_alias_of(name);
  if (!brought || *brought == name || alias.empty()) co_return brought;
  const auto there = co_await to.inspect_image(alias);
  if (there && has_same_layers(*there, used)) co_return brought;
  const auto tagged = co_await to.post("/images/" + *brought + "/tag?" + repo_and_tag(alias));
  if (!tagged) co_return tagged.error();
  co_return brought;
}

}  // namespace dockherd::agent
