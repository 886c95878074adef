// `dockherd notify add|ls|test|rm`: the channels that hear of the herd's problems.
#include <CLI/CLI.hpp>

#include "base/limits.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

class NotifyCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "add, ls, test or rm")
        ->required()
        ->check(CLI::IsMember({"add", "ls", "list", "test", "rm", "remove"}).description(""));
    app.add_option("NAME", name_, "the channel's name");
    app.add_option("URL", url_, "where to send; - reads it from standard input");
    app.add_option("--type", type_,
                   "slack, discord, ntfy, mail, webhook or heartbeat; by default the URL decides")
        ->type_name("TYPE");
    app.add_option("--to", recipients_, "a recipient of mail; can be repeated")
        ->type_name("ADDRESS")
        ->allow_extra_args(false);
    app.add_option("--from", sender_, "the sender of mail; by default the first recipient")
        ->type_name("ADDRESS");
    add_listing_options(app, flags_, "names");
  }

  int ask(HerdClient& herd) override {
    const bool lists = action_.starts_with('l'), adds = action_ == "add";
    if (lists != name_.empty() || adds == url_.empty())
      return complain(
          "expected notify add NAME URL, notify ls, notify test NAME, or notify rm NAME",
          exit_code::usage);
    if (lists) return list(herd);
    if (adds) return add(herd);
    const bool tests = action_ == "test";
    const auto answer =
        herd.action(json{{"action", tests ? "test-channel" : "remove-channel"}, {"name", name_}});
    if (!answer) return report(answer.error());
    print(printable(name_) + (tests ? ": a test was sent\n" : ": removed\n"));
    return exit_code::done;
  }

 private:
  /// The fields `name` and `url` are arguments here, and no flags.
  static int report(const Error& error) {
    return complain(error.field == "action" ? "this agent is too old for notifications: upgrade it"
                                            : error.message,
                    exit_code_of(error));
  }

  int add(HerdClient& herd) const {
    const auto url =
        url_ == "-" ? read_text_file("/dev/stdin", limits::json_bytes) : Result<std::string>(url_);
    if (!url) return complain(url.error());
    json request{{"action", "add-channel"},
                 {"name", name_},
                 {"url", url->substr(0, url->find_last_not_of(" \t\r\n") + 1)}};
    if (!type_.empty()) request["type"] = type_;
    if (!recipients_.empty()) request["to"] = recipients_;
    if (!sender_.empty()) request["from"] = sender_;
    const auto added = herd.action(request);
    if (!added) return report(added.error());
    print(printable(name_ + ": added as " + text_member(*added, "type")) +
          ", and a test was sent\n");
    return exit_code::done;
  }

  int list(HerdClient& herd) const {
    const auto answer = herd.action(json{{"action", "list-channels"}});
    if (!answer) return report(answer.error());
    Listing listing{{{"Name", "NAME"},
                     {"Type", "TYPE"},
                     {"Server", "SERVER"},
                     {"To", "TO"},
                     {"Error", "ERROR"}},
                    "Name",
                    {}};
    for (const json& row : list_member(*answer, "channels"))
      listing.rows.push_back({{"Name", text_member(row, "name")},
                              {"Type", text_member(row, "type")},
                              {"Server", text_member(row, "server")},
                              {"To", join(strings_in(member(row, "to")))},
                              {"Error", text_member(row, "error")}});
    return show(listing, flags_);
  }

  std::string action_, name_, url_, type_, sender_;
  std::vector<std::string> recipients_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_notify_command() {
  return std::make_unique<NotifyCommand>();
}

}  // namespace dockherd::cli
