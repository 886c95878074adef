// Puts the errors of the option parser, CLI11, into this program's words. Pure.
#pragma once

#include <string>

namespace dockherd::cli {

/// Knows the messages of CLI11 2.1 to 2.5. Any other is returned as it is.
std::string in_words(const std::string& message);

}  // namespace dockherd::cli
