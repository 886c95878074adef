#include "agent/controllers/certificates/lego.hpp"

#include "agent/controllers/outside_program.hpp"
#include "base/limits.hpp"
#include "base/split.hpp"
#include "base/system_programs.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::agent {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_lego_error = 600;

/// With only the key in its place, lego asks the authority for that key's account, or registers
/// one.
bool write_account_key(const fs::path& folder, const LegoOrder& order) {
  std::string server(
      halves_of(halves_of(order.settings.directory, '/').second.substr(1), '/').first);
  std::ranges::replace(server, ':', '_');
  const fs::path keys = folder / "accounts" / server / order.settings.email / "keys";
  std::error_code ignored;
  fs::create_directories(keys, ignored);
  return trust::replace_file(keys / (order.settings.email + ".key"), order.account_key);
}

/// The ingresses answer an HTTP challenge by themselves, so nobody reads lego's files for it.
std::vector<std::string> lego_command(const std::string& program, const std::string& folder,
                                      const LegoOrder& order) {
  const config::AcmeOptions& acme = order.settings;
  std::vector<std::string> words{program,
                                 "--accept-tos",
                                 "--path=" + folder,
                                 "--email=" + acme.email,
                                 "--server=" + acme.directory,
                                 "--domains=" + order.name,
                                 "--pem",
                                 "--cert.timeout=90"};
  if (order.challenge == Challenge::http) {
    words.insert(words.end(), {"--http", "--http.webroot=" + folder});
  } else {
    words.push_back("--dns=" + acme.dns_provider);
    if (!acme.dns_resolver.empty()) words.push_back("--dns.resolvers=" + acme.dns_resolver);
    if (!acme.checks_dns) words.emplace_back("--dns.disable-cp");
  }
  const auto id = order.variables.find("LEGO_EAB_KID"), key = order.variables.find("LEGO_EAB_HMAC");
  if (id != order.variables.end() && key != order.variables.end())
    words.insert(words.end(), {"--eab", "--kid=" + id->second, "--hmac=" + key->second});
  words.emplace_back("run");
  return words;
}

}  // namespace

Error lego_error(std::string_view output) {
  // Each entry of its log begins with a time, and the last one has the error.
  constexpr std::string_view time = "2026/01/02 03:04:05 ";
  std::vector<std::string> last;
  for (std::string_view line : split_at(output, "\n")) {
    if (line.size() > time.size() && line[4] == '/' && line[13] == ':') {
      last.clear();
      line.remove_prefix(time.size());
    }
    line = trimmed(line);
    if (!line.starts_with("Could not obtain certificates") && !line.ends_with("had a problem:"))
      last.emplace_back(line);
  }
  const bool has_asked =
      output.find("acme: Obtaining") != output.npos || output.find("acme: error:") != output.npos;
  return {has_asked ? errc::declined : errc::not_sent,
          last.empty() ? "lego has failed" : shortened(join(last, " "), longest_lego_error)};
}

asio::awaitable<Result<std::string>> order_by_lego(Clock& clock, LegoOrder order) {
  const std::string program = find_program("lego");
  if (program.empty()) co_return Error(errc::not_sent, "lego is not installed");
  const auto folder = create_private_folder("dockherd-acme");
  if (!folder) co_return Error(errc::not_sent, folder.error().message);
  const RemovedFolder removed(*folder);
  if (!write_account_key(*folder, order))
    co_return Error(errc::not_sent, *folder + ": " + std::strerror(errno));
  OutsideProgram lego{lego_command(program, *folder, order), order.variables, *folder,
                      std::chrono::seconds(longest_order_seconds - 60)};
  if (!order.settings.authority.empty())
    lego.variables["LEGO_CA_CERTIFICATES"] = order.settings.authority;
  const ProgramOutcome outcome = co_await run_outside_program(clock, std::move(lego));
  if (outcome.has_timed_out) co_return Error(errc::timeout, "lego has not ended in time");
  std::string file = order.name + ".pem";
  std::ranges::replace(file, '*', '_');
  if (auto pem = read_text_file(*folder + "/certificates/" + file, limits::json_bytes))
    co_return pem;
  co_return lego_error(outcome.output);
}

}  // namespace dockherd::agent
