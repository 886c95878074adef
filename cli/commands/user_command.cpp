// `dockherd user add|set|token|rm|transfer|ls`: users and tokens of the whole herd.
#include <CLI/CLI.hpp>

#include "base/durations.hpp"
#include "base/json_path.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/settings_change.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/new_token.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"
#include "cli/output/terminal.hpp"
#include "trust/token.hpp"

namespace dockherd::cli {

namespace {

class UserCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_,
                   "add, set, token (create another), rm, transfer (objects to the admins) or ls")
        ->required()
        ->check(
            CLI::IsMember({"add", "set", "token", "rm", "transfer", "ls", "list"}).description(""));
    app.add_option("NAME", name_, "the user");
    app.add_option("TOKEN", token_id_, "for rm: only the token with this id");
    app.add_option("--role", role_, "monitor, viewer, operator or admin")->type_name("ROLE");
    app.add_option("--quota", quota_, R"(as in the users file: {"containers": 10})")
        ->type_name("JSON");
    app.add_option("--allow", allow_, R"(as in the users file: {"gpus": true})")->type_name("JSON");
    app.add_option("--project", project_, "the new token only deploys this project, as for CI")
        ->type_name("NAME");
    app.add_option("--expires", lifetime_, "the new token expires after this time, such as 90d")
        ->type_name("TIME");
    app.add_option("--rename", new_name_,
                   "for set: a new name that gets the tokens, but no objects")
        ->type_name("NAME");
    app.add_flag("--keep-objects", keeps_objects_,
                 "a former admin keeps their objects as an operator");
    add_listing_options(app, flags_, "names");
  }

  int ask(HerdClient& herd) override {
    const auto settings = herd.action(json{{"action", "list-settings"}});
    const auto users = settings ? users_in(*settings) : settings.error();
    if (!users) return complain(users.error());
    if (action_.starts_with('l'))
      return list(settings->at("users"), member(*settings, "token_limits"));
    if (const std::string fault = fault_with(*users); !fault.empty())
      return complain(fault, exit_code::usage);
    const trust::User user = users->contains(name_) ? users->at(name_) : trust::User();
    auto changes =
        action_ == "rm" ? removal_of(user) : rights_after(member(settings->at("users"), name_));
    if (!changes) return complain(changes.error());
    if (action_ == "transfer" || keeps_objects_) (*changes)["transfer/" + name_] = !keeps_objects_;
    if (new_name_) add_renaming(user, *changes);
    const bool makes_token = action_ == "add" || action_ == "token";
    NewToken token = new_token_for(user);
    token.stored.project = project_.value_or("");
    if (lifetime_)
      token.stored.expires =
          trust::token_time(std::chrono::system_clock::now() + *duration_of(*lifetime_));
    if (makes_token) token.add_to(*changes, name_);
    const auto code = change_settings(herd, *changes);
    if (!code) return complain(code.error());
    if (!makes_token) return *code;
    if (!project_ && has_only_project_tokens(user, member_at(*settings, {"token_limits", name_})))
      remark("warning: this token has all rights of an admin, while the other tokens of " + name_ +
             " only deploy a project. To limit a token, add --project NAME");
    remark("The token " + token.stored.id + " of " + name_ + " is shown this once:");
    print(token.text + "\n");
    return *code;
  }

 private:
  static bool has_only_project_tokens(const trust::User& user, const json& limits) {
    const auto has_project = [&limits](const trust::StoredToken& token) {
      return member_at(limits, {token.id}).contains("project");
    };
    return user.role == trust::Role::admin && !user.tokens.empty() &&
           std::ranges::all_of(user.tokens, has_project);
  }

  std::string fault_with(const trust::Users& users) const {
    const bool gives_rights = role_ || quota_ || allow_;
    if (!trust::is_user_name(name_)) return "NAME must be " + std::string(trust::user_name_rule);
    if (action_ == "add" && users.contains(name_))
      return "there is a user " + name_ + "; \"dockherd user token " + name_ +
             "\" creates a further token";
    if (new_name_ && (action_ != "set" || keeps_objects_))
      return "--rename needs set, and cannot be used with --keep-objects";
    if (new_name_ && users.contains(*new_name_)) return "there is a user " + *new_name_;
    if (keeps_objects_ && role_ != "operator") return "--keep-objects needs --role operator";
    if (action_ != "add" && action_ != "transfer" && !users.contains(name_))
      return "there is no user " + name_;
    if (action_ == "add" && !role_) return "give --role monitor, viewer, operator or admin";
    if ((project_ || lifetime_) && action_ != "add" && action_ != "token")
      return "--project and --expires need add or token";
    if (lifetime_ && !duration_of(*lifetime_))
      return "--expires must be a time, such as 12h or 90d";
    if (project_ && project_->empty()) return "--project must be the name of a project";
    if (project_ && (role_ ? *role_ != "admin" : users.at(name_).role != trust::Role::admin))
      return "--project needs a user who is an admin";
    if (action_ == "set" && !gives_rights) return "give --role, --quota or --allow";
    if (action_ == "rm" && gives_rights) return "rm does not accept --role, --quota or --allow";
    return token_id_ && action_ != "rm" ? "only rm takes the id of a token" : "";
  }

  Result<json> rights_after(json user) const {
    if (!role_ && !quota_ && !allow_) return json::object();
    if (user.is_object()) user.erase("tokens");
    if (role_) user["role"] = *role_;
    for (const auto& [key, text] : {std::pair("quota", quota_), std::pair("allow", allow_)}) {
      if (!text) continue;
      const auto value = parse_json(*text);
      if (!value)
        return Error(errc::bad_request,
                     std::string("--") + key + " must be JSON: " + value.error().message);
      user[key] = *value;
    }
    return json{{"user/" + name_, user}};
  }

  void add_renaming(const trust::User& user, json& changes) const {
    changes["user/" + *new_name_] = std::exchange(changes["user/" + name_], json());
    for (const trust::StoredToken& token : user.tokens) {
      json& entry = changes["token/" + *new_name_ + "/" + token.sha256] = {{"id", token.id}};
      if (!token.created.empty()) entry["created"] = token.created;
    }
  }

  Result<json> removal_of(const trust::User& user) const {
    if (!token_id_) return json{{"user/" + name_, nullptr}};
    json changes;
    for (const trust::StoredToken& token : user.tokens) {
      if (token.id == *token_id_) changes["token/" + name_ + "/" + token.sha256] = nullptr;
    }
    if (changes.is_null()) return Error(errc::bad_request, name_ + " has no token " + *token_id_);
    return changes;
  }

  /// "t2 (shop, until 2027-03-31T09:00:00Z)".
  static std::string token_text(const std::string& id, const json& limits) {
    std::vector<std::string> parts;
    if (limits.contains("project")) parts.push_back(text_member(limits, "project"));
    if (limits.contains("expires")) parts.push_back("until " + text_member(limits, "expires"));
    return parts.empty() ? id : id + " (" + join(parts) + ")";
  }

  int list(const json& users, const json& limits) const {
    Listing listing{{{"Name", "NAME"},
                     {"Role", "ROLE"},
                     {"Tokens", "TOKENS"},
                     {"Quota", "QUOTA"},
                     {"Allow", "ALLOW"}},
                    "Name",
                    {}};
    for (const auto& [name, user] : users.items()) {
      json row{{"Name", name}, {"Role", member(user, "role")}, {"Tokens", json::array()}};
      for (const json& token : list_member(user, "tokens")) {
        const std::string id = text_member(token, "id");
        row["Tokens"].push_back(token_text(id, member_at(limits, {name, id})));
      }
      row["Quota"] = user.contains("quota") ? dump_json(user["quota"]) : "";
      row["Allow"] = user.contains("allow") ? dump_json(user["allow"]) : "";
      listing.rows.push_back(std::move(row));
    }
    return show(listing, flags_);
  }

  std::string action_, name_;
  std::optional<std::string> token_id_, role_, quota_, allow_, new_name_, project_, lifetime_;
  bool keeps_objects_ = false;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_user_command() {
  return std::make_unique<UserCommand>();
}

}  // namespace dockherd::cli
