#include "placement/limit_labels.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <cmath>

#include "base/json_path.hpp"
#include "base/quantity.hpp"
#include "trust/users.hpp"

namespace dockherd::placement {

namespace {

Error label_error(const char* label, const std::string& what) {
  return bad_field(std::string("Labels.") + label, std::string("the label ") + label + " " + what);
}

/// "10mbit", "2.5 Gbit/s". 0 for anything else.
std::uint32_t kilobits_of(std::string_view text) {
  double number = 0;
  const char* end = text.data() + text.size();
  std::string_view unit(std::from_chars(text.data(), end, number).ptr, end);
  if (unit.starts_with(' ')) unit.remove_prefix(1);
  if (unit.ends_with("/s")) unit.remove_suffix(2);
  for (const char* known : {"kbit", "mbit", "gbit"}) {
    if (boost::iequals(unit, known) && number >= 1e3 && number <= 1e8)
      return static_cast<std::uint32_t>(std::lround(number));
    number *= 1'000;
  }
  return 0;
}

}  // namespace

std::optional<Remedy> remedy_of(std::string_view word) {
  if (word == "ignore") return Remedy::ignore;
  if (word == "restart") return Remedy::restart;
  if (word == "move") return Remedy::move;
  return std::nullopt;
}

LimitLabels read_limit_labels(const json& labels) {
  LimitLabels policy;
  const auto text = [&labels](const char* label) {
    const auto found = labels.find(label);
    return found != labels.end() && found->is_string() ? found->get<std::string>() : "";
  };
  const auto expect = [&](const char* label, bool is_understood, const char* expected) {
    if (!is_understood && !text(label).empty())
      policy.error = label_error(label, std::string("must be ") + expected + ", got " +
                                            quote_json(text(label).substr(0, 64)));
  };
  policy.remedy = remedy_of(text(unhealthy_label));
  expect(unhealthy_label, policy.remedy.has_value(), remedy_words);
  policy.disk_bytes = bytes_of(text(disk_label)).value_or(0);
  if (policy.disk_bytes < 1 << 20) policy.disk_bytes = 0;  // The unit was forgotten.
  expect(disk_label, policy.disk_bytes > 0, "a size of at least 1m, such as 10g");
  policy.only_warns = text(disk_action_label) == "warn";
  expect(disk_action_label, policy.only_warns || text(disk_action_label) == "stop", "stop or warn");
  policy.kilobits = kilobits_of(text(bandwidth_label));
  expect(bandwidth_label, policy.kilobits > 0, "a rate from 1mbit to 100gbit");
  policy.has_own_cpus = text(cpuset_label) == "own";
  expect(cpuset_label, policy.has_own_cpus, "own");
  policy.has_own_gpus = text(gpus_label) == "own";
  expect(gpus_label, policy.has_own_gpus, "own");
  expect(order_label, text(order_label) == "start-first" || text(order_label) == "stop-first",
         "start-first or stop-first");
  // A user's container may have any label by way of its image.
  policy.is_pinned = labels.contains(pinned_label) && !labels.contains(trust::owner_label);
  return policy;
}

Result<void> check_limit_labels(const json& body) {
  const json& labels = member_at(body, {"Labels"});
  const LimitLabels policy = read_limit_labels(labels);
  if (policy.error) return *policy.error;
  if (labels.contains(pinned_label))
    return label_error(pinned_label,
                       "is for containers that are created at their host's own daemon");
  const json& cpus = member_at(body, {"HostConfig", "NanoCpus"});
  if (policy.has_own_cpus && (!cpus.is_number_integer() || cpus < 1'000'000'000))
    return label_error(cpuset_label, "needs --cpus of at least 1");
  const std::string network = text_at(body, {"HostConfig", "NetworkMode"});
  if (policy.kilobits > 0 && (network == "host" || network.starts_with("container:")))
    return label_error(bandwidth_label, "needs a bridge network, got " + quote_json(network));
  return {};
}

bool is_herds_program(std::string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  return path == "dockherd" || path == "dockherd-net" || path == "dockherd-files" ||
         path == "dockherd-task" || path == "dockherd-carrier";
}

}  // namespace dockherd::placement
