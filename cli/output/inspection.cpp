#include "cli/output/inspection.hpp"

#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/row_format.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

int show_inspections(const json& objects, const std::optional<std::string>& format) {
  if (!format || format == "json") {
    print(objects.dump(format ? -1 : 4, ' ', false, json::error_handler_t::replace) + "\n");
    return exit_code::done;
  }
  for (const json& object : objects) {
    std::vector<std::string_view> fields;
    for (auto field = object.begin(); object.is_object() && field != object.end(); ++field)
      fields.push_back(field.key());
    const auto parsed = RowFormat::parse(*format, fields);
    if (!parsed) return complain(parsed.error());
    print(parsed->of(object) + "\n");
  }
  return exit_code::done;
}

}  // namespace dockherd::cli
