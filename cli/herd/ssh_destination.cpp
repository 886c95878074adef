#include "cli/herd/ssh_destination.hpp"

#include <fcntl.h>

#include "base/address.hpp"
#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "cli/herd/programs.hpp"

namespace dockherd::cli {

namespace {

/// A shell's start-up files may write before the greeting.
constexpr std::size_t longest_login_text = 64u << 10;

bool is_plain_ssh_word(std::string_view word) {
  return !word.starts_with('-') &&
         word.find_first_not_of(
             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:@") == word.npos;
}

}  // namespace

std::string SshDestination::url() const {
  return "ssh://" + (user.empty() ? "" : user + "@") +
         (host.find(':') == host.npos ? host : "[" + host + "]") +
         (port.empty() ? "" : ":" + port) + socket;
}

std::vector<std::string> SshDestination::ssh_words(const std::vector<std::string>& options) const {
  std::vector<std::string> words{"ssh", "-T", "-o", "ConnectTimeout=10"};
  words.insert(words.end(), options.begin(), options.end());
  if (!user.empty()) words.insert(words.end(), {"-l", user});
  if (!port.empty()) words.insert(words.end(), {"-p", port});
  words.insert(words.end(), {"--", host});
  return words;
}

Result<SshDestination> parse_ssh_destination(std::string_view text) {
  SshDestination destination;
  std::string_view rest = text.starts_with("ssh://") ? text.substr(6) : text;
  if (const std::size_t slash = rest.find('/'); slash != rest.npos) {
    if (slash + 1 < rest.size()) destination.socket = rest.substr(slash);
    rest = rest.substr(0, slash);
  }
  if (const std::size_t at = rest.rfind('@'); at != rest.npos) {
    destination.user = rest.substr(0, at);
    rest.remove_prefix(at + 1);
  }
  if (rest.starts_with('[')) {
    const auto [host, after] = halves_of(rest.substr(1), ']');
    destination.host = host;
    destination.port = halves_of(after, ':').second;
  } else if (rest.find(':') == rest.rfind(':')) {
    std::tie(destination.host, destination.port) = halves_of(rest, ':');
  } else {
    destination.host = rest;
  }
  if (destination.host.empty() || !is_plain_ssh_word(destination.host) ||
      !is_plain_ssh_word(destination.user) ||
      (!destination.port.empty() && !parse_port(destination.port)))
    return Error(errc::bad_request, "the host " + quote_json(text) +
                                        " is not understood, expected [USER@]HOST[:PORT]");
  return destination;
}

std::string shell_quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char letter : text)
    quoted += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
  return quoted + "'";
}

Result<OwnedDescriptor> connect_by_ssh(const SshDestination& destination) {
  std::vector<std::string> words = destination.ssh_words();
  words.push_back("dockherd dial-stdio" +
                  (destination.socket.empty() ? "" : " " + shell_quoted(destination.socket)));
  auto connection = connect_to_program(std::move(words));
  if (!connection) return connection;
  for (std::string said; !said.ends_with(dial_greeting);) {
    char letter = 0;
    if (::read(connection->get(), &letter, 1) != 1 || said.size() > longest_login_text)
      return Error(errc::not_sent, "ssh has not reached the agent");
    said += letter;
  }
  ::fcntl(connection->get(), F_SETFL, O_NONBLOCK);
  return connection;
}

}  // namespace dockherd::cli
