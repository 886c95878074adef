#include "agent/controllers/certificates/lego_source.hpp"

#include <sys/stat.h>

#include <fstream>

#include "agent/runtime/transfers.hpp"
#include "base/single_file_archive.hpp"
#include "base/system_programs.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* lego_container = "dockherd-lego";  // It is never started.
constexpr const char* lego_in_image = "/lego";
constexpr std::chrono::minutes lego_pull_timeout{2}, lego_copy_timeout{1};

asio::awaitable<Result<void>> append_to(std::ofstream& file, std::string_view bytes) {
  if (!(file << bytes << std::flush))
    co_return Error(errc::internal, std::string("cannot save it: ") + std::strerror(errno));
  co_return Result<void>();
}

}  // namespace

asio::awaitable<Result<std::string>> LegoSource::program() {
  const std::string image = herd_.settings.acme.lego_image;
  if (image.empty()) {
    const std::string installed = find_program("lego");
    if (installed.empty()) co_return Error(errc::not_found, "lego is not installed");
    co_return installed;
  }
  auto copied = co_await program_of(image);
  if (copied) co_return copied;
  co_return Error(errc::not_found, "legoImage " + image + ": " + copied.error().message);
}

asio::awaitable<Result<std::string>> LegoSource::program_of(std::string image) {
  if (state_ == nullptr) co_return Error(errc::bad_config, "the agent has no stateDirectory");
  const TimePoint deadline = herd_.clock.now() + lego_pull_timeout;
  const KeyedMutex::Lock lock = co_await copying_.lock(lego_container);
  const HostDaemon own = daemons_.own();
  auto found = co_await own.inspect_image(image);
  if (!found || found->is_null()) {
    const auto pulled = co_await puller_.pull(image, docker_client::Headers(), deadline);
    if (!pulled) co_return pulled.error();
    found = co_await own.inspect_image(image);
  }
  if (!found) co_return found.error();
  const std::string id = find_text(*found, "Id"), target = state_->directory() / "lego";
  if (id == copied_image_id_ && ::access(target.c_str(), X_OK) == 0) co_return target;
  // Another order may be running the old copy, so that is not overwritten.
  const std::string partial = target + ".new";
  auto done = co_await copy(id, partial);
  if (done &&
      (::chmod(partial.c_str(), 0700) != 0 || ::rename(partial.c_str(), target.c_str()) != 0))
    done = Error(errc::internal, target + ": " + std::strerror(errno));
  ::unlink(partial.c_str());
  if (!done) co_return done.error();
  copied_image_id_ = id;
  co_return target;
}

asio::awaitable<Result<void>> LegoSource::copy(std::string image, std::filesystem::path target) {
  const HostDaemon own = daemons_.own();
  const json body{{"Image", image},
                  {"Entrypoint", json::array({lego_in_image})},
                  {"HostConfig", {{"NetworkMode", "none"}}}};
  const std::string container = lego_container;
  auto done = co_await own.discard(container);
  if (done) done = co_await own.create_helper(container, body);
  if (!done) co_return done;
  std::ofstream file(target, std::ios::binary);
  SingleFileArchive archive;
  const OutputSink save = [&file, &archive](std::string_view piece) {
    return append_to(file, archive.feed(piece));
  };
  const auto read =
      co_await with_deadline(herd_.clock, read_archive(own.api(), container, lego_in_image, save),
                             herd_.clock.now() + lego_copy_timeout);
  co_await own.discard(container);
  if (!read) co_return Error(errc::timeout, "Docker did not send the file in time");
  if (*read && !archive.is_complete())
    co_return Error(errc::bad_config, std::string(lego_in_image) + " is not a regular file");
  co_return *read;
}

}  // namespace dockherd::agent
