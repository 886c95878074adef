// `dockherd doctor`: whether a herd is well, and what to do where it is not.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <utility>

#include "cli/commands/commands.hpp"
#include "cli/health/diagnosis.hpp"
#include "cli/health/host_metrics.hpp"
#include "cli/health/local_host.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "cli/output/text_table.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds view_limit{5};

std::string whole_advice(const Finding& finding) {
  std::string text = finding.advice;
  for (std::size_t i = 0; i < finding.commands.size(); ++i) {
    text += (i == 0 ? " " : " && ") + finding.commands[i];
  }
  return text;
}

Colour colour_of(Verdict verdict) {
  if (verdict == Verdict::ok) return Colour::good;
  return verdict == Verdict::remark ? Colour::plain : Colour::bad;
}

/// Long texts are wrapped within their column. Each command has its own line, so that it can be
/// copied.
std::string table_of(const Findings& findings) {
  constexpr std::size_t before_text = sizeof "problem   other agents   " - 1;
  constexpr std::size_t text_width = 80 - before_text;
  std::vector<TableRow> rows;
  for (const Finding& finding : findings) {
    TableRow head{{std::string(to_string(finding.verdict)), colour_of(finding.verdict)},
                  {finding.check}};
    const auto add = [&rows, &head](std::string line) {
      head.push_back({std::move(line)});
      rows.push_back(std::exchange(head, {{""}, {""}}));
    };
    for (auto& line : wrapped(printable(finding.text), text_width)) add(std::move(line));
    if (finding.advice.empty()) continue;
    for (auto& line : wrapped(printable(finding.advice), text_width)) add(std::move(line));
    for (const std::string& command : finding.commands) add("  " + printable(command));
  }
  return align(rows, wants_colour());
}

Findings read_problems(HerdClient& herd) {
  const auto answer = herd.action(json{{"action", "list-problems"}, {"check", true}});
  const auto list =
      answer ? struct_from<model::ProblemList>(*answer, "the list of problems") : answer.error();
  if (list) return findings_of(*list);
  if (list.error().field != "action")
    return {{"problems", Verdict::problem, "the herd was not checked: " + sentence_of(list.error()),
             ""}};
  return {{"problems", Verdict::problem,
           "the herd was not checked, because the agent at " + herd.address().text() +
               " is too old to list problems",
           "Upgrade it, ask an upgraded host with --herd, or run dockherd doctor on that host."}};
}

class DoctorCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  static Finding check_answer(const std::string& address, const HerdReply& reply);
  static Findings check_addresses(const HerdTarget& target);
  Findings check_nodes(HerdClient& herd) const;
  int tell(const Findings& findings) const;

  std::string conf_ = "/etc/dockherd/conf.json";
  ListingFlags flags_;
};

void DoctorCommand::declare_own(CLI::App& app) {
  app.add_option("--conf", conf_, "conf.json of the local agent to check")
      ->type_name("FILE")
      ->capture_default_str();
  add_listing_options(app, flags_, "the checks' names");
}

Finding DoctorCommand::check_answer(const std::string& address, const HerdReply& reply) {
  if (reply.status == 503) {
    return {"agent",
            Verdict::problem,
            address + " is not ready",
            "See whether its Docker daemon runs:",
            {"systemctl status docker"}};
  }
  if (reply.status < 400) return {"agent", Verdict::ok, address + " is ready", ""};
  const std::string text = address + " answers: " + sentence_of(refusal_of(reply));
  if (reply.status != 400 || !address.starts_with("http://")) {
    return {"agent", Verdict::problem, text, "Specify a host of the herd with --herd."};
  }
  return {"agent",
          Verdict::problem,
          text,
          "Create a context with the herd's HTTPS address and your token:",
          {"dockherd context create herd --herd https://HOST:8080 --token-file FILE"}};
}

/// Checks each of the target's hosts separately.
Findings DoctorCommand::check_addresses(const HerdTarget& target) {
  Findings found;
  for (const HerdAddress& address : target.addresses) {
    HerdTarget one = target;
    one.addresses = {address};
    HerdClient node(std::move(one));
    HerdRequest request;
    request.target = "/readyz";
    request.time_limit = view_limit;
    const auto question = node.begin(std::move(request));
    while (!question->ended()) node.turn(view_limit);
    const auto reply = question->take();
    if (reply) {
      found.push_back(check_answer(address.text(), *reply));
    } else if (question->advice()) {
      std::string advice = *question->advice() + ".";
      advice.front() = static_cast<char>(std::toupper(advice.front()));
      found.push_back({"agent", Verdict::problem, question->failures(), advice});
    } else {
      found.push_back(
          {"agent",
           Verdict::problem,
           question->failures(),
           "Start it there, or specify another host with --herd. To see why it is not running:",
           {"systemctl start dockherd", "journalctl -u dockherd -n 20"}});
    }
  }
  return found;
}

Findings DoctorCommand::check_nodes(HerdClient& herd) const {
  const auto answer = herd.action(json{{"action", "list-nodes"}});
  if (!answer) {
    const int status = answer.error().docker_status;
    if (status == 0 || status == 400) return {};  // check_addresses() reports it.
    return {{"access", Verdict::problem, sentence_of(answer.error()),
             herd.target().token.empty()
                 ? "Ask an admin for a token. They create it on a host with:"
                 : "Copy the users file with your token to that host, and run there:",
             herd.target().token.empty()
                 ? std::vector<std::string>{"dockherd token add NAME --role ROLE --users "
                                            "/etc/dockherd/users.json"}
                 : std::vector<std::string>{"systemctl reload dockherd"}}};
  }
  const json& nodes = list_member(*answer, "nodes");
  HostViews views;
  const auto always = [] { return true; };
  for (const auto& [host, metrics] :
       read_host_metrics(herd, answering_hosts(nodes), view_limit, always)) {
    if (metrics) {
      views.emplace(host, read_host_view(*metrics));
    } else {
      views.emplace(host, metrics.error());
    }
  }
  Findings found = read_problems(herd);
  for (const Findings& more :
       {check_this_client(nodes, views), check_local_membership(conf_, nodes, views)}) {
    for (const Finding& finding : more) {
      if (finding.verdict != Verdict::ok)
        std::erase_if(found, [&finding](const Finding& each) {
          return each.verdict == Verdict::ok && each.check == finding.check;
        });
      found.push_back(finding);
    }
  }
  return found;
}

int DoctorCommand::tell(const Findings& findings) const {
  const bool sick = std::ranges::any_of(
      findings, [](const Finding& finding) { return finding.verdict == Verdict::problem; });
  const int code = sick ? exit_code::failed : exit_code::done;
  if (flags_.format || flags_.quiet) {
    Listing listing;
    listing.columns = {
        {"Verdict", "VERDICT"}, {"Check", "CHECK"}, {"Text", "TEXT"}, {"Advice", "ADVICE"}};
    listing.key = "Check";
    for (const Finding& finding : findings) {
      listing.rows.push_back(json{{"Verdict", to_string(finding.verdict)},
                                  {"Check", finding.check},
                                  {"Text", finding.text},
                                  {"Advice", whole_advice(finding)}});
    }
    const int shown = show(listing, flags_);
    return shown == exit_code::done ? code : shown;
  }
  print(table_of(findings));
  return code;
}

int DoctorCommand::ask(HerdClient& herd) {
  Findings all;
  for (const Findings& some :
       {check_local_installation(conf_), check_addresses(herd.target()), check_nodes(herd)}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return tell(all);
}

}  // namespace

std::unique_ptr<Command> make_doctor_command() {
  return std::make_unique<DoctorCommand>();
}

}  // namespace dockherd::cli
