// `dockherd certificate ls|renew|credentials`: the certificates of HTTP routes.
#include <CLI/CLI.hpp>

#include "base/limits.hpp"
#include "base/text_file.hpp"
#include "cli/commands/certificate_rows.hpp"
#include "cli/commands/commands.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "compose/variables.hpp"

namespace dockherd::cli {

namespace {

class CertificateCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "ls, renew or credentials")
        ->required()
        ->check(CLI::IsMember({"ls", "list", "renew", "credentials"}).description(""));
    app.add_option("NAME", name_,
                   "a host name for renew; a file of KEY=VALUE lines for credentials");
    add_listing_options(app, flags_, "names");
  }

  int ask(HerdClient& herd) override {
    if (action_.starts_with('l') != name_.empty())
      return complain(
          "expected certificate ls, certificate renew NAME, or certificate credentials FILE",
          exit_code::usage);
    if (action_ == "credentials") return set_credentials(herd);
    if (action_ != "renew") return list(herd);
    const auto answer = herd.action(json{{"action", "renew-certificate"}, {"name", name_}});
    if (!answer) return complain(answer.error());
    print(text_member(*answer, "name") + " is being ordered; see: dockherd certificate ls\n");
    return exit_code::done;
  }

 private:
  int list(HerdClient& herd) const {
    const auto answer = herd.action(json{{"action", "list-routes"}});
    if (!answer) return complain(answer.error());
    Listing listing{{{"Name", "NAME"},
                     {"Source", "SOURCE"},
                     {"Status", "STATUS"},
                     {"Expires", "EXPIRES", false},
                     {"Detail", "DETAIL"}},
                    "Name",
                    {}};
    for (const auto& [name, each] : certificates_in(*answer))
      listing.rows.push_back(
          {{"Name", name},
           {"Source", text_member(each, "source")},
           {"Status", certificate_text(each)},
           {"Expires", amount_at(each, {"expires"})},
           {"Detail", text_member(each, "error") + text_member(each, "reason")}});
    return show(listing, flags_);
  }

  int set_credentials(HerdClient& herd) const {
    const auto text = read_text_file(name_ == "-" ? "/dev/stdin" : name_, limits::json_bytes);
    if (!text) return complain(text.error());
    compose::Variables variables;
    std::set<std::string> unset;
    if (const auto read = compose::read_env_file(*text, {}, variables, unset); !read)
      return complain(name_ + ": " + read.error().message, exit_code::usage);
    if (!unset.empty())
      return complain(name_ + ": a value with a $ needs single quotes around it", exit_code::usage);
    const auto answer =
        herd.action(json{{"action", "set-acme-credentials"}, {"variables", variables}});
    if (!answer) return complain(answer.error());
    for (const auto& [name, value] : variables) print(name + ": stored\n");
    return exit_code::done;
  }

  std::string action_, name_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_certificate_command() {
  return std::make_unique<CertificateCommand>();
}

}  // namespace dockherd::cli
