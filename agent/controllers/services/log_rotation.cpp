#include "agent/controllers/services/log_rotation.hpp"

#include "placement/limit_labels.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* json_file_driver = "json-file";

}  // namespace

void add_log_rotation(json& body, const LogDefaults& defaults) {
  const json& given = member_at(body, {"HostConfig", "LogConfig"});
  const std::string asked = find_text(given, "Type");
  // A daemon applies its options only to containers that have its driver.
  const bool inherits = defaults.driver == json_file_driver;
  if ((asked.empty() ? defaults.driver : asked) != json_file_driver ||
      member_at(given, {"Config"}).contains("max-size") || (inherits && defaults.has_size_limit))
    return;
  json& config = made_object(body["HostConfig"], "LogConfig");
  config["Type"] = json_file_driver;
  json& options = made_object(config, "Config");
  options["max-size"] = "10m";
  if (!inherits || !defaults.has_file_count) options.emplace("max-file", "3");
}

LogRotation::LogRotation(Herd& herd, const Daemons& daemons, const HelperContainers& helpers)
    : herd_(herd), daemons_(daemons), helpers_(helpers) {
  herd.events.daemon_returned.connect([this] { known_.reset(); });
}

asio::awaitable<std::optional<LogDefaults>> LogRotation::defaults(std::string image) {
  if (asking_) {
    co_await SharedEnd::wait(asking_);
  } else if (!known_) {
    asking_ = std::make_shared<SharedEnd>(herd_.tasks.executor());
    const auto found = co_await ask_daemon(std::move(image));
    std::exchange(asking_, nullptr)->come();
    if (found) known_ = *found;
    if (!found)
      herd_.log->warn("a task's log is not rotated, as Docker's defaults are not known error={}",
                      loggable(found.error().message, 256));
  }
  co_return known_;
}

/// Docker's API shows the default options only in a container, so one is created and never started.
asio::awaitable<Result<LogDefaults>> LogRotation::ask_daemon(std::string image) {
  const HostDaemon own = daemons_.own();
  const auto info = co_await own.find("/info");
  if (!info) co_return info.error();
  LogDefaults found;
  found.driver = find_text(*info, "LoggingDriver");
  if (found.driver != json_file_driver) co_return found;
  const std::string name = helpers_.name_for("log", "defaults");
  json body;
  body["Image"] = std::move(image);
  body["Entrypoint"] = json::array({"/never"});
  body["Labels"][placement::pinned_label] = "";
  body["HostConfig"]["NetworkMode"] = "none";
  co_await own.discard(name);
  if (auto made = co_await own.create_helper(name, std::move(body)); !made) co_return made.error();
  const auto inspection = co_await own.inspect(name);
  co_await own.discard(name);
  if (!inspection) co_return inspection.error();
  if (inspection->is_null()) co_return Error(errc::not_found, name + " was removed");
  const json& options = member_at(*inspection, {"HostConfig", "LogConfig", "Config"});
  found.has_size_limit = options.contains("max-size");
  found.has_file_count = options.contains("max-file");
  co_return found;
}

}  // namespace dockherd::agent
