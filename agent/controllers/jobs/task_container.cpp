#include "agent/controllers/jobs/task_container.hpp"

#include "agent/controllers/jobs/task_log.hpp"
#include "base/durations.hpp"
#include "base/workload_names.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t cannot_execute = 126, no_such_program = 127, killed = 137, terminated = 143,
                       daemon_died = 255;

std::string task_mark(const Job& job, const Attempt& attempt) {
  return std::to_string(attempt.task) + "-" + job.id + "." + std::to_string(attempt.serial);
}

/// "${n}" is left for the shell.
void put_number(json& texts, const std::string& number) {
  for (json& each : texts) {
    auto* text = each.get_ptr<std::string*>();
    for (std::size_t at = 0; text != nullptr && (at = text->find("{n}", at)) != std::string::npos;
         ++at) {
      if (at == 0 || (*text)[at - 1] != '$') text->replace(at, 3, number);
    }
  }
}

}  // namespace

std::string task_name(const Job& job, const Attempt& attempt) {
  return job.name + "-" + task_mark(job, attempt);
}

json task_body(const Job& job, const Attempt& attempt) {
  json body = job.container;
  json& host_config = body["HostConfig"];
  const std::string number = std::to_string(attempt.task);
  for (json* texts :
       {&body["Cmd"], &body["Entrypoint"], &body["Env"], &body["Labels"], &host_config["Binds"]}) {
    if (!job.array.empty()) put_number(*texts, number);
  }
  for (const std::string& variable : {"DOCKHERD_JOB=" + job.short_name(), "DOCKHERD_TASK=" + number,
                                      "DOCKHERD_ATTEMPT=" + std::to_string(attempt.number())})
    body["Env"].push_back(variable);
  body["Labels"][job_label] = job.name;
  body["Labels"][task_label] = task_mark(job, attempt);
  // No restart policy: only the leader runs a task again.
  body["Healthcheck"] = {{"Test", json::array({"NONE"})}};
  host_config.erase("RestartPolicy");
  body["Tty"] = false;
  host_config["LogConfig"] = log_config_of(job);
  if (!job.results.empty())
    host_config["Mounts"].push_back(
        {{"Type", "volume"}, {"Source", task_name(job, attempt)}, {"Target", job.results}});
  return body;
}

Outcome outcome_of(const TaskExit& exit, const Job& job) {
  const std::int64_t code = exit.code;
  if (!exit.start_error.empty())
    return {
        code == cannot_execute || code == no_such_program ? TaskEnd::hopeless : TaskEnd::returned,
        exit.start_error, code};
  // A program that is told to stop may exit with 0 although its work is half done.
  if (code == 0 && !exit.was_signalled) return {TaskEnd::done, "", code};
  if (exit.was_cancelled) return {TaskEnd::returned};
  if (exit.lacked_memory) return {TaskEnd::failed, "out of memory", code};
  if (exit.ran_out_of_time && (exit.was_seen || code != daemon_died))
    return {TaskEnd::failed, "exceeded its time limit of " + duration_text(job.time), code};
  if (code < 0 || exit.was_signalled ||
      (!exit.was_seen && (code == killed || code == terminated || code == daemon_died)))
    return {TaskEnd::lost, "interrupted", code};
  return {code == no_such_program ? TaskEnd::hopeless : TaskEnd::failed,
          "exit code " + std::to_string(code), code};
}

std::string last_lines(std::string_view text, std::int64_t lines, std::size_t bytes) {
  text.remove_prefix(text.size() - std::min(text.size(), bytes));
  std::size_t begin = text.size();
  for (; lines > 0 && begin > 0; --lines) begin = begin < 2 ? 0 : text.rfind('\n', begin - 2) + 1;
  return std::string(text.substr(begin));
}

}  // namespace dockherd::agent
