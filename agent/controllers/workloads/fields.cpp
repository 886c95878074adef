#include "agent/controllers/workloads/fields.hpp"

#include "agent/actions/template_render.hpp"
#include "base/durations.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "placement/limit_labels.hpp"

namespace dockherd::agent {

bool is_work_name(std::string_view name) {
  return !name.empty() && name.size() <= longest_work_name && name[0] != '-' && name[0] != '_' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == name.npos;
}

void Fields::fail(Error error) {
  error.field.insert(0, where_);
  error.message.insert(0, where_);
  if (verdict_) verdict_ = std::move(error);
}

void Fields::expect(bool holds, std::string_view key, const std::string& expected) {
  if (holds) return;
  const std::string got = has(key) ? shortened(dump_json(any(key)), 80) : "nothing";
  fail(bad_field(key, std::string(key) + " must be " + expected + ", got " + got));
}

std::string Fields::text(std::string_view key) {
  const json& value = any(key);
  expect(!value.is_structured(), key, "one value");
  if (value.is_string()) return value.get<std::string>();
  return value.is_structured() || value.is_null() ? "" : dump_json(value);
}

std::vector<std::string> Fields::texts(std::string_view key) {
  std::vector<std::string> all;
  for (const json& each : any(key)) {
    expect(!any(key).is_object() && (each.is_string() || each.is_number()), key, "a list of texts");
    all.push_back(each.is_string() ? each.get<std::string>() : dump_json(each));
  }
  return all;
}

std::int64_t Fields::number(std::string_view key, std::int64_t low, std::int64_t high,
                            std::int64_t otherwise) {
  const std::string given = text(key);
  const bool is_negative = given.starts_with('-');
  const std::int64_t amount = digits_of(given.substr(is_negative ? 1 : 0)),
                     value = is_negative ? -amount : amount;
  const bool fits = amount >= 0 && value >= low && value <= high;
  expect(fits || !has(key), key,
         "a whole number from " + std::to_string(low) + " to " + std::to_string(high));
  return fits ? value : otherwise;
}

bool Fields::flag(std::string_view key) {
  const auto is = [given = text(key)](std::string_view word) { return same_word(given, word); };
  expect(!has(key) || is("true") || is("yes") || is("false") || is("no"), key, "true or false");
  return is("true") || is("yes");
}

std::int64_t Fields::seconds(std::string_view key, std::int64_t otherwise) {
  const std::string given = text(key);
  if (given == "never" || given == "0") return 0;
  const auto time = duration_of(given);
  expect(time || !has(key), key, "a duration such as 90s, 10m, 8h or 7d, or never");
  return time ? std::chrono::ceil<std::chrono::seconds>(*time).count() : otherwise;
}

std::string Fields::folder(std::string_view key) {
  std::string path = text(key);
  while (path.ends_with('/')) path.pop_back();
  expect(!has(key) || (path.starts_with('/') && path.size() < 1'024), key,
         "a folder in the container, such as /files");
  return path;
}

std::string Fields::name(std::string_view key) {
  std::string given = text(key);
  expect(
      is_work_name(given), key,
      "up to " + std::to_string(longest_work_name) + R"( lower-case letters, digits, "-" and "_")");
  return given;
}

json Fields::container(json body) {
  for (const char* part : {"Labels", "HostConfig"}) {
    if (!body[part].is_object()) body[part] = json::object();
  }
  const JsonReader reader(object_);
  const TemplateOverrides given = read_overrides(reader);
  if (!reader.ok()) {
    fail(reader.error());
    return body;
  }
  if (given.image) body["Image"] = *given.image;
  if (given.cmd) body["Cmd"] = *given.cmd;
  expect(!find_text(body, "Image").empty(), "image", "the name of an image");
  std::map<std::string, std::size_t> inherited;
  for (std::size_t i = 0; i < body["Env"].size(); ++i)
    inherited.emplace(halves_of(body["Env"][i].get_ref<const std::string&>(), '=').first, i);
  for (const std::string& variable : given.env) {
    const auto place = inherited.find(variable.substr(0, variable.find('=')));
    body["Env"][place == inherited.end() ? body["Env"].size() : place->second] = variable;
  }
  for (const auto& [key, value] : given.labels) body["Labels"][key] = value;
  if (has("workdir")) body["WorkingDir"] = text("workdir");
  expect(!has("workdir") || text("workdir").starts_with('/'), "workdir", "an absolute path");
  if (const std::int64_t gpus = number("gpus", 0, 64, 0); gpus > 0) {
    body["Labels"][placement::gpus_label] = "own";
    body["HostConfig"]["DeviceRequests"][0] = {
        {"Count", gpus}, {"Capabilities", json::array({json::array({"gpu"})})}};
  }
  if (const auto applied = apply_run_options(given.run, body); !applied) fail(applied.error());
  return body;
}

}  // namespace dockherd::agent
