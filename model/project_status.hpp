// How a project, its releases and its services are doing. Pure.
#pragma once

#include <chrono>

#include "model/release.hpp"

namespace dockherd::model {

/// From best to worst.
enum class ServiceState {
  ready,
  starting,
  waiting,  ///< For a service that it depends on.
  failing,  ///< It may still recover.
  failed,
};
NLOHMANN_JSON_SERIALIZE_ENUM(ServiceState, {{ServiceState::starting, "starting"},
                                            {ServiceState::ready, "ready"},
                                            {ServiceState::waiting, "waiting"},
                                            {ServiceState::failing, "failing"},
                                            {ServiceState::failed, "failed"}})

struct ServiceStatus {
  std::string name, key;  ///< "shop_web" and "web".
  ServiceState state = ServiceState::ready;
  std::size_t wanted = 0, running = 0, completed = 0;
  std::size_t ready = 0;  ///< Tasks that have its current specification, and have settled.
  bool has_live_containers = false;  ///< Including those that are not ready.
  bool is_updating = false;
  bool is_scheduled = false;
  bool was_rolled_back = false;  ///< Its last update was.
  std::string message;           ///< Why it is not ready.
  std::string warning;
  std::string output;  ///< The last log lines and the health check of a task that has failed.

  /// "2 of 3 running: task: non-zero exit (1)".
  std::string text() const;
};
DOCKHERD_JSON_STRUCT(ServiceStatus, name, key, state, wanted, running, completed, ready,
                     has_live_containers, is_updating, was_rolled_back, message, warning, output,
                     is_scheduled)

/// Decides when a failing service has failed. A program may crash a few times until its database
/// answers.
class FailureTimer {
 public:
  static constexpr std::chrono::seconds timeout{30};

  /// Marks the service as failed if it began to fail `timeout` ago and has made no progress since.
  /// `now` counts from any fixed moment.
  void apply(ServiceStatus& service, std::chrono::nanoseconds now);

 private:
  std::map<std::string, std::chrono::nanoseconds> failing_since_;
  std::map<std::string, std::size_t> max_ready_;
};

enum class ReleaseState { deploying, rolling_back, succeeded, rolled_back, failed };
NLOHMANN_JSON_SERIALIZE_ENUM(ReleaseState, {{ReleaseState::failed, "failed"},
                                            {ReleaseState::deploying, "deploying"},
                                            {ReleaseState::rolling_back, "rolling back"},
                                            {ReleaseState::succeeded, "succeeded"},
                                            {ReleaseState::rolled_back, "rolled back"}})

struct ReleaseFailure {
  std::string message;
  std::string output = {};  ///< See ServiceStatus.
};
DOCKHERD_JSON_STRUCT(ReleaseFailure, message, output)

struct ReleaseStatus {
  std::int64_t number = 0;
  std::int64_t created = 0;  ///< Milliseconds since 1970.
  std::string user, commit;
  std::int64_t restores = 0;  ///< See ReleasePlan.
  bool was_adopted = false;   ///< It records services that were deployed without a release.
  std::vector<std::string> changes;
  ReleaseState state = ReleaseState::deploying;
  bool is_written = false;     ///< All services have the specifications that `state` calls for.
  bool has_gone_back = false;  ///< It has begun to, whether that worked or not.
  std::vector<ReleaseFailure> failures;

  bool is_in_progress() const {
    return state == ReleaseState::deploying || state == ReleaseState::rolling_back;
  }
};
DOCKHERD_JSON_STRUCT(ReleaseStatus, number, created, user, commit, restores, was_adopted, changes,
                     state, is_written, failures, has_gone_back)

struct ProjectStatus {
  std::int64_t current = 0;             ///< The last release that has succeeded.
  std::vector<ReleaseStatus> releases;  ///< The oldest first.
  std::vector<ServiceStatus> services;
  std::set<std::string> images, configs;  ///< What its releases and services still need.
};
DOCKHERD_JSON_STRUCT(ProjectStatus, current, releases, services, images, configs)

}  // namespace dockherd::model
