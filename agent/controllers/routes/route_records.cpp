#include "agent/controllers/routes/route_records.hpp"

#include "agent/controllers/routes/route_files.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/ingress/route_rights.hpp"
#include "base/route_labels.hpp"
#include "trust/base64.hpp"
#include "trust/sealed_data.hpp"
#include "trust/token.hpp"

namespace dockherd::agent {

namespace {

/// Records change often, and few of them concern routes.
constexpr std::chrono::milliseconds route_records_delay{200};
constexpr std::chrono::seconds records_arrive_within{15};
constexpr std::size_t max_routes_in_maintenance = 200;

/// A page also covers the routes below its own.
std::set<std::string> routes_covered_by(const IngressPlan& plan, const std::string& route) {
  std::set<std::string> routes{route};
  for (auto each = plan.web.lower_bound(route);
       each != plan.web.end() && each->first.starts_with(route); ++each)
    routes.insert(each->first);
  return routes;
}

}  // namespace

RouteRecords::RouteRecords(Herd& herd, Store& store, IngressService& ingress,
                           const trust::HerdKeys& keys)
    : herd_(herd), store_(store), ingress_(ingress), keys_(keys) {
  ingress.completing.connect([this](IngressPlan& plan) {
    plan.may_lack_records =
        ingress_.has_taken_over() && herd_.clock.now() < herd_.started + records_arrive_within;
    add_logins(plan);
    add_pages(plan);
  });
  store.changed().connect([this] {
    if (ingress_.is_open() && !std::exchange(is_looking_, true))
      herd_.tasks.spawn("records of routes", look_for_changes());
  });
}

asio::awaitable<void> RouteRecords::look_for_changes() {
  co_await herd_.clock.sleep_for(route_records_delay);
  is_looking_ = false;
  std::vector<Store::Version> records = pages();
  for (const auto& [route, options] : ingress_.plan().options) {
    if (!options.auth.empty()) records.push_back(store_.find(secrets_prefix + options.auth));
  }
  if (std::exchange(seen_, records) != records) ingress_.wake();
}

/// The admins' come first. A page for a path comes before the one for its whole name.
std::vector<Store::Version> RouteRecords::pages() const {
  std::vector<Store::Version> configs = store_.all(configs_prefix);
  std::erase_if(configs, [](const Store::Version& each) {
    return !member_at(each->body, {"labels"}).contains(maintenance_label);
  });
  std::ranges::stable_sort(configs, std::greater(), [](const Store::Version& each) {
    return text_at(each->body, {"labels", maintenance_label}).size();
  });
  std::stable_partition(configs.begin(), configs.end(), [this](const Store::Version& each) {
    return herd_.is_admins(find_text(each->body, "owner"));
  });
  return configs;
}

Result<std::vector<std::string>> RouteRecords::logins_of(const std::string& secret,
                                                         const std::string& owner) const {
  const auto stored = store_.read<StoredFile>(secrets_prefix + secret);
  if (!stored || stored->id.empty() ||
      (herd_.is_admins(owner) ? !herd_.is_admins(stored->owner) : stored->owner != owner))
    return Error(errc::not_found,
                 "the secret " + secret + " does not exist, or belongs to another user");
  const auto text = trust::unseal(stored->sealed, keys_);
  if (!text) return text.error();
  auto logins = read_logins(*text);
  if (!logins)
    return Error(errc::bad_request, "the secret " + secret + " " + logins.error().message);
  return logins;
}

void RouteRecords::add_logins(IngressPlan& plan) {
  for (const auto& [route, options] : plan.options) {
    if (options.auth.empty()) continue;
    const RouteView& view = ingress_.routes().at(route);
    const auto logins = logins_of(options.auth, view.owner);
    if (!logins && plan.may_lack_records) continue;
    for (const RouteView::Container& container : view.containers) {
      if (container.node == herd_.self())
        herd_.warn_of(container.id, view.owner, fault_kinds::passwords,
                      logins ? "" : "nobody can sign in at its routes: " + logins.error().message);
    }
    std::vector<std::string>& hashes = plan.logins[route];
    if (!logins) continue;
    for (const std::string& login : *logins)
      hashes.push_back(trust::hash_of(login + plan.passes.at(route).front()));
  }
}

Result<void> RouteRecords::check_page_route(const std::string& owner,
                                            const std::string& route) const {
  if (!may_show_page(ingress_.routes(), herd_.is_admins(owner) ? "" : owner, route))
    return trust::forbidden("the route " + route + " belongs to another user");
  return may_have_route(herd_, owner, route);
}

Result<void> RouteRecords::check_page(const std::string& label, std::string_view page,
                                      const std::string& owner) const {
  const auto routes = read_maintenance_routes(label, page);
  if (!routes) return routes.error();
  std::set<std::string> covered;
  for (const auto& shown : ingress_.plan().maintenance) covered.insert(shown.first);
  for (const std::string& route : *routes) {
    if (auto may = check_page_route(owner, route); !may) return may;
    covered.merge(routes_covered_by(ingress_.plan(), route));
  }
  if (covered.size() > max_routes_in_maintenance)
    return Error(
        errc::too_large,
        "up to 200 routes can show a maintenance page, including those with a path below another");
  return {};
}

void RouteRecords::add_pages(IngressPlan& plan) const {
  for (const Store::Version& record : pages()) {
    const std::string owner = find_text(record->body, "owner");
    const auto page = trust::unseal(member_at(record->body, {"sealed"}), keys_);
    const auto routes =
        page ? read_maintenance_routes(text_at(record->body, {"labels", maintenance_label}), *page)
             : page.error();
    if (!routes) continue;
    const auto show_at = [&plan, encoded = trust::to_base64(*page)](const std::string& route) {
      if (plan.maintenance.size() < max_routes_in_maintenance)
        plan.maintenance.emplace(route, encoded);
    };
    for (const std::string& route : *routes) {
      if (!check_page_route(owner, route)) continue;
      if (!herd_.is_admins(owner) && !has_domains(herd_, owner)) plan.uncertified.insert(route);
      std::ranges::for_each(routes_covered_by(plan, route), show_at);
    }
  }
}

}  // namespace dockherd::agent
