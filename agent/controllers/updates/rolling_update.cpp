#include "agent/controllers/updates/rolling_update.hpp"

#include "base/json_path.hpp"

namespace dockherd::agent {

std::optional<UpdateStep> plan_update_step(const RollingUpdate& update) {
  using Kind = UpdateStep::Kind;
  std::optional<UpdateStep> next;
  for (std::size_t i = 0; i < update.rows.size(); ++i) {
    const json& state = member_at(update.rows[i], {"state"});
    if (state == "waiting") return UpdateStep{update.is_cancelled ? Kind::skip : Kind::dry_run, i};
    if (next || state != "planned") continue;
    const bool is_skipped =
        update.is_cancelled || update.failed_images.contains(find_text(update.rows[i], "image"));
    next = UpdateStep{is_skipped ? Kind::skip : Kind::update, i};
  }
  return next;
}

}  // namespace dockherd::agent
