#include "cli/command_line.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

#include "base/json_reader.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_target.hpp"
#include "cli/output/text_table.hpp"
#include "cli/parser_messages.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view program = "dockherd";
constexpr const char* how_to_list_hosts = "to list the hosts, run \"dockherd nodes\"";

/// Help as CLI11 writes it, with two changes: "[COMMAND...]" ends the usage line of commands that
/// take a command for a container, and there is never more than one empty line at a time.
class HelpFormatter : public CLI::Formatter {
 public:
  HelpFormatter() { column_width(32); }

  std::string make_usage(const CLI::App* app, std::string name) const override {
    std::string text = CLI::Formatter::make_usage(app, std::move(name));
    if (!app->get_prefix_command()) return text;
    return text.insert(text.find_last_not_of('\n') + 1, " [COMMAND...]");
  }

  /// Empty for arguments: the usage line says which are required, and which may be repeated.
  std::string make_option_opts(const CLI::Option* option) const override {
    return option->get_positional() ? "" : CLI::Formatter::make_option_opts(option);
  }

  /// Leaves out a command's aliases: they are for users who type them anyway.
  std::string make_subcommand(const CLI::App* command) const override {
    std::stringstream text;
    CLI::detail::format_help(text, command->get_name(), command->get_description(),
                             get_column_width());
    return text.str();
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    std::string text = CLI::Formatter::make_help(app, std::move(name), mode);
    for (auto at = text.find("\n\n\n"); at != text.npos; at = text.find("\n\n\n", at)) {
      text.erase(at, 1);
    }
    return text;
  }
};

PrintAndExit usage_error(const std::string& what, const std::string& command) {
  const std::string where = command.empty() ? "" : command + " ";
  return {"dockherd: " + what + "\nRun \"dockherd " + where + "--help\" for usage.\n",
          exit_code::usage};
}

std::vector<std::string> option_names(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

PrintAndExit unknown_option(const std::string& argument, const CLI::App& app,
                            const std::string& command) {
  const auto names = option_names(app);
  const std::string option = argument.substr(0, argument.find('='));
  return usage_error(
      "unknown option " + option + ", expected " + suggest(option, {names.begin(), names.end()}),
      command);
}

/// DockerMod's users type "-conf FILE" and "-conf=FILE". CLI11 would read that as several options
/// of one letter each.
std::string with_two_dashes(const std::string& argument, const CLI::App& app) {
  if (argument.size() < 3 || argument[0] != '-' || argument[1] == '-') return argument;
  const std::string option = "-" + argument.substr(0, argument.find('='));
  const auto names = option_names(app);
  return !std::ranges::contains(names, option) ? argument : "-" + argument;
}

/// DockerMod's users type "-cluster -conf conf.json". Every agent is in a herd, so that flag is
/// dropped; our own option --cluster takes a file.
void drop_flag_of_vertx(std::vector<std::string>& arguments) {
  for (std::size_t i = 0; i + 1 < arguments.size(); ++i) {
    if (arguments[i] != "-cluster" || !arguments[i + 1].starts_with('-')) continue;
    arguments.erase(arguments.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

/// CLI11 expects the arguments in reverse order.
void parse(CLI::App& app, std::vector<std::string> arguments) {
  std::reverse(arguments.begin(), arguments.end());
  app.parse(std::move(arguments));
}

/// The arguments that were not consumed, without any "--" before them: end_options() adds one, and
/// the user may have typed one.
std::vector<std::string> left_by(const CLI::App& app) {
  std::vector<std::string> left = app.remaining();
  while (!left.empty() && left.front() == "--") left.erase(left.begin());
  return left;
}

/// Whether `word` is an option whose value is the next word: "--user", "-u", "-itu".
bool wants_next(const CLI::App& app, const std::string& word) {
  const auto takes_value = [&app](const std::string& name) {
    const CLI::Option* option = app.get_option_no_throw(name);
    return option != nullptr && option->get_items_expected_max() > 0;
  };
  if (word.starts_with("--")) return takes_value(word);
  for (std::size_t at = 1; at < word.size(); ++at) {
    if (takes_value({'-', word[at]})) return at + 1 == word.size();
  }
  return false;
}

/// Puts "--" before the first word that is no option: the words from there on may be a command for
/// a container, with options of its own.
void end_options(const CLI::App& app, std::vector<std::string>& arguments) {
  auto word = arguments.begin();
  while (word != arguments.end() && word->starts_with('-') && *word != "--") {
    const bool is_pair = wants_next(app, *word) && word + 1 != arguments.end();
    word += is_pair ? 2 : 1;
  }
  if (word != arguments.end() && *word != "--") arguments.insert(word, "--");
}

/// The commands by their groups.
std::string command_list() {
  std::string text;
  std::string_view group;
  std::vector<TableRow> rows;
  const auto end_group = [&text, &rows, &group] {
    if (!rows.empty()) text.append(group).append(":\n").append(align(rows, false)).append("\n");
    rows.clear();
  };
  for (const CommandEntry& entry : command_table()) {
    if (entry.group.empty()) continue;
    if (entry.group != group) end_group();
    group = entry.group;
    rows.push_back({{"  " + std::string(entry.name)}, {std::string(entry.summary)}});
  }
  end_group();
  return text;
}

/// A command of docker that this program does not have. The docker command itself can run it on the
/// herd.
struct DockerCommand {
  std::string_view name;
  std::string_view ours;  ///< The most similar command of dockherd, if any.
};

constexpr DockerCommand docker_commands[] = {
    {"attach", "logs -f"}, {"build", ""},       {"commit", ""}, {"compose", ""},
    {"container", ""},     {"cp", ""},          {"diff", ""},   {"export", ""},
    {"history", ""},       {"image", "images"}, {"import", ""}, {"info", "nodes"},
    {"inspect", ""},       {"load", ""},        {"port", "ps"}, {"pull", ""},
    {"push", ""},          {"rename", ""},      {"rmi", ""},    {"save", ""},
    {"stats", "top"},      {"system", ""},      {"tag", ""},
};

PrintAndExit unknown_command(const std::string& name) {
  const auto* const dockers = std::ranges::find_if(
      docker_commands, [&name](const DockerCommand& command) { return command.name == name; });
  if (dockers != std::end(docker_commands)) {
    const std::string ours =
        dockers->ours.empty() ? "" : "; or dockherd " + std::string(dockers->ours);
    return {"dockherd: " + name + " is a docker command: DOCKER_HOST=tcp://NODE:8080 docker " +
                name + " …" + ours + "\n",
            exit_code::usage};
  }
  if (name == "hosts") return usage_error(how_to_list_hosts, "");
  std::vector<std::string_view> names;
  for (const CommandEntry& known : command_table()) names.push_back(known.name);
  return usage_error("unknown command \"" + name + "\", expected " + suggest(name, names), "");
}

/// The general help: all commands, then the general options.
std::string overview(const CLI::App& app) {
  std::string text = app.help();
  text.insert(text.find("Options:"), command_list());
  return text + "\"dockherd COMMAND --help\" shows options and examples.\n";
}

/// Makes "--signal=9" of the "-9" in "kill -9 web", which people know from processes.
void name_signal(std::vector<std::string>& arguments) {
  for (std::string& argument : arguments) {
    if (argument == "--") return;
    const bool is_signal = argument.size() > 1 && argument.front() == '-' &&
                           argument.find_first_not_of("0123456789", 1) == argument.npos;
    if (is_signal) argument = "--signal=" + argument.substr(1);
  }
}

/// The error for a missing subcommand (`dockherd token`) or an unknown one (`dockherd token frob`).
PrintAndExit no_subcommand(const CLI::App& app, const std::string& name) {
  std::vector<std::string> names;
  for (const CLI::App* known : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(known->get_name());
  }
  const auto left = left_by(app);
  const std::string word = left.empty() ? "" : left.front();
  if (name == "host" && (word == "ls" || word == "list"))
    return usage_error(how_to_list_hosts, name);
  return usage_error(word.empty() ? name + " needs a subcommand, expected one of " + join(names)
                                  : "unknown command \"" + name + " " + word + "\", expected " +
                                        suggest(word, {names.begin(), names.end()}),
                     name);
}

CommandLine parse_command(const CommandEntry& entry, std::vector<std::string> arguments) {
  const std::string name(entry.name);
  auto command = entry.make();
  if (command->ignores_arguments()) return command;
  CLI::App app;
  declare(entry, *command, app);
  if (name == "agent") {
    drop_flag_of_vertx(arguments);
    for (std::string& argument : arguments) argument = with_two_dashes(argument, app);
  }
  if (name == "kill") name_signal(arguments);
  const auto dashes = std::find(arguments.begin(), arguments.end(), "--");
  if (command->has_rest_after_dashes() && dashes != arguments.end()) {
    command->take_rest({dashes + 1, arguments.end()});
    arguments.erase(dashes, arguments.end());
  }
  if (app.get_prefix_command()) end_options(app, arguments);
  try {
    parse(app, std::move(arguments));
  } catch (const CLI::CallForHelp&) {
    return PrintAndExit{app.help(), exit_code::done};
  } catch (const CLI::CallForVersion&) {
    return PrintAndExit{version_text(), exit_code::done};
  } catch (const CLI::ParseError& error) {
    if (app.get_require_subcommand_min() == 0 || !app.get_subcommands().empty()) {
      const auto parsed = app.get_subcommands();
      return usage_error(in_words(error.what()),
                         parsed.empty() ? name : name + " " + parsed.front()->get_name());
    }
    return no_subcommand(app, name);
  }
  for (const CLI::App* parsed : app.get_subcommands()) {
    if (const auto left = left_by(*parsed); !left.empty()) {
      const std::string words = name + " " + parsed->get_name();
      if (left.front().starts_with('-')) return unknown_option(left.front(), *parsed, words);
      const bool runs = parsed->get_option_no_throw("--image") != nullptr;
      return usage_error(
          "unexpected argument \"" + left.front() + (runs ? "\": put the command after --" : "\""),
          words);
    }
  }
  auto left = app.remaining();
  if (!left.empty() && left.front() != "--" && left.front().starts_with('-')) {
    return unknown_option(left.front(), app, name);
  }
  left = left_by(app);
  if (app.get_prefix_command()) {
    command->take_rest(std::move(left));
  } else if (!left.empty()) {
    return usage_error("unexpected argument \"" + left.front() + "\"", name);
  }
  return command;
}

CommandLine parse_all(std::vector<std::string> arguments) {
  CLI::App app("Drives many Docker hosts as one herd.", std::string(program));
  app.formatter(std::make_shared<HelpFormatter>());
  app.set_version_flag("-v,--version", version_text());
  HerdFlags ignored;  // They are read again with the command's own.
  add_herd_options(app, ignored);
  app.prefix_command();
  if (!arguments.empty()) arguments.front() = with_two_dashes(arguments.front(), app);
  try {
    parse(app, arguments);
  } catch (const CLI::CallForHelp&) {
    return PrintAndExit{overview(app), exit_code::done};
  } catch (const CLI::CallForVersion&) {
    return PrintAndExit{version_text(), exit_code::done};
  } catch (const CLI::ParseError& error) {
    return usage_error(in_words(error.what()), "");
  }
  const std::vector<std::string> rest = app.remaining();
  if (rest.empty()) return PrintAndExit{overview(app), exit_code::done};
  if (rest.front().starts_with('-')) return unknown_option(rest.front(), app, "");
  if (rest.front() == "__complete") {  // What the scripts of `dockherd completion` call.
    auto command = make_complete_command();
    command->take_rest({rest.begin() + 1, rest.end()});
    return command;
  }
  if (rest.front() == "help") {
    arguments.assign(rest.begin() + 1, rest.end());
    arguments.emplace_back("--help");
    return parse_all(std::move(arguments));
  }
  const CommandEntry* entry = find_command(rest.front());
  if (entry == nullptr) return unknown_command(rest.front());
  arguments.erase(arguments.end() - static_cast<std::ptrdiff_t>(rest.size()));
  return parse_command(*entry, std::move(arguments));
}

}  // namespace

void declare(const CommandEntry& entry, Command& command, CLI::App& app) {
  app.name(std::string(program) + " " + std::string(entry.name));
  app.description(std::string(entry.summary));
  app.formatter(std::make_shared<HelpFormatter>());
  app.allow_extras();
  command.declare(app);
  std::string examples = "Examples:\n  ";
  for (const char c : entry.examples.substr(0, entry.examples.size() - 1)) {
    examples += c;
    if (c == '\n') examples += "  ";
  }
  app.footer(examples);
}

CommandLine parse_command_line(std::vector<std::string> arguments) {
  try {
    return parse_all(std::move(arguments));
  } catch (const std::exception& error) {
    return usage_error(error.what(), "");
  }
}

}  // namespace dockherd::cli
