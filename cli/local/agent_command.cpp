#include "cli/local/agent_command.hpp"

#include <CLI/CLI.hpp>

#include "cli/health/local_host.hpp"
#include "cli/local/agent_port.hpp"

namespace dockherd::cli {

namespace {

void add_agent_tls_options(CLI::App& app, config::AgentFlags& flags) {
  app.add_option("--tls-cert", flags.tls_cert, "serve HTTPS with this certificate chain (PEM)")
      ->type_name("FILE");
  app.add_option("--tls-key", flags.tls_key, "the certificate's key (PEM)")->type_name("FILE");
  app.add_option("--tls-client-ca", flags.tls_client_ca,
                 "require a client certificate from one of these CAs (PEM)")
      ->type_name("FILE");
}

}  // namespace

void AgentCommand::declare(CLI::App& app) {
  app.set_version_flag("--version", version_text());
  app.add_option("--conf", flags_.conf, "conf.json: this agent's own settings")->type_name("FILE");
  app.add_option("--cluster", flags_.cluster, "YAML file: how agents find and reach each other")
      ->type_name("FILE");
  app.add_option("--hostname", flags_.hostname, "name of this host (default: the machine's)")
      ->type_name("NAME");
  app.add_option("--docker", flags_.docker,
                 "the Docker daemon (default: $DOCKER_HOST, else unix:///var/run/docker.sock)")
      ->type_name("unix:///PATH|tcp://HOST:PORT");
  app.add_option(
         "--http", flags_.http,
         "where the actions and the Docker Engine API are served (default:\n127.0.0.1:8080; "
         "with --insecure 0.0.0.0:8080)")
      ->type_name("ADDRESS:PORT");
  app.add_option("--templates", flags_.templates, "directory of container templates")
      ->type_name("DIRECTORY");
  app.add_option("--log-level", flags_.log_level, "trace, debug, info, warn, error or off")
      ->type_name("LEVEL");
  app.add_option("--key", flags_.keys,
                 "the herd's key file (see keygen); repeat it while you rotate keys")
      ->type_name("FILE")
      ->allow_extra_args(false);
  add_agent_tls_options(app, flags_);
  app.add_flag("--insecure", flags_.insecure,
               "listen beyond loopback without a key, on a network where everybody\nis trusted");
  app.add_flag("--check", flags_.check, "check the configuration, print a summary, and exit");
}

int AgentCommand::run() {
  return agent_port->run_agent(flags_);
}

std::unique_ptr<Command> make_agent_command() {
  return std::make_unique<AgentCommand>();
}

}  // namespace dockherd::cli
