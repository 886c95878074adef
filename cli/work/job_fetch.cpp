#include "cli/work/job_fetch.hpp"

#include <map>

#include <unistd.h>
#include <algorithm>
#include <fstream>
#include "base/split.hpp"
#include "cli/herd/herd_command.hpp"
#include "cli/herd/programs.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

namespace fs = std::filesystem;

using Newest = std::map<std::string, std::pair<std::int64_t, fs::path>>;  // By the name that it
                                                                          // gets: serial and place.

/// Into a new folder, so that no link of an earlier archive is followed.
Result<void> unpack(HerdClient& herd, const std::string& container, const fs::path& folder) {
  fs::create_directory(folder);
  HerdRequest request;
  request.target = "/containers/" + container + "/archive?path=/files/.";
  Result<HerdReply> reply = Error();
  const auto code = run_program(
      {"tar", "-xm", "--no-same-owner", "--no-same-permissions", "-f", "-", "-C", folder},
      [&](int input) {
        reply = herd.stream(request, [input](std::string_view piece) { write_all(input, piece); });
      });
  if (!code) return code.error();
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply);
  if (*code != 0) return Error(errc::internal, "tar could not unpack its files");
  return {};
}

fs::directory_iterator entries_of(const fs::path& folder) {
  return fs::is_directory(fs::symlink_status(folder)) ? fs::directory_iterator(folder)
                                                      : fs::directory_iterator();
}

void note_files(const fs::path& folder, Newest& newest) {
  const auto note = [&newest](std::string_view task, const char* ending, std::string_view serial,
                              const fs::path& path) {
    if (digits_of(task) < 0 || digits_of(serial) < 1) return;
    auto& known = newest[std::string(task) + ending];
    known = std::max(known, std::pair(digits_of(serial), path));
  };
  for (const fs::path& path : entries_of(folder / "results")) {
    const std::string name = path.filename();
    const auto [task, serial] = halves_of(name, '.');
    note(task, "", serial, path);
  }
  for (const fs::path& task : entries_of(folder / "logs")) {
    for (const fs::path& log : entries_of(task)) {
      if (!fs::is_regular_file(fs::symlink_status(log))) continue;
      fs::permissions(log, fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec,
                      fs::perm_options::remove);
      note(task.filename().string(), ".log", log.filename().string(), log);
    }
  }
}

/// A large log is kept in parts: HOST/earlier/TASK.SERIAL/1, 2…, and last HOST/logs/TASK/SERIAL.
void join_parts(const fs::path& log) {
  const fs::path task = log.parent_path(), earlier = task.parent_path().parent_path() / "earlier";
  const fs::path parts = earlier / (task.filename().string() + "." + log.filename().string());
  if (!fs::is_directory(fs::symlink_status(earlier)) ||
      entries_of(parts) == fs::directory_iterator())
    return;
  const fs::path joined = task.parent_path().parent_path().string() + ".joined";
  std::ofstream whole(joined, std::ios::binary);
  const auto append = [&whole](const fs::path& part) {
    if (fs::file_size(part) > 0) whole << std::ifstream(part, std::ios::binary).rdbuf();
    fs::remove(part);
  };
  for (int number = 1; fs::is_regular_file(fs::symlink_status(parts / std::to_string(number)));
       ++number)
    append(parts / std::to_string(number));
  append(log);
  whole.close();
  if (!whole) throw fs::filesystem_error("", joined, std::make_error_code(std::errc::io_error));
  fs::rename(joined, log);
}

/// As the log of an earlier attempt has.
bool has_other_bytes(const fs::path& file, const fs::path& other) {
  if (!fs::is_regular_file(fs::symlink_status(file))) return false;
  std::ifstream one(file, std::ios::binary), two(other, std::ios::binary);
  using Bytes = std::istreambuf_iterator<char>;
  return !std::equal(Bytes(one), Bytes(), Bytes(two), Bytes());
}

int fetch_by(const fs::path& scratch, HerdClient& herd, const json& offer, const fs::path& folder) {
  int code = remark_missing(offer) ? exit_code::failed : exit_code::done, hosts = 0, results = 0,
      logs = 0, kept = 0;
  Newest newest;
  std::vector<std::string> cut;
  for (const auto& [host, container] : member(offer, "hosts").items()) {
    const fs::path part = scratch / std::to_string(++hosts);
    if (const auto unpacked = unpack(herd, container, part); !unpacked) {
      code = complain(host + ": " + unpacked.error().message, exit_code::failed);
    } else {
      note_files(part, newest);
    }
  }
  for (const auto& [name, found] : newest) {
    const bool is_log = name.ends_with(".log");
    if (is_log) join_parts(found.second);
    if (is_log && fs::exists(fs::symlink_status(found.second.string() + ".cut")))
      cut.push_back(name);
    if (is_log && has_other_bytes(folder / name, found.second))
      fs::rename(folder / name, folder / (name + ".old"));
    const bool is_there = fs::exists(fs::symlink_status(folder / name));
    if (!is_there) fs::rename(found.second, folder / name);
    ++(is_there ? kept : is_log ? logs : results);
  }
  print(folder.string() + ": results of " + std::to_string(results) +
        (results == 1 ? " task, logs of " : " tasks, logs of ") + std::to_string(logs) + "\n");
  if (!cut.empty())
    remark(shortened(join(cut), 200) + (cut.size() > 1 ? ": each " : " ") + cut_log_remark);
  if (kept > 0) remark(std::to_string(kept) + " already existed, and were not overwritten");
  return code;
}

}  // namespace

int fetch_job(HerdClient& herd, const json& offer, const fs::path& folder) {
  const fs::path scratch = folder / (".fetching-" + std::to_string(::getpid()));
  int code = exit_code::failed;
  try {
    fs::create_directories(scratch);
    code = fetch_by(scratch, herd, offer, folder);
  } catch (const fs::filesystem_error& failure) {
    complain(failure.path1().string() + ": " + failure.code().message(), code);
  }
  std::error_code ignored;
  fs::remove_all(scratch, ignored);
  for (const json& container : member(offer, "hosts"))
    herd.call({"DELETE", "/containers/" + container.get<std::string>(), "", {}});
  return code;
}

}  // namespace dockherd::cli
