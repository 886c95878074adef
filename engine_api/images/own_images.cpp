#include "engine_api/images/own_images.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/project_labels.hpp"
#include "base/split.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/access_table.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "trust/ownership.hpp"

namespace dockherd::engine_api {

namespace {

/// The fields of POST /build that give nothing of the host away.
constexpr std::string_view harmless_build_fields =
    "t dockerfile q nocache pull rm forcerm buildargs labels target platform cachefrom extrahosts "
    "squash shmsize memory memswap cpushares cpuperiod cpuquota";
/// Clients send other fields, too, with values that ask for nothing.
constexpr std::string_view unset_values[] = {"", "0", "null", "[]", "{}", "default"};
constexpr std::int64_t build_cpu_period = 100'000;

Error not_own(std::string_view name, const std::string& user) {
  return trust::forbidden("the images of " + user + " are named " + user + "/NAME, got " +
                          quote_json(name));
}

std::string with_filter(const std::string& path, const char* kind,
                        const std::vector<std::string>& values) {
  return path + "?filters=" + docker_client::url_encode(dump_json(json{{kind, values}}));
}

void set_field(Query& query, const std::string& key, std::string value) {
  std::erase_if(query, [&key](const auto& field) { return field.first == key; });
  query.emplace_back(key, std::move(value));
}

Result<void> limit_build(Query& query, const std::string& user, const trust::Quota& quota) {
  const auto harmless = split_at(harmless_build_fields, " ");
  for (const auto& [key, value] : query) {
    if (key == "t" && !is_own_image(value, user)) return not_own(value, user);
    const bool is_plain = (key == "version" && value == "1") ||
                          (key == "networkmode" && value == "none") ||
                          std::count(std::begin(unset_values), std::end(unset_values), value) > 0;
    if (!is_plain && std::count(harmless.begin(), harmless.end(), key) == 0)
      return trust::forbidden("operators build with DOCKER_BUILDKIT=0, and without " +
                              quote_json(key));
  }
  auto labels = parse_json(query_value(query, "labels").value_or(""));
  if (!labels || !labels->is_object()) labels = json::object();
  (*labels)[image_maker_label] = user;
  set_field(query, "labels", dump_json(*labels));
  set_field(query, "forcerm", "1");
  if (quota.memory_bytes) {
    for (const char* key : {"memory", "memswap"})
      set_field(query, key, std::to_string(*quota.memory_bytes));
  }
  if (quota.nano_cpus) {
    set_field(query, "cpuperiod", std::to_string(build_cpu_period));
    set_field(query, "cpuquota",
              std::to_string(std::max<std::int64_t>(
                  1'000, *quota.nano_cpus / (1'000'000'000 / build_cpu_period))));
  }
  return {};
}

/// The size of the container that is to be committed. From here on the request names it by its id.
asio::awaitable<Result<std::int64_t>> own_containers_size(ApiContext& context,
                                                          ApiRequest& request) {
  const std::string name = query_value(request.query, "container").value_or("");
  const Error unknown(errc::not_found, no_such_container(name));
  const auto found = co_await context.herd.find(name);
  if (!found) co_return unknown;
  NodeCall inspect("GET", "/containers/" + found->id + "/json?size=1");
  auto answer = co_await call_node(context, found->node, std::move(inspect),
                                   context.clock.now() + longest_walk);
  if (!answer) co_return answer.error();
  const auto container = parse_json(answer->body);
  if (!container) co_return unknown;
  const auto owner = trust::owner_in(member_at(*container, {"Config"}));
  if (!owner || *owner != request.only_of) co_return unknown;
  set_field(request.query, "container", found->id);
  request.query.emplace_back("changes",
                             std::string("LABEL ") + image_maker_label + "=" + request.only_of);
  co_return static_cast<std::int64_t>(amount_at(*container, {"SizeRootFs"}));
}

}  // namespace

bool is_own_image(std::string_view name, const std::string& user) {
  // Both prefixes would reach Docker Hub's own images.
  if (user == "library" || user.ends_with("docker.io")) return false;
  if (name.starts_with("docker.io/")) name = halves_of(name, '/').second;
  const auto [prefix, rest] = halves_of(name, '/');
  return prefix == user && !rest.empty() && rest.find_first_of("/@%") == rest.npos;
}

asio::awaitable<Result<void>> check_own_image(ApiContext& context, std::string user,
                                              std::string name, std::int64_t bytes) {
  const trust::User* rules = context.users == nullptr ? nullptr : context.users->find(user);
  if (rules == nullptr || !rules->quota.image_bytes)
    co_return trust::forbidden(
        user + " has no quota.images in the users file, and so no images of their own");
  const std::int64_t quota = *rules->quota.image_bytes;
  if (!is_own_image(name, user)) co_return not_own(name, user);
  NodeCall prune("POST", with_filter("/images/prune", "label", {image_maker_label + ("=" + user)}));
  co_await call_all(context, std::move(prune), context.task_deadline());
  NodeCall list("GET", with_filter("/images/json", "reference", {user + "/*"}));
  const auto answers = co_await call_all(context, std::move(list), context.task_deadline());
  std::map<std::string, std::int64_t>
      sizes;  // By a name, as the two image stores have different ids.
  for (const HostAnswer& answer : answers) {
    const auto images = parse_json(answer.body);
    if (answer.status != 200 || !images)
      co_return Error(errc::declined, answer.hostname + " did not list its images; try again");
    for (const json& image : *images) {
      std::int64_t& size = sizes[dump_json(member_at(image, {"RepoTags"}))];
      size = std::max(size, static_cast<std::int64_t>(amount_at(image, {"Size"})));
    }
  }
  std::int64_t used = 0;
  for (const auto& [names, size] : sizes) used += size;
  if (used + bytes < quota) co_return Result<void>();
  co_return trust::forbidden(fmt::format(
      "this goes beyond the quota of {}: images: {} MiB of {} MiB are used, {} MiB more asked",
      user, used >> 20, quota >> 20, bytes >> 20));
}

asio::awaitable<Result<void>> admit_image_change(ApiContext& context, ApiRequest& request) {
  const std::string user = request.only_of;
  const Call call = request.route.call;
  if (call == Call::image_remove && !is_own_image(request.route.name, user))
    co_return not_own(request.route.name, user);
  if (call != Call::build && call != Call::commit && call != Call::image_tag)
    co_return Result<void>();
  const std::string name =
      query_value(request.query, call == Call::build ? "t" : "repo").value_or("");
  if (auto done = co_await check_own_image(context, user, name, 0); !done) co_return done.error();
  // The daemon is to read the fields that were checked.
  request.reworded = true;
  if (call == Call::commit) {
    auto bytes = co_await own_containers_size(context, request);
    if (!bytes) co_return bytes.error();
    co_return co_await check_own_image(context, user, name, *bytes);
  }
  if (call != Call::build) co_return Result<void>();
  const trust::User* rules = context.users->find(user);
  if (rules == nullptr) co_return not_own(name, user);
  co_return limit_build(request.query, user, rules->quota);
}

Result<void> admit_project_token(ApiRequest& request) {
  const std::string owner = project_images_prefix + request.exchange.caller().principal.project;
  const Call call = request.route.call;
  if (why_not_plain(request.route, request.exchange.header("Content-Type"))) return {};
  if (call == Call::build) {
    if (auto limited = limit_build(request.query, owner, {}); !limited) return limited;
  } else if (call == Call::image_tag || call == Call::image_remove) {
    const std::string name = call == Call::image_tag
                                 ? query_value(request.query, "repo").value_or("")
                                 : request.route.name;
    if (!is_own_image(name, owner)) return not_own(name, owner);
    if (call == Call::image_tag) set_field(request.query, "repo", name);
  } else if (!(call == Call::image && request.route.rest == "/json") &&
             !(call == Call::image_create && is_plain_pull(request.query))) {
    return {};
  }
  request.reworded = request.restricted = true;
  request.exchange.grant_role(trust::Role::admin);
  return {};
}

}  // namespace dockherd::engine_api
