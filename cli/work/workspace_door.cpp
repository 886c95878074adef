#include "cli/work/workspace_door.hpp"

#include <unistd.h>
#include "base/address.hpp"
#include "base/json_path.hpp"
#include "cli/herd/forwarded_port.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

bool is_encrypted_connection(const HerdClient& herd) {
  return herd.address().ssh || herd.address().base_url.starts_with("https");
}

void show_address(const std::string& url, bool would_expose_token) {
  print(printable(url) + "\n");
  std::fflush(stdout);
  if (would_expose_token) {
    remark("No browser was opened: this address sends the workspace's token unencrypted.");
  } else {
    open_in_browser(url);
  }
}

/// Agents up to 902a8ba have no tunnel. Their ingress serves the workspace, without encryption.
LocalRelay::Opener ingress_opener(const HerdTarget& target, const std::string& port) {
  return [&target, port](HijackedConnection& connection, const HerdAddress& address) {
    const auto host = parse_host_port(address.base_url.substr(address.base_url.rfind('/') + 1), 80);
    const std::string own = host && address.socket_path.empty() ? host->text() : "127.0.0.1:80";
    return connection.connect(target, {"http://" + own.substr(0, own.rfind(':') + 1) + port, ""});
  };
}

}  // namespace

int open_workspace(HerdClient& herd, const json& answer) {
  const std::string name = text_member(answer, "host"), url = text_member(answer, "url");
  const bool is_local = name.ends_with(".localhost");
  const bool would_expose_token = is_encrypted_connection(herd) && !url.starts_with("https");
  const auto port = static_cast<std::uint16_t>(amount_at(answer, {"port"}));
  LocalRelay::Opener opener =
      container_port_opener(herd.target(), text_member(answer, "container"), port);
  // A script expects a permanent address at once.
  bool uses_tunnel =
      port != 0 && (is_local || (would_expose_token && ::isatty(STDOUT_FILENO) != 0));
  if (uses_tunnel) {
    const auto opened = try_opener(herd, opener);
    uses_tunnel = opened || opened.error().docker_status != 501;
  }
  if (!uses_tunnel && !is_local) {
    show_address(url, would_expose_token);
    return exit_code::done;
  }
  if (!uses_tunnel) opener = ingress_opener(herd.target(), dump_json(member(answer, "entry_port")));
  const auto make_opener = [&opener] { return opener; };
  return forward_port(herd, 0, make_opener, [&](const std::string& local_port) {
    show_address("http://" + name.substr(0, name.find('.')) + ".localhost:" + local_port +
                     text_member(answer, "path"),
                 would_expose_token && !uses_tunnel);
    remark(
        "This address works until you press Ctrl-C. For a permanent one, give the herd a "
        "workspaceDomain with a certificate.");
  });
}

}  // namespace dockherd::cli
