#include "agent/actions/list_memory.hpp"

#include <algorithm>

namespace dockherd::agent {

namespace {

constexpr std::string_view tag_member = ",\"tag\":\"";
constexpr std::string_view after_tag = "\"}";
constexpr std::size_t longest_tag = 64;

}  // namespace

void add_tag(std::string& envelope, std::string_view tag) {
  envelope.pop_back();
  envelope.append(tag_member).append(tag).append(after_tag);
}

std::string take_tag(std::string& envelope) {
  if (!envelope.ends_with(after_tag)) return {};
  const std::size_t looked_from =
      envelope.size() - std::min(envelope.size(), longest_tag + tag_member.size());
  const std::size_t at = envelope.rfind(tag_member);
  if (at == envelope.npos || at < looked_from) return {};
  const std::size_t begin = at + tag_member.size();
  std::string tag = envelope.substr(begin, envelope.size() - after_tag.size() - begin);
  envelope.resize(at);
  envelope += '}';
  return tag;
}

ListMemory::Known ListMemory::of(const NodeId& node) const {
  const auto known = known_.find(node);
  return known == known_.end() ? Known() : known->second;
}

void ListMemory::complete(NodeAnswer& answer, const Known& asked) {
  if (!answer.reply) return;
  if (answer.reply->status == unchanged_status && asked.envelope) {
    answer.reply->status = 200;
    answer.known = asked.envelope;
    return;
  }
  if (answer.reply->status != 200) return;
  std::string tag = take_tag(answer.reply->body);
  if (tag.empty()) return;
  answer.known = std::make_shared<const std::string>(std::move(answer.reply->body));
  known_[answer.node] = Known{std::move(tag), answer.known};
}

ActionReply ListMemory::merge(const std::vector<NodeAnswer>& answers,
                              const std::vector<LostNode>& lost, const ListAction& action,
                              std::string_view hostname, TimePoint now) {
  std::vector<std::shared_ptr<const std::string>> lists;
  for (const NodeAnswer& answer : answers)
    if (answer.known) lists.push_back(answer.known);
  // Missing hosts are listed with the seconds since they were lost, so that text cannot be cached.
  const bool is_whole = lists.size() == answers.size() && lost.empty();
  if (!is_whole) return merge_lists(answers, lost, action, hostname, now);
  if (merged_of_ != lists || merged_shape_ != action.shape) {
    merged_ = merge_lists(answers, lost, action, hostname, now).body;
    merged_of_ = std::move(lists);
    merged_shape_ = action.shape;
  }
  return {200, merged_};
}

void ListMemory::forget_others_than(const std::vector<NodeId>& nodes) {
  std::erase_if(known_,
                [&nodes](const auto& each) { return !std::ranges::contains(nodes, each.first); });
}

}  // namespace dockherd::agent
