#include "compose/short_syntax.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/split.hpp"
#include "base/words.hpp"

namespace dockherd::compose {

namespace {

Error must_be(std::string expected) {
  return {errc::bad_request, std::move(expected)};
}

struct PortRange {
  std::int64_t first = 0, last = 0;

  bool is_valid() const { return first >= 0 && first <= last && last <= 65'535; }
  std::int64_t size() const { return last - first + 1; }
};

PortRange port_range_of(std::string_view text) {
  const auto [first, last] = halves_of(text, '-', text);
  return {digits_of(first), digits_of(last)};
}

/// Takes what follows the last colon off the end, with that colon.
std::string_view take_last_part(std::string_view& text) {
  const std::size_t colon = text.rfind(':');
  const std::string_view part = text.substr(colon == text.npos ? 0 : colon + 1);
  text = text.substr(0, colon == text.npos ? 0 : colon);
  return part;
}

/// With the empty ones.
std::vector<std::string> parts_between_colons(std::string_view text) {
  std::vector<std::string> parts(1);
  for (const char letter : text) {
    if (letter == ':') {
      parts.emplace_back();
    } else {
      parts.back() += letter;
    }
  }
  return parts;
}

}  // namespace

Result<json> long_ports(std::string_view text) {
  const auto [target_text, written_protocol] = halves_of(take_last_part(text), '/', "tcp");
  const std::string_view published_text = take_last_part(text);
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  const std::string protocol = lower_case(written_protocol);
  const PortRange target = port_range_of(target_text), published = port_range_of(published_text);
  const bool fits =
      published_text.empty() ||
      (published.is_valid() && (target.size() == 1 || target.size() == published.size()));
  if (!target.is_valid() || !fits || (!text.empty() && !parse_ip(text, IpVersion::any)) ||
      (protocol != "tcp" && protocol != "udp" && protocol != "sctp"))
    return must_be("a port as 8080:80, 127.0.0.1:53:53/udp or 9000-9002:9000-9002");
  json ports = json::array();
  for (std::int64_t offset = 0; offset < target.size(); ++offset) {
    json& port =
        ports.emplace_back(json{{"target", target.first + offset}, {"protocol", protocol}});
    if (!text.empty()) port["host_ip"] = text;
    if (published_text.empty()) continue;
    port["published"] = published.size() == target.size() ? std::to_string(published.first + offset)
                                                          : std::string(published_text);
  }
  return ports;
}

Result<json> long_mount(std::string_view text) {
  const std::vector<std::string> parts = parts_between_colons(text);
  if (parts.size() > 3 || std::ranges::contains(parts, ""))
    return must_be("a mount such as rows:/data, ./html:/srv:ro or /cache");
  const bool is_bind = parts.size() > 1 && parts.front().find_first_of("./~") == 0;
  json mount{{"type", is_bind ? "bind" : "volume"}, {"target", parts[parts.size() > 1 ? 1 : 0]}};
  if (parts.size() > 1) mount["source"] = parts.front();
  if (is_bind) mount["bind"]["create_host_path"] = true;
  if (parts.size() < 3) return mount;
  for (const std::string_view option : split_at(parts.back(), ",")) {
    if (option == "ro" || option == "rw") mount["read_only"] = option == "ro";
    if (option == "nocopy") mount["volume"]["nocopy"] = true;
    if (option == "z" || option == "Z") mount["bind"]["selinux"] = option;
    if (option.ends_with("private") || option.ends_with("shared") || option.ends_with("slave"))
      mount["bind"]["propagation"] = option;
  }
  return mount;
}

Result<json> long_device(std::string_view text) {
  const std::vector<std::string> parts = parts_between_colons(text);
  if (parts.size() > 3) return must_be("a device as /dev/ttyUSB0 or /dev/ttyUSB0:/dev/modem:rw");
  return json{{"source", parts.front()},
              {"target", parts.size() > 1 && !parts[1].empty() ? parts[1] : parts.front()},
              {"permissions", parts.size() > 2 ? parts[2] : "rwm"}};
}

Result<CommandWords> command_words(std::string_view text, CommandSyntax syntax) {
  const bool is_compose = syntax == CommandSyntax::compose;
  CommandWords command;
  char quote = 0;
  bool is_in_word = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (is_compose && quote == 0 && std::string_view(";&|<>").find(letter) != text.npos) {
      // The number of a descriptor, as in 2>&1.
      if (letter == '>' && is_in_word && digits_of(command.words.back().substr(0, 1)) >= 0)
        command.words.pop_back();
      command.dropped = trimmed(text.substr(at));
      return command;
    }
    const bool is_blank = quote == 0 && std::string_view(" \t\r\n").find(letter) != text.npos;
    if (!is_blank && !is_in_word) command.words.emplace_back();
    is_in_word = !is_blank;
    if (is_blank) continue;
    const bool escapes_next =
        is_compose || (at + 1 < text.size() &&
                       (quote == 0 || std::string_view("\"\\$`").find(text[at + 1]) != text.npos));
    if (letter == '\\' && quote != '\'' && escapes_next) {
      if (++at == text.size()) return must_be("a command that does not end in a backslash");
      command.words.back() += text[at];
    } else if (quote == 0 ? letter == '"' || letter == '\'' : letter == quote) {
      quote = quote == 0 ? letter : '\0';
    } else {
      command.words.back() += letter;
    }
  }
  if (quote != 0) return must_be("a command whose quotes are closed");
  return command;
}

}  // namespace dockherd::compose
