#include "cli/hosts/own_contexts.hpp"

#include <algorithm>

#include "cli/herd/kept_comments.hpp"
#include "cli/herd/new_token.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

Result<void> save_contexts(const Contexts& contexts) {
  if (auto kept = keep_comments(contexts_path()); !kept) return kept;
  return write_contexts(contexts_path(), contexts);
}

/// The token of an admin with the name that the user has on this machine; empty in a herd without
/// users.
Result<std::string> make_own_token(const RemoteHost& server) {
  const auto settings = server.ask_agent(json{{"action", "list-settings"}});
  if (!settings) return settings.error();
  auto users = users_in(*settings);
  if (!users) return std::string();
  const char* login = std::getenv("USER");
  std::string name = login != nullptr && trust::is_user_name(login) ? login : "admin";
  while (users->contains(name) && users->at(name).role != trust::Role::admin) name += "-admin";
  json changes = json::object();
  if (!users->contains(name)) changes["user/" + name] = {{"role", "admin"}};
  const NewToken token = new_token_for((*users)[name]);
  token.add_to(changes, name);
  if (auto done = server.ask_agent(json{{"action", "change-settings"}, {"changes", changes}});
      !done)
    return done.error();
  print("You are an admin, with the user name " + name +
        ". \"dockherd ui\" opens the web UI. Your token is in " + contexts_path().string() + ".\n");
  return token.text;
}

}  // namespace

Result<void> add_to_context(const std::string& name, const Server& server) {
  auto contexts = read_contexts(contexts_path());
  if (!contexts) return contexts.error();
  const bool is_new = !contexts->known.contains(name);
  HerdContext& context = contexts->known[name];
  const std::string address = server.remote->destination().url();
  if (std::ranges::contains(context.herd, address)) return {};
  context.herd.push_back(address);
  if (is_new) {
    auto token = make_own_token(*server.remote);
    if (!token) return token.error();
    context.token = std::move(*token);
  }
  if (contexts->current.empty()) contexts->current = name;
  return save_contexts(*contexts);
}

Result<void> remove_from_context(const std::string& name, const std::string& address) {
  auto contexts = read_contexts(contexts_path());
  if (!contexts) return contexts.error();
  if (!contexts->known.contains(name) || std::erase(contexts->known[name].herd, address) == 0)
    return {};
  if (contexts->known[name].herd.empty()) contexts->known.erase(name);
  if (!contexts->known.contains(contexts->current)) contexts->current.clear();
  return save_contexts(*contexts);
}

void follow_with_docker_context(const std::string& name, const std::string& gone) {
  const auto contexts = read_contexts(contexts_path());
  const auto known =
      ask_program({"docker", "context", "inspect", "-f", "{{.Endpoints.docker.Host}}", name});
  if (!contexts || !known) return;  // Without a docker command there is no need.
  const std::vector<std::string> addresses = ssh_addresses_of(*contexts, name);
  const auto leads_to = [&known](const std::string& address) {
    return known->out == address + packages_socket + "\n";
  };
  const bool exists = known->code == 0;
  if (exists && (gone.empty() || !leads_to(gone))) {
    if (gone.empty() && std::ranges::none_of(addresses, leads_to))
      remark("the docker command has another context \"" + name + "\", which stays as it is");
    return;
  }
  if (addresses.empty() && exists) ask_program({"docker", "context", "rm", "-f", name});
  if (addresses.empty() || (!exists && !gone.empty())) return;
  const auto made = ask_program({"docker", "context", exists ? "update" : "create", name,
                                 "--docker", "host=" + addresses.front() + packages_socket});
  if (made && made->code == 0)
    return print("\"docker --context " + name + "\" drives the herd, through " + addresses.front() +
                 ".\n");
  remark(
      "the docker command has no context for the herd, because that needs version 24 or later. Any "
      "version takes -H unix://$HOME/herd.sock after: ssh -o StreamLocalBindUnlink=yes -fNL "
      "~/herd.sock:" +
      std::string(packages_socket) + " " + addresses.front());
}

}  // namespace dockherd::cli
