#include "agent/privileged/programs.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <memory>

namespace dockherd::agent {

namespace {

constexpr std::size_t longest_output = 1u << 20;
constexpr std::size_t longest_complaint = 300;
constexpr int longest_run_ms = 30'000;

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// Input and output are files without a name: no program can wait for us to read or write.
File unnamed_file(const std::string& text = "") {
  File file(std::tmpfile(), std::fclose);
  if (file == nullptr) return file;
  std::fwrite(text.data(), 1, text.size(), file.get());
  std::rewind(file.get());
  return file;
}

std::string read_all(std::FILE* file) {
  std::string text(longest_output, '\0');
  std::rewind(file);
  text.resize(std::fread(text.data(), 1, text.size(), file));
  return text;
}

/// A program that hangs would hold up all later requests.
void kill_unless_it_ends(pid_t child) {
  pollfd process{static_cast<int>(::syscall(SYS_pidfd_open, child, 0)), POLLIN, 0};
  if (process.fd < 0) return;
  if (::poll(&process, 1, longest_run_ms) == 0) ::kill(child, SIGKILL);
  ::close(process.fd);
}

/// Its exit code; -1: it did not run or was killed.
int run_with(std::vector<std::string>& command, std::FILE* input, std::FILE* output) {
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, fileno(input), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, fileno(output), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, fileno(output), STDERR_FILENO);
  pid_t child = 0;
  const int error =
      posix_spawnp(&child, arguments.front(), &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0) {
    errno = error;
    return -1;
  }
  kill_unless_it_ends(child);
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return -1;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

std::string bridge_text(const IpAddress& address) {
  return address.to_string();
}

std::string bridge_text(std::uint16_t port) {
  return std::to_string(port);
}

std::string bridge_text(const std::string& bridge) {
  return '"' + bridge + '"';
}

template <typename Thing>
std::string joined(const std::vector<Thing>& things) {
  std::string text;
  for (const Thing& thing : things) text += (text.empty() ? "" : ", ") + bridge_text(thing);
  return text;
}

constexpr const char* input_chain =
    "  chain input {\n"
    "    type filter hook input priority -10; policy accept;\n";
constexpr const char* forward_chain =
    "  chain forward {\n"
    "    type filter hook forward priority -10; policy accept;\n";

/// Replaces all rules of dockherd's at once. Only sets keep what they have, if they are to.
Result<void> set_rules(Unnamed unnamed, const std::string& table) {
  const std::string empty =
      std::string("table inet dockherd {\n") + input_chain + "  }\n" + forward_chain + "  }\n}\n";
  const std::string before = unnamed == Unnamed::removed ? "delete table inet dockherd\n"
                                                         : "flush chain inet dockherd input\n"
                                                           "flush chain inet dockherd forward\n";
  auto done =
      run_program({"nft", "-f", "-"}, empty + before + "table inet dockherd {\n" + table + "}\n");
  if (!done) return done.error();
  return {};
}

/// For one direction.
std::string rate_rules(const LimitRates& wanted, const char* hook, const char* side) {
  std::string limits, rules;
  int number = 0;
  for (const RateLimit& limit : wanted.limits) {
    const std::string name = hook + std::to_string(++number);
    limits += "  limit " + name + " { rate over " +
              std::to_string(std::uint64_t{limit.kilobits} * 125) + " bytes/second; }\n";
    for (const IpAddress& address : limit.addresses) {
      rules += std::string(address.is_v4() ? "    ip " : "    ip6 ") + side + " " +
               bridge_text(address) + " limit name " + bridge_text(name) + " drop\n";
    }
  }
  return "table bridge dockherd_rates {\n" + limits + "  chain " + hook +
         " {\n    type filter hook " + hook + " priority -200;\n" + rules + "  }\n}\n";
}

}  // namespace

Result<std::string> run_program(std::vector<std::string> command, const std::string& input) {
  const std::string name = command.front();
  const File given = unnamed_file(input);
  const File written = unnamed_file();
  if (given == nullptr || written == nullptr) {
    return Error(errc::internal, std::string("a temporary file: ") + std::strerror(errno));
  }
  errno = 0;
  const int code = run_with(command, given.get(), written.get());
  const int why = errno;
  std::string text = read_all(written.get());
  if (code == 0) return text;
  if (code < 0 && why == ENOENT) {
    return Error(errc::declined, name + " is not installed");
  }
  std::replace(text.begin(), text.end(), '\n', ' ');
  // The reason stands at the end.
  if (text.size() > longest_complaint) text.erase(0, text.size() - longest_complaint);
  return Error(errc::declined, name + " failed: " + text);
}

Result<void> take_only_from(const TakeOnlyFrom& wanted) {
  const std::string port = std::to_string(wanted.port);
  const std::string hosts = joined(wanted.hosts);
  std::string table = "  set hosts {\n    type ipv4_addr\n";
  if (!hosts.empty()) table += "    elements = { " + hosts + " }\n";
  table += "  }\n";
  table += input_chain;
  table += "    udp dport " + port + " ip saddr != @hosts drop\n";
  table += "    meta nfproto ipv6 udp dport " + port + " drop\n  }\n";
  table += forward_chain;
  table += "    udp dport " + port + " ip daddr @hosts drop\n  }\n";
  return set_rules(wanted.unnamed, table);
}

Result<void> take_only_from_tunnel(std::uint16_t port) {
  const std::string from = "    iifname \"" + std::string(tunnel_name) + "\" ";
  const std::string not_from = "    iifname != \"" + std::string(tunnel_name) + "\" ";
  const std::string number = std::to_string(port);
  std::string table = input_chain;
  table += not_from + "udp dport " + number + " drop\n";
  table += from + "udp dport != " + number + " drop\n";
  table += from + "meta l4proto != { udp, 58 } drop\n  }\n";
  table += forward_chain;
  table += from + "drop\n    oifname \"" + std::string(tunnel_name) + "\" drop\n  }\n";
  return set_rules(Unnamed::removed, table);
}

Result<void> close_to_bridges(const CloseToBridges& wanted) {
  std::string text = "table inet dockherd_users { }\ndelete table inet dockherd_users\n";
  if (!wanted.bridges.empty() && !wanted.ports.empty()) {
    const std::string refused = "    iifname { " + joined(wanted.bridges) + " } tcp dport { " +
                                joined(wanted.ports) + " } ";
    const std::string hosts = joined(wanted.hosts);
    text += "table inet dockherd_users {\n";
    text += input_chain + refused + "reject with tcp reset\n  }\n" + forward_chain;
    if (!hosts.empty()) text += refused + "ip daddr { " + hosts + " } reject with tcp reset\n";
    text += "  }\n}\n";
  }
  auto done = run_program({"nft", "-f", "-"}, text);
  if (!done) return done.error();
  return {};
}

Result<void> limit_rates(const LimitRates& wanted) {
  std::string text = "table bridge dockherd_rates { }\ndelete table bridge dockherd_rates\n";
  if (!wanted.limits.empty())
    text += rate_rules(wanted, "prerouting", "saddr") + rate_rules(wanted, "postrouting", "daddr");
  auto done = run_program({"nft", "-f", "-"}, text);
  if (!done) return done.error();
  return {};
}

}  // namespace dockherd::agent
