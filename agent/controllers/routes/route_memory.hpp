// Remembers the routes that this host serves, so that they answer 503 instead of 404 after a boot,
// until their containers are known again.
#pragma once

#include "agent/ingress/ingress_service.hpp"
#include "agent/store/local_store.hpp"

namespace dockherd::agent {

class RouteMemory {
 public:
  RouteMemory(Herd& herd, LocalStore& local, IngressService& ingress);

 private:
  void follow(IngressPlan& plan);
  asio::awaitable<void> load();
  asio::awaitable<void> save();

  Herd& herd_;
  LocalStore& local_;
  IngressService& ingress_;
  std::map<std::string, TimePoint> last_seen_;
  std::set<std::string> loaded_;
  TimePoint loaded_at_{};
  bool is_saving_ = false;
};

}  // namespace dockherd::agent
