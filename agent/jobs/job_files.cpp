#include "agent/jobs/job_files.hpp"

#include "agent/jobs/task_container.hpp"
#include "agent/work/tools.hpp"
#include "base/hex.hpp"
#include "base/split.hpp"
#include "base/work_names.hpp"
#include "engine_api/images/tar_writer.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_log_bytes_shown = 512u << 10;

std::string files_volume(const Job& job) {
  return "dockherd-job-" + job.name + "-" + job.id;
}

json with_files(const Job& job, const char* mode) {
  json body{{"Labels", {{job_label, job.name}}}};
  body["HostConfig"]["Binds"].push_back(files_volume(job) + ":/files:" + mode);
  return body;
}

std::string new_tool_name(const WorkParts& parts, const Job& job) {
  return "dockherd-job-" + job.id + "-" + hex_of(parts.herd.random());
}

}  // namespace

asio::awaitable<Result<void>> keep_files(const WorkParts& parts, const Job& job, Attempt attempt,
                                         std::string log, bool with_results) {
  const HostDaemon own(parts);
  // A daemon locks a container while it reads or writes an archive, so these are two.
  const std::string writer = new_tool_name(parts, job), reader = new_tool_name(parts, job),
                    task = std::to_string(attempt.task), serial = std::to_string(attempt.serial);
  engine_api::NodeCall upload("PUT", "/containers/" + writer + "/archive?path=/files");
  upload.content_type = "application/x-tar";
  upload.body = engine_api::archive_of({{"logs/" + task + "/" + serial, std::move(log)}});
  auto kept = co_await create_tool(parts, writer, with_files(job, "rw"));
  if (kept) {
    if (auto written = co_await own.call(std::move(upload)); !written) kept = written.error();
  }
  if (kept && with_results) {
    json body = with_files(job, "ro");
    body["HostConfig"]["Binds"][0] =
        task_name(job, attempt) + ":/results/" + task + "." + serial + ":ro";
    kept = co_await create_tool(parts, reader, std::move(body));
    if (kept) kept = co_await parts.outside.copy_folder(reader, "/results", writer, "/files");
    co_await own.discard(reader);
  }
  co_await own.discard(writer);
  co_return kept;
}

asio::awaitable<Result<json>> read_log(const WorkParts& parts, Job job, std::int64_t task,
                                       std::int64_t lines) {
  const HostDaemon own(parts);
  json newest{{"serial", 0}};
  const auto take = [&](std::int64_t serial, std::string_view log) {
    if (serial > newest["serial"])
      newest = {{"serial", serial}, {"log", last_lines(log, lines, most_log_bytes_shown)}};
  };
  for (const Attempt& attempt : job.progress.running) {
    if (attempt.task != task || attempt.host != own.name()) continue;
    auto log = co_await output_of(parts, task_name(job, attempt));
    if (!log) co_return log.error();
    if (log->empty()) break;
    take(attempt.serial, *log);
    co_return newest;
  }
  auto volume = co_await own.find("/volumes/" + files_volume(job));
  if (!volume) co_return volume.error();
  if (volume->is_null()) co_return newest;
  const std::string reader = new_tool_name(parts, job);
  if (auto done = co_await create_tool(parts, reader, with_files(job, "ro")); !done)
    co_return done.error();
  const auto archive = co_await own.get("/containers/" + reader + "/archive?path=/files/logs/" +
                                        std::to_string(task));
  co_await own.discard(reader);
  if (!archive && archive.error().docker_status != 404) co_return archive.error();
  for (const auto& [path, log] : engine_api::files_in(archive ? *archive : std::string_view()))
    take(digits_of(halves_of(path, '/').second), log);
  co_return newest;
}

asio::awaitable<Result<json>> offer_files(const WorkParts& parts, Job job) {
  const HostDaemon own(parts);
  auto volume = co_await own.find("/volumes/" + files_volume(job));
  if (!volume || volume->is_null()) co_return volume;
  json labels{{job_label, job.name}};
  co_return co_await offer_volume(parts, tool_name(parts.herd, "job", job.id), job.owner,
                                  files_volume(job) + ":/files:ro", std::move(labels));
}

}  // namespace dockherd::agent
