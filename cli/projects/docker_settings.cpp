#include "cli/projects/docker_settings.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text_file.hpp"
#include "cli/herd/programs.hpp"
#include "trust/base64.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t most_settings_bytes = 1u << 20;
/// What the docker command calls Docker Hub in its settings.
constexpr const char* docker_hub = "https://index.docker.io/v1/";

std::string server_of_image(const std::string& image) {
  const auto [first, rest] = halves_of(image, '/');
  const bool is_host =
      !rest.empty() && (first == "localhost" || first.find_first_of(".:") != first.npos);
  return !is_host || first == "docker.io" || first == "index.docker.io" ? docker_hub
                                                                        : std::string(first);
}

/// "https://registry.example.org/v2/" and "registry.example.org" are the same.
std::string_view host_of_server(std::string_view server) {
  if (const std::size_t scheme = server.find("://"); scheme != server.npos)
    server.remove_prefix(scheme + 3);
  return halves_of(server, '/').first;
}

std::filesystem::path docker_settings_folder() {
  const char *given = std::getenv("DOCKER_CONFIG"), *home = std::getenv("HOME");
  if (given != nullptr && *given != '\0') return given;
  return std::filesystem::path(home == nullptr ? "/" : home) / ".docker";
}

json docker_settings() {
  const auto text = read_text_file(docker_settings_folder() / "config.json", most_settings_bytes);
  const json settings = text ? json_or_null(*text) : json();
  return settings.is_object() ? settings : json::object();
}

json credentials_for(const std::string& server) {
  const json settings = docker_settings();
  std::string helper = text_at(settings, {"credHelpers", server});
  if (helper.empty()) helper = find_text(settings, "credsStore");
  if (!helper.empty()) {
    const auto output = ask_program({"docker-credential-" + helper, "get"}, server);
    const json stored = output && output->code == 0 ? json_or_null(output->out) : json();
    const std::string user = find_text(stored, "Username"), secret = find_text(stored, "Secret");
    if (user == "<token>") return {{"identitytoken", secret}};
    if (!secret.empty()) return {{"username", user}, {"password", secret}};
  }
  for (const auto& [address, stored] : member_at(settings, {"auths"}).items()) {
    if (host_of_server(address) != host_of_server(server)) continue;
    const std::string pair = trust::from_base64(find_text(stored, "auth")).value_or("");
    const auto [user, password] = halves_of(pair, ':');
    if (!pair.empty() || stored.contains("identitytoken"))
      return {{"username", user},
              {"password", password},
              {"identitytoken", find_text(stored, "identitytoken")}};
  }
  return {};
}

}  // namespace

std::vector<std::string> registry_headers(const std::string& image) {
  // A helper may ask for a password each time.
  static std::map<std::string, std::vector<std::string>> known;
  const std::string server = server_of_image(image);
  const auto [headers, is_new] = known.try_emplace(server);
  json credentials = is_new ? credentials_for(server) : json();
  if (credentials.is_null()) return headers->second;
  credentials["serveraddress"] = server;
  std::string encoded = trust::to_base64(dump_json(credentials));
  std::ranges::replace(encoded, '+', '-');
  std::ranges::replace(encoded, '/', '_');
  return headers->second = {"X-Registry-Auth: " + encoded};
}

}  // namespace dockherd::cli
