#include "engine_api/system/merge_version.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "docker_client/api_version.hpp"

namespace dockherd::engine_api {

namespace {

using docker_client::ApiVersion;

struct HostVersion {
  std::string hostname;
  std::string version;
  ApiVersion api;
  ObjectText body;
};

std::optional<HostVersion> read_version(const HostAnswer& answer) {
  auto body = ObjectText::parsed(answer.body);
  if (!body) return std::nullopt;
  const auto version = string_of(body->find("Version"));
  const auto api = ApiVersion::parse(string_of(body->find("ApiVersion")).value_or(""));
  if (!version || !api) return std::nullopt;
  return HostVersion{answer.hostname, *version, *api, *std::move(body)};
}

/// The component "Engine" of a daemon, with the API versions of the herd.
std::string engine_component(ObjectText engine, const std::string& api, const std::string& oldest) {
  if (auto details = ObjectText::sliced(engine.find("Details"))) {
    details->set("ApiVersion", quote_json(api));
    details->set("MinAPIVersion", quote_json(oldest));
    engine.set("Details", details->text());
  }
  return engine.text();
}

std::string herd_component(const std::vector<HostVersion>& hosts, const HerdView& herd) {
  ObjectText details;
  details.set("Nodes", quote_json(std::to_string(hosts.size())));
  std::string text = details.text();
  text.pop_back();
  for (const HostVersion& host : hosts) {
    text += "," + quote_json(host.hostname) + ":" +
            quote_json(host.version + " (API " + host.api.text() + ")");
  }
  return R"({"Name":"dockherd","Version":)" + quote_json(herd.version) + ",\"Details\":" + text +
         "}}";
}

}  // namespace

Merged merge_version(std::span<const HostAnswer> answers, const HerdView& herd) {
  std::vector<HostVersion> hosts;
  auto left_out =
      take_good_answers(answers, NotFound::is_a_failure, [&hosts](const HostAnswer& answer) {
        auto host = read_version(answer);
        if (!host) return false;
        hosts.push_back(*std::move(host));
        return true;
      });
  if (hosts.empty()) return nothing_merged(answers);
  const HostVersion* newest = &hosts.front();
  ApiVersion api = newest->api;
  // Daemons may refuse old versions, but their agents ask them in one that they take.
  const ApiVersion oldest = docker_client::oldest_api_version();
  for (const HostVersion& host : hosts) {
    if (is_older_version(newest->version, host.version)) newest = &host;
    api = std::max(api, host.api);
  }
  api = std::min(api, docker_client::newest_served_api_version());
  ObjectText all = newest->body;
  all.set("ApiVersion", quote_json(api.text()));
  all.set("MinAPIVersion", quote_json(oldest.text()));
  // Daemons before 18.03 have no components; clients then make one from the other members.
  if (const auto components = elements_of(all.find("Components"))) {
    std::vector<std::string> shown;
    for (const std::string_view component : *components) {
      const auto object = ObjectText::sliced(component);
      const bool engine = object && string_of(object->find("Name")) == "Engine";
      shown.push_back(engine ? engine_component(*object, api.text(), oldest.text())
                             : std::string(component));
    }
    shown.push_back(herd_component(hosts, herd));
    all.set("Components", array_text(shown));
  }
  return merged_into(all.text(), std::move(left_out));
}

std::string version_without_daemons(const HerdView& herd, const std::string& engine,
                                    const std::string& api) {
  const std::string oldest = docker_client::oldest_api_version().text();
  const json details{{"ApiVersion", api}, {"MinAPIVersion", oldest}, {"Os", "linux"}};
  const json body{{"Version", engine},
                  {"ApiVersion", api},
                  {"MinAPIVersion", oldest},
                  {"Os", "linux"},
                  {"Components",
                   json::array({json{{"Name", "Engine"}, {"Version", engine}, {"Details", details}},
                                json{{"Name", "dockherd"}, {"Version", herd.version}}})}};
  return dump_json(body) + "\n";
}

}  // namespace dockherd::engine_api
