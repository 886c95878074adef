#include "cli/streams/remote_command.hpp"

#include <utility>

namespace dockherd::cli {

RemoteCommand::RemoteCommand(HerdClient& herd, const std::string& container, ExecOrder order,
                             OnOutput on_output)
    : herd_(herd),
      order_(std::move(order)),
      on_output_(std::move(on_output)),
      transfer_(herd.begin(make_exec_request(container, order_))) {}

void RemoteCommand::step() {
  if (outcome_ || !transfer_->ended()) return;
  const auto reply = transfer_->take();
  transfer_.reset();
  take(reply);
  if (!transfer_ && !outcome_) transfer_ = herd_.begin(inspect_exec_request(exec_));
}

void RemoteCommand::take(const Result<HerdReply>& reply) {
  const auto now = ExecEnd::Clock::now();
  if (end_) {
    outcome_ = end_->check(reply, now);
  } else if (exec_.empty()) {
    const auto exec = id_of_exec(reply);
    if (exec) {
      start(*exec);
    } else {
      outcome_ = exec.error();
    }
  } else if (frames_.was_cut()) {
    outcome_ = cut_output();
  } else if (!reply) {
    outcome_ = reply.error();
  } else if (reply->status >= 400) {
    outcome_ = refusal_of(*reply);
  } else {
    end_.emplace(now);
  }
}

void RemoteCommand::start(const std::string& exec) {
  exec_ = exec;
  transfer_ = herd_.begin(start_exec_request(exec, order_), [this](std::string_view arrived) {
    while (const auto piece = frames_.next(arrived)) on_output_(piece->of, piece->bytes);
  });
}

}  // namespace dockherd::cli
