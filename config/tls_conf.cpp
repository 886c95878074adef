#include "config/tls_conf.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

namespace dockherd::config {

namespace {

using trust::CertificateFiles;

void begin_at(const std::filesystem::path& directory, CertificateFiles& files) {
  for (auto* path : {&files.certificate, &files.key, &files.authority}) {
    if (!path->empty()) *path = directory / *path;
  }
}

std::filesystem::path directory_of(const ConfFile& conf) {
  return std::filesystem::path(conf.file).parent_path();
}

/// The file, if it is there.
std::filesystem::path existing(const std::filesystem::path& file) {
  std::error_code failure;
  return std::filesystem::exists(file, failure) ? file : std::filesystem::path();
}

}  // namespace

Result<void> resolve_tls(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config) {
  config.tls = conf.tls;
  if (config.tls) begin_at(directory_of(conf), *config.tls);
  const std::pair<const std::optional<std::string>&, std::filesystem::path CertificateFiles::*>
      given[] = {{flags.tls_cert, &CertificateFiles::certificate},
                 {flags.tls_key, &CertificateFiles::key},
                 {flags.tls_client_ca, &CertificateFiles::authority}};
  for (const auto& [flag, member] : given) {
    if (!flag) continue;
    if (!config.tls) config.tls.emplace();
    (*config.tls).*member = *flag;
  }
  config.agents_port = conf.agents_port.value_or(0);
  if (config.tls && config.key_files.empty()) {
    return Error(errc::bad_config,
                 "tls needs a key for the herd, too, which secures connections between agents: "
                 "create one with dockherd keygen, and set \"key\" in conf.json")
        .at_field("tls");
  }
  return {};
}

void resolve_docker_tls(const ConfFile& conf, const Environment& environment, AgentConfig& config) {
  if (conf.docker_tls) {
    config.docker_tls = conf.docker_tls;
    begin_at(directory_of(conf), *config.docker_tls);
    return;
  }
  if (!environment.docker_tls_verify) return;
  const std::filesystem::path directory = environment.docker_cert_path;
  config.docker_tls.emplace();
  config.docker_tls->authority = directory / "ca.pem";
  config.docker_tls->certificate = existing(directory / "cert.pem");
  config.docker_tls->key = existing(directory / "key.pem");
}

}  // namespace dockherd::config
