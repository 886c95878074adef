// The program for hosts: the command line with the agent.
#include "cli/entry_point.hpp"
#include "main/local_agent.hpp"

int main(int argc, char** argv) {
  static dockherd::LocalAgent agent;
  dockherd::cli::agent_port = &agent;
  return dockherd::cli::run_command_line(argc, argv);
}
