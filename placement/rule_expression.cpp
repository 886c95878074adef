// A client's regex must not run for ever: boost::regex counts its steps and gives up. With its
// default limit one match could take seconds; this one is reached within half a millisecond.
#define BOOST_REGEX_MAX_STATE_COUNT 50000

#include "placement/rule_expression.hpp"

#include <algorithm>
#include <boost/iterator/iterator_adaptor.hpp>
#include <boost/regex.hpp>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "base/glob.hpp"
#include "base/limits.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::placement {

struct RuleExpression::Regex {
  boost::regex compiled;
};

namespace {

/// An iterator that hides the text's length from boost::regex. If boost::regex knows the length, it
/// ignores our limit and takes that length times the square of the expression's.
class Letters : public boost::iterator_adaptor<Letters, const char*, boost::use_default,
                                               std::bidirectional_iterator_tag> {
 public:
  Letters() : iterator_adaptor_(nullptr) {}
  explicit Letters(const char* at) : iterator_adaptor_(at) {}
};

/// How many compiled regexes are kept. A client that creates a hundred containers sends the same
/// regex a hundred times, and compiling it takes longer than checking a host.
constexpr std::size_t most_compiled = 512;

constexpr std::size_t shown_bytes = 100;  // How much of an expression a message shows.
/// Steps of a glob after which to look at the clock: a tenth of a millisecond or so.
constexpr std::size_t steps_between_looks = 1u << 16;
constexpr std::size_t regex_steps = steps_between_looks / 4;  // Each match counts as so many.

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_key(std::string_view key) {
  return !key.empty() && (is_letter(key.front()) || key.front() == '_') &&
         is_alphanumeric(key, "-_./");
}

Error wrong(std::string_view text, const std::string& what) {
  return {errc::bad_request, "\"" + shortened(text, shown_bytes) + "\": " + what};
}

struct Slashed {
  std::string_view pattern;
  bool any_case = false;
};

/// What stands between slashes; nothing when the value is no regex.
std::optional<Slashed> slashed(std::string_view value) {
  if (value.size() >= 2 && value.starts_with('/') && value.ends_with('/')) {
    return Slashed{value.substr(1, value.size() - 2), false};
  }
  if (value.size() >= 3 && value.starts_with('/') && value.ends_with("/i")) {
    return Slashed{value.substr(1, value.size() - 3), true};
  }
  return std::nullopt;
}

std::vector<std::string> split_at_bars(std::string_view value) {
  const auto parts = split_at(value, "|");
  return {parts.begin(), parts.end()};
}

}  // namespace

std::shared_ptr<const RuleExpression::Regex> RuleExpression::compiled(std::string_view pattern,
                                                                      bool any_case) {
  static std::map<std::pair<std::string, bool>, std::shared_ptr<const Regex>> known;
  const std::pair<std::string, bool> key(pattern, any_case);
  if (const auto found = known.find(key); found != known.end()) return found->second;
  boost::regex::flag_type flags = boost::regex::perl;
  if (any_case) flags |= boost::regex::icase;
  auto regex =
      std::make_shared<const Regex>(Regex{boost::regex(pattern.begin(), pattern.end(), flags)});
  if (known.size() >= most_compiled) known.clear();
  known.emplace(key, regex);
  return regex;
}

Result<RuleExpression> RuleExpression::parse(std::string_view text, Bars bars) {
  if (text.size() > limits::rule_bytes) {
    return wrong(text, "longer than " + std::to_string(limits::rule_bytes) + " bytes");
  }
  const std::size_t operator_at = std::min(text.find("=="), text.find("!="));
  if (operator_at == std::string_view::npos)
    return wrong(text, "expected KEY==VALUE or KEY!=VALUE");
  RuleExpression rule;
  rule.text_ = text;
  rule.key_ = text.substr(0, operator_at);
  rule.negative_ = text[operator_at] == '!';
  std::string_view value = text.substr(operator_at + 2);
  rule.soft_ = value.starts_with('~');
  while (value.starts_with('~')) value.remove_prefix(1);
  rule.value_ = value;
  if (!is_key(rule.key_)) {
    return wrong(text, "expected a key of letters, digits, and -_./ before " +
                           std::string(text.substr(operator_at, 2)));
  }
  if (value.empty()) {
    return wrong(text, "expected a value after " + std::string(text.substr(operator_at, 2)));
  }
  if (const auto regex = slashed(value)) {
    try {
      rule.regex_ = compiled(regex->pattern, regex->any_case);
    } catch (const std::exception& refused) {
      return wrong(text, std::string("expected a regular expression between the slashes: ") +
                             refused.what());
    }
    return rule;
  }
  if (bars == Bars::alternatives) {
    rule.globs_ = split_at_bars(value);
    if (rule.globs_.empty()) return wrong(text, "expected names between the bars");
  } else {
    rule.globs_.emplace_back(value);
  }
  return rule;
}

RuleExpression::Fit RuleExpression::fit(std::string_view subject) const {
  if (!regex_) {
    const bool fits = std::ranges::any_of(
        globs_, [&](const std::string& glob) { return fits_glob(glob, subject, Wildcards::star); });
    return fits ? Fit::yes : Fit::no;
  }
  if (subject.size() > limits::rule_subject_bytes) return Fit::no;
  try {
    // As in Go: ^ and $ match only the ends of the subject, and a dot matches no line end.
    const auto flags = boost::match_single_line | boost::match_not_dot_newline;
    const Letters begin(subject.data());
    const Letters end(subject.data() + subject.size());
    const bool found = boost::regex_search(begin, end, regex_->compiled, flags);
    return found ? Fit::yes : Fit::no;
  } catch (const std::exception&) {  // Too many steps.
    return Fit::unknown;
  }
}

bool RuleExpression::matches(std::string_view subject) const {
  return fit(subject) == Fit::yes;
}

std::optional<bool> RuleExpression::met_by(std::span<const std::string_view> subjects,
                                           CpuBudget& time, std::size_t& next) const {
  std::size_t steps = 0;
  while (next < subjects.size()) {
    const std::string_view subject = subjects[next++];
    const Fit fits = fit(subject);
    // A regex that gave up once would do so again for thousands of containers.
    if (fits == Fit::unknown) return false;
    if (fits == Fit::yes) return !negative_;
    steps += regex_ ? regex_steps : value_.size() * subject.size() + 1;
    if (steps < steps_between_looks) continue;
    if (time.is_over()) return std::nullopt;
    steps = 0;
  }
  return negative_;
}

}  // namespace dockherd::placement
