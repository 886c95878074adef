#include "cli/containers/filters.hpp"

#include <CLI/CLI.hpp>

namespace dockherd::cli {

void add_filter_option(CLI::App& app, std::vector<std::string>& filters,
                       const std::string& examples) {
  app.add_option("-f,--filter", filters, "filter as docker does: " + examples)
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false);
}

Result<json> filters_of(const std::vector<std::string>& filters) {
  json found = json::object();
  for (const std::string& filter : filters) {
    const auto equals = filter.find('=');
    if (equals == std::string::npos || equals == 0) {
      return Error(errc::bad_request, "--filter must be KEY=VALUE, got \"" + filter + "\"");
    }
    found[filter.substr(0, equals)].push_back(filter.substr(equals + 1));
  }
  return found;
}

}  // namespace dockherd::cli
