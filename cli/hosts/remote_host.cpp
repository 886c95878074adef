#include "cli/hosts/remote_host.hpp"

#include <netdb.h>
#include <unistd.h>

#include <filesystem>

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/herd/herd_client.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr std::ptrdiff_t lines_of_a_failure = 12;
/// A shell's start-up files may write before the script does.
constexpr std::string_view script_begins = "dockherd script begins\n";

std::string last_words_of(const ProgramOutput& output) {
  const auto lines = split_at(output.errors.empty() ? output.out : output.errors, "\r\n");
  std::vector<std::string> last;
  for (auto line = lines.end() - std::min(std::ssize(lines), lines_of_a_failure);
       line != lines.end(); ++line)
    last.push_back(printable(*line));
  return last.empty() ? "exit code " + std::to_string(output.code) : join(last, "; ");
}

}  // namespace

RemoteHost::RemoteHost(SshDestination destination) : destination_(std::move(destination)) {
  // Not $TMPDIR: the path of a socket must be short.
  std::string folder = "/tmp/dockherd-ssh-XXXXXX";
  if (::mkdtemp(folder.data()) != nullptr) folder_ = folder;
}

RemoteHost::~RemoteHost() {
  if (folder_.empty()) return;
  ask_program(destination_.ssh_words({"-o", "ControlPath=" + folder_ + "/ssh", "-O", "exit"}));
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

std::vector<std::string> RemoteHost::ssh() const {
  if (folder_.empty()) return destination_.ssh_words();
  return destination_.ssh_words({"-o", "ControlMaster=auto", "-o", "ControlPersist=120", "-o",
                                 "ControlPath=" + folder_ + "/ssh", "-o",
                                 "ServerAliveInterval=15"});
}

Result<std::unique_ptr<RemoteHost>> RemoteHost::log_in(SshDestination destination) {
  std::unique_ptr<RemoteHost> host(new RemoteHost(std::move(destination)));
  const std::string url = host->destination_.url();
  std::vector<std::string> words = host->ssh();
  words.push_back(
      "sh -c " +
      shell_quoted("if [ \"$(id -u)\" = 0 ]; then echo root; elif ! command -v sudo >/dev/null; "
                   "then echo none; "
                   "elif sudo -n true 2>/dev/null; then echo free; else echo password; fi"));
  const auto rights = ask_program(std::move(words));
  if (!rights) return rights.error();
  if (rights->code != 0 && rights->errors.contains("Host key verification failed"))
    return Error(
        errc::declined,
        url + ": that host's ssh key is unknown or has changed. Log in there with ssh once");
  if (rights->code != 0) return Error(errc::declined, url + ": " + last_words_of(*rights));
  if (rights->out.ends_with("none\n"))
    return Error(errc::declined, url + " has no sudo: log in as root");
  if (rights->out.ends_with("free\n")) host->sudo_ = "sudo -n ";
  if (!rights->out.ends_with("password\n")) return host;
  const char* typed =
      somebody_watches() ? ::getpass(("Password for sudo on " + url + ": ").c_str()) : nullptr;
  if (typed == nullptr)
    return Error(errc::declined, "sudo on " + url + " asks for a password, which needs a terminal");
  // With -k it reads the password each time, so that no script gets it as its input.
  host->sudo_ = "sudo -k -S -p '' ";
  host->password_ = std::string(typed) + "\n";
  if (auto tried = host->run("true"); !tried) return tried.error();
  return host;
}

std::string RemoteHost::address() const {
  const auto settings = ask_program(destination_.ssh_words({"-G"}));
  std::string name = destination_.host;
  for (const std::string_view line :
       split_at(settings ? std::string_view(settings->out) : "", "\n")) {
    if (line.starts_with("hostname ")) name = halves_of(line, ' ').second;
  }
  for (const int family : {AF_INET, AF_INET6}) {
    addrinfo wanted{}, *found = nullptr;
    wanted.ai_family = family;
    if (::getaddrinfo(name.c_str(), nullptr, &wanted, &found) != 0) continue;
    char text[NI_MAXHOST] = "";
    ::getnameinfo(found->ai_addr, found->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
    ::freeaddrinfo(found);
    return text;
  }
  return "";
}

std::vector<std::string> RemoteHost::as_root(const std::string& script) const {
  std::vector<std::string> words = ssh();
  words.push_back(
      sudo_ + "sh -ec " +
      shell_quoted(
          "export PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin:/snap/bin "
          "LC_ALL=C; "
          "unset DOCKER_HOST DOCKER_CONTEXT DOCKHERD_TOKEN\n" +
          script));
  return words;
}

Result<std::string> RemoteHost::run(const std::string& script, std::string_view input) const {
  auto output = ask_program(as_root("printf " + shell_quoted(script_begins) + "\n" + script),
                            password_ + std::string(input));
  if (!output) return output.error();
  if (const std::size_t at = output->out.find(script_begins); at != std::string::npos)
    output->out.erase(0, at + script_begins.size());
  if (output->code != 0)
    return Error(errc::declined, destination_.url() + ": " + last_words_of(*output));
  return std::move(output->out);
}

Result<int> RemoteHost::run_aloud(const std::string& script) const {
  return run_program(as_root(script), [this](int input) { write_all(input, password_); });
}

Result<json> RemoteHost::ask_agent(const json& action) const {
  const std::string body = dump_json(action);
  const auto said =
      run("timeout 30 dockherd dial-stdio",
          "POST / HTTP/1.0\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
  if (!said) return said.error();
  const std::size_t begin = said->find("HTTP/1."), end = said->find("\r\n\r\n");
  if (begin >= end || end == std::string::npos)
    return Error(errc::declined, "the agent at " + destination_.url() + " does not answer");
  return answer_of(
      {static_cast<int>(digits_of(said->substr(begin + 9, 3))), said->substr(end + 4)});
}

}  // namespace dockherd::cli
