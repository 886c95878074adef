// `dockherd config ls|set|unset`: settings of the whole herd.
#include <CLI/CLI.hpp>

#include "cli/commands/commands.hpp"
#include "cli/commands/settings_change.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

namespace {

class ConfigCommand final : public HerdCommand {
 protected:
  void declare_own(CLI::App& app) override {
    app.add_option("ACTION", action_, "ls, set or unset")
        ->required()
        ->check(CLI::IsMember({"ls", "list", "set", "unset"}).description(""));
    app.add_option("KEY", key_, "a setting of conf.json, or strategy");
    app.add_option("VALUE", value_, "JSON, or a text");
    add_listing_options(app, flags_, "keys");
  }

  int ask(HerdClient& herd) override {
    if (action_.starts_with('l')) return list(herd);
    if (key_.empty() || value_.has_value() != (action_ == "set"))
      return complain("expected config set KEY VALUE, or config unset KEY", exit_code::usage);
    json value;
    if (value_) {
      auto parsed = parse_json(*value_);
      value = parsed ? *parsed : json(*value_);
    }
    const auto code = change_settings(herd, json{{"setting/" + key_, value}});
    if (!code && value.is_string() && code.error().message.contains("whole number"))
      return complain(code.error().message + "; times are in milliseconds, without a unit",
                      exit_code::usage);
    if (!code) return complain(code.error());
    remark("agents restart when a value has changed; containers, names and ports keep working");
    return *code;
  }

 private:
  int list(HerdClient& herd) const {
    const auto answer = herd.action(json{{"action", "list-settings"}});
    if (!answer) return complain(answer.error());
    Listing listing{{{"Key", "KEY"}, {"Value", "VALUE"}}, "Key", {}};
    for (const auto& [key, value] : member(*answer, "settings").items())
      listing.rows.push_back(
          {{"Key", key}, {"Value", value.is_string() ? value : json(dump_json(value))}});
    return show(listing, flags_);
  }

  std::string action_, key_;
  std::optional<std::string> value_;
  ListingFlags flags_;
};

}  // namespace

std::unique_ptr<Command> make_config_command() {
  return std::make_unique<ConfigCommand>();
}

}  // namespace dockherd::cli
