#include "cli/hosts/host_scripts.hpp"

#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/herd/ssh_destination.hpp"
#include "config/hosts/firewall_commands.hpp"

namespace dockherd::cli {

namespace {

/// Package lists may be missing or old. Ubuntu's needrestart would restart services that have
/// nothing to do with this. `apt-get update` ignores DPkg::Lock::Timeout, and fails at once while
/// another apt holds the lists, as at a first boot. One broken source does not stop the
/// installation.
constexpr const char* apt_function = R"sh(
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
apt() { apt-get -qq --yes -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold "$@" </dev/null; }
patiently() {
  for _ in $(seq 300); do
    said=$(export LC_ALL=C; apt "$@" 2>&1) && return
    case $said in *'Could not get lock /var/lib/apt/'* | *'Could not get lock /var/cache/apt/'*) sleep 2 ;; *) break ;; esac
  done
  printf '%s\n' "$said" >&2
  false
}
get() { apt install --no-remove "$@" 2>/dev/null || { patiently update || true; patiently install --no-remove "$@"; }; }
)sh";

std::string variable(const char* name, const std::string& value) {
  return std::string(name) + "=" + shell_quoted(value) + "\n";
}

}  // namespace

std::string docker_script() {
  return std::string(apt_function) +
         "get docker.io\ncommand -v docker || get docker-cli\nsystemctl enable --now docker\n";
}

std::string install_script(const std::string& file, bool installs_docker) {
  return variable("package", "/var/cache/dockherd/" + file) + R"sh(
mkdir -p /var/cache/dockherd/new
new=/var/cache/dockherd/new/${package##*/}
cat >"$new"
)sh" + (installs_docker ? docker_script() : apt_function) +
         R"sh(
get --no-install-recommends --no-upgrade bind9-dnsutils ca-certificates haproxy lego openssl restic
# dpkg would go on with a downgrade although this step had failed.
prerm=$(dpkg-query --control-show dockherd prerm 2>/dev/null || true)
sh -c "$prerm" prerm upgrade "$(dpkg-deb -f "$new" Version)"
get --no-install-recommends --allow-downgrades "$new"
rm -f /var/cache/dockherd/*.deb
mv "$new" "$package"
if ip link add dockherd-try type wireguard 2>/dev/null; then ip link delete dockherd-try; else get --no-upgrade wireguard-go; fi
)sh";
}

std::string new_herd_script() {
  return R"sh(
umask 077
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mkdir -p "$work/etc/dockherd"
cd "$work/etc/dockherd"
dockherd keygen >/dev/null
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 -subj '/CN=dockherd authority' \
  -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign \
  -keyout ca.key -out ca.pem 2>/dev/null
echo '{"users": {}}' >users.json
cat >cluster.yaml <<END
# How agents find and reach each other, the same on every host: dockherd.conf(5) has every key.
herd: herd
bus:
  ports: 7401-7409
# All traffic between hosts goes by UDP 7401. "dockherd host add" keeps the list of hosts.
tunnel:
  enabled: true
END
chmod 644 ca.pem cluster.yaml
chown dockherd herd.key users.json
tar -c -C "$work" etc/dockherd
)sh";
}

std::string herd_files_script() {
  return "cd /\ntar -c etc/dockherd $(ls var/lib/dockherd/herd-settings.json 2>/dev/null)\n";
}

/// The key is put in place last: a host that has it counts as set up.
std::string join_script(const HostIdentity& host) {
  return variable("name", host.name) + variable("address", host.address) +
         variable("key", host.key_file) + R"sh(
umask 077
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
read -r conf
tar -x -C "$work"
cd "$work/etc/dockherd"
[ -e conf.json ] || install -m 644 /dev/null conf.json
printf '%b\n' "$conf" >conf.json
[ ! -e cluster.yaml ] || sed -i -E '/^ *(advertise:|bind: *"?(tcp:..)?[1-9])/d' cluster.yaml
if [ -e ca.key ]; then
  printf '%s\n' basicConstraints=critical,CA:FALSE keyUsage=critical,digitalSignature extendedKeyUsage=serverAuth \
    "subjectAltName=DNS:$name,DNS:localhost,IP:127.0.0.1${address:+,IP:$address}" >"$work/names"
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=dockherd -keyout host.key 2>/dev/null |
    openssl x509 -req -CA ca.pem -CAkey ca.key -set_serial "0x$(openssl rand -hex 16)" -days 397 \
      -extfile "$work/names" -out host.pem 2>/dev/null
  chmod 644 host.pem
  chown dockherd host.key
fi
if ! dockherd agent --conf conf.json --check >"$work/check" || grep -q 'advertised as' "$work/check"; then
  grep -E '^  (bus|http|beacon|gossip|tls|users) ' "$work/check" >&2 || true
  echo "the files of the herd's member do not fit this host" >&2
  exit 1
fi
mv "$key" "$work/key"
mkdir -p /var/backups
tar -czf "/var/backups/dockherd-$(date +%s).tar.gz" -C /etc dockherd
systemctl stop dockherd.socket dockherd.service
cp -a . /etc/dockherd/
chmod 755 /etc/dockherd
rm -f /var/lib/dockherd/herd-settings.json
if [ -e "$work/var/lib/dockherd/herd-settings.json" ]; then
  install -d -o dockherd -g dockherd -m 700 /var/lib/dockherd
  install -o dockherd -m 600 "$work/var/lib/dockherd/herd-settings.json" /var/lib/dockherd/
fi
install -o dockherd -m 600 "$work/key" "/etc/dockherd/$key"
systemctl start dockherd.socket dockherd.service || { journalctl --no-pager -o cat -n 8 -u dockherd >&2; false; }
)sh";
}

std::string join_input(const std::string& conf, const std::string& files) {
  std::string line;
  for (const char letter : conf)
    line += letter == '\n' ? "\\n" : letter == '\\' ? "\\\\" : std::string(1, letter);
  return line + "\n" + files;
}

std::vector<std::string> opening_commands(const HostFacts& facts, bool in_tunnel,
                                          bool serves_clients, std::int64_t network_port,
                                          std::int64_t ingress_port) {
  config::FirewallNeeds needs{
      "", {"tunnel", "inside", "names", "agents"}, network_port, ingress_port};
  if (serves_clients) needs.agent_ports.push_back(digits_of(facts.http_port));
  if (ingress_port != 0) needs.kinds.insert("ports");
  needs.kinds.insert(in_tunnel ? "relay" : "beacons");
  if (!in_tunnel) needs.agent_ports.insert(needs.agent_ports.end(), {5671, 7400, 7401});
  if (!in_tunnel && ingress_port != 0) needs.agent_ports.push_back(ingress_port + 3);
  std::vector<std::string> commands;
  for (const std::string_view program : split_at(facts.firewall, "\n")) {
    needs.program = program;
    std::ranges::move(config::firewall_commands(needs), std::back_inserter(commands));
  }
  return commands;
}

/// Saving all rules that are in force would save Docker's, too. A file that nft cannot read would
/// leave the host without a firewall.
std::string firewall_script(const std::vector<std::string>& commands) {
  std::string script = R"sh(
keep_nft() {
  ! grep -qxF "$1" /etc/nftables.conf || return 0
  { cat /etc/nftables.conf; printf '\n%s\n' "$1"; } >/etc/nftables.conf.dockherd
  nft -c -f /etc/nftables.conf.dockherd
  cat /etc/nftables.conf.dockherd >/etc/nftables.conf
  rm /etc/nftables.conf.dockherd
}
keep_rule() {
  [ -e "$1" ] && ! grep -qxF -- "$2" "$1" || return 0
  sed -i "/^[*]filter/,/^COMMIT/s/^COMMIT/$2\\nCOMMIT/" "$1"
}
keep_iptables() { keep_rule /etc/iptables/rules.v4 "$*"; }
keep_ip6tables() { keep_rule /etc/iptables/rules.v6 "$*"; }
)sh";
  for (const std::string& command : commands) {
    script += command + "\n";
    if (command.starts_with("nft ") || command.starts_with("iptables ") ||
        command.starts_with("ip6tables "))
      script += "keep_" + command + "\n";
  }
  return script + "mkdir -p /var/cache/dockherd\ntouch /var/cache/dockherd/firewall-opened\n";
}

/// The container's programs are the host's own. Each host's name server listens at its gateway.
std::string reach_script(const std::vector<std::string>& others) {
  return variable("others", join(others, " ")) + R"sh(
herd="docker -H unix:///run/dockherd.sock"
here="docker -H unix:///var/run/docker.sock"
check=dockherd-check-$$
trap '{ $herd network rm $check; $here rmi $check; } >/dev/null 2>&1 || true' EXIT
cd /
tar -c --no-recursion $(ls -d bin lib lib64 2>/dev/null) | $here import - $check >/dev/null
$herd network create $check >/dev/null
for host in $others; do
  gateway=$($herd network inspect -f '{{(index .IPAM.Config 0).Gateway}}' "$host/$check")
  set -- "$@" "$host=$gateway"
done
mounts=$(for folder in usr bin lib lib64; do [ -L $folder ] || [ ! -d $folder ] || echo "-v /$folder:/$folder:ro"; done)
$here run --rm --network $check $mounts $check bash -c '
  for each; do
    (until timeout 2 bash -c ": </dev/tcp/${each#*=}/53" 2>/dev/null; do
       [ $SECONDS -lt 30 ] || { echo "${each%=*}"; break; }
       sleep 0.2
     done) &
  done
  wait' check "$@"
)sh";
}

std::string purge_script() {
  return std::string(apt_function) + R"sh(
! dpkg -s dockherd >/dev/null 2>&1 || apt purge dockherd
# Agents without a database keep records in these. They must not reach the host's next herd.
here="docker -H unix:///var/run/docker.sock"
$here volume ls -q | grep -E '^dockherd-(off|card|storage-primary)-' | xargs -r $here volume rm >/dev/null || true
)sh";
}

}  // namespace dockherd::cli
