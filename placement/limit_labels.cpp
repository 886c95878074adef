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
  return Error(errc::bad_request, std::string("the label ") + label + " " + what)
      .at_field(std::string("Labels.") + label);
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

std::optional<Cure> cure_of(std::string_view word) {
  if (word == "ignore") return Cure::ignore;
  if (word == "restart") return Cure::restart;
  if (word == "move") return Cure::move;
  return std::nullopt;
}

CareLabels read_care_labels(const json& labels) {
  CareLabels care;
  const auto text = [&labels](const char* label) {
    const auto found = labels.find(label);
    return found != labels.end() && found->is_string() ? found->get<std::string>() : "";
  };
  const auto expect = [&](const char* label, bool is_understood, const char* expected) {
    if (!is_understood && !text(label).empty())
      care.error = label_error(label, std::string("must be ") + expected + ", got " +
                                          quote_json(text(label).substr(0, 64)));
  };
  care.cure = cure_of(text(unhealthy_label));
  expect(unhealthy_label, care.cure.has_value(), cure_words);
  care.disk_bytes = bytes_of(text(disk_label)).value_or(0);
  if (care.disk_bytes < 1 << 20) care.disk_bytes = 0;  // The unit was forgotten.
  expect(disk_label, care.disk_bytes > 0, "a size of at least 1m, as 10g");
  care.only_warns = text(disk_action_label) == "warn";
  expect(disk_action_label, care.only_warns || text(disk_action_label) == "stop", "stop or warn");
  care.kilobits = kilobits_of(text(bandwidth_label));
  expect(bandwidth_label, care.kilobits > 0, "a rate from 1mbit to 100gbit");
  care.has_own_cpus = text(cpuset_label) == "own";
  expect(cpuset_label, care.has_own_cpus, "own");
  care.has_own_gpus = text(gpus_label) == "own";
  expect(gpus_label, care.has_own_gpus, "own");
  expect(order_label, text(order_label) == "start-first" || text(order_label) == "stop-first",
         "start-first or stop-first");
  // A user's container may have any label by way of its image.
  care.is_resident = labels.contains(resident_label) && !labels.contains(trust::owner_label);
  return care;
}

Result<void> check_care_labels(const json& body) {
  const json& labels = member_at(body, {"Labels"});
  const CareLabels care = read_care_labels(labels);
  if (care.error) return *care.error;
  if (labels.contains(resident_label))
    return label_error(resident_label,
                       "is for containers that are made at their host's own daemon");
  const json& cpus = member_at(body, {"HostConfig", "NanoCpus"});
  if (care.has_own_cpus && (!cpus.is_number_integer() || cpus < 1'000'000'000))
    return label_error(cpuset_label, "needs --cpus of at least 1");
  const std::string network = find_text(member_at(body, {"HostConfig"}), "NetworkMode");
  if (care.kilobits > 0 && (network == "host" || network.starts_with("container:")))
    return label_error(bandwidth_label, "needs a bridge network, got " + quote_json(network));
  return {};
}

bool is_herds_program(std::string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  return path == "dockherd" || path == "dockherd-net" || path == "dockherd-files";
}

}  // namespace dockherd::placement
