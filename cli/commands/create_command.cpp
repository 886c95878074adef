// `dockherd create`: containers, spread over the hosts.
#include <CLI/CLI.hpp>
#include <random>
#include <set>

#include "base/hex.hpp"
#include "cli/commands/commands.hpp"
#include "cli/containers/variables.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/watched_bulk.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

constexpr const char* key_label = "dockherd.idempotency-key=";

/// 128 random bits in hexadecimal.
std::string new_key() {
  std::random_device source;
  std::string key;
  for (int i = 0; i < 32; ++i) key += hex_digits[source() % hex_digits.size()];
  return key;
}

json labels_of(const std::vector<std::string>& labels) {
  json found = json::object();
  for (const std::string& label : labels) {
    const auto equals = label.find('=');
    found[label.substr(0, equals)] = equals == std::string::npos ? "" : label.substr(equals + 1);
  }
  return found;
}

class CreateCommand final : public HerdCommand {
 public:
  void take_rest(std::vector<std::string> words) override { command_ = std::move(words); }

 protected:
  void declare_own(CLI::App& app) override;
  int ask(HerdClient& herd) override;

 private:
  void declare_run_options(CLI::App& app);
  json request() const;
  int show_plan(HerdClient& herd, json request) const;
  int tell(const json& answer, std::set<std::string>& shown) const;
  void show_unanswered(HerdClient& herd, const std::string& label,
                       const std::set<std::string>& shown) const;

  int instances_ = 1;
  std::optional<std::string> template_;
  std::optional<std::string> image_;
  std::optional<std::string> name_;
  std::vector<std::string> environment_;
  std::vector<std::string> labels_;
  std::vector<std::string> ports_;
  std::vector<std::string> volumes_;
  std::optional<std::string> memory_;
  std::optional<std::string> cpus_;
  std::optional<std::string> restart_;
  std::optional<std::string> network_;
  std::optional<std::string> host_;
  std::optional<std::string> key_;
  bool start_ = false;
  bool dry_run_ = false;
  bool quiet_ = false;
  std::vector<std::string> command_;
};

void CreateCommand::declare_own(CLI::App& app) {
  app.prefix_command();
  app.add_option("-n,--instances", instances_, "number of containers to create")
      ->type_name("NUMBER");
  app.add_option("--template", template_, "template to use; see \"dockherd templates\"")
      ->type_name("TEMPLATE");
  app.add_option("--image", image_, "image to use; overrides the template's image")
      ->type_name("IMAGE");
  app.add_option("--name", name_, "container name; {n} becomes the number, as in 'web-{n}'")
      ->type_name("NAME");
  app.add_option("-e,--env", environment_, "set an environment variable; can be repeated")
      ->type_name("KEY[=VALUE]")
      ->allow_extra_args(false);
  app.add_option("-l,--label", labels_, "set a label; can be repeated")
      ->type_name("KEY[=VALUE]")
      ->allow_extra_args(false);
  declare_run_options(app);
  app.add_flag("--start", start_, "also start the containers");
  app.add_flag("--dry-run", dry_run_, "only show where the containers would run");
  app.add_option("--key", key_, "idempotency key: repeating the command creates nothing twice")
      ->type_name("KEY");
  app.add_flag("-q,--quiet", quiet_, "only ids; no progress");
}

/// Declares the options that are also in `docker run`.
void CreateCommand::declare_run_options(CLI::App& app) {
  app.add_option("-p,--publish", ports_, "publish a port, as docker's -p does")
      ->type_name("[[IP:]PORT:]PORT[/udp]")
      ->allow_extra_args(false);
  app.add_option("-v,--volume,--volumes", volumes_, "mount a volume or a host directory")
      ->type_name("NAME:PATH[:ro]")
      ->allow_extra_args(false);
  app.add_option("-m,--memory", memory_, "memory limit per container, such as 512m or 2g")
      ->type_name("SIZE");
  app.add_option("--cpus", cpus_, "CPU limit per container, such as 1.5")->type_name("NUMBER");
  app.add_option("--restart", restart_, "no, always, unless-stopped or on-failure[:TIMES]")
      ->type_name("POLICY");
  app.add_option("--network", network_, "connect the containers to this network")
      ->type_name("NETWORK");
  app.add_option("--host", host_, "run on the matching hosts; * is a wildcard")->type_name("HOST");
}

json CreateCommand::request() const {
  json request{{"action", "create-container"}, {"instances", instances_}};
  if (template_) request["template"] = *template_;
  if (image_) request["image"] = *image_;
  if (name_) request["name"] = *name_;
  if (!environment_.empty()) request["env"] = with_own_values(environment_);
  if (!labels_.empty()) request["labels"] = labels_of(labels_);
  if (!command_.empty()) request["cmd"] = command_;
  if (!ports_.empty()) request["ports"] = ports_;
  if (!volumes_.empty()) request["volumes"] = volumes_;
  if (memory_) request["memory"] = *memory_;
  if (cpus_) request["cpus"] = *cpus_;
  if (restart_) request["restart"] = *restart_;
  if (network_) request["network"] = *network_;
  if (host_) request["host"] = *host_;
  if (start_) request["start"] = true;
  return request;
}

int CreateCommand::show_plan(HerdClient& herd, json request) const {
  request["dry_run"] = true;
  const auto answer = herd.action(request);
  if (!answer) return complain(answer.error());
  Listing listing;
  listing.columns = {{"Host", "HOST"}, {"New", "NEW"}, {"Now", "HAS NOW"}, {"Refused", "WHY NOT"}};
  listing.key = "Host";
  for (const json& share : list_member(*answer, "plan")) {
    listing.rows.push_back(json{{"Host", member(share, "dockerInstance")},
                                {"New", member(share, "count")},
                                {"Now", member(share, "containers_now")},
                                {"Refused", ""}});
  }
  for (const json& refusal : list_member(*answer, "refused")) {
    listing.rows.push_back(json{{"Host", member(refusal, "dockerInstance")},
                                {"New", 0},
                                {"Now", ""},
                                {"Refused", member(refusal, "reason")}});
  }
  const int code = show(listing, ListingFlags());
  if (const json& taken = member(*answer, "names_taken"); !taken.is_null()) {
    return complain("these names are taken: " + value_text(taken), exit_code::failed);
  }
  const json& summary = member(*answer, "summary");
  const auto placed = static_cast<int>(number_member(summary, "placed"));
  if (placed == instances_) return code;
  return complain("only " + std::to_string(placed) + " of " + std::to_string(instances_) +
                      " would find a place",
                  exit_code::failed);
}

/// Prints ids on standard output, as docker create, and on standard error what was not created, and
/// why.
int CreateCommand::tell(const json& answer, std::set<std::string>& shown) const {
  int code = exit_code::done;
  std::map<std::string, int> made;
  std::set<std::string> warned;
  for (const json& item : list_member(answer, "containers")) {
    const std::string host = text_member(item, "dockerInstance");
    const std::string id = text_member(member(member(item, "Response"), "Body"), "Id");
    if (number_member(item, "statusCode") < 400 && !id.empty()) {
      print(id + "\n");
      shown.insert(id);
      ++made[host];
      for (const json& warning :
           list_member(member(member(item, "Response"), "Body"), "Warnings")) {
        if (warned.insert(value_text(warning)).second)
          remark("warning: " + printable(value_text(warning)));
      }
    } else {
      code = complain((host.empty() ? "" : host + ": ") + text_member(item, "error"),
                      exit_code::failed);
    }
  }
  if (quiet_ || instances_ == 1) return code;
  std::string shares;
  int total = 0;
  for (const auto& [host, number] : made) {
    shares += (shares.empty() ? ": " : ", ") + host + " " + std::to_string(number);
    total += number;
  }
  remark(std::to_string(total) + " of " + std::to_string(instances_) + " created" + shares);
  return code;
}

/// Prints the ids that were not shown yet, after a create whose answer has not come, or does not
/// know what became of some containers.
void CreateCommand::show_unanswered(HerdClient& herd, const std::string& label,
                                    const std::set<std::string>& shown) const {
  const auto answer = herd.action(json{{"action", "list-containers"},
                                       {"all", true},
                                       {"shape", "flat"},
                                       {"filters", {{"label", {label}}}}});
  if (!answer) return;
  for (const json& entry : list_member(member(*answer, "Response"), "Body")) {
    const std::string id = text_member(entry, "Id");
    if (!shown.contains(id)) print(id + "\n");
  }
}

int CreateCommand::ask(HerdClient& herd) {
  if (!template_ && !image_) {
    const std::string image = command_.empty() ? "IMAGE" : command_.front();
    return complain("nothing to create: use --template TEMPLATE or --image " + image,
                    exit_code::usage);
  }
  json request = this->request();
  if (dry_run_) return show_plan(herd, std::move(request));
  BulkWatch watch;
  watch.done_word = start_ ? "started" : "created";
  watch.event = start_ ? "start" : "create";
  if (instances_ > 1 && !quiet_) {
    json question = request;
    question["dry_run"] = true;
    // Without a plan there is no progress to be shown; the create says what is wrong.
    const auto plan = herd.action(question);
    const json shares = plan ? list_member(*plan, "plan") : json::array();
    for (const json& share : shares) {
      watch.asked[text_member(share, "dockerInstance")] =
          static_cast<std::size_t>(number_member(share, "count"));
    }
  }
  const std::string key = key_.value_or(new_key());
  request["key"] = key;
  watch.label = key_label + key;
  const auto answer = run_watched(herd, request, watch);
  std::set<std::string> shown;
  const int code = answer ? tell(*answer, shown) : complain(answer.error());
  const bool unknown = answer ? number_member(member(*answer, "summary"), "unknown") > 0
                              : may_be_done(answer.error());
  if (unknown && code != exit_code::interrupted) show_unanswered(herd, watch.label, shown);
  if (unknown || (code != exit_code::done && !shown.empty())) {
    remark("to see what was created: dockherd ps -a --filter label=" + watch.label);
    remark("the same command with --key " + key + " continues, without creating duplicates");
  }
  return code;
}

}  // namespace

std::unique_ptr<Command> make_create_command() {
  return std::make_unique<CreateCommand>();
}

}  // namespace dockherd::cli
