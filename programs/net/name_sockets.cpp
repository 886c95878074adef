#include "programs/net/name_sockets.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fcntl.h>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <set>

namespace dockherd::net {

namespace {

constexpr int waiting_connections = 64;
constexpr const char* gateways_file = "/gateways";
constexpr const char *names_table = "inet dockherd_names",
                     *late_names_table = "ip dockherd_late_names";

Error bind_failure(const BindNames& wanted) {
  return {errc::declined, wanted.address.to_string() + " port " + std::to_string(names_port) +
                              ": " + std::strerror(errno)};
}

Error no_bridge(const IpAddress& address) {
  return {errc::declined, address.to_string() + " is no Docker bridge's address"};
}

/// Port 53 itself stays free, as a container may publish it. Docker's rules for such a container
/// have the priority -100, and would get these questions, too.
Result<void> lead_questions_to(NftTables& rules, const IpAddress& address) {
  const std::string add = "add rule inet dockherd_names prerouting ip daddr @gateways ";
  const std::string to = " dport 53 redirect to :" + std::to_string(names_port) + "\n";
  return rules.change(
      names_table,
      "table inet dockherd_names {\n"
      "  set gateways {\n    type ipv4_addr\n  }\n"
      "  chain prerouting {\n    type nat hook prerouting priority -110; policy accept;\n  }\n}\n"
      "flush chain inet dockherd_names prerouting\n" +
          add + "udp" + to + add + "tcp" + to + "add element inet dockherd_names gateways { " +
          address.to_string() + " }\n");
}

}  // namespace

void NameSockets::close_all() {
  sockets_.clear();
  rules_.replace(names_table, "");
  rules_.replace(late_names_table, "");
}

void NameSockets::restore(Links& links) {
  if (state_folder_.empty()) return;
  std::ifstream file(state_folder_ + gateways_file);
  for (std::string line; std::getline(file, line);) {
    const auto address = plain_address(line);
    // Where the bridge is there, an agent may have a socket from this program's last run.
    if (!address || !address->is_v4() || links.is_on_bridge(*address)) continue;
    for (const bool is_tcp : {false, true}) open({is_tcp, *address});
  }
}

/// A failure costs only the first look-ups after the next boot.
void NameSockets::save(Links& links) const {
  if (state_folder_.empty()) return;
  std::string text;
  for (const auto& [key, socket] : sockets_) {
    if (!key.second) text += key.first.to_string() + "\n";
  }
  const std::string path = state_folder_ + gateways_file;
  // The name server does not ask again for sockets that it has from this program's last run.
  std::ifstream before(path);
  for (std::string line; std::getline(before, line);) {
    const auto address = plain_address(line);
    if (address && !sockets_.contains({*address, false}) && links.is_on_bridge(*address))
      text += line + "\n";
  }
  const OwnedDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (::write(file.get(), text.data(), text.size()) >= 0) ::fsync(file.get());
}

Result<void> NameSockets::redirect(Links& links, const RedirectNames& wanted) {
  std::set<IpAddress> gateways;
  std::string rules;
  for (const auto& [container, server, gateway] : wanted.questions) {
    if (gateways.insert(gateway).second && !links.is_on_bridge(gateway)) return no_bridge(gateway);
    rules += "    ip saddr " + container.to_string() + " ip daddr " + server.to_string() +
             " meta l4proto { udp, tcp } th dport 53 dnat to " + gateway.to_string() + ":" +
             std::to_string(names_port) + "\n";
  }
  if (rules.empty()) return rules_.replace(late_names_table, "");
  return rules_.replace(
      late_names_table,
      "  chain prerouting {\n    type nat hook prerouting priority -110; policy accept;\n" + rules +
          "  }\n");
}

Result<int> NameSockets::bind(Links& links, const BindNames& wanted) {
  std::erase_if(sockets_,
                [&links](const auto& kept) { return !links.is_on_bridge(kept.first.first); });
  const std::pair key(wanted.address, wanted.is_tcp);
  if (const auto kept = sockets_.find(key); kept != sockets_.end()) return kept->second.get();
  if (!links.is_on_bridge(wanted.address)) return no_bridge(wanted.address);
  auto descriptor = open(wanted);
  if (!wanted.is_tcp) save(links);
  return descriptor;
}

Result<int> NameSockets::open(const BindNames& wanted) {
  const int type = wanted.is_tcp ? SOCK_STREAM : SOCK_DGRAM;
  OwnedDescriptor made(::socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!made.is_open()) return bind_failure(wanted);
  const int yes = 1;
  setsockopt(made.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  setsockopt(made.get(), IPPROTO_IP, IP_FREEBIND, &yes, sizeof yes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(names_port);
  address.sin_addr.s_addr = htonl(wanted.address.to_v4().to_uint());
  const void* generic = &address;
  if (::bind(made.get(), static_cast<const sockaddr*>(generic), sizeof address) != 0) {
    return bind_failure(wanted);
  }
  if (wanted.is_tcp && ::listen(made.get(), waiting_connections) != 0) return bind_failure(wanted);
  if (auto led = lead_questions_to(rules_, wanted.address); !led) return led.error();
  const int descriptor = made.get();
  sockets_.emplace(std::pair(wanted.address, wanted.is_tcp), std::move(made));
  return descriptor;
}

}  // namespace dockherd::net
