// Runs this machine's own programs: ssh, tar, a browser.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace dockherd::cli {

/// Gets the descriptor that leads to the program's input.
using Feeder = std::function<void(int input)>;

/// Returns its exit code. Without `feed` it has this program's input.
Result<int> run_program(std::vector<std::string> words, const Feeder& feed = nullptr);
/// Does not wait for it.
void start_program(std::vector<std::string> words);

/// To a socket, as that descriptor is.
bool write_all(int descriptor, std::string_view bytes);

}  // namespace dockherd::cli
