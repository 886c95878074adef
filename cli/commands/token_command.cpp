// `dockherd token add|list|remove`: the tokens in a users file.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <ctime>
#include <filesystem>

#include "cli/commands/commands.hpp"
#include "cli/herd/kept_comments.hpp"
#include "cli/herd/new_token.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"
#include "trust/users_file.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view take_it_there =
    "Copy the file to every host, where it must belong to the agent's user (chown dockherd FILE), "
    "and run there: systemctl reload dockherd. What \"dockherd user\" has set for the whole herd "
    "overrules the file.";

int token_error(const std::string& text) {
  return complain(text, exit_code::failed);
}

class TokenCommand final : public Command {
 public:
  void declare(CLI::App& app) override;
  /// Prints the token itself on standard output, once, and all else on standard error.
  int run() override;

 private:
  enum class Action { add, list, remove };

  CLI::App* declare_action(CLI::App& app, const char* name, const char* help, Action action);
  int add(trust::Users users) const;
  int list(const trust::Users& users) const;
  int remove(trust::Users users) const;
  Result<void> save(const trust::Users& users) const;

  Action action_ = Action::list;
  std::string file_ = "users.json";
  std::string name_;
  std::optional<std::string> role_;
  std::optional<std::string> id_;  ///< The token to remove; nothing: all tokens of the user.
};

CLI::App* TokenCommand::declare_action(CLI::App& app, const char* name, const char* help,
                                       Action action) {
  CLI::App* command = app.add_subcommand(name, help);
  command->add_option("--users", file_, "the users file")->type_name("FILE")->capture_default_str();
  command->callback([this, action] { action_ = action; });
  return command;
}

void TokenCommand::declare(CLI::App& app) {
  app.require_subcommand(1);
  CLI::App* adds =
      declare_action(app, "add", "Creates a token for a user, and prints it.", Action::add);
  adds->add_option("NAME", name_, "the user; added when new")->required();
  adds->add_option("--role", role_, "monitor, viewer, operator or admin")->type_name("ROLE");
  declare_action(app, "list", "Lists users and the ids of their tokens.", Action::list)
      ->alias("ls");
  CLI::App* removes = declare_action(app, "remove", "Revokes a user's tokens.", Action::remove);
  removes->alias("rm");
  removes->add_option("NAME", name_, "the user")->required();
  removes->add_option("ID", id_, "the token's id (default: all tokens)");
}

int TokenCommand::add(trust::Users users) const {
  if (!trust::is_user_name(name_)) {
    return token_error("NAME must be " + std::string(trust::user_name_rule));
  }
  const auto role = trust::role_from_string(role_.value_or(""));
  if (role_ && !role) return token_error("--role must be monitor, viewer, operator or admin");
  const bool is_new = !users.contains(name_);
  if (is_new && !role) {
    return token_error(name_ + " is a new user: give --role monitor, viewer, operator or admin");
  }
  trust::User& user = users[name_];
  const trust::Role before = user.role;
  if (role) user.role = *role;
  const auto [token, stored] = new_token_for(user);
  user.tokens.push_back(stored);
  if (const auto saved = save(users); !saved) return token_error(saved.error().message);
  if (!is_new && user.role != before) {
    remark(name_ + " is " + std::string(to_string(user.role)) + " now, with all tokens, and was " +
           std::string(to_string(before)) + " before.");
  }
  remark("The token " + stored.id + " of " + name_ + " (" + std::string(to_string(user.role)) +
         ") is in " + file_ + ", as a hash. It is shown this once:");
  print(token + "\n");
  if (!output_is_written()) {
    return token_error("it could not be shown; \"dockherd token remove " + name_ + " " + stored.id +
                       "\" revokes it");
  }
  remark(take_it_there);
  return exit_code::done;
}

int TokenCommand::list(const trust::Users& users) const {
  for (const auto& [name, user] : users) {
    print(name + " " + std::string(to_string(user.role)) + "\n");
    for (const trust::StoredToken& token : user.tokens) {
      print("  " + token.id + " " + token.created + "\n");
    }
  }
  return exit_code::done;
}

int TokenCommand::remove(trust::Users users) const {
  const auto user = users.find(name_);
  if (user == users.end()) return token_error("there is no user " + name_ + " in " + file_);
  const auto removed = std::erase_if(
      user->second.tokens, [this](const auto& token) { return !id_ || token.id == *id_; });
  if (removed == 0) return token_error(name_ + " has no such token");
  if (const auto saved = save(users); !saved) return token_error(saved.error().message);
  remark("Removed " + std::to_string(removed) + " of the tokens of " + name_ + ". " +
         std::string(take_it_there));
  return exit_code::done;
}

Result<void> TokenCommand::save(const trust::Users& users) const {
  if (auto kept = keep_comments(file_); !kept) return kept;
  return trust::write_users_file(file_, users);
}

int TokenCommand::run() {
  std::error_code failure;
  const bool is_there = std::filesystem::exists(file_, failure);
  trust::Users users;
  if (is_there || action_ != Action::add) {
    auto read = trust::read_users_file(file_);
    if (!read) return token_error(read.error().message);
    users = std::move(*read);
  }
  switch (action_) {
    case Action::add:
      return add(std::move(users));
    case Action::remove:
      return remove(std::move(users));
    case Action::list:
      break;
  }
  return list(users);
}

}  // namespace

std::unique_ptr<Command> make_token_command() {
  return std::make_unique<TokenCommand>();
}

}  // namespace dockherd::cli
