// What went wrong, as a sentence on standard error and an exit code.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"

namespace dockherd::cli {

/// The flag that sets a field of an action: "instances" -> "--instances". Empty when no single flag
/// sets it; the name of the field when it is not known.
std::string flag_of_field(std::string_view field);

/// The error's sentence, beginning with the flag at fault where the herd names a field.
std::string sentence_of(const Error& error);

/// An error without a status (`docker_status`) does not come from a host: it gives no_herd,
/// time_is_over, interrupted, usage or failed. With a status it is no_herd when the herd does not
/// let us in, usage when a value is wrong, else failed.
int exit_code_of(const Error& error);

/// Prints "dockherd: TEXT" on standard error. Returns `code`, or the exit code of the error.
int complain(std::string_view text, int code);
int complain(const Error& error);

/// A remark on standard error; nothing has failed.
void remark(std::string_view text);

}  // namespace dockherd::cli
