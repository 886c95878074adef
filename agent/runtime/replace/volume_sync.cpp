#include "agent/runtime/replace/volume_sync.hpp"

#include "base/json_path.hpp"
#include "base/run_both.hpp"
#include "base/split.hpp"

extern "C" const char dockherd_volume_sync_begin[], dockherd_volume_sync_end[];

namespace dockherd::agent {

namespace {

/// A sender says nothing while it reads blocks that have not changed.
constexpr std::chrono::hours longest_sync_silence{1};

}  // namespace

std::string_view volume_sync_program() {
  return {dockherd_volume_sync_begin, dockherd_volume_sync_end};
}

asio::awaitable<Result<void>> import_volume_sync(const HostDaemon& host, const MoveRecord& record) {
  return host.import_program(record.volume_sync_image(), "carrier", volume_sync_program());
}

asio::awaitable<Result<void>> remove_volume_sync(const HostDaemon& host, const MoveRecord& record) {
  if (record.volumes.empty()) co_return Result<void>();
  auto done = co_await host.discard(record.volume_sync_name(host.node().self));
  if (done) co_await host.remove("/images/" + record.volume_sync_image());
  co_return done;
}

asio::awaitable<Result<void>> sync_files(const HostDaemon& host, const MoveRecord& record) {
  const std::string name = record.volume_sync_name(host.node().self);
  auto done = co_await host.discard(name);  // Of an earlier try.
  if (done) done = co_await import_volume_sync(host, record);
  if (done) {
    VolumeSync volume_sync(host);
    const json host_config = json::object();
    done = co_await volume_sync.start(record, "sync", std::vector<std::string>(), host_config);
    if (done) {
      if (const auto synced = co_await volume_sync.answer(); !synced) done = synced.error();
    }
  }
  const auto removed = co_await host.discard(name);
  co_await host.remove("/images/" + record.volume_sync_image());
  if (done) done = removed;
  co_return done;
}

asio::awaitable<Result<void>> VolumeSync::start(const MoveRecord& record, std::string job,
                                                std::vector<std::string> volumes,
                                                const json& host_config) {
  json mounts = json::array();
  for (const std::string& volume : volumes) {
    mounts.push_back({{"Type", "volume"},
                      {"Source", volume},
                      {"Target", "/volumes/" + volume},
                      {"ReadOnly", job != "receive"},
                      {"VolumeOptions", {{"NoCopy", true}}}});
  }
  const std::string name = record.volume_sync_name(host_.node().self);
  json body{{"Image", record.volume_sync_image()},
            {"Entrypoint", json::array({"/carrier", job, "/volumes", seconds_until_settled})},
            {"OpenStdin", true},
            {"StdinOnce", true},
            {"StopSignal", "KILL"},
            {"Labels", {{move_label, record.token}}}};
  body["HostConfig"] = {{"NetworkMode", "none"},
                        {"Mounts", std::move(mounts)},
                        {"UsernsMode", find_text(host_config, "UsernsMode")},
                        {"LogConfig", {{"Type", "none"}}},
                        {"SecurityOpt", json::array({"label=disable"})}};
  // For the attributes trusted.*, as Docker in Docker writes them.
  if (member_at(host_config, {"Privileged"}) == true)
    body["HostConfig"]["CapAdd"] = json::array({"SYS_ADMIN"});
  auto done = co_await host_.create_helper(name, std::move(body));
  if (done) done = co_await attach_and_start(name);
  co_return done;
}

asio::awaitable<Result<void>> VolumeSync::attach_and_start(std::string container) {
  auto streams = co_await attach_to(host_.api(), host_.node(), container);
  if (!streams) co_return streams.error();
  streams_ = *std::move(streams);
  expect_answer(true);
  co_return co_await host_.tell(container, "start");
}

Error VolumeSync::broken() const {
  return of_host(host_.name(), Error(errc::daemon_lost, "copying its volumes was interrupted"));
}

void VolumeSync::expect_answer(bool expects) {
  if (expects) return streams_->connection()->arm(longest_sync_silence);
  streams_->connection()->disarm();
}

asio::awaitable<Result<void>> VolumeSync::write(std::string_view bytes) {
  const bool is_taken = co_await streams_->connection()->write("", bytes, engine_api::longest_walk);
  if (!is_taken) co_return broken();
  co_return Result<void>();
}

asio::awaitable<Result<void>> VolumeSync::read_some() {
  auto& buffer = streams_->connection()->buffer();
  if (buffer.size() == 0) co_await streams_->connection()->read_some(limits::stream_piece_bytes);
  if (buffer.size() == 0) co_return broken();
  std::string_view arrived(static_cast<const char*>(buffer.data().data()), buffer.size());
  while (const auto piece = frames_.next(arrived))
    (piece->of == docker_client::Output::output ? output_ : said_) += piece->bytes;
  buffer.clear();
  if (frames_.broken() || said_.size() > limits::refusal_bytes) co_return broken();
  if (!said_.ends_with('\n')) co_return Result<void>();
  said_.pop_back();
  const auto [verdict, rest] = halves_of(said_, ' ');
  if (verdict == "ok") number_ = number_of<std::uint64_t>(halves_of(rest, ' ').first);
  words_ = halves_of(rest, ' ').second;
  if (!number_) co_return of_host(host_.name(), Error(errc::declined, said_));
  said_.clear();
  co_return Result<void>();
}

asio::awaitable<Result<std::uint64_t>> VolumeSync::answer() {
  while (!number_) {
    if (auto read = co_await read_some(); !read) co_return read.error();
  }
  co_return *std::exchange(number_, std::nullopt);
}

/// The line with the output's length may overtake its last bytes.
asio::awaitable<Result<std::string>> VolumeSync::output() {
  while (number_ != output_.size()) {
    if (auto read = co_await read_some(); !read) co_return read.error();
  }
  number_.reset();
  co_return std::exchange(output_, std::string());
}

asio::awaitable<Result<void>> VolumeSync::pass_to(VolumeSync& receiver, std::uint64_t& bytes) {
  Result<void> done;
  receiver.expect_answer(false);
  co_await until_both_end(send_to(receiver, bytes, done), receiver.receive_from(*this, done));
  co_return done;
}

asio::awaitable<void> VolumeSync::send_to(VolumeSync& receiver, std::uint64_t& bytes,
                                          Result<void>& done) {
  Result<void> sent;
  for (std::uint64_t passed = 0; sent && number_ != passed; output_.clear()) {
    expect_answer(true);
    sent = co_await read_some();
    if (sent && !output_.empty()) sent = co_await receiver.write(output_);
    passed += output_.size();
    bytes += output_.size();
  }
  number_.reset();
  receiver.expect_answer(true);
  if (!sent) fail_with(receiver, done, sent.error());
}

asio::awaitable<void> VolumeSync::receive_from(VolumeSync& sender, Result<void>& done) {
  const auto received = co_await answer();
  if (!received) fail_with(sender, done, received.error());
}

void VolumeSync::fail_with(VolumeSync& other, Result<void>& done, const Error& error) {
  if (done) done = error;
  close();
  other.close();
}

}  // namespace dockherd::agent
