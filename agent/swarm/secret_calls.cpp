#include "agent/swarm/secret_calls.hpp"

#include <algorithm>

#include "agent/claims/user_rules.hpp"
#include "agent/controllers/routes/route_files.hpp"
#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/store/split_guard.hpp"
#include "agent/swarm/service_views.hpp"
#include "agent/swarm/swarm_filters.hpp"
#include "base/hex.hpp"
#include "base/project_labels.hpp"
#include "base/route_labels.hpp"
#include "base/words.hpp"
#include "model/service_extensions.hpp"
#include "model/spec_shapes.hpp"
#include "trust/base64.hpp"
#include "trust/foreign_objects.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

namespace {

/// As in Swarm mode.
constexpr std::size_t most_secret_bytes = 500u << 10, most_config_bytes = 1'000u << 10,
                      longest_file_name = 64;
constexpr std::size_t most_file_label_bytes = 64u << 10;
/// Every agent has all of them in memory.
constexpr std::size_t most_stored_files = 2'000, most_files_of_an_operator = 100;
constexpr std::chrono::milliseconds update_begins_within{3'000}, update_check_interval{20};

/// Whether a service has yet to begin its update to the newest version of this secret or config.
bool is_update_pending(const ServiceBook& book, const Store& store, const std::string& key) {
  const Store::Version file = store.find(key);
  if (!file) return false;
  const auto newest = static_cast<std::int64_t>(amount_at(file->body, {"version"}));
  return std::ranges::any_of(book.all(), [&](const auto& each) {
    const Service& service = *each.second.service;
    if (service.is_removed || service.current().iteration != 0) return false;
    const auto used = service.current().files.find(key);
    return used != service.current().files.end() && used->second < newest;
  });
}

/// "secret" or "config".
std::string singular_of(const SwarmCall& call) {
  return call.kind.substr(0, call.kind.size() - 1);
}

struct FileSpec {
  std::string name;
  std::map<std::string, std::string> labels;
  std::string data;  ///< Empty: the body has none.
};

Result<FileSpec> read_file_spec(const SwarmCall& call, const RouteRecords& routes) {
  const auto spec = model::shaped_file_spec(call.body);
  if (!spec) return spec.error();
  for (const char* member : {"Driver", "Templating"}) {
    if (!text_at(*spec, {member, "Name"}).empty())
      return bad_field(member,
                       std::string(member) + " must be omitted: the herd does not support it");
  }
  auto data = trust::from_base64(find_text(*spec, "Data"));
  if (!data) return bad_field("Data", "Data must be base64");
  const std::size_t most = call.kind == "secrets" ? most_secret_bytes : most_config_bytes;
  if (data->size() > most)
    return bad_field("Data", "Data must have at most " + std::to_string(most) + " bytes");
  if (dump_json(member_at(*spec, {"Labels"})).size() > most_file_label_bytes)
    return bad_field("Labels", "Labels must have less than 64 KiB");
  if (member_at(*spec, {"Labels"}).contains(maintenance_label)) {
    if (call.kind == "secrets") return bad_field("Labels", "a maintenance page must be a config");
    const std::string label = text_at(*spec, {"Labels", maintenance_label});
    if (auto checked = routes.check_page(label, *data, call.caller.name); !checked)
      return checked.error();
  }
  return FileSpec{find_text(*spec, "Name"), labels_in(member_at(*spec, {"Labels"})),
                  *std::move(data)};
}

std::string_view text_in(const json& body, const char* member) {
  const json& text = member_at(body, {member});
  return text.is_string() ? std::string_view(text.get_ref<const std::string&>())
                          : std::string_view();
}

/// Whether the service's routes take their passwords from that record.
bool signs_in_with(const Service& service, const std::string& key) {
  const TaskRevision& revision = service.current();
  std::string secret = revision.task.label(auth_label);
  if (secret.empty()) secret = model::extension_text(revision.service_labels, auth_label);
  return !service.is_removed && key == secrets_prefix + secret;
}

}  // namespace

json SecretCalls::view_of(const SwarmCall& call, const json& body) const {
  const auto number = [&body](const char* member) {
    return static_cast<std::int64_t>(amount_at(body, {member}));
  };
  json view =
      swarm_object(find_text(body, "id"), number("index"), number("created"), number("updated"));
  view["Spec"] = {{"Name", find_text(body, "name")},
                  {"Labels", labels_in(member_at(body, {"labels"}))}};
  if (const std::string owner = find_text(body, "owner"); !herd_.is_admins(owner))
    view["Operator"] = owner;
  // Viewers cannot read the files of containers, either.
  const bool is_of_own_project =
      !call.caller.project.empty() && text_at(body, {"labels", stack_label}) == call.caller.project;
  if (call.kind == "secrets" || (call.caller.only_reads() && !is_of_own_project)) return view;
  if (const auto data = trust::unseal(member_at(body, {"sealed"}), keys_))
    view["Spec"]["Data"] = trust::to_base64(*data);
  return view;
}

Result<SwarmAnswer> SecretCalls::list(const SwarmCall& call) const {
  const auto filters = SwarmFilters::read(call.query, {"id", "name", "names", "label"});
  if (!filters) return filters.error();
  json list = json::array();
  for (const Store::Version& record : store_.all(singular_of(call) + "/")) {
    const json& body = record->body;
    if (call.sees(find_text(body, "owner")) && filters->equals("names", text_in(body, "name")) &&
        filters->shows(text_in(body, "id"), text_in(body, "name"),
                       labels_in(member_at(body, {"labels"}))))
      list.push_back(view_of(call, body));
  }
  return SwarmAnswer{200, std::move(list)};
}

Result<void> SecretCalls::check_create(const SwarmCall& call, std::size_t also_new) const {
  const std::string kind = singular_of(call);
  if (kind == "secret" && keys_.empty())
    return swarm_refusal(501,
                         "secrets are encrypted with the herd's key, and this herd has none: "
                         "see \"dockherd keygen\"");
  const auto spec = read_file_spec(call, routes_);
  if (!spec) return spec.error();
  if (!is_plain_name(spec->name) || spec->name.size() > longest_file_name)
    return bad_field("Name", "Name must be up to 64 letters, digits, \"-\", \"_\" and \".\", got " +
                                 quote_json(shortened(spec->name, 80)));
  if (spec->data.empty()) return bad_field("Data", "Data must not be empty");
  if (store_.find(kind + "/" + spec->name) != nullptr) return {};
  const auto all = store_.all(kind + "/");
  const auto own = std::ranges::count_if(all, [&call](const Store::Version& each) {
    return call.sees(find_text(each->body, "owner"));
  });
  if (all.size() + also_new >= most_stored_files ||
      (!call.caller.is_admin() &&
       static_cast<std::size_t>(own) + also_new >= most_files_of_an_operator))
    return swarm_refusal(409, "there are too many " + call.kind + ": remove some first");
  return may_create_record(herd_, store_, kind + "/" + spec->name);
}

asio::awaitable<Result<SwarmAnswer>> SecretCalls::create(SwarmCall call) {
  if (auto checked = check_create(call); !checked) co_return checked.error();
  const std::string kind = singular_of(call);
  const auto spec = read_file_spec(call, routes_);
  StoredFile file;
  file.id = swarm_id_of(hex_of(herd_.random()));
  file.name = spec->name;
  file.owner = call.caller.name;
  file.created = file.version = wall_milliseconds(herd_.clock);
  file.index = 1;
  file.labels = spec->labels;
  file.sealed = trust::seal(spec->data, keys_);
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (body.is_null()) body = file;
    if (find_text(body, "id") != file.id)
      return swarm_refusal(409, kind + " " + file.name + " already exists");
    return {};
  };
  if (auto written = co_await change_or_create(herd_, store_, kind + "/" + file.name, edit);
      !written)
    co_return written.error();
  const json answer{{"ID", file.id}};
  co_return SwarmAnswer{201, answer};
}

/// Unlike in Swarm mode the data may change, too. The services that have it are updated then.
asio::awaitable<Result<SwarmAnswer>> SecretCalls::update(SwarmCall call, Store::Version record) {
  const auto spec = read_file_spec(call, routes_);
  if (!spec) co_return spec.error();
  if (engine_api::query_flag(call.query, "dry-run")) {
    const auto data = trust::unseal(member_at(record->body, {"sealed"}), keys_);
    const json answer{{"Changed", !data || *data != spec->data}};
    co_return SwarmAnswer{200, answer};
  }
  if (!spec->data.empty()) {
    const trust::OwnedObject object{singular_of(call), find_text(record->body, "name"),
                                    find_text(record->body, "owner")};
    if (auto may = trust::check_overwrite(users_of(herd_), call.caller, spec->labels, object); !may)
      co_return may.error();
    const auto has_logins = [&record](const auto& each) {
      return signs_in_with(*each.second.service, record->key);
    };
    if (const auto logins = read_logins(spec->data);
        !logins && std::ranges::any_of(book_.all(), has_logins))
      co_return bad_field("Data", "the secret " + object.name + " " + logins.error().message);
  }
  const std::string token = hex_of(herd_.random());
  const RecordEdit edit = [&](json& body) -> Result<void> {
    if (find_text(body, "id") != find_text(record->body, "id"))
      return Error(errc::not_found, record->key + " not found");
    auto file = struct_from<StoredFile>(body, record->key);
    if (!file) return file.error();
    if (file->last_change == token) return {};
    if (auto checked = call.check_version(file->index); !checked) return checked;
    if (!spec->name.empty() && spec->name != file->name)
      return bad_field("Name", "Name cannot be changed");
    file->updated = wall_milliseconds(herd_.clock);
    if (const auto data = trust::unseal(file->sealed, keys_);
        !spec->data.empty() && (!data || *data != spec->data)) {
      if (call.kind == "secrets" && keys_.empty())
        return swarm_refusal(501, "this herd has no key to encrypt secrets with");
      file->sealed = trust::seal(spec->data, keys_);
      file->version = std::max(file->version + 1, file->updated);
    }
    file->labels = spec->labels;
    ++file->index;
    file->last_change = token;
    body.update(*file);
    return {};
  };
  if (auto written = co_await store_.change(record->key, edit); !written) co_return written.error();
  // Otherwise a client would take the outcome of a service's previous update for that of this one.
  const TimePoint deadline = herd_.clock.now() + update_begins_within;
  while (is_update_pending(book_, store_, record->key) && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(update_check_interval);
  co_return SwarmAnswer();
}

asio::awaitable<Result<SwarmAnswer>> SecretCalls::remove(SwarmCall call, Store::Version record) {
  std::vector<std::string> users;
  for (const auto& [name, entry] : book_.all()) {
    const Service& service = *entry.service;
    const auto needs_it = [&](const ServiceTask& task) {
      return task.is_wanted() && service.revision_of(task).files.contains(record->key);
    };
    if (!service.is_removed &&
        (service.current().files.contains(record->key) || signs_in_with(service, record->key) ||
         std::ranges::any_of(service.tasks, needs_it)))
      users.push_back(call.sees(service.owner) ? name : "an admin's");
  }
  if (!users.empty())
    co_return Error(errc::bad_request,
                    singular_of(call) + " '" + find_text(record->body, "name") +
                        "' is in use by the following service: " + shortened(join(users), 500));
  const RecordEdit edit = [&record](json& body) {
    if (find_text(body, "id") == find_text(record->body, "id")) body = json();
    return Result<void>();
  };
  if (auto written = co_await store_.change(record->key, edit); !written) co_return written.error();
  co_return SwarmAnswer{204};
}

asio::awaitable<Result<SwarmAnswer>> SecretCalls::serve(SwarmCall call) {
  if (call.is("GET", false)) co_return list(call);
  if (call.is("POST", false, "create")) co_return co_await create(std::move(call));
  if (call.name.empty()) co_return no_such_page();
  const std::vector<Store::Version> all = store_.all(singular_of(call) + "/");
  const auto found =
      find_object(all, singular_of(call), call.name, [&call](const Store::Version& each) {
        return call.sees(find_text(each->body, "owner"))
                   ? IdAndName(text_in(each->body, "id"), text_in(each->body, "name"))
                   : IdAndName();
      });
  if (!found) co_return found.error();
  if (call.is("GET", true)) co_return SwarmAnswer{200, view_of(call, (**found)->body)};
  if (call.is("POST", true, "update")) co_return co_await update(std::move(call), **found);
  if (call.is("DELETE", true)) co_return co_await remove(std::move(call), **found);
  co_return no_such_page();
}

}  // namespace dockherd::agent
