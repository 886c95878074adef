// Runs the system's own tools for nftables and WireGuard.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"

namespace dockherd::net {

/// Runs a program with `input` as its standard input, and waits for it. Returns what it has
/// written; an error has its complaint. One that is not installed gives not_found. No shell is
/// involved.
Result<std::string> run_program(std::vector<std::string> command, const std::string& input = "");

/// Writes a line to the log, for what no request is told.
void complain_of(const std::string& what);

}  // namespace dockherd::net
