#include "cli/herd/docker_program.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>

#include "base/system_programs.hpp"
#include "cli/herd/local_relay.hpp"

namespace dockherd::cli {

Result<int> run_docker(const HerdClient& herd, std::vector<std::string> arguments,
                       const Feeder& feed) {
  const auto folder = create_private_folder("dockherd-relay");
  if (!folder) return folder.error();
  const std::string socket = *folder + "/docker.sock";
  for (const char* other :
       {"DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"})
    ::unsetenv(other);
  ::setenv("DOCKER_HOST", ("unix://" + socket).c_str(), 1);
  arguments.insert(arguments.begin(), "docker");
  Result<int> code = 0;
  try {
    boost::asio::io_context loop;
    boost::asio::local::stream_protocol::acceptor listener(loop, socket);
    const LocalRelay relay(herd, OwnedDescriptor(listener.release()));
    code = run_program(std::move(arguments), feed);
  } catch (const boost::system::system_error& failure) {
    code = Error(errc::internal, socket + ": " + failure.code().message());
  }
  std::error_code ignored;
  std::filesystem::remove_all(*folder, ignored);
  return code;
}

}  // namespace dockherd::cli
