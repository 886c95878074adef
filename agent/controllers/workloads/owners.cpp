#include "agent/controllers/workloads/owners.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/ingress/route_rights.hpp"
#include "agent/store/split_guard.hpp"
#include "base/hex.hpp"
#include "base/text.hpp"
#include "placement/create_rules.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_records = 10'000, most_container_bytes = 128u << 10;

std::string kind_of(const std::string& prefix) {
  return prefix.substr(0, prefix.size() - 1);
}

}  // namespace

trust::Principal principal_of(const Herd& herd, const std::string& owner) {
  if (herd.is_admins(owner)) {
    const bool was_transferred =
        users_of(herd).in_use() && !users_of(herd).has_role(owner, trust::Role::admin);
    return {was_transferred ? "" : owner, trust::Role::admin};
  }
  const trust::User* user = users_of(herd).find(owner);
  return {owner, user == nullptr ? trust::Role::viewer : user->role};
}

trust::Quota quota_of(const Herd& herd, const std::string& owner) {
  const trust::User* user = users_of(herd).find(owner);
  return user == nullptr ? trust::Quota() : user->quota;
}

bool is_same_owner(const Herd& herd, const std::string& one, const std::string& other) {
  return one == other || (herd.is_admins(one) && herd.is_admins(other));
}

bool may_see(const trust::Principal& caller, const Record& record) {
  return caller.role != trust::Role::operator_ || find_text(record.body, "owner") == caller.name;
}

Result<RecordTable::Version> find_workload(const Store& store, const trust::Principal& caller,
                                           const std::string& prefix, const std::string& name,
                                           const std::string& field) {
  if (name.empty()) return bad_field(field, field + " must be the name of a " + kind_of(prefix));
  auto record =
      name.find('.') == name.npos ? store.find(prefix + full_name(name, caller.name)) : nullptr;
  if (!record) record = store.find(prefix + name);
  if (record && may_see(caller, *record)) return record;
  return Error(errc::not_found,
               "there is no " + kind_of(prefix) + " " + quote_json(shortened(name, 120)))
      .at_field(field);
}

json row_of(const Workload& work, const trust::Principal& caller) {
  return {{"id", work.id},
          {"name", work.owner == caller.name ? work.short_name() : work.name},
          {"full_name", work.name},
          {"owner", work.owner},
          {"created", work.created}};
}

Error conflict(std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = 409;
  return error;
}

Result<Workload> new_workload(Herd& herd, const Store& store, const trust::Principal& caller,
                              const std::string& prefix, const std::string& name,
                              std::size_t most) {
  Workload work;
  work.id = hex_of(herd.random()).substr(0, 12);
  work.name = full_name(name, caller.name);
  work.owner = caller.name;
  work.created = wall_seconds(herd);
  if (store.find(prefix + work.name)) return work;
  const auto records = store.all(prefix);
  std::size_t own = 0;
  for (const auto& record : records) own += find_text(record->body, "owner") == caller.name;
  if (own >= most || records.size() >= most_records) {
    return conflict((own >= most ? "you have " + std::to_string(own)
                                 : "the herd has " + std::to_string(records.size())) +
                    " " + kind_of(prefix) + "s, which is the limit: delete some first");
  }
  if (auto may = may_create_workload(herd, store, prefix + work.name); !may) return may.error();
  return work;
}

Result<void> check_container(const Herd& herd, const std::string& owner, json body) {
  if (dump_json(body).size() > most_container_bytes)
    return Error(errc::too_large,
                 "a container's command, variables and labels must have less than 128 KiB");
  if (auto done = check_routes(herd, owner, body); !done) return done.error();
  if (auto done = placement::check_limit_labels(body); !done) return done.error();
  auto rules = placement::read_create_rules(body);
  if (!rules) return rules.error();
  if (!rules->reschedule_policy.empty() && rules->reschedule_policy != "off")
    return Error(errc::bad_request, "tasks and members do not support the rule reschedule:" +
                                        rules->reschedule_policy);
  const trust::User* user = users_of(herd).find(owner);
  if (user == nullptr) return {};
  if (auto done = states_what_is_counted(body, user->quota); !done) return done.error();
  if (herd.is_admins(owner)) return {};
  if (auto done = trust::check_create(body, user->allow); !done) return done.error();
  return {};
}

}  // namespace dockherd::agent
