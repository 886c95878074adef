// One service of a Compose project on its way to a specification.
#pragma once

#include <initializer_list>

#include "base/durations.hpp"
#include "base/json_path.hpp"
#include "compose/translation/project_facts.hpp"
#include "compose/translation/project_names.hpp"

namespace dockherd::compose {

/// Borrows its first five members.
struct ServiceDraft {
  const json& model;
  const ProjectFacts& facts;
  const ProjectNames& names;
  const std::set<std::string>& written_paths;  ///< Those of the hosts that any service writes to.
  std::set<std::string>& remarks;
  std::string key;

  json spec = json::object();
  json extension = json::object();  ///< See container_extension.
  /// Volumes, folders and host-local networks that tie it to the host of others that have them.
  std::set<std::string> ties = {};

  const json& service() const { return model.at("services").at(key); }
  json& task() { return spec["TaskTemplate"]; }
  json& container() { return task()["ContainerSpec"]; }
  bool is_global() const { return text_at(service(), {"deploy", "mode"}).starts_with("global"); }
  bool is_job() const { return text_at(service(), {"deploy", "mode"}).ends_with("-job"); }

  void remark(const std::string& sentence) const { remarks.insert(key + ": " + sentence); }
  /// `what` follows the name of the service's member.
  Error refusal(const std::string& member, const std::string& what) const {
    return {errc::bad_request, "services." + key + "." + member + what};
  }
};

/// How many containers the service of a Compose file asks for; 1 for a global one.
inline std::int64_t replicas_in(const json& service) {
  const json& given =
      service.contains("scale") ? service["scale"] : member_at(service, {"deploy", "replicas"});
  return given.is_number() ? given.get<std::int64_t>() : 1;
}

inline bool has_one_container(const json& service) {
  return replicas_in(service) <= 1 && !text_at(service, {"deploy", "mode"}).starts_with("global");
}

/// From Compose's names to Docker's.
using ComposeKeys = std::initializer_list<std::pair<const char*, const char*>>;

/// `to` stays null when `from` has none of them.
inline void copy_keys(const json& from, json& to, ComposeKeys keys) {
  for (const auto& [composes, dockers] : keys)
    if (!member_at(from, {composes}).empty()) to[dockers] = from[composes];
}

/// The same for times, which become nanoseconds.
inline void copy_times(const json& from, json& to, ComposeKeys keys) {
  for (const auto& [composes, dockers] : keys) {
    if (!from.contains(composes)) continue;
    const auto length = duration_of(find_text(from, composes));
    to[dockers] = length ? std::chrono::nanoseconds(*length).count() : 0;
  }
}

/// Compose's pairs, where a key without a value has the empty one.
inline json texts_in(json pairs) {
  for (json& value : pairs)
    if (value.is_null()) value = "";
  return pairs;
}

}  // namespace dockherd::compose
