#include "cli/containers/selection.hpp"

#include <CLI/CLI.hpp>

namespace dockherd::cli {

void add_selection_options(CLI::App& app, SelectionFlags& flags) {
  app.add_option("CONTAINER", flags.references,
                 "names or ids, of any host; also HOST/NAME or CLUSTER/MEMBER")
      ->type_name("");
  add_selectors(app, flags);
}

void add_selectors(CLI::App& app, SelectionFlags& flags) {
  const std::string group = "Which containers";
  app.add_option("-l,--label", flags.labels, "select by label; if repeated, all labels must match")
      ->type_name("KEY[=VALUE]")
      ->allow_extra_args(false)
      ->group(group);
  const auto add = [&app, &group](const char* name, std::optional<std::string>& value,
                                  const char* help, const char* type) {
    app.add_option(name, value, help)->type_name(type)->group(group);
  };
  add("--template", flags.template_name, "select the containers created from this template",
      "TEMPLATE");
  add("--host", flags.host, "select the containers on this host", "HOST");
  add("--name", flags.name, "select by name, such as 'web-*'", "PATTERN");
  add("--state", flags.state, "select by state: running, exited, created or paused", "STATE");
}

Result<json> selection_of(const SelectionFlags& flags) {
  if (flags.selects() && !flags.references.empty()) {
    return Error(
        errc::bad_request,
        "either name containers, or select them with options such as --label, but not both");
  }
  if (!flags.references.empty()) return json{{"ids", flags.references}};
  if (!flags.selects()) {
    return Error(
        errc::bad_request,
        "which containers? Name them, or select them by --label, --template, --host, --name "
        "or --state");
  }
  json select = json::object();
  if (!flags.labels.empty()) select["label"] = flags.labels;
  if (flags.template_name) select["template"] = *flags.template_name;
  if (flags.host) select["hostname"] = *flags.host;
  if (flags.name) select["name"] = *flags.name;
  if (flags.state) select["state"] = *flags.state;
  return json{{"select", std::move(select)}};
}

}  // namespace dockherd::cli
