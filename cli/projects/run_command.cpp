// `dockherd run`: a one-off command with the settings of a service.
#include <CLI/CLI.hpp>

#include "cli/containers/variables.hpp"
#include "cli/herd/api_calls.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/interrupt.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/streams/console.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::milliseconds one_off_poll_interval{100};
/// For how long a task may be without a host, or be rejected. Pulling its image may take any time.
constexpr std::chrono::seconds one_off_placement_timeout{10};

/// Returns the container's id.
Result<std::string> wait_for_one_off(HerdClient& herd, const std::string& service) {
  const json filters{{"service", json::array({service})}};
  const std::string target = "/tasks?filters=" + docker_client::url_encode(dump_json(filters));
  for (auto progressed = std::chrono::steady_clock::now();; herd.pause(one_off_poll_interval)) {
    const auto tasks = call_api(herd, "GET", target);
    if (!tasks) return tasks.error();
    const json status = tasks->empty() ? json() : member_at(tasks->back(), {"Status"});
    const std::string state = find_text(status, "State"), error = find_text(status, "Err");
    std::string container = text_at(status, {"ContainerStatus", "ContainerID"});
    if (state == "ready" && !container.empty()) return container;
    const auto now = std::chrono::steady_clock::now();
    if (state == "preparing" && error.empty()) progressed = now;
    if (now - progressed > one_off_placement_timeout * (error.empty() ? 6 : 1))
      return Error(errc::declined, "its container was not created: " +
                                       (error.empty() ? "no host has answered" : error));
  }
}

class RunCommand final : public HerdCommand {
 public:
  void take_rest(std::vector<std::string> words) override { request_.command = std::move(words); }

 protected:
  void declare_own(CLI::App& app) override {
    app.prefix_command();
    app.add_option("SERVICE", reference_, "PROJECT/SERVICE, or SERVICE in the project's folder")
        ->required()
        ->type_name("");
    app.add_option("-e,--env", request_.environment, "set a variable; can be repeated")
        ->type_name("KEY[=VALUE]")
        ->allow_extra_args(false);
    app.add_option("-u,--user", request_.user, "run as this user: NAME or UID[:GID]")
        ->type_name("USER");
    app.add_option("-w,--workdir", request_.directory, "run in this directory of the container")
        ->type_name("DIRECTORY");
    app.add_option("--entrypoint", entrypoint_, "use this program instead of the entrypoint")
        ->type_name("PROGRAM");
    app.add_flag("-T,--no-tty", has_no_terminal_, "do not allocate a terminal");
    app.add_flag("-i,-t,--rm")->description("accepted for compatibility; this is the default");
  }

  int ask(HerdClient& herd) override {
    if (const auto reached = own_project_name(herd, ""); !reached) return complain(reached.error());
    const auto target = find_service_target(herd, reference_);
    if (!target || target->key.empty())
      return complain(
          "there is no service " + quote_json(reference_) +
              R"(: see "dockherd ls". To run an image, use "dockherd docker run" or "dockherd create --start")",
          exit_code::usage);
    if (!request_.command.empty() && request_.command.front().starts_with('-') && !entrypoint_)
      return complain(request_.command.front() + " must come before the service", exit_code::usage);
    if (const auto status = read_project_status(herd, target->project);
        status && !status->releases.empty() && status->releases.back().is_in_progress())
      remark("warning: release " + std::to_string(status->releases.back().number) +
             " is in progress, so this may run a version that is not serving yet");
    request_.service = target->key;
    request_.environment = with_own_values(request_.environment);
    if (entrypoint_) request_.entrypoint = {*entrypoint_};
    request_.terminal = !has_no_terminal_ && input_is_terminal() && output_is_terminal();
    const auto service = create_one_off(herd, target->project, request_);
    if (!service) return complain(service.error());
    const Result<int> code = run_until_interrupted(herd, *service);
    // After a lost connection the command may still be at work, and must not be cut off.
    if (!code && code.error().code == errc::peer_lost)
      return complain(about(*service + " may still be running", code.error()));
    const InterruptWatch again;
    if (const auto removed = call_api(herd, "DELETE", "/services/" + *service);
        !removed && !is_not_found(removed.error()))
      remark("warning: the service " + *service + " was not removed: " + removed.error().message);
    if (!code && code.error().code == errc::canceled) return exit_code::interrupted;
    return code ? *code : complain(code.error());
  }

 private:
  Result<int> run_until_interrupted(HerdClient& herd, const std::string& service) const {
    const InterruptWatch watch;
    const auto container = wait_for_one_off(herd, service);
    if (!container) return container.error();
    ExecOrder order;
    order.input = true;
    order.terminal = request_.terminal;
    return Console(herd, std::move(order)).start(*container);
  }

  std::string reference_;
  std::optional<std::string> entrypoint_;
  model::OneOffRequest request_;
  bool has_no_terminal_ = false;
};

}  // namespace

std::unique_ptr<Command> make_run_command() {
  return std::make_unique<RunCommand>();
}

}  // namespace dockherd::cli
