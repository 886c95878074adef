#include "cli/projects/image_build.hpp"

#include <cstdlib>
#include <filesystem>

#include "base/json_path.hpp"
#include "cli/herd/docker_program.hpp"

namespace dockherd::cli {

namespace {

using BuildOptions = std::initializer_list<std::pair<const char*, const char*>>;

void add_build_secrets(const BuildOrder& order, std::vector<std::string>& words) {
  for (const json& grant : member_at(order.build, {"secrets"})) {
    const json& secret = member_at(order.secrets, {find_text(grant, "source")});
    const std::string id = find_text(grant, grant.contains("target") ? "target" : "source");
    words.push_back("--secret=id=" + id +
                    (secret.contains("file") ? ",src=" + find_text(secret, "file")
                                             : ",env=" + find_text(secret, "environment")));
  }
}

}  // namespace

std::vector<std::string> build_arguments(const BuildOrder& order) {
  const json& build = order.build;
  const std::string context = find_text(build, "context");
  std::vector<std::string> words{"--tag=" + order.image};
  if (build.contains("dockerfile_inline")) {
    words.emplace_back("--file=-");
  } else {
    const std::filesystem::path file = find_text(build, "dockerfile");
    words.push_back("--file=" + (context.starts_with('/') ? context / file : file).string());
  }
  for (const auto& [key, option] : BuildOptions{{"target", "--target="},
                                                {"network", "--network="},
                                                {"shm_size", "--shm-size="},
                                                {"tags", "--tag="},
                                                {"cache_from", "--cache-from="},
                                                {"cache_to", "--cache-to="},
                                                {"no_cache", "--no-cache="},
                                                {"no_cache_filter", "--no-cache-filter="},
                                                {"pull", "--pull="},
                                                {"platforms", "--platform="},
                                                {"entitlements", "--allow="},
                                                {"provenance", "--provenance="},
                                                {"sbom", "--sbom="}}) {
    for (const json& value : member_at(build, {key}))
      words.push_back(option + (value.is_string() ? value.get<std::string>() : dump_json(value)));
  }
  for (const auto& [key, option] : BuildOptions{{"args", "--build-arg="},
                                                {"labels", "--label="},
                                                {"additional_contexts", "--build-context="},
                                                {"ssh", "--ssh="}}) {
    for (const auto& [name, value] : member_at(build, {key}).items())
      words.push_back(option + name + (value.is_string() ? "=" + value.get<std::string>() : ""));
  }
  for (std::string entry : strings_in(member_at(build, {"extra_hosts"})))
    words.push_back("--add-host=" + entry.replace(entry.find('='), 1, ":"));
  for (const auto& [name, limit] : member_at(build, {"ulimits"}).items())
    words.push_back("--ulimit=" + name + "=" + dump_json(member_at(limit, {"soft"})) + ":" +
                    dump_json(member_at(limit, {"hard"})));
  if (member_at(build, {"privileged"}) == true) words.emplace_back("--allow=security.insecure");
  add_build_secrets(order, words);
  words.insert(words.end(), {"--", context});
  return words;
}

Result<void> build_image(HerdClient& herd, const BuildOrder& order) {
  // Another builder would keep the image to itself.
  ::setenv("BUILDX_BUILDER", "default", 1);
  if (order.is_classic) ::setenv("DOCKER_BUILDKIT", "0", 1);
  for (const json& secret : order.secrets) {
    if (const auto value = order.variables.find(find_text(secret, "environment"));
        value != order.variables.end())
      ::setenv(value->first.c_str(), value->second.c_str(), 1);
  }
  std::vector<std::string> words = build_arguments(order);
  words.insert(words.begin(), "build");
  const std::string dockerfile = find_text(order.build, "dockerfile_inline");
  const auto code = run_docker(herd, std::move(words),
                               [&dockerfile](int input) { write_all(input, dockerfile); });
  if (!code) return code.error();
  if (*code != 0) return Error(errc::declined, "its build has failed, and no service was changed");
  return {};
}

}  // namespace dockherd::cli
