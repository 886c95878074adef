#include "placement/volume_policy.hpp"

#include <algorithm>

#include "base/durations.hpp"
#include "base/json_reader.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "placement/schedule.hpp"

namespace dockherd::placement {

namespace {

using namespace std::chrono_literals;

constexpr std::int64_t most_standbys = 3;

const std::vector<std::string_view> policy_labels{
    standby_label,        standby_interval_label, standby_freeze_label, failover_label,
    failover_after_label, backup_label,           backup_keep_label,    backup_secret_label};

template <typename Length>
bool read_length(const std::string& text, Length& length, Length shortest) {
  const auto read = duration_of(text);
  if (!read || *read < shortest || *read > 24h) return false;
  length = std::chrono::duration_cast<Length>(*read);
  return true;
}

bool read_keep(const std::string& text, std::map<std::string, std::int64_t>& keep) {
  constexpr std::string_view periods[] = {"last", "hourly", "daily", "weekly", "monthly", "yearly"};
  keep.clear();
  if (text == "all") return true;
  for (const std::string_view rule : split_at(text, ", ")) {
    const auto [period, count] = halves_of(rule, '=');
    if (!std::ranges::contains(periods, period) || digits_of(count) < 1) return false;
    keep[std::string(period)] = digits_of(count);
  }
  return !keep.empty();
}

/// Returns what the value should have been; nothing when it is right.
const char* read_policy_label(const std::string& label, const std::string& text,
                              VolumePolicy& policy) {
  const auto unless = [](bool is_right, const char* expected) {
    return is_right ? nullptr : expected;
  };
  const bool is_off = text.empty() || text == "off" || text == "false";
  if (label == standby_label) {
    policy.standbys = is_off ? 0 : text == "true" ? 1 : digits_of(text);
    return unless(policy.standbys >= 0 && policy.standbys <= most_standbys,
                  "a number of copies from 0 to 3");
  }
  if (label == standby_interval_label)
    return unless(read_length(text, policy.interval, 1000ms), "a time from 1s to 24h");
  if (label == standby_freeze_label)
    return unless(read_length(text, policy.longest_freeze, 1ms), "a time from 1ms to 24h");
  if (label == failover_label) {
    policy.fails_over_itself = text == "auto";
    return unless(text == "auto" || text == "manual", "manual or auto");
  }
  if (label == failover_after_label)
    return unless(read_length(text, policy.failover_after, 20s), "a time from 20s to 24h");
  if (label == backup_label) {
    policy.backup = is_off ? "" : text;
    return unless(is_off || Schedule::of(text),
                  R"(a schedule as "@daily" or "CRON_TZ=Europe/Berlin 30 2 * * *", or off)");
  }
  if (label == backup_keep_label)
    return unless(read_keep(text, policy.keep),
                  R"("all", or counts as "last=3,hourly=24,daily=7,weekly=4,monthly=6,yearly=1")");
  policy.secret = text;
  return unless(text.starts_with(backup_secret) && is_plain_name(text),
                "the name of a secret that begins with dockherd-backup");
}

}  // namespace

VolumeLabels policy_labels_in(const VolumeLabels& labels) {
  VolumeLabels found;
  for (const auto& [label, text] : labels) {
    if (label.starts_with(standby_label) || label.starts_with(failover_label) ||
        label.starts_with(backup_label) ||
        (label.starts_with("dockherd.") && nearest_word(label, policy_labels)))
      found.emplace(label, text);
  }
  return found;
}

std::string misplaced_label_warning(const VolumeLabels& labels) {
  for (const auto& [label, text] : labels) {
    if (std::ranges::contains(policy_labels, label))
      return "the label " + label +
             " has no effect on a container or a service: put it on the volume, or use dockherd "
             "volume label";
  }
  return "";
}

Result<VolumePolicy> read_volume_policy(const VolumeLabels& labels) {
  VolumePolicy policy;
  for (const auto& [label, text] : policy_labels_in(labels)) {
    if (!std::ranges::contains(policy_labels, label))
      return bad_field(label, "label " + shortened(label, 80) + " of a volume: expected " +
                                  suggest(label, policy_labels));
    if (const char* expected = read_policy_label(label, std::string(trimmed(text)), policy))
      return bad_field(label, "label " + label + ": expected " + expected + ", got " +
                                  quote_json(shortened(text, 80)));
  }
  if (policy.fails_over_itself && !labels.contains(standby_label))
    return bad_field(failover_label, "label dockherd.failover: auto needs dockherd.standby=1");
  policy.fails_over_itself &= policy.standbys > 0;
  return policy;
}

VolumePolicy stricter(VolumePolicy one, const VolumePolicy& other) {
  if (!one.asks_for_anything()) return other;
  if (other.standbys > 0) {
    const bool is_first = one.standbys == 0;
    one.interval = is_first ? other.interval : std::min(one.interval, other.interval);
    one.longest_freeze = std::max(one.longest_freeze, other.longest_freeze);
    // A volume that is not to fail over by itself is not taken along by another.
    one.fails_over_itself = other.fails_over_itself && (is_first || one.fails_over_itself);
    one.failover_after =
        is_first ? other.failover_after : std::max(one.failover_after, other.failover_after);
    one.standbys = std::max(one.standbys, other.standbys);
  }
  if (other.backup.empty()) return one;
  if (one.backup.empty()) {
    one.backup = other.backup;
    one.keep = other.keep;
    one.secret = other.secret;
  }
  if (other.keep.empty()) one.keep.clear();
  for (const auto& [period, count] : other.keep) {
    if (!one.keep.empty()) one.keep[period] = std::max(one.keep[period], count);
  }
  return one;
}

}  // namespace dockherd::placement
