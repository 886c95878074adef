#include "agent/actions/action_audit.hpp"

#include <variant>

namespace dockherd::agent {

namespace {

constexpr std::size_t longest_names = 128;

struct RecordOf {
  http_api::AuditEntry operator()(const CreateVerb& verb) const {
    http_api::AuditEntry record = change(verb.raw ? "create-raw-container" : "create-container");
    record.container = verb.overrides.name;
    record.changes = !verb.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const ContainerVerb& verb) const {
    http_api::AuditEntry record = change(action_name(verb.action));
    record.container = names_for_record(verb.ids);
    record.changes = changes_container(verb.action) && !verb.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const PoolVerb& verb) const {
    http_api::AuditEntry record = change(verb.in_pool ? "register" : "unregister");
    record.node = verb.hostname.value_or("");
    return record;
  }
  http_api::AuditEntry operator()(const ForgetVerb& verb) const {
    http_api::AuditEntry record = change("forget");
    record.node = verb.hostname;
    return record;
  }
  http_api::AuditEntry operator()(const MoveVerb& verb) const {
    http_api::AuditEntry record = question(action_name(verb.action));
    (verb.is_about_a_container() ? record.container : record.node) = verb.subject;
    record.changes = !verb.lists() && !verb.dry_run;
    return record;
  }
  http_api::AuditEntry operator()(const WorkVerb& verb) const {
    http_api::AuditEntry record = question(verb.action);
    record.container = find_text(verb.fields, "name").substr(0, longest_names);
    record.changes = verb.changes;
    return record;
  }
  http_api::AuditEntry operator()(const CreateOneVerb& verb) const {
    http_api::AuditEntry record = change("create-one");
    record.container = verb.name;
    return record;
  }
  http_api::AuditEntry operator()(const ListVerb& verb) const {
    return question(verb.images ? "list-images" : "list-containers");
  }
  http_api::AuditEntry operator()(const ListNodesVerb&) const { return question("list-nodes"); }
  http_api::AuditEntry operator()(const ListTemplatesVerb&) const {
    return question("list-templates");
  }
  http_api::AuditEntry operator()(const WhoamiVerb&) const { return question("whoami"); }
  /// The other verbs between agents.
  template <typename Other>
  http_api::AuditEntry operator()(const Other&) const {
    return question("a question between agents");
  }

 private:
  static http_api::AuditEntry question(std::string_view action) {
    http_api::AuditEntry record;
    record.action = action;
    return record;
  }
  static http_api::AuditEntry change(std::string_view action) {
    http_api::AuditEntry record = question(action);
    record.changes = true;
    return record;
  }
};

}  // namespace

http_api::AuditEntry record_of(const Verb& verb) {
  return std::visit(RecordOf(), verb);
}

http_api::AuditEntry completed(http_api::AuditEntry record, const http_api::VerbReply& reply) {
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
