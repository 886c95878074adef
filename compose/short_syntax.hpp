// The short forms of Compose's values, as their long forms. An error says what the text must be.
// Pure.
#pragma once

#include <string_view>

#include "base/json_reader.hpp"

namespace dockherd::compose {

/// "8080:80", "127.0.0.1:53:53/udp", "9000-9002:9000-9002". A list, as a range is several ports.
Result<json> long_ports(std::string_view text);

/// "rows:/data:ro", "./html:/srv", "/cache".
Result<json> long_mount(std::string_view text);

/// "/dev/ttyUSB0:/dev/modem:rw".
Result<json> long_device(std::string_view text);

enum class CommandSyntax {
  compose,
  cluster,  ///< Nothing is dropped, and a backslash in double quotes works as in a shell.
};

struct CommandWords {
  std::vector<std::string> words;
  /// From the first ; & | < or > outside of quotes on. Compose drops it, as no shell runs the
  /// command.
  std::string dropped;
};
Result<CommandWords> command_words(std::string_view text,
                                   CommandSyntax syntax = CommandSyntax::compose);

}  // namespace dockherd::compose
