#include "agent/controllers/jobs/queue.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "base/text.hpp"
#include "placement/scheduler.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t hosts_named = 3, longest_reasons = 160;
constexpr const char* not_answered = "it is being asked";

using Refusals = std::map<std::string, std::vector<std::string>>;  // The hosts, by their reason.

/// "host1, host2: not enough memory; host3: it is cordoned".
std::string refusals_text(const Refusals& refusals) {
  std::string text;
  for (auto [why, hosts] : refusals) {
    if (text.size() > longest_reasons) return text + "; and others";
    const std::size_t more = hosts.size() - std::min(hosts.size(), hosts_named);
    hosts.resize(hosts.size() - more);
    text.append(text.empty() ? "" : "; ").append(join(hosts));
    if (more > 0) text.append(" and ").append(std::to_string(more)).append(" more");
    text.append(": ").append(why);
  }
  return text;
}

struct HostInQueue {
  const HostReport* report = nullptr;
  Resources left;
  bool is_reserved = false;

  std::string refusal(const Job& job) const {
    const auto said = report->refusals.find(job.id);
    return said == report->refusals.end() ? not_answered : said->second;
  }
};

struct UserInQueue {
  std::int64_t running = 0;  // In slots, or CPUs where they are more.
  std::deque<QueuedJob*> jobs;
};

class Queue {
 public:
  Queue(const std::map<std::string, const HostReport*>& reports,
        std::map<std::string, Resources> quotas, std::int64_t now)
      : quotas_(std::move(quotas)), now_(now) {
    for (const auto& [name, report] : reports) {
      hosts_[name] = {report, report->room};
      for (const auto& [user, taken] : report->taken) {
        if (quotas_.contains(user)) quotas_[user] = difference(quotas_[user], taken);
      }
    }
  }

  void add(QueuedJob& queued) {
    const Resources need = need_of(*queued.job);
    for (const Attempt& attempt : queued.progress.running) count(*queued.job, need, attempt.host);
    if (queued.progress.left() > 0 && queued.progress.why.empty())
      users_[queued.job->owner].jobs.push_back(&queued);
  }

  /// False when no job is left to look at.
  bool step() {
    // Among equal users the one who has waited longest goes first, so that they take turns even
    // with a single slot.
    const auto rank = [](const UserInQueue& user) {
      return user.jobs.empty() ? std::pair(no_limit, no_limit)
                               : std::pair(user.running, user.jobs.front()->progress.moved);
    };
    const auto next = std::ranges::min_element(
        users_, [&](const auto& a, const auto& b) { return rank(a.second) < rank(b.second); });
    if (next == users_.end() || next->second.jobs.empty()) return false;
    auto& [job, progress] = *next->second.jobs.front();
    progress.why = begin_one(*job, progress);
    if (!progress.why.empty() || progress.left() == 0) next->second.jobs.pop_front();
    return true;
  }

 private:
  void count(const Job& job, const Resources& need, const std::string& host) {
    users_[job.owner].running += std::max({need.task_slots, need.nano_cpus, need.gpus * task_slot});
    if (quotas_.contains(job.owner)) quotas_[job.owner] = difference(quotas_[job.owner], need);
    if (hosts_.contains(host)) hosts_[host].left = difference(hosts_[host].left, need);
  }

  /// Starts one task. Returns why that is not possible, or an empty string.
  std::string begin_one(const Job& job, JobProgress& progress) {
    const Resources need = need_of(job);
    if (std::ssize(progress.running) >= job.parallel)
      return "it runs " + std::to_string(job.parallel) + " at a time";
    if (const std::string lack(quotas_.contains(job.owner) ? lacking(quotas_[job.owner], need)
                                                           : "");
        !lack.empty())
      return "the quota of " + job.owner + " has not enough " + lack + " left";
    // A retry tries another host first.
    const std::string last = progress.again.empty() ? "" : progress.again.front().host;
    const auto best =
        placement::best_host(hosts_, [&](const auto& each) -> std::optional<placement::HostRank> {
          const auto& [name, host] = each;
          if (host.is_reserved || !lacking(host.left, need).empty() || !host.refusal(job).empty())
            return std::nullopt;
          return placement::HostRank{name == last, 0, -host.left.task_slots};
        });
    if (best == hosts_.cend())
      return wait_for_host(job, need, now_ - progress.moved >= reserves_after);
    progress.begin_next(best->first, now_);
    count(job, need, best->first);
    return "";
  }

  std::string wait_for_host(const Job& job, const Resources& need, bool reserves) {
    Refusals refusals;
    bool would_fit = false, is_asked = false;
    for (auto& [name, host] : hosts_) {
      std::string why = host.refusal(job);
      is_asked = is_asked || why == not_answered;
      if (const std::string lack(lacking(host.report->room, need)); why.empty() && !lack.empty())
        why = "not enough " + lack;
      if (why.empty() && reserves && !std::exchange(host.is_reserved, true))
        return "the hosts are full; it is next on " + name;
      would_fit = would_fit || why.empty();
      if (would_fit && !reserves) break;
      refusals[why].push_back(name);
    }
    if (would_fit) return "the hosts are full";
    if (hosts_.empty() || is_asked) return "the hosts are being asked";
    return "no host accepts it: " + refusals_text(refusals);
  }

  std::map<std::string, HostInQueue> hosts_;
  std::map<std::string, UserInQueue> users_;
  std::map<std::string, Resources> quotas_;  // What is left of them.
  std::int64_t now_;
};

}  // namespace

void hand_out(std::vector<QueuedJob>& jobs, const std::map<std::string, const HostReport*>& hosts,
              std::map<std::string, Resources> quotas, std::int64_t now) {
  std::multimap<std::pair<std::int64_t, std::int64_t>, QueuedJob*> in_order;
  for (QueuedJob& each : jobs)
    in_order.emplace(std::pair(-each.job->priority, each.job->created), &each);
  Queue queue(hosts, std::move(quotas), now);
  for (const auto& [rank, each] : in_order) queue.add(*each);
  while (queue.step()) continue;
}

}  // namespace dockherd::agent
