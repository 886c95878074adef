#include "agent/controllers/jobs/job_files.hpp"

#include "agent/controllers/jobs/task_container.hpp"
#include "agent/controllers/jobs/task_log.hpp"
#include "agent/runtime/helper_containers.hpp"
#include "agent/runtime/transfers.hpp"
#include "base/split.hpp"
#include "base/tar_writer.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_log_bytes_shown = 512u << 10, log_part_bytes = 4u << 20;

json with_files(const Job& job, const char* mode) {
  json body{{"Labels", {{job_label, job.name}}}};
  body["HostConfig"]["Binds"].push_back(files_volume_of(job) + ":/files:" + mode);
  return body;
}

asio::awaitable<Result<void>> write_files(const HelperContainers& helpers, std::string writer,
                                          std::map<std::string, std::string> files) {
  engine_api::NodeCall upload("PUT", "/containers/" + writer + "/archive?path=/files");
  upload.content_type = "application/x-tar";
  upload.body = archive_of(files);
  const HostDaemon own = helpers.daemon();
  if (auto written = co_await own.call(std::move(upload)); !written) co_return written.error();
  co_return Result<void>();
}

asio::awaitable<Result<void>> copy_results(const HostDaemon& own, std::string reader,
                                           std::string writer) {
  const engine_api::FoundContainer from{own.node(), reader, reader}, to{own.node(), writer, writer};
  const engine_api::TarFilter::Keeps all = [](const std::string&) { return true; };
  std::uint64_t bytes = 0;
  co_return co_await transfer_archive(own.api(), from, "/archive?path=/results", to, "/files", all,
                                      bytes);
}

/// The end of a running task's log, which may be of any size. `whole` gets the size_at_daemon() of
/// all.
asio::awaitable<Result<std::string>> end_of_log(const HelperContainers& helpers, const Job& job,
                                                std::string container, std::int64_t& whole) {
  if (log_size_of(job) == usual_log_size) {
    auto log = co_await helpers.output_of(std::move(container));
    if (log) whole = size_at_daemon(*log);
    co_return log;
  }
  engine_api::ApiContext& api = helpers.daemon().api();
  std::string end;
  const OutputSink keep = [&](std::string_view piece) -> asio::awaitable<Result<void>> {
    end += piece;
    whole += size_at_daemon(piece);
    if (end.size() > 2 * log_part_bytes) end.erase(0, log_part_bytes);
    co_return Result<void>();
  };
  const auto read = co_await read_output(api, std::move(container), keep);
  if (!read && read.error().docker_status == 0) co_return read.error();
  co_return end;
}

}  // namespace

asio::awaitable<Result<std::string>> take_log(const HelperContainers& helpers, const Job& job,
                                              Attempt attempt, std::string container) {
  if (log_size_of(job) == usual_log_size)
    co_return co_await helpers.output_of(std::move(container));
  const std::string writer = helpers.unique_name_for("job", job.id);
  const std::string task = std::to_string(attempt.task), serial = std::to_string(attempt.serial);
  engine_api::ApiContext& api = helpers.daemon().api();
  std::string rest;
  std::int64_t number = 0, stored_bytes = 0;
  const OutputSink keep = [&](std::string_view piece) -> asio::awaitable<Result<void>> {
    rest += piece;
    if (rest.size() < 2 * log_part_bytes) co_return Result<void>();
    std::map<std::string, std::string> files;
    stored_bytes +=
        size_at_daemon(files["earlier/" + task + "." + serial + "/" + std::to_string(++number)] =
                           rest.substr(0, log_part_bytes));
    rest.erase(0, log_part_bytes);
    co_return co_await write_files(helpers, writer, std::move(files));
  };
  auto read = co_await helpers.create(writer, with_files(job, "rw"));
  if (read) read = co_await read_output(api, std::move(container), keep);
  if (read && number > 0 && may_be_cut(job, stored_bytes + size_at_daemon(rest))) {
    std::map<std::string, std::string> mark;
    mark["logs/" + task + "/" + serial + ".cut"];
    read = co_await write_files(helpers, writer, std::move(mark));
  }
  const HostDaemon own = helpers.daemon();
  co_await own.discard(writer);
  if (!read) co_return read.error();
  co_return rest;
}

asio::awaitable<Result<void>> keep_files(const HelperContainers& helpers, const Job& job,
                                         Attempt attempt, std::string log, bool with_results) {
  const HostDaemon own = helpers.daemon();
  // Two helper containers, because a daemon locks a container while it reads or writes an archive.
  const std::string writer = helpers.unique_name_for("job", job.id),
                    reader = helpers.unique_name_for("job", job.id),
                    task = std::to_string(attempt.task), serial = std::to_string(attempt.serial);
  std::map<std::string, std::string> files;
  if (may_be_cut(job, size_at_daemon(log))) files["logs/" + task + "/" + serial + ".cut"];
  files["logs/" + task + "/" + serial] = std::move(log);
  auto kept = co_await helpers.create(writer, with_files(job, "rw"));
  if (kept) kept = co_await write_files(helpers, writer, std::move(files));
  if (kept && with_results) {
    json body = with_files(job, "ro");
    body["HostConfig"]["Binds"][0] =
        task_name(job, attempt) + ":/results/" + task + "." + serial + ":ro";
    kept = co_await helpers.create(reader, std::move(body));
    if (kept) kept = co_await copy_results(own, reader, writer);
    co_await own.discard(reader);
  }
  co_await own.discard(writer);
  co_return kept;
}

asio::awaitable<Result<json>> read_log(const HelperContainers& helpers, Job job, std::int64_t task,
                                       std::int64_t lines) {
  const HostDaemon own = helpers.daemon();
  json newest{{"serial", 0}};
  const auto take = [&](std::int64_t serial, std::string_view log, bool is_cut) {
    if (serial <= newest["serial"]) return;
    const std::string shown = last_lines(log, lines, most_log_bytes_shown);
    const bool is_shortened = shown.size() == most_log_bytes_shown && log.size() > shown.size();
    newest = {
        {"serial", serial}, {"log", shown}, {"is_cut", is_cut}, {"is_shortened", is_shortened}};
  };
  for (const Attempt& attempt : job.progress.running) {
    if (attempt.task != task || attempt.host != own.name()) continue;
    std::int64_t whole = 0;
    auto log = co_await end_of_log(helpers, job, task_name(job, attempt), whole);
    if (!log) co_return log.error();
    if (log->empty()) break;
    take(attempt.serial, *log, may_be_cut(job, whole));
    co_return newest;
  }
  auto volume = co_await own.find("/volumes/" + files_volume_of(job));
  if (!volume) co_return volume.error();
  if (volume->is_null()) co_return newest;
  const std::string reader = helpers.unique_name_for("job", job.id);
  if (auto done = co_await helpers.create(reader, with_files(job, "ro")); !done)
    co_return done.error();
  const auto archive = co_await own.get("/containers/" + reader + "/archive?path=/files/logs/" +
                                        std::to_string(task));
  co_await own.discard(reader);
  if (!archive && archive.error().docker_status != 404) co_return archive.error();
  const auto files = files_in(archive ? std::string_view(*archive) : std::string_view());
  for (const auto& [path, log] : files)
    take(digits_of(halves_of(path, '/').second), log, files.contains(path + ".cut"));
  co_return newest;
}

asio::awaitable<Result<json>> offer_files(const HelperContainers& helpers, Job job) {
  const HostDaemon own = helpers.daemon();
  auto volume = co_await own.find("/volumes/" + files_volume_of(job));
  if (!volume || volume->is_null()) co_return volume;
  json labels{{job_label, job.name}};
  co_return co_await helpers.offer_volume(helpers.name_for("job", job.id), job.owner,
                                          files_volume_of(job) + ":/files:ro", std::move(labels));
}

}  // namespace dockherd::agent
