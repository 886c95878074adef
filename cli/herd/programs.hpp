// Runs this machine's own programs: ssh, tar, a browser.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/owned_descriptor.hpp"

namespace dockherd::cli {

/// Gets the descriptor that leads to the program's input.
using Feeder = std::function<void(int input)>;

/// Returns its exit code. Without `feed` it has this program's input.
Result<int> run_program(std::vector<std::string> words, const Feeder& feed = nullptr);
struct ProgramOutput {
  int code = 0;
  std::string out, errors;
};

/// Gives it `input`, and returns what it has written. On Linux, neither touches a disk.
Result<ProgramOutput> ask_program(std::vector<std::string> words, std::string_view input = "");

/// Starts it with a socket for its input and output, and returns the other end.
Result<OwnedDescriptor> connect_to_program(std::vector<std::string> words);

/// Does nothing without a terminal and a desktop. Other users can see the URL in the process list.
void open_in_browser(const std::string& url);

/// To a socket, as that descriptor is.
bool write_all(int descriptor, std::string_view bytes);

}  // namespace dockherd::cli
