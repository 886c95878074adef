// dockherd-carrier send FOLDER SECONDS | receive FOLDER | count FOLDER | sync | obey SECONDS
//
// - send reads orders of one letter: m measures, r sends a pass, l the last one. SECONDS: see
// Sender.
// - receive reads the sender's output.
// - count counts the entries of the folders in FOLDER.
// - sync writes the file system under its container to the disk, which has the other containers'
// files, too.
// - obey reads orders, one on each line: see README.md.
//
// Each step ends with a line on standard error: "ok NUMBER", or what has failed. The program ends
// with its input.
#include <fcntl.h>
#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <system_error>
#include <vector>

#include "programs/volume_sync/freezer.hpp"
#include "programs/volume_sync/orders.hpp"
#include "programs/volume_sync/receiver.hpp"
#include "programs/volume_sync/sender.hpp"

namespace dockherd::volume_sync {

namespace {

void say(std::string line) {
  std::ranges::replace(line, '\n', ' ');  // A file's name may have one.
  std::fputs((line + "\n").c_str(), stderr);
}

void say_ok(std::uint64_t number) {
  say("ok " + std::to_string(number));
}

void obey(std::int64_t settles_in) {
  thaw_at_signals();
  Orders orders(settles_in);
  std::string line;
  for (int letter = std::getchar(); letter != EOF; letter = std::getchar()) {
    if (letter == '\n') {
      say("ok " + orders.carry_out(std::exchange(line, "")));
    } else {
      line.push_back(static_cast<char>(letter));
    }
  }
}

void send(int root, std::int64_t settles_in) {
  RecordWriter output(stdout);
  Sender sender(output, settles_in);
  for (int order = std::getchar(); order != EOF; order = std::getchar()) {
    if (order != 'm')
      sender.send_pass(volumes_in(root), order == 'l' ? Writers::stopped : Writers::run);
    say_ok(order == 'm' ? measure(root) : output.flush());
  }
}

void run(const std::vector<std::string>& words) {
  if (words.front() == "obey") return obey(std::stoi(words.at(1)));
  const bool syncs = words.front() == "sync";
  const OwnedDescriptor root = open_entry(AT_FDCWD, syncs ? "/" : words.at(1), O_DIRECTORY);
  if (syncs) {
    if (::syncfs(root.get()) != 0) throw std::system_error(errno, std::generic_category(), "sync");
    say_ok(0);
  } else if (words.front() == "count") {
    std::size_t entries = 0;
    for (const std::string& name : names_in(root.get()))
      entries += names_in(open_entry(root.get(), name, O_DIRECTORY).get()).size();
    say_ok(entries);
  } else if (words.front() == "send") {
    send(root.get(), std::stoi(words.at(2)));
  } else {
    RecordReader input(stdin);
    while (std::ungetc(std::getchar(), stdin) != EOF) {
      receive_pass(input, root.get());
      say_ok(0);
    }
  }
}

}  // namespace

}  // namespace dockherd::volume_sync

int main(int count, char** arguments) {
  int code = EXIT_SUCCESS;
  static std::array<char, 256u << 10> input, output;
  std::setvbuf(stdin, input.data(), _IOFBF, input.size());
  std::setvbuf(stdout, output.data(), _IOFBF, output.size());
  // Larger pipes save most switches between this program and Docker's. It works without them, too.
  ::fcntl(STDIN_FILENO, F_SETPIPE_SZ, static_cast<int>(input.size()));
  ::fcntl(STDOUT_FILENO, F_SETPIPE_SZ, static_cast<int>(output.size()));
  try {
    dockherd::volume_sync::run({arguments + 1, arguments + count});
  } catch (const std::exception& failure) {
    dockherd::volume_sync::say(std::string("copying volumes: ") + failure.what());
    // The agent has been told. An exit code would be reported as a failed container, too.
    if (count < 2 || std::string_view(arguments[1]) != "obey") code = EXIT_FAILURE;
  }
  // A connection that is closed with unread input may lose the last line.
  while (std::getchar() != EOF) continue;
  return code;
}
