// Which placement rules hold on which hosts, found out in pieces. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "placement/placement_filter.hpp"

namespace dockherd::placement {

/// Checks each rule for each host only once, however often it is asked, and stops when the
/// time of a piece is over.
/// Keeps references to the rules and the hosts.
class RuleCheck {
 public:
  enum class Kind { constraint, whitelist, affinity };

  RuleCheck(const CreateRules& rules, std::span<const HostFacts> hosts);

  /// Each piece goes on where the last one ended. Its time begins with the first answer that is not
  /// known yet, so that each piece finds out something.
  void begin_piece() { has_begun_ = false; }
  void end_piece();
  /// The time of the piece is over: answers that were given since then are not valid.
  bool is_over() { return has_begun_ && time_.is_over(); }
  /// All of limits::arbitration_time has been used.
  bool gives_up() const { return time_.is_used_up(); }

  /// The first rule of this kind that the host does not meet; null when it meets all.
  const RuleExpression* first_not_met(Kind kind, std::size_t host, bool with_soft);

 private:
  enum class Answer : std::uint8_t { unknown, met, not_met };
  using Subjects = std::vector<std::string_view>;

  /// The rule and the host that are being looked at.
  struct UnderWay {
    std::size_t number = 0;  // The answer's index plus 1; 0: none.
    Subjects subjects;
    std::vector<std::string> made;  // Owns those subjects that are put together here.
    std::size_t next = 0;
  };

  const std::vector<RuleExpression>& rules_of(Kind kind) const;
  std::size_t first_number(Kind kind) const;
  bool is_met(const RuleExpression& rule, Kind kind, const HostFacts& host, std::size_t number);
  void gather(const RuleExpression& rule, Kind kind, const HostFacts& host);
  void gather_containers(const RuleExpression& rule, const HostFacts& host);

  const CreateRules& rules_;
  std::span<const HostFacts> hosts_;
  CpuBudget time_;
  bool has_begun_ = false;
  std::vector<Answer> answers_;  // By rule, then host.
  UnderWay under_way_;
};

/// "repo:5000/a/b:1.2" and "repo:5000/a/b@sha256:…" → "repo:5000/a/b".
std::string_view repository_of(std::string_view image);

}  // namespace dockherd::placement
