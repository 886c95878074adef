#include "http_api/upload.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace dockherd::http_api {

namespace {

constexpr std::size_t input_read_bytes = 128u << 10;

}  // namespace

Upload::Upload(std::shared_ptr<http::Connection> client, TaskGroup& tasks)
    : client_(std::move(client)), tasks_(tasks) {}

void Upload::pass_body(std::shared_ptr<RequestBody> body, Connections upstreams,
                       std::optional<Duration> patience) {
  state_->active = true;
  state_->patience = patience;
  // A daemon locks a container while it waits for the rest of an archive. The client may have given
  // up while the network was down.
  if (!body->complete()) client_->probe_often();
  state_->upstreams = std::move(upstreams);
  tasks_.spawn("http upload", copy_body(std::move(body), state_));
}

void Upload::pass_input(std::shared_ptr<http::Connection> upstream) {
  state_->active = true;
  state_->upstreams = {upstream};
  tasks_.spawn("http stdin", copy_input(client_, std::move(upstream), state_));
}

asio::awaitable<void> Upload::end() {
  for (const auto& upstream : state_->upstreams) upstream->close();
  while (state_->active) {
    client_->interrupt();
    co_await asio::post(tasks_.executor(), asio::use_awaitable);
  }
}

asio::awaitable<void> Upload::copy_body(std::shared_ptr<RequestBody> body,
                                        std::shared_ptr<State> state) {
  for (;;) {
    const std::string_view piece = body->arrived();
    if (!piece.empty()) {
      co_await copy_piece(piece, state);
      body->drop();
      if (state->upstreams.empty()) break;
      continue;
    }
    const bool more = co_await body->wait_for_more();
    if (more) continue;
    if (body->complete()) break;
    for (const auto& upstream : state->upstreams) upstream->close();
    break;
  }
  state->upstreams.clear();
  state->active = false;
}

asio::awaitable<void> Upload::copy_piece(std::string_view piece, std::shared_ptr<State> state) {
  Connections& upstreams = state->upstreams;
  for (std::size_t i = 0; i < upstreams.size();) {
    bool taken = false;
    if (state->patience) {
      taken = co_await upstreams[i]->write(piece, "", *state->patience);
    } else {
      taken = co_await upstreams[i]->write(piece, "");
    }
    if (taken) {
      ++i;
    } else {
      upstreams.erase(upstreams.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }
}

asio::awaitable<void> Upload::copy_input(std::shared_ptr<http::Connection> client,
                                         std::shared_ptr<http::Connection> upstream,
                                         std::shared_ptr<State> state) {
  auto& buffer = client->buffer();
  for (;;) {
    if (buffer.size() > 0) {
      const std::string_view piece(static_cast<const char*>(buffer.data().data()), buffer.size());
      const bool taken = co_await upstream->write(piece, "");
      buffer.clear();
      if (!taken) break;
    }
    const auto end = co_await client->read_some(input_read_bytes);
    if (end == http::Connection::ReadEnd::some) continue;
    upstream->shut_send();
    break;
  }
  state->upstreams.clear();
  state->active = false;
}

}  // namespace dockherd::http_api
