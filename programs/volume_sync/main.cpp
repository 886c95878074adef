// dockherd-carrier send FOLDER SECONDS | receive FOLDER | count FOLDER | sync
//
// - send reads orders of one letter: m measures, r sends a round, l the last one. SECONDS: see
// Sender.
// - receive reads the sender's output.
// - count counts the entries of the folders in FOLDER.
// - sync writes the file system under its container to the disk, which has the other containers'
// files, too.
//
// Each step ends with a line on standard error: "ok NUMBER", or what has failed. The program ends
// with its input.
#include <fcntl.h>
#include <unistd.h>
#include <cstdio>
#include <system_error>
#include <vector>

#include "programs/volume_sync/receiver.hpp"
#include "programs/volume_sync/sender.hpp"

namespace dockherd::volume_sync {

namespace {

void say(const std::string& line) {
  std::fputs((line + "\n").c_str(), stderr);
}

void say_ok(std::uint64_t number) {
  say("ok " + std::to_string(number));
}

void run(const std::vector<std::string>& words) {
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
    Sender sender(root.get(), std::stoi(words.at(2)));
    for (int order = std::getchar(); order != EOF; order = std::getchar()) {
      say_ok(order == 'm' ? measure(root.get()) : sender.send_round(order == 'l'));
    }
  } else {
    while (std::ungetc(std::getchar(), stdin) != EOF) {
      receive_round(root.get());
      say_ok(0);
    }
  }
}

}  // namespace

}  // namespace dockherd::volume_sync

int main(int count, char** arguments) {
  int code = EXIT_SUCCESS;
  try {
    dockherd::volume_sync::run({arguments + 1, arguments + count});
  } catch (const std::exception& failure) {
    dockherd::volume_sync::say(std::string("copying volumes: ") + failure.what());
    code = EXIT_FAILURE;
  }
  // A connection that is closed with unread input may lose the last line.
  while (std::getchar() != EOF) continue;
  return code;
}
