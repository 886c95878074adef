// Encodes the actions that agents send each other; decode_action() reads them.
#include "agent/actions/action_user.hpp"
#include "agent/actions/actions.hpp"

namespace dockherd::agent {

std::string encode_action(const ContainerAction& action) {
  json text{{"action", action_name(action.operation)}};
  if (action.several) {
    text["ids"] = action.ids;
  } else {
    text["id"] = action.ids.front();
  }
  if (action.timeout) text["timeout"] = *action.timeout;
  if (action.signal) text["signal"] = *action.signal;
  if (action.force) text["force"] = true;
  if (action.volumes) text["volumes"] = true;
  put_user(text, action.user);
  return dump_json(text);
}

std::string encode_action(const ListAction& action) {
  json text{{"action", action.images ? "list-images" : "list-containers"}};
  if (!action.filters.empty()) text["filters"] = action.filters;
  if (action.known) text["known"] = *action.known;
  put_user(text, action.user);
  return dump_json(text);
}

std::string encode_action(const CordonAction& action) {
  return dump_json(json{{"action", action.schedulable ? "register" : "unregister"}});
}

std::string encode_action(const CreateOneAction& action) {
  json text{{"action", "create-one"}, {"start", action.start}};
  if (!action.name.empty()) text["name"] = action.name;
  if (action.max_load) text["max_load"] = *action.max_load;
  if (!action.platform.empty()) text["platform"] = action.platform;
  if (!action.api_version.empty()) text["api_version"] = action.api_version;
  if (!action.pull) text["pull"] = false;
  if (action.once) text["once"] = true;
  if (action.again) text["again"] = true;
  put_user(text, action.user);
  for (const auto& [name, value] : action.headers) text["headers"][name] = value;
  text["body"] = action.body;
  return dump_json(text);
}

std::string encode_action(const NodeInfoAction&) {
  return R"({"action":"node-info"})";
}

std::string encode_action(const HasImageAction& action) {
  return dump_json(json{{"action", "has-image"}, {"image", action.image}});
}

std::string encode_action(const RoomForAction& action) {
  return R"({"action":"room-for","instances":)" + std::to_string(action.instances) +
         ",\"host_config\":" + action.host_config + "}";
}

std::string encode_action(const ClaimNameAction& action) {
  json encoded{{"action", "claim-name"}, {"name", action.name}, {"token", action.token}};
  if (action.ends_with_sender) encoded["ends_with_sender"] = true;
  return dump_json(encoded);
}

std::string encode_action(const UsageAction& action) {
  return dump_json(json{{"action", "usage"}, {"of", action.user}});
}

std::string encode_action(const ClaimKeyAction& action) {
  return dump_json(json{{"action", "claim-key"}, {"key", action.key}, {"token", action.token}});
}

std::string encode_action(const FindKeyAction& action) {
  return dump_json(json{{"action", "find-key"}, {"key", action.key}, {"of", action.user}});
}

std::string encode_action(const ClaimQuotaAction& action) {
  return dump_json(json{{"action", "claim-quota"},
                        {"of", action.user},
                        {"token", action.token},
                        {"containers", action.asked.containers},
                        {"nano_cpus", action.asked.nano_cpus},
                        {"memory_bytes", action.asked.memory_bytes}});
}

std::string encode_action(const StatusAction& action) {
  return R"({"action":"status","status":)" + action.status + "}";
}

}  // namespace dockherd::agent
