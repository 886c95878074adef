#include "trust/log_options.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <iterator>
#include <optional>

#include "trust/body_checks.hpp"

namespace dockherd::trust {

namespace {

constexpr std::uint64_t largest_log_buffer = 64u << 20;
/// Each time that a file is full, the daemon renames all the others.
constexpr std::uint64_t smallest_log_file = 64u << 10;
constexpr std::uint64_t most_log_files = 100;
constexpr std::string_view plain_tag_names[] = {"{{.ID}}", "{{.FullID}}", "{{.Name}}",
                                                "{{.ImageName}}", "{{.DaemonName}}"};

Result<void> check_log_tag(const std::string& place, const json& value) {
  if (value.is_string() && is_plain_log_tag(value.get_ref<const std::string&>())) return {};
  return refused(place,
                 "it must be a string that uses only the templates {{.ID}}, {{.FullID}}, "
                 "{{.Name}}, {{.ImageName}} and {{.DaemonName}}");
}

/// "4m" in bytes; nothing when it is no size, or larger than any that we care for.
std::optional<std::uint64_t> bytes_in(std::string_view size) {
  std::uint64_t number = 0;
  const char* const end = size.data() + size.size();
  const auto [stopped, error] = std::from_chars(size.data(), end, number);
  if (error != std::errc() || number > std::uint64_t{1} << 32) return std::nullopt;
  const std::string_view unit = size.substr(static_cast<std::size_t>(stopped - size.data()));
  if (unit.empty()) return number;
  const auto power = std::string_view("bkmgBKMG").find(unit.front());
  if (unit.size() > 1 || power == std::string_view::npos) return std::nullopt;
  return number << (10 * (power % 4));
}

/// "-1" means no limit.
Result<void> check_log_size(const std::string& place, const json& value) {
  const std::string text = text_in(value);
  if (text == "-1" || bytes_in(text).value_or(0) >= smallest_log_file) return {};
  return refused(
      place,
      "it must be a string such as \"4m\" (units b, k, m and g), of at least 64k, or \"-1\"");
}

Result<void> check_log_files(const std::string& place, const json& value) {
  const auto files = bytes_in(text_in(value));
  if (files && *files > 0 && *files <= most_log_files) return {};
  return refused(place, "it must be a string with a number from 1 to 100");
}

/// Each container has a buffer of its own in the daemon's memory.
Result<void> check_log_buffer(const std::string& place, const json& value) {
  if (value.is_string() && is_modest_buffer(value.get_ref<const std::string&>())) return {};
  return refused(place,
                 "it must be a string such as \"4m\" (units b, k, m and g), of at most 64 MiB");
}

}  // namespace

bool is_plain_log_tag(std::string_view tag) {
  // From left to right, as the daemon reads them.
  for (auto begin = tag.find("{{"); begin != tag.npos; begin = tag.find("{{")) {
    tag.remove_prefix(begin);
    const auto* const name = std::ranges::find_if(
        plain_tag_names, [tag](std::string_view candidate) { return tag.starts_with(candidate); });
    if (name == std::end(plain_tag_names)) return false;
    tag.remove_prefix(name->size());
  }
  return true;
}

bool is_modest_buffer(std::string_view size) {
  const auto bytes = bytes_in(size);
  return bytes && *bytes <= largest_log_buffer;
}

Result<void> check_log_options(const std::string& place, const json& config, bool usual) {
  if (usual) {
    std::vector<Member> options =
        harmless({"compress", "mode", "labels", "labels-regex", "env", "env-regex"});
    options.push_back({"max-size", check_log_size});
    options.push_back({"max-file", check_log_files});
    options.push_back({"max-buffer-size", check_log_buffer});
    options.push_back({"tag", check_log_tag});
    return check_members(config, place + ".", options);
  }
  if (!config.is_object()) return refused(place, "it must be an object");
  // The daemon looks these up in a map, so only this exact spelling counts.
  const auto buffer = config.find("max-buffer-size");
  if (buffer != config.end() && !buffer->is_null()) {
    if (auto fits = check_log_buffer(place + ".max-buffer-size", *buffer); !fits) return fits;
  }
  const auto tag = config.find("tag");
  if (tag == config.end() || tag->is_null()) return {};
  return check_log_tag(place + ".tag", *tag);
}

}  // namespace dockherd::trust
