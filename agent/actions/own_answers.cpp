#include "agent/actions/own_answers.hpp"

#include "agent/actions/replies.hpp"
#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/version.hpp"

namespace dockherd::agent {

std::string encode_whoami(const trust::Principal& caller, bool asks_users,
                          std::string_view hostname, const trust::Users& users) {
  nlohmann::ordered_json answer{{"name", caller.name.empty() ? json() : json(caller.name)},
                                {"role", to_string(caller.role)},
                                {"asks_users", asks_users},
                                {"hostname", hostname},
                                {"version", version()}};
  if (!caller.project.empty()) answer["project"] = caller.project;
  for (const auto& [name, user] : users) {
    const trust::Quota& quota = user.quota;
    for (const auto& [amount, most] :
         {std::pair("containers", quota.containers), std::pair("nano_cpus", quota.nano_cpus),
          std::pair("memory_bytes", quota.memory_bytes),
          std::pair("image_bytes", quota.image_bytes)}) {
      if (most && name == caller.name) answer["quota"][amount] = *most;
      if (most && caller.is_admin()) answer["quotas"][name][amount] = *most;
    }
  }
  return answer.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string encode_templates(const TemplateStore& store) {
  std::vector<std::string> entries;
  std::size_t size = 0;
  for (const std::string& name : store.names()) {
    std::string entry = "{\"name\":" + quote_json(name);
    Result<json> body = Error(errc::too_large, "omitted, because the list is too long");
    if (size < limits::json_bytes) body = store.load(name);
    if (body) {
      entry += ",\"image\":" + dump_json(member_at(*body, {"Image"}));
      entry += ",\"body\":" + dump_json(*body);
    } else {
      entry += ",\"error\":" + quote_json(body.error().message);
    }
    entries.push_back(entry + "}");
    size += entries.back().size();
  }
  for (const std::string& file : store.nameless()) {
    entries.push_back("{\"name\":" + quote_json(file) + ",\"error\":" +
                      quote_json("not used: " + std::string(nameless_reason)) + "}");
  }
  return "{\"templates\":" + array_text(entries) + "}";
}

}  // namespace dockherd::agent
