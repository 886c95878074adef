#include "agent/controllers/updates/update_controller.hpp"

#include "agent/actions/herd_client.hpp"
#include "agent/runtime/replace/move_preview.hpp"
#include "agent/runtime/replace/remote_move.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/json_path.hpp"
#include "engine_api/herd/owned_view.hpp"

namespace dockherd::agent {

namespace {

/// For each user. Those that have ended are kept for list-updates until their place is needed.
constexpr std::ptrdiff_t most_rolling_updates = 16;

std::string key_of(const RollingUpdate& update) {
  return "update/" + update.id;
}

}  // namespace

UpdateController::UpdateController(Herd& herd, const Daemons& daemons, ControlLoop& loop)
    : herd_(herd), daemons_(daemons), loop_(loop), controller_(loop.add("rolling updates", [this] {
        reconcile();
        return std::nullopt;
      })) {}

Result<std::string> UpdateController::add(const MoveAction& action, const trust::Principal& user) {
  const auto is_own = [&user](const Update& each) { return each->request.user->name == user.name; };
  if (std::ranges::count_if(updates_, is_own) >= most_rolling_updates) {
    const auto ended = std::ranges::find_if(updates_, [&](const Update& each) {
      return is_own(each) && loop_.is_free(key_of(*each)) && !plan_update_step(*each);
    });
    if (ended == updates_.end())
      return Error(errc::busy, std::to_string(most_rolling_updates) +
                                   " of your rolling updates are already in progress");
    updates_.erase(ended);
  }
  RollingUpdate& update = *updates_.emplace_back(std::make_shared<RollingUpdate>());
  update.id = hex_of(herd_.random()).substr(0, 12);
  update.request.operation = MoveOperation::update;
  update.request.options = action.options;
  update.request.user = user;
  for (const std::string& container : action.ids) {
    MoveStatus waiting;
    waiting.id = waiting.name = container;
    waiting.image = action.options.image.value_or("");
    update.rows.push_back(waiting.row(herd_.clock.now()));
  }
  return update.id;
}

Result<json> UpdateController::serve(const MoveAction& action, const trust::Principal& user) {
  Result<std::string> id = action.update;
  if (action.operation == MoveOperation::roll) id = add(action, user);
  if (!id) return id.error();
  json rows = json::array();
  for (const Update& update : updates_) {
    const bool is_hidden =
        user.role == trust::Role::operator_ && update->request.user->name != user.name;
    if (is_hidden || (!id->empty() && update->id != *id)) continue;
    if (action.operation == MoveOperation::cancel_updates) {
      if (!plan_update_step(*update)) continue;
      update->is_cancelled = true;
    }
    for (const json& row : update->rows) {
      rows.push_back(row);
      rows.back().update({{"update", update->id}, {"coordinator", herd_.settings.hostname}});
    }
  }
  if (!action.lists()) controller_.wake();
  return rows;
}

void UpdateController::reconcile() {
  for (const Update& update : updates_) {
    if (herd_.stopping || !loop_.is_free(key_of(*update))) continue;
    if (const auto step = plan_update_step(*update))
      loop_.begin(key_of(*update), take_step(update, *step));
  }
}

asio::awaitable<Result<void>> UpdateController::take_step(Update update, UpdateStep step) {
  json& row = update->rows[step.row];
  const std::string image = find_text(row, "image");
  if (step.kind == UpdateStep::Kind::skip) {
    row["state"] = "skipped";
  } else if (auto ended = co_await ask_its_host(update, step); ended) {
    row = *std::move(ended);
  } else {
    row["state"] = "failed";
    row["error"] = ended.error().message;
  }
  if (step.kind == UpdateStep::Kind::update && row["state"] != "updated" &&
      row["state"] != "current")
    update->failed_images.insert(image);
  controller_.wake();
  co_return Result<void>();
}

/// Returns the container's row after the step.
asio::awaitable<Result<json>> UpdateController::ask_its_host(Update update, UpdateStep step) {
  json& row = update->rows[step.row];
  MoveAction action = update->request;
  // Other errors name containers, which may be other users'.
  const Error unknown(errc::not_found, engine_api::no_such_container(find_text(row, "id")));
  const auto found = co_await daemons_.hosts().find(find_text(row, "id"));
  if (!found) co_return action.user->is_admin() ? found.error() : unknown;
  action.subject = found->id;
  action.dry_run = step.kind == UpdateStep::Kind::dry_run;
  if (action.user->name.empty()) action.user.reset();
  const HerdClient peers(herd_);
  const NodeId agent = id_of(found->node);
  const auto reply =
      co_await peers.ask(agent, encode_action(action), herd_.clock.now() + longest_preview);
  const auto answer = reply ? answer_in(reply->status, reply->body) : reply.error();
  if (!answer) co_return answer.error().docker_status == 404 ? unknown : answer.error();
  const json& moves = member_at(*answer, {"moves"});
  if (!moves.is_array() || moves.empty() || !moves.front().is_object()) co_return unknown;
  if (action.dry_run || find_text(moves.front(), "state") == "failed") co_return moves.front();
  const std::function<bool(const json&)> show = [&row](const json& latest) {
    row = latest;
    row["state"] =
        "moving";  // Also while it waits on its host: here "waiting" is before the dry run.
    return true;
  };
  show(moves.front());
  co_return co_await follow_move(herd_, agent, found->id, show);
}

}  // namespace dockherd::agent
