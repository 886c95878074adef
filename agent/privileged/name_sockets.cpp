#include "agent/privileged/name_sockets.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/privileged/programs.hpp"

namespace dockherd::agent {

namespace {

constexpr int waiting_connections = 64;

Error bind_failure(const BindNames& wanted) {
  return {errc::declined, wanted.address.to_string() + " port " + std::to_string(names_port) +
                              ": " + std::strerror(errno)};
}

/// Port 53 itself stays free, as a container may publish it. Docker's rules for such a container
/// have the priority -100, and would get these questions, too.
Result<void> lead_questions_to(const IpAddress& address) {
  const std::string add = "add rule inet dockherd_names prerouting ip daddr @gateways ";
  const std::string to = " dport 53 redirect to :" + std::to_string(names_port) + "\n";
  auto done = run_program(
      {"nft", "-f", "-"},
      "table inet dockherd_names {\n"
      "  set gateways {\n    type ipv4_addr\n  }\n"
      "  chain prerouting {\n    type nat hook prerouting priority -110; policy accept;\n  }\n}\n"
      "flush chain inet dockherd_names prerouting\n" +
          add + "udp" + to + add + "tcp" + to + "add element inet dockherd_names gateways { " +
          address.to_string() + " }\n");
  if (!done) return done.error();
  return {};
}

}  // namespace

void NameSockets::close_all() {
  sockets_.clear();
  run_program({"nft", "-f", "-"},
              "table inet dockherd_names { }\ndelete table inet dockherd_names\n");
}

Result<int> NameSockets::bind(Links& links, const BindNames& wanted) {
  std::erase_if(sockets_,
                [&links](const auto& kept) { return !links.is_on_bridge(kept.first.first); });
  const std::pair key(wanted.address, wanted.is_tcp);
  if (const auto kept = sockets_.find(key); kept != sockets_.end()) return kept->second.get();
  if (!links.is_on_bridge(wanted.address)) {
    return Error(errc::declined, wanted.address.to_string() + " is no Docker bridge's address");
  }
  const int type = wanted.is_tcp ? SOCK_STREAM : SOCK_DGRAM;
  OwnedDescriptor made(::socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!made.is_open()) return bind_failure(wanted);
  const int yes = 1;
  setsockopt(made.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(names_port);
  address.sin_addr.s_addr = htonl(wanted.address.to_v4().to_uint());
  const void* generic = &address;
  if (::bind(made.get(), static_cast<const sockaddr*>(generic), sizeof address) != 0) {
    return bind_failure(wanted);
  }
  if (wanted.is_tcp && ::listen(made.get(), waiting_connections) != 0) return bind_failure(wanted);
  if (auto led = lead_questions_to(wanted.address); !led) return led.error();
  const int descriptor = made.get();
  sockets_.emplace(key, std::move(made));
  return descriptor;
}

}  // namespace dockherd::agent
