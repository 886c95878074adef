// `dockherd context create|use|ls|rm|show`: named herds.
#include <CLI/CLI.hpp>
#include <filesystem>

#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/context_file.hpp"
#include "cli/herd/herd_target.hpp"
#include "cli/herd/kept_comments.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

std::string absolute(const std::optional<std::string>& path) {
  return path ? std::filesystem::absolute(*path).string() : "";
}

Result<HerdContext> context_of(const HerdFlags& flags) {
  HerdContext context;
  context.tls = {absolute(flags.tls_ca), absolute(flags.tls_cert), absolute(flags.tls_key)};
  const auto addresses = parse_herd_addresses(flags.herd.value_or(""), context.tls.any());
  if (!addresses) return addresses.error();
  for (const HerdAddress& address : *addresses) context.herd.push_back(address.text());
  if (!flags.token_file) return context;
  auto token = read_token_file(*flags.token_file);
  if (!token) return token.error();
  context.token = std::move(*token);
  return context;
}

class ContextCommand final : public Command {
 public:
  void declare(CLI::App& app) override;
  int run() override;

 private:
  using Action = int (ContextCommand::*)(Contexts&);

  CLI::App* declare_action(CLI::App& app, const char* name, const char* help, Action action);
  int create(Contexts& contexts);
  int use(Contexts& contexts);
  int list(Contexts& contexts);
  int remove(Contexts& contexts);
  int show_one(Contexts& contexts);
  bool knows(const Contexts& contexts, const std::string& name) const;
  int save(const Contexts& contexts) const;

  Action action_ = &ContextCommand::list;
  HerdFlags herd_;
  ListingFlags listing_;
  std::string name_;
  std::vector<std::string> names_;
};

CLI::App* ContextCommand::declare_action(CLI::App& app, const char* name, const char* help,
                                         Action action) {
  CLI::App* command = app.add_subcommand(name, help);
  command->callback([this, action] { action_ = action; });
  return command;
}

void ContextCommand::declare(CLI::App& app) {
  app.require_subcommand(1);
  CLI::App* creates =
      declare_action(app, "create", "Saves a herd's addresses and credentials under a name.",
                     &ContextCommand::create);
  creates->add_option("NAME", name_, "name of the context")->required();
  add_address_options(*creates, herd_);
  creates->get_option("--herd")->required()->description(
      "address of a host, or of several with commas between them");
  declare_action(app, "use", "Sets the default context.", &ContextCommand::use)
      ->add_option("CONTEXT", name_, "its name")
      ->required();
  CLI::App* lists = declare_action(app, "ls", "Lists contexts.", &ContextCommand::list);
  add_listing_options(*lists->alias("list"), listing_, "names");
  declare_action(app, "rm", "Removes contexts.", &ContextCommand::remove)
      ->add_option("CONTEXT", names_, "their names")
      ->required();
  declare_action(app, "show", "Prints a context without its token.", &ContextCommand::show_one)
      ->add_option("CONTEXT", name_, "its name (default: the current context)");
}

bool ContextCommand::knows(const Contexts& contexts, const std::string& name) const {
  if (contexts.known.contains(name)) return true;
  std::vector<std::string_view> names;
  names.reserve(contexts.known.size());
  for (const auto& [known, context] : contexts.known) names.emplace_back(known);
  complain(names.empty() ? "there are no contexts; create one with \"dockherd context create\""
                         : "there is no context \"" + name + "\", expected " + suggest(name, names),
           exit_code::failed);
  return false;
}

int ContextCommand::save(const Contexts& contexts) const {
  if (const auto kept = keep_comments(contexts_path()); !kept) return complain(kept.error());
  const auto saved = write_contexts(contexts_path(), contexts);
  return saved ? exit_code::done : complain(saved.error());
}

int ContextCommand::create(Contexts& contexts) {
  if (contexts.known.contains(name_)) {
    return complain(
        "there is a context \"" + name_ + "\"; \"dockherd context rm " + name_ + "\" forgets it",
        exit_code::failed);
  }
  auto context = context_of(herd_);
  if (!context) return complain(context.error());
  contexts.known.emplace(name_, std::move(*context));
  if (contexts.current.empty()) {
    contexts.current = name_;
    remark("\"" + name_ + "\" is in use now");
  }
  return save(contexts);
}

int ContextCommand::use(Contexts& contexts) {
  if (!knows(contexts, name_)) return exit_code::failed;
  contexts.current = name_;
  return save(contexts);
}

int ContextCommand::list(Contexts& contexts) {
  Listing listing;
  listing.columns = {{"Name", "NAME"}, {"Current", "IN USE"}, {"Herd", "HERD"}, {"Token", "TOKEN"}};
  listing.key = "Name";
  for (const auto& [name, context] : contexts.known) {
    listing.rows.push_back(json{{"Name", name},
                                {"Current", name == contexts.current ? "*" : ""},
                                {"Herd", context.herd},
                                {"Token", context.token.empty() ? "" : "yes"}});
  }
  return show(listing, listing_);
}

int ContextCommand::remove(Contexts& contexts) {
  for (const std::string& name : names_) {
    if (!knows(contexts, name)) return exit_code::failed;
    contexts.known.erase(name);
    if (contexts.current == name) contexts.current.clear();
  }
  return save(contexts);
}

int ContextCommand::show_one(Contexts& contexts) {
  if (name_.empty()) name_ = contexts.current;
  if (name_.empty()) return complain("no context is in use", exit_code::failed);
  if (!knows(contexts, name_)) return exit_code::failed;
  Contexts one;
  one.known[name_] = contexts.known[name_];
  if (!one.known[name_].token.empty()) one.known[name_].token = "(not shown)";
  print(render_contexts(one));
  return exit_code::done;
}

int ContextCommand::run() {
  auto contexts = read_contexts(contexts_path());
  if (!contexts) return complain(contexts.error());
  return (this->*action_)(*contexts);
}

}  // namespace

std::unique_ptr<Command> make_context_command() {
  return std::make_unique<ContextCommand>();
}

}  // namespace dockherd::cli
