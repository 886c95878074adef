#include "agent/actions/action_audit.hpp"

#include <set>
#include <variant>

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t longest_names = 128;

/// "user ann, tokens of ann" for the keys "user/ann" and "token/ann/HASH". Values may be secret.
std::string settings_named_in(const json& changes) {
  if (!changes.is_object()) return "";
  std::set<std::string> names;
  for (const auto& [key, value] : changes.items()) {
    const auto [kind, rest] = halves_of(key, '/');
    const std::string name(halves_of(rest, '/').first);
    if (kind == "token") names.insert("tokens of " + name);
    if (kind == "user" || kind == "host" || kind == "setting")
      names.insert(std::string(kind) + " " + name);
  }
  return shortened(join({names.rbegin(), names.rend()}), longest_names);
}

struct RecordOf {
  http_api::AuditEntry operator()(const CreateAction& action) const {
    http_api::AuditEntry record = change(action.raw ? "create-raw-container" : "create-container");
    record.container = action.overrides.name;
    record.changes = !action.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const ContainerAction& action) const {
    http_api::AuditEntry record = change(action_name(action.operation));
    record.container = names_for_record(action.ids);
    record.changes = changes_container(action.operation) && !action.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const CordonAction& action) const {
    http_api::AuditEntry record = change(action.schedulable ? "register" : "unregister");
    record.node = action.hostname.value_or("");
    return record;
  }
  http_api::AuditEntry operator()(const ForgetAction& action) const {
    http_api::AuditEntry record = change("forget");
    record.node = action.hostname;
    return record;
  }
  http_api::AuditEntry operator()(const MoveAction& action) const {
    http_api::AuditEntry record = question(action_name(action.operation));
    (action.is_about_a_container() ? record.container : record.node) = action.subject;
    if (!action.ids.empty()) record.container = names_for_record(action.ids);
    record.changes = !action.lists() && !action.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const WorkloadAction& action) const {
    http_api::AuditEntry record = question(action.operation);
    record.container = find_text(action.fields, "name").substr(0, longest_names);
    record.name = settings_named_in(member_at(action.fields, {"changes"}));
    record.changes = action.changes && member_at(action.fields, {"dry_run"}) != true;
    return record;
  }
  http_api::AuditEntry operator()(const CreateOneAction& action) const {
    http_api::AuditEntry record = change("create-one");
    record.container = action.name;
    return record;
  }
  http_api::AuditEntry operator()(const ListAction& action) const {
    return question(action.images ? "list-images" : "list-containers");
  }
  http_api::AuditEntry operator()(const ListNodesAction&) const { return question("list-nodes"); }
  http_api::AuditEntry operator()(const ListTemplatesAction&) const {
    return question("list-templates");
  }
  http_api::AuditEntry operator()(const WhoamiAction&) const { return question("whoami"); }
  /// The other actions between agents.
  template <typename Other>
  http_api::AuditEntry operator()(const Other&) const {
    return question("a question between agents");
  }

 private:
  static http_api::AuditEntry question(std::string_view operation) {
    http_api::AuditEntry record;
    record.action = operation;
    return record;
  }
  static http_api::AuditEntry change(std::string_view operation) {
    http_api::AuditEntry record = question(operation);
    record.changes = true;
    return record;
  }
};

}  // namespace

http_api::AuditEntry record_of(const Action& action) {
  return std::visit(RecordOf(), action);
}

http_api::AuditEntry completed(http_api::AuditEntry record, const http_api::ActionReply& reply) {
  if (!reply.record.container.empty()) record.container = reply.record.container;
  if (!reply.record.node.empty()) record.node = reply.record.node;
  if (reply.status == 400) record.changes = false;
  record.status = reply.status;
  return record;
}

std::string names_for_record(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    if (text.size() > longest_names) break;
    text += (text.empty() ? "" : ",") + name;
  }
  return text;
}

}  // namespace dockherd::agent
