// `dockherd ssh` and `scp`: OpenSSH's client talks to `sshd -i` through an exec. A member without
// sshd gets a plain shell, and tar.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/algorithm/string/replace.hpp>

#include "base/split.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "cli/containers/project_view.hpp"
#include "cli/herd/platform.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"
#include "cli/streams/console.hpp"
#include "cli/streams/raw_terminal.hpp"
#include "cli/streams/remote_command.hpp"
#include "cli/work/action_commands.hpp"
#include "cli/work/cluster_wait.hpp"
#include "cli/work/work_commands.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view ssh_domain = ".dockherd";

/// Runs as root in the member. Its files are in memory, so no saved image has them. An exec's umask
/// can be 0, and sshd refuses a folder that others may write to.
constexpr const char* sshd_script = R"(
[ -x /usr/sbin/sshd ] || { echo "dockherd: this member has no /usr/sbin/sshd: install openssh-server there" >&2; exit 1; }
umask 022
mkdir -p /run/sshd /dev/.ssh; chmod 755 /run/sshd /dev/.ssh 2> /dev/null || true
own=$(mktemp -d /dev/.ssh/XXXXXX); trap 'rm -r $own' EXIT; chmod 755 $own; cd $own
ssh-keygen -q -t ed25519 -N '' -f host
echo "$KEY" > keys
printf 'SetEnv "PATH=%s" DOCKHERD_NODE=%s\nSubsystem sftp internal-sftp\n' "$PATH" "$DOCKHERD_NODE" > config
/usr/sbin/sshd -i -e -o LogLevel=FATAL -f $own/config -h $own/host -o AuthorizedKeysFile=$own/keys -o StrictModes=no -o AuthenticationMethods=publickey
)";

constexpr const char* pack_script =
    R"sh(cd -- "$(dirname -- "$1")"; tar -chf - "./$(basename -- "$1")")sh";
/// Takes only the name that was asked for, $2.
constexpr const char* unpack_script = R"sh(
own=$(mktemp -d); trap 'rm -rf "$own"' EXIT
tar -xof - -C "$own"; cp -R -- "$own/$(basename -- "$2")" "$1"
)sh";

std::string key_file() {
  return contexts_path().parent_path() / "ssh-key";
}

/// Makes the key at its first use.
Result<std::string> public_key() {
  if (std::error_code failure; !std::filesystem::exists(key_file(), failure)) {
    std::filesystem::create_directories(contexts_path().parent_path(), failure);
    if (auto done = run_program(
            {"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "dockherd", "-f", key_file()});
        !done)
      return done.error();
  }
  return read_text_file(key_file() + ".pub", 16u << 10);
}

/// "lab/node-2" as "node-2.lab.dockherd", and "lab" as its first member.
std::string ssh_host(std::string_view node) {
  const auto [cluster, name] = halves_of(node, '/', "first");
  return std::string(name).append(".").append(cluster).append(ssh_domain);
}

Result<std::string> container_at(HerdClient& herd, std::string_view host) {
  if (host.ends_with(ssh_domain)) host.remove_suffix(ssh_domain.size());
  const auto [wanted, cluster] = halves_of(host, '.');
  auto answer = find_cluster_or_project(herd, cluster);
  if (!answer && wanted == "first" && cluster.find('.') != cluster.npos) {
    // It may be a container's name, as "node-2.lab".
    if (auto container = container_at(herd, cluster)) return container;
  }
  if (!answer) return answer.error();
  std::vector<std::string> names;
  for (const json& node : list_member(cluster_in(*answer), "nodes")) {
    const std::string& name = names.emplace_back(text_member(node, "name"));
    if (wanted != "first" && name != wanted && name != std::string(wanted) + "-1") continue;
    if (member(node, "state") == "running") return text_member(node, "id");
    return Error(errc::declined, name + " is not running: see \"dockherd cluster show " +
                                     std::string(cluster) + "\"");
  }
  return Error(errc::not_found, "there is no member " + std::string(wanted) + ", expected " +
                                    shortened(join(names), 200));
}

std::string shell_word(const std::string& word) {
  return "'" + boost::replace_all_copy(word, "'", "'\\''") + "'";
}

Result<bool> has_sshd(HerdClient& herd, const std::string& container) {
  ExecOrder order;
  order.command = {"sh", "-c", "[ -x /usr/sbin/sshd ]"};
  RemoteCommand probe(herd, container, order, [](docker_client::Output, std::string_view) {});
  for (; !probe.outcome(); probe.step()) herd.turn(std::chrono::seconds(1));
  if (!*probe.outcome()) return probe.outcome()->error();
  return **probe.outcome() == 0;
}

int code_of_run(const Result<int>& run) {
  return run ? *run : complain_of_work(run.error());
}

class OpenSshCommand : public HerdCommand {
 protected:
  /// "dockherd ssh" for a shell, with the same herd.
  std::string own_ssh() {
    const HerdFlags& flags = herd_flags();
    std::string proxy = shell_word(own_executable()) + " ssh";
    for (const auto& [flag, value] :
         {std::pair(" --herd ", flags.herd), {" --context ", flags.context}}) {
      if (value) proxy += flag + shell_word(*value);
    }
    for (const auto& [flag, file] : {std::pair(" --token-file ", flags.token_file),
                                     {" --tls-ca ", flags.tls_ca},
                                     {" --tls-cert ", flags.tls_cert},
                                     {" --tls-key ", flags.tls_key}}) {
      if (file && !file->empty() && file != "-")
        proxy += flag + shell_word(std::filesystem::absolute(*file));
    }
    return proxy;
  }

  void pass_token(const HerdClient& herd) {
    if (herd_flags().token_file == "-") ::setenv("DOCKHERD_TOKEN", herd.target().token.c_str(), 1);
  }

  /// The herd has proved who both ends are, so the member's key is new each time and not checked.
  std::vector<std::string> settings() {
    return {"ProxyCommand " + boost::replace_all_copy(own_ssh(), "%", "%%") + " --stdio %n",
            "User root",
            "IdentityFile \"" + key_file() + "\"",
            "IdentitiesOnly yes",
            "StrictHostKeyChecking no",
            "UserKnownHostsFile /dev/null",
            "LogLevel ERROR",
            "KexAlgorithms curve25519-sha256"};
  }

  Result<int> run_with_settings(HerdClient& herd, std::vector<std::string> words) {
    if (auto done = public_key(); !done) return done.error();
    pass_token(herd);
    for (const std::string& setting : settings()) words.insert(words.begin() + 1, "-o" + setting);
    return run_program(std::move(words));
  }
};

class SshCommand final : public OpenSshCommand {
 public:
  void take_rest(std::vector<std::string> words) override { rest_ = std::move(words); }

 protected:
  void declare_own(CLI::App& app) override {
    app.prefix_command();
    app.add_option("NODE", node_, "a member, such as lab/node-2; ssh options may follow");
    app.add_flag("--config", prints_config_, "print the lines for ~/.ssh/config");
    app.add_flag("--stdio", is_proxy_, "act as ssh's ProxyCommand for NODE.CLUSTER.dockherd");
  }

  int ask(HerdClient& herd) override {
    return code_of_run(prints_config_ ? print_config() : log_in(herd));
  }

 private:
  Result<int> print_config() {
    if (auto done = public_key(); !done) return done.error();
    print("Host *" + std::string(ssh_domain) + "\n  " + join(settings(), "\n  ") + "\n");
    return exit_code::done;
  }

  Result<int> log_in(HerdClient& herd) {
    if (node_.empty())
      return Error(errc::bad_request, "no member given: name one, such as lab/node-2");
    auto container = container_at(herd, is_proxy_ ? node_ : ssh_host(node_));
    if (!container) return container.error();
    ExecOrder order;
    order.user = "0";
    if (is_proxy_) {
      auto key = public_key();
      if (!key) return key.error();
      order.command = {"sh", "-ec", sshd_script};
      order.environment = {"KEY=" + *key};
      order.input = true;
      return Console(herd, order).run(*container);
    }
    auto has = has_sshd(herd, *container);
    if (!has) return has.error();
    if (*has || (!rest_.empty() && rest_[0].starts_with('-'))) {
      rest_.insert(rest_.begin(), {"ssh", ssh_host(node_)});
      return run_with_settings(herd, rest_);
    }
    order.command = {
        "sh", "-c",
        "umask 022; " + (rest_.empty() ? "exec $(command -v bash || echo sh)" : join(rest_, " "))};
    order.input = true;
    order.terminal = rest_.empty() && input_is_terminal();
    if (order.terminal) remark("this member has no sshd, so this is a plain shell");
    return Console(herd, order).run(*container);
  }

  std::string node_;
  std::vector<std::string> rest_;
  bool prints_config_ = false, is_proxy_ = false;
};

class ScpCommand final : public OpenSshCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("FILE", files_, "sources and target; write a member's path as lab/node-2:/files")
        ->required()
        ->expected(2, -1);
    app.add_flag("-r")->description("accepted for compatibility; folders are always copied");
  }

  int ask(HerdClient& herd) override { return code_of_run(copy(herd)); }

 private:
  static bool is_remote(const std::string& file) {
    return file.find(':') != file.npos && file.find_first_of("./") != 0;
  }

  Result<int> copy(HerdClient& herd) {
    const auto remote = std::ranges::find_if(files_, is_remote);
    if (remote == files_.end())
      return Error(errc::bad_request,
                   "the source or the target must be in a member, such as lab/node-2:/files");
    for (std::size_t i = 0; i + 1 < files_.size(); ++i) {
      if (std::error_code failure;
          !is_remote(files_[i]) && !std::filesystem::exists(files_[i], failure))
        return Error(errc::not_found, "there is no file " + files_[i]);
    }
    auto container = container_at(herd, ssh_host(halves_of(*remote, ':').first));
    if (!container) return container.error();
    auto has = has_sshd(herd, *container);
    if (!has) return has.error();
    if (!*has) return copy_by_tar(herd);
    std::vector<std::string> words{"scp", "-r", "--"};
    for (const std::string& file : files_)
      words.push_back(is_remote(file)
                          ? ssh_host(halves_of(file, ':').first) + file.substr(file.find(':'))
                          : file);
    return run_with_settings(herd, std::move(words));
  }

  /// A pipe between a script here and one in the member.
  Result<int> copy_by_tar(HerdClient& herd) {
    pass_token(herd);
    const auto path_of = [](const std::string& file) {
      return shell_word(!is_remote(file)      ? file
                        : file.ends_with(':') ? "."
                                              : file.substr(file.find(':') + 1));
    };
    const auto at = [&](const std::string& file, const char* script, const std::string& source) {
      const std::string line =
          "sh -ec " + shell_word(script) + " scp " + path_of(file) + " " + path_of(source);
      return is_remote(file) ? own_ssh() + " " + shell_word(file.substr(0, file.find(':'))) + " " +
                                   shell_word(line)
                             : line;
    };
    const std::string target = files_.back() + (files_.size() > 2 ? "/." : "");
    for (std::size_t i = 0; i + 1 < files_.size(); ++i) {
      auto code = run_program({"bash", "-o", "pipefail", "-c",
                               at(files_[i], pack_script, "") + " </dev/null | " +
                                   at(target, unpack_script, files_[i])});
      if (!code || *code != 0) return code;
    }
    return exit_code::done;
  }

  std::vector<std::string> files_;
};

}  // namespace

std::unique_ptr<Command> make_ssh_command() {
  return std::make_unique<SshCommand>();
}

std::unique_ptr<Command> make_scp_command() {
  return std::make_unique<ScpCommand>();
}

}  // namespace dockherd::cli
