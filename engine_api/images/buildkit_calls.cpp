#include "engine_api/images/buildkit_calls.hpp"

#include <algorithm>

#include "base/counted.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/builder_choice.hpp"
#include "engine_api/images/grpc_answers.hpp"

namespace dockherd::engine_api {

Result<HerdNode> BuildKitCalls::builder_for(const ApiRequest& request) const {
  const std::vector<HerdNode> pool = schedulable_hosts(context_);
  const auto constraints = constraints_in(request.exchange.header(constraint_header));
  if (pool.empty()) return Error(errc::declined, std::string(no_schedulable_host));
  if (constraints.empty() && streams_ > 0) {
    const auto same = std::ranges::find_if(
        pool, [this](const HerdNode& node) { return node.view.id == builder_; });
    if (same != pool.end()) return *same;
  }
  return choose_builder(pool, constraints);
}

asio::awaitable<void> BuildKitCalls::serve(ApiRequest& request) {
  auto builder = builder_for(request);
  if (!builder) co_return co_await answer_error(context_, request.exchange, builder.error());
  const bool is_latest = streams_ == 0 || builder_ == builder->view.id;
  if (is_latest) builder_ = builder->view.id;
  std::size_t elsewhere = 0;
  const Counted under_way(is_latest ? streams_ : elsewhere);
  request.exchange.set_subject("", builder->view.name);
  if (builder->self) {
    co_await serve_here(request);
  } else {
    co_await pass_to(request, *std::move(builder));
  }
}

asio::awaitable<void> BuildKitCalls::pass_to(ApiRequest& request, HerdNode node) {
  http_api::RelayOrder order(
      upstream_of(context_, node),
      passed_head(request.exchange, std::string(request.exchange.target()), true));
  add_node_header(node, request.exchange.caller().principal, order.head.headers);
  order.may_be_hijacked = true;
  const auto passed = co_await request.exchange.relay(std::move(order));
  if (passed || !request.exchange.unanswered()) co_return;
  co_await answer_error(context_, request.exchange, passed.error(), node.view.name);
}

asio::awaitable<void> BuildKitCalls::serve_here(ApiRequest& request) {
  const HerdNode self = context_.herd.self();
  http_api::RelayOrder order(
      context_.settings.daemon,
      passed_head(request.exchange, std::string(request.exchange.target()), true));
  order.may_be_hijacked = true;
  // The client is told that its build is done only when all hosts have the image: the container
  // that it runs next may be placed on any of them.
  GrpcAnswers answers;
  SeenImages seen;
  if (request.route.path == "/grpc") {
    seen = co_await images_.look();
    order.before_passing = [this, &answers,
                            &seen](std::string_view piece) -> asio::awaitable<void> {
      if (answers.feed(piece)) co_await images_.bring_to_others(seen);
    };
  }
  const auto passed = co_await request.exchange.relay(std::move(order));
  if (passed || !request.exchange.unanswered()) co_return;
  co_await answer_error(context_, request.exchange, passed.error(), self.view.name);
}

}  // namespace dockherd::engine_api
