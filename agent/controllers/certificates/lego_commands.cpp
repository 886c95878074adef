#include "agent/controllers/certificates/lego_commands.hpp"

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_lego_error_length = 600;

std::string lego_account_folder(const config::AcmeOptions& acme) {
  std::string server(halves_of(halves_of(acme.directory, '/').second.substr(1), '/').first);
  std::ranges::replace(server, ':', '_');
  return "accounts/" + server + "/" + acme.email;
}

std::string lego_key_path(const config::AcmeOptions& acme, LegoVersion version) {
  return lego_account_folder(acme) + (version == LegoVersion::v4 ? "/keys/" : "/") + acme.email +
         ".key";
}

LegoArguments with_account(LegoArguments words, const LegoOrder& order, LegoVersion version,
                           const std::string& folder) {
  words.insert(words.end(), {"--path=" + folder, "--email=" + order.settings.email,
                             "--server=" + order.settings.directory});
  const auto id = order.variables.find("LEGO_EAB_KID"), key = order.variables.find("LEGO_EAB_HMAC");
  if (id == order.variables.end() || key == order.variables.end()) return words;
  words.emplace_back("--eab");
  if (version == LegoVersion::v4)  // Version 5 reads the variables.
    words.insert(words.end(), {"--kid=" + id->second, "--hmac=" + key->second});
  return words;
}

/// lego 4 begins each entry with a time, and lego 5 writes one JSON object per line.
std::string last_log_entry(std::string_view output) {
  constexpr std::string_view time = "2026/01/02 03:04:05 ";
  std::string entry;
  for (const std::string_view line : split_at(output, "\n")) {
    if (const json fields = json_or_null(line); fields.contains("level")) {
      entry = find_text(fields, fields.contains("error") ? "error" : "msg");
    } else if (line.size() > time.size() && line[4] == '/' && line[13] == ':') {
      entry = line.substr(time.size());
    } else {
      entry.append("\n").append(line);
    }
  }
  return entry;
}

}  // namespace

LegoVersion lego_version_in(std::string_view help) {
  // Version 5 has moved the global options to its commands.
  return help.find("--accept-tos") == help.npos ? LegoVersion::v5 : LegoVersion::v4;
}

std::map<std::string, std::string> lego_account_files(const LegoOrder& order, LegoVersion version) {
  const config::AcmeOptions& acme = order.settings;
  std::map<std::string, std::string> files{{lego_key_path(acme, version), order.account_key}};
  // Without this file, version 5 would overwrite the key. With it, it looks the account up.
  if (version == LegoVersion::v5)
    files[lego_account_folder(acme) + "/account.json"] =
        dump_json(json{{"id", acme.email}, {"email", acme.email}, {"server", acme.directory}});
  return files;
}

LegoArguments lego_order_arguments(const LegoOrder& order, LegoVersion version,
                                   const std::string& folder) {
  const config::AcmeOptions& acme = order.settings;
  LegoArguments words =
      with_account({"--accept-tos", "--domains=" + order.name, "--pem", "--cert.timeout=90"}, order,
                   version, folder);
  if (order.challenge == Challenge::http) {
    // The ingresses answer the challenge by themselves, so nobody reads these files.
    words.insert(words.end(), {"--http", "--http.webroot=" + folder});
  } else {
    words.push_back("--dns=" + acme.dns_provider);
    if (!acme.dns_resolver.empty()) words.push_back("--dns.resolvers=" + acme.dns_resolver);
    // As in version 4, it does not wait for resolvers, which may have cached the record's absence.
    if (version == LegoVersion::v5) words.emplace_back("--dns.propagation.disable-rns");
    if (!acme.checks_dns)
      words.emplace_back(version == LegoVersion::v4 ? "--dns.disable-cp"
                                                    : "--dns.propagation.disable-ans");
  }
  words.emplace(version == LegoVersion::v4 ? words.end() : words.begin(), "run");
  return words;
}

std::vector<LegoArguments> lego_registration(const LegoOrder& order, const std::string& folder) {
  const std::string key = folder + "/" + lego_key_path(order.settings, LegoVersion::v5);
  const std::string scratch = folder + "/registration";
  return {with_account({"accounts", "register", "--accept-tos"}, order, LegoVersion::v5, scratch),
          with_account({"accounts", "keyrollover", "--private-key=" + key}, order, LegoVersion::v5,
                       scratch)};
}

Error lego_error(std::string_view output) {
  const std::string entry = last_log_entry(output);
  std::vector<std::string> lines;
  for (std::string_view line : split_at(entry, "\n")) {
    line = trimmed(line);
    if (!line.starts_with("Could not obtain certificates") && !line.ends_with("had a problem:"))
      lines.emplace_back(line);
  }
  const bool has_asked =
      output.find("Obtaining bundled") != output.npos || output.find("acme: error:") != output.npos;
  return {has_asked ? errc::declined : errc::not_sent,
          lines.empty() ? "lego has failed" : shortened(join(lines, " "), max_lego_error_length)};
}

}  // namespace dockherd::agent
