// Compose's variables: ${NAME} in values, and files of NAME=VALUE. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::cli {

using Variables = std::map<std::string, std::string>;

/// $NAME, ${NAME}, with :- - :+ + :? ? as in a shell, and $$ for $. `unset` gets the names that
/// have no value and no default.
Result<std::string> interpolate(std::string_view text, const Variables& variables,
                                std::set<std::string>& unset);

/// Values may refer to `known`, and to those above them.
Result<Variables> read_env_file(std::string_view text, Variables known,
                                std::set<std::string>& unset);

}  // namespace dockherd::cli
