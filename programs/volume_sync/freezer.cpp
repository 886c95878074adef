#include "programs/volume_sync/freezer.hpp"

#include <fcntl.h>
#include <algorithm>
#include <atomic>
#include <csignal>
#include <mutex>

#include "base/split.hpp"

namespace dockherd::volume_sync {

namespace {

constexpr int deepest_cgroup = 8;
constexpr std::chrono::microseconds frozen_look{200};
constexpr std::chrono::milliseconds first_freeze_attempt{100}, thawed_between_attempts{10};

std::atomic<const Freezer*> active_freezer = nullptr;

void thaw_and_end(int signal) {
  if (const Freezer* freezer = active_freezer) freezer->thaw();
  ::_exit(128 + signal);
}

/// It fails only when the container has gone.
bool tell_cgroup(int control, std::string_view word) {
  return ::pwrite(control, word.data(), word.size(), 0) >= 0;
}

/// cgroup.kill would do this, but only in version 2 and since Linux 5.14.
void kill_all_in(int cgroup) try {
  const std::string processes = read_file(cgroup, "cgroup.procs");
  for (const std::string_view line : split_at(processes, "\n")) {
    // A process outside of this program's namespace is listed as 0.
    if (const pid_t process = number_of<pid_t>(line).value_or(0); process > 0)
      ::kill(process, SIGKILL);
  }
  for (const std::string& name : names_in(cgroup)) {
    const OwnedDescriptor inner(::openat(cgroup, name.c_str(), O_DIRECTORY | O_NOFOLLOW));
    if (inner.is_open()) kill_all_in(inner.get());
  }
} catch (const std::system_error&) {
  return;  // The cgroup has gone, or it has only threads of its parent's processes.
}

}  // namespace

void thaw_at_signals() {
  for (const int each : {SIGTERM, SIGINT, SIGHUP, SIGPIPE, SIGABRT, SIGSEGV, SIGBUS})
    std::signal(each, thaw_and_end);
}

Freezer::Freezer(const std::string& cgroups, const std::vector<std::string>& containers) {
  OwnedDescriptor root = open_entry(AT_FDCWD, cgroups, O_DIRECTORY);
  is_version_1_ = !status_of(root.get(), "cgroup.controllers");
  if (is_version_1_) root = open_entry(root.get(), "freezer", O_DIRECTORY);
  find(root.get(), 0, containers);
  has_found_all_ = cgroups_.size() >= containers.size();
}

Freezer::~Freezer() {
  if (active_freezer == this) finish();
}

/// A container's cgroup is called ID, or docker-ID.scope under systemd.
void Freezer::find(int folder, int depth, const std::vector<std::string>& containers) {
  for (const std::string& name : names_in(folder)) {
    if (cgroups_.size() == containers.size() || depth == deepest_cgroup) return;
    OwnedDescriptor inner(::openat(folder, name.c_str(), O_DIRECTORY | O_NOFOLLOW));
    if (!inner.is_open()) continue;
    const auto is_its = [&name](const std::string& id) { return name.find(id) != name.npos; };
    try {
      if (std::ranges::none_of(containers, is_its)) {
        find(inner.get(), depth + 1, containers);
        continue;
      }
      OwnedDescriptor control =
          open_entry(inner.get(), is_version_1_ ? "freezer.state" : "cgroup.freeze", O_WRONLY);
      cgroups_.push_back({std::move(inner), std::move(control)});
    } catch (const std::system_error& failure) {
      if (failure.code().value() != ENOENT && failure.code().value() != ENODEV) throw;
    }
  }
}

/// One that has gone counts as frozen.
bool Freezer::is_frozen(const Cgroup& cgroup) const {
  const std::string state =
      read_file(cgroup.folder.get(), is_version_1_ ? "freezer.state" : "cgroup.events");
  return state.empty() || state.find(is_version_1_ ? "FROZEN" : "frozen 1") != state.npos;
}

void Freezer::freeze(std::chrono::milliseconds longest) {
  std::erase_if(cgroups_, [this](const Cgroup& each) { return is_frozen(each); });
  active_freezer = this;
  began_ = std::chrono::steady_clock::now();
  deadline_ = began_ + longest;
  auto patience = first_freeze_attempt;
  for (bool are_frozen = false; !are_frozen && std::chrono::steady_clock::now() < deadline_;) {
    // A process that waits in the kernel for a frozen one never freezes.
    if (std::chrono::steady_clock::now() > began_ + patience) {
      thaw();
      std::this_thread::sleep_for(thawed_between_attempts);
      patience *= 2;
    }
    // Version 1 may miss a process that forks, unless it is told again.
    for (const Cgroup& each : cgroups_)
      tell_cgroup(each.control.get(), is_version_1_ ? "FROZEN" : "1");
    are_frozen =
        std::ranges::all_of(cgroups_, [this](const auto& each) { return is_frozen(each); });
    if (!are_frozen) std::this_thread::sleep_for(frozen_look);
  }
  watchdog_ = std::jthread([this](const std::stop_token& finished) {
    std::mutex unshared;
    std::unique_lock lock(unshared);
    std::condition_variable_any().wait_until(lock, finished, deadline_, [] { return false; });
    thaw();
  });
}

void Freezer::thaw() const {
  for (const Cgroup& each : cgroups_)
    tell_cgroup(each.control.get(), is_version_1_ ? "THAWED" : "0");
}

void Freezer::kill() const {
  for (const Cgroup& each : cgroups_) kill_all_in(each.folder.get());
  thaw();  // In version 1 a frozen process does not end.
}

std::optional<std::chrono::microseconds> Freezer::finish() {
  const auto now = std::chrono::steady_clock::now();
  thaw();
  watchdog_ = std::jthread();
  active_freezer = nullptr;
  if (now >= deadline_) return std::nullopt;
  return std::chrono::duration_cast<std::chrono::microseconds>(now - began_);
}

}  // namespace dockherd::volume_sync
