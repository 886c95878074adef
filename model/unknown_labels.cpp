#include "model/unknown_labels.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_reader.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::model {

namespace {

constexpr std::string_view own_label_prefix = "dockherd.";
constexpr std::size_t max_label_warnings = 5;

// A style test compares these lists with the labels in the code.
const std::vector<std::string_view> labels_set_by_users{
    "backup",    "bandwidth",      "builder",  "client-address", "cpuset", "disk",
    "expose",    "failover",       "gpus",     "home",           "http",   "order",
    "owner",     "proxy-protocol", "resident", "schedule",       "scope",  "service",
    "singleton", "standby",        "trust",    "unhealthy"};
const std::vector<std::string_view> labels_set_by_herd{"asked",
                                                       "bulk",
                                                       "card",
                                                       "cluster",
                                                       "copy-of",
                                                       "cpus",
                                                       "created",
                                                       "former-addresses",
                                                       "idempotency-item",
                                                       "idempotency-key",
                                                       "idempotency-request",
                                                       "idempotency-user",
                                                       "image",
                                                       "job",
                                                       "kept",
                                                       "log-size",
                                                       "made-by",
                                                       "move",
                                                       "node",
                                                       "nodes",
                                                       "overlay",
                                                       "placed",
                                                       "primary",
                                                       "project",
                                                       "replaces",
                                                       "restore",
                                                       "span",
                                                       "started-empty",
                                                       "supersedes",
                                                       "task",
                                                       "template"};

}  // namespace

std::vector<std::string> unknown_label_warnings(const std::map<std::string, std::string>& labels) {
  std::vector<std::string> warnings;
  for (const auto& [label, value] : labels) {
    if (!label.starts_with(own_label_prefix)) continue;
    const std::string_view rest = std::string_view(label).substr(own_label_prefix.size());
    const std::string_view word = rest.substr(0, rest.find('.'));
    if (std::ranges::contains(labels_set_by_users, word) ||
        std::ranges::contains(labels_set_by_herd, word))
      continue;
    const auto meant = nearest_word(word, labels_set_by_users);
    const std::string advice = meant ? fmt::format("did you mean {}{}?", own_label_prefix, *meant)
                                     : "docs/reference/labels.md lists dockherd's labels";
    warnings.push_back(
        fmt::format("the label {} has no effect; {}", quote_json(shortened(label, 80)), advice));
    if (warnings.size() == max_label_warnings) break;
  }
  return warnings;
}

}  // namespace dockherd::model
