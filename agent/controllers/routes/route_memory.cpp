#include "agent/controllers/routes/route_memory.hpp"

#include "base/json_path.hpp"
#include "base/large_json.hpp"

namespace dockherd::agent {

namespace {

/// A shutdown stops the containers before the agent.
constexpr std::chrono::minutes route_remembered_for{5};
/// The relay keeps a route for some minutes once it has heard of it.
constexpr std::chrono::seconds route_expected_for{30};
constexpr std::chrono::seconds route_saving_delay{1};

}  // namespace

RouteMemory::RouteMemory(Herd& herd, LocalStore& local, IngressService& ingress)
    : herd_(herd), local_(local), ingress_(ingress) {
  if (!local.has_database()) return;
  ingress.completing.connect(std::bind_front(&RouteMemory::follow, this));
  herd.tasks.spawn("known routes", load());
}

asio::awaitable<void> RouteMemory::load() {
  const auto entries = co_await local_.load(stored_routes);
  loaded_at_ = herd_.clock.now();
  for (const LocalEntry& entry : *entries) {
    const auto routes = parse_large_json(entry.text, entry.text.size());
    if (!routes) continue;
    for (const std::string& route : strings_in(*routes)) {
      loaded_.insert(route);
      last_seen_.emplace(route, loaded_at_);
    }
    ingress_.wake();
  }
}

void RouteMemory::follow(IngressPlan& plan) {
  const TimePoint now = herd_.clock.now();
  if (ingress_.has_taken_over() || now > loaded_at_ + route_expected_for) loaded_.clear();
  plan.expected = loaded_;
  bool has_changed = false;
  for (const auto& [route, targets] : plan.web)
    has_changed |= last_seen_.insert_or_assign(route, now).second;
  const auto is_old = [now](const auto& each) { return now - each.second > route_remembered_for; };
  has_changed |= std::erase_if(last_seen_, is_old) > 0;
  if (has_changed && !std::exchange(is_saving_, true)) herd_.tasks.spawn("known routes", save());
}

asio::awaitable<void> RouteMemory::save() {
  co_await herd_.clock.sleep_for(route_saving_delay);
  is_saving_ = false;
  json routes = json::array();
  for (const auto& [route, seen] : last_seen_) routes.push_back(route);
  co_await local_.write(stored_routes, stored_routes.prefix, std::move(routes));
}

}  // namespace dockherd::agent
