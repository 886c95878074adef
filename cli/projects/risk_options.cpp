#include "cli/projects/risk_options.hpp"

#include <CLI/CLI.hpp>

#include "base/text.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

void RiskOptions::declare(CLI::App& app, const std::string& example) {
  app.add_flag("--strict", is_strict, "refuse likely mistakes, such as " + example);
  app.add_flag("-y,--yes", assumes_yes, "confirm likely mistakes without being asked");
}

Result<bool> RiskOptions::confirm_risks(const std::vector<std::string>& risks) const {
  if (risks.empty()) return assumes_yes;
  if (is_strict) return Error(errc::declined, "refused in strict mode: " + join(risks, "; "));
  for (const std::string& risk : risks) remark("warning: " + risk);
  if (assumes_yes || !somebody_watches()) return assumes_yes;
  if (confirm("Continue?")) return true;
  return Error(errc::declined, "nothing was changed");
}

}  // namespace dockherd::cli
