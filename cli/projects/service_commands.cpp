// `dockherd scale`, and `stop`, `start` and `restart` for services.
#include <CLI/CLI.hpp>

#include "base/split.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/projects/project_commands.hpp"
#include "cli/projects/project_wait.hpp"

namespace dockherd::cli {

namespace {

class ScaleCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("SERVICE", scales_, "PROJECT/SERVICE=N, or SERVICE=N in the project's folder")
        ->required();
    app.add_flag("-d,--detach", detaches_, "do not wait for the services");
    risks_.declare(app, "replicas that share a volume");
  }

  int ask(HerdClient& herd) override {
    if (const auto reached = own_project_name(herd, ""); !reached) return complain(reached.error());
    std::vector<std::pair<ServiceTarget, std::int64_t>> orders;
    for (const std::string& given : scales_) {
      const auto [name, number] = halves_of(given, '=');
      if (digits_of(number) < 0)
        return complain(
            "expected a service and a number, as in shop/web=3, got " + quote_json(given),
            exit_code::usage);
      auto target = find_service_target(herd, std::string(name));
      if (!target || target->key.empty())
        return complain("there is no service " + quote_json(name) + ": see \"dockherd ls\"",
                        exit_code::failed);
      orders.emplace_back(*std::move(target), digits_of(number));
    }
    for (const auto& [target, replicas] : orders) {
      // A release that goes back would undo the change.
      if (auto idle =
              wait_for_turn(herd, target.project,
                            std::chrono::steady_clock::now() + ProjectWait{target.project}.timeout);
          !idle)
        return complain(idle.error());
      if (auto done = scale_project(herd, target.project.full, target.key, replicas, risks_); !done)
        return complain(done.error());
    }
    int code = exit_code::done;
    for (const auto& [target, replicas] : orders) {
      ProjectWait wait{target.project};
      wait.services = {target.services.front().name()};
      if (!detaches_) code = std::max(code, wait_for_project(herd, wait));
      if (code == exit_code::interrupted) break;
    }
    return code;
  }

 private:
  std::vector<std::string> scales_;
  bool detaches_ = false;
  RiskOptions risks_;
};

}  // namespace

std::unique_ptr<Command> make_scale_command() {
  return std::make_unique<ScaleCommand>();
}

int run_service_action(HerdClient& herd, ServiceAction action, ServiceTarget target) {
  ProjectWait wait{target.project};
  if (auto idle =
          wait_for_turn(herd, target.project, std::chrono::steady_clock::now() + wait.timeout);
      !idle)
    return complain(idle.error());
  auto present = read_project(herd, target.project.full);  // A release may have ended meanwhile.
  if (!present) return complain(present.error());
  target.services = *std::move(present);
  std::erase_if(target.services, [&target](const ProjectService& each) {
    if (!target.key.empty()) return each.key() != target.key;
    // A migration that has completed runs again only if it is named.
    const ServiceProgress progress = each.progress();
    return progress.complete > 0 && progress.complete >= progress.wanted &&
           progress.state != ServiceProgress::State::failed;
  });
  auto changed = act_on_services(herd, action, target.services);
  if (!changed) return complain(changed.error());
  if (changed->empty()) return complain("no service was changed", exit_code::failed);
  wait.services = *std::move(changed);
  wait.has_updated_them = action == ServiceAction::restart;
  const int code = wait_for_project(herd, wait);
  const bool some_still_run =
      action == ServiceAction::stop && wait.services.size() < target.services.size();
  return code == exit_code::done && some_still_run ? exit_code::failed : code;
}

}  // namespace dockherd::cli
