#include "cli/herd/kept_comments.hpp"

#include <system_error>

#include "base/commented_json.hpp"
#include "base/text_file.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

Result<void> keep_comments(const std::filesystem::path& file) {
  constexpr std::size_t max_file_bytes = 4u << 20;
  const auto text = read_text_file(file, max_file_bytes);
  if (!text || !has_comments(*text)) return {};
  const std::string old = file.string() + ".old";
  std::error_code failure;
  std::filesystem::copy_file(file, old, std::filesystem::copy_options::overwrite_existing, failure);
  if (failure) {
    return Error(errc::bad_config, file.string() + " has comments, and cannot be kept as " + old +
                                       ": " + failure.message());
  }
  remark("The comments in " + file.string() + " are in " + old + " now.");
  return {};
}

}  // namespace dockherd::cli
