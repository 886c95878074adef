#include "cli/hosts/host_facts.hpp"

#include <map>

#include "base/commented_json.hpp"
#include "base/split.hpp"
#include "programs/net/firewall_report.hpp"

namespace dockherd::cli {

namespace {

/// "db|LABEL|0.0.0.0:5432->5432/tcp, [::]:5432->5432/tcp, 80/tcp".
void add_ports(std::string_view container, std::vector<std::string>& ports) {
  const auto [name, rest] = halves_of(container, '|');
  const auto [exposure, list] = halves_of(rest, '|');
  if (!exposure.empty() && exposure != "public") return;
  for (const std::string_view port : split_at(list, ", ")) {
    if (!port.starts_with("0.0.0.0:")) continue;
    const std::string_view published = halves_of(port.substr(0, port.find("->")), ':').second;
    ports.push_back(std::string(published) + "/" + std::string(halves_of(port, '/').second) +
                    " of " + std::string(name));
  }
}

}  // namespace

std::string facts_script() {
  return R"sh(
set +e
exec 2>/dev/null
(. /etc/os-release; echo "system $PRETTY_NAME")
[ -d /run/systemd/system ] && echo "architecture $(dpkg --print-architecture)"
echo "hostname $(uname -n)"
echo "address $(ip -4 route get 192.0.2.1 | sed -n 's/.* src \([^ ]*\).*/\1/p')"
dpkg-query -W -f '${db:Status-Status} ${Version}\n' dockherd | sed -n 's/^installed/package/p'
command -v dockherd >/dev/null && dockherd agent --conf /etc/dockherd/conf.json --check 2>&1 |
  sed -n 's/^  key  *\([0-9a-f]\{8\}\) (\([^)]*\)).*/key \1 \2/p; s/^dockherd: /fault /p'
sed 's/^/conf /' /etc/dockherd/conf.json; echo
{ command -v dockerd >/dev/null || [ -S /var/run/docker.sock ]; } && echo "docker yes"
[ -e /snap/bin/docker ] && echo "snap yes"
systemctl cat dockherd.socket >/dev/null && echo "socket yes"
[ -e /var/cache/dockherd/firewall-opened ] && echo "opened yes"
[ -n "${SUDO_USER:-}" ] && ! id -nG "$SUDO_USER" | grep -qw docker && echo "user $SUDO_USER"
if ufw status | grep -q '^Status: active'; then echo "firewall ufw"
elif firewall-cmd --state >/dev/null; then echo "firewall firewalld"
elif systemctl --quiet is-active nftables && nft list chains | grep -q 'hook input' && grep -qwE 'drop|reject' /etc/nftables.conf
then { unshare -n sh -c 'nft -f /etc/nftables.conf && nft list chains' || nft list chains; } | sed 's/^/chain /'
else for program in iptables ip6tables; do $program -S INPUT | grep -qwE 'DROP|REJECT' && echo "firewall $program"; done
fi
for port in $(seq 8080 8099); do
  ss -Hltnp "sport = :$port" | grep -qv '"dockherd"' || { echo "http_port $port"; break; }
done
timeout 20 docker -H unix:///var/run/docker.sock ps --format 'container {{.Names}}|{{.Label "dockherd.expose"}}|{{.Ports}}'
timeout 20 docker -H unix:///var/run/docker.sock volume ls -q | grep -q ^dockherd-card- && echo "records yes"
true
)sh";
}

HostFacts read_facts(std::string_view output) {
  HostFacts facts;
  std::map<std::string_view, std::string> told;
  for (const std::string_view line : split_at(output, "\n")) {
    const auto [key, value] = halves_of(line, ' ');
    if (key == "container") add_ports(value, facts.ports);
    told[key] += (told[key].empty() ? "" : "\n") + std::string(value);
  }
  const auto conf = parse_commented_json(told["conf"]);
  const std::string named = conf ? find_text(*conf, "hostname") : "";
  facts.system = told["system"];
  facts.architecture = told["architecture"];
  facts.hostname = named.empty() ? told["hostname"] : named;
  facts.address = told["address"];
  facts.package = told["package"];
  std::tie(facts.key, facts.key_file) = halves_of(told["key"], ' ');
  facts.fault = told["fault"];
  facts.has_docker_snap = told.contains("snap");
  facts.firewall = told.contains("chain") ? net::firewall_in(told["chain"]) : told["firewall"];
  facts.user = told["user"];
  facts.http_port = told["http_port"];
  facts.has_docker = told.contains("docker");
  facts.has_socket = told.contains("socket");
  facts.has_records = told.contains("records");
  facts.was_opened = told.contains("opened");
  return facts;
}

}  // namespace dockherd::cli
