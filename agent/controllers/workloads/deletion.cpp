#include "agent/controllers/workloads/deletion.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_chores = 64;
constexpr std::chrono::seconds longest_clearing{120}, clearing_pause{5};
constexpr std::chrono::days longest_deletion{7};

/// Gives the damaged members of Work values with which the hosts can be cleared. As it is not known
/// which hosts were used, all are.
void repair_for_deletion(json& body, const std::string& key, std::set<std::string> hosts) {
  Work work;
  work.id = find_text(body, "id");
  work.name = key.substr(key.find('/') + 1);
  work.owner = find_text(body, "owner");
  if (!work.id.empty()) work.used = std::move(hosts);
  if (!body.is_object()) body = json::object();
  body.update(work);
}

}  // namespace

std::string Keeper::host() const {
  const std::string* first = nullptr;
  for (const auto& [node, status] : parts_.herd.nodes.nodes()) {
    if (status.is_after_0_1 && status.daemon_up && (first == nullptr || status.hostname < *first))
      first = &status.hostname;
  }
  return first == nullptr ? "" : *first;
}

bool Keeper::is_here() const {
  return !parts_.herd.stopping && host() == parts_.herd.settings.hostname;
}

void Keeper::begin(const std::string& key, asio::awaitable<Result<void>> chore,
                   Duration rest_after_failure) {
  if (!busy_.insert(key).second) return;
  ++under_way_;
  parts_.herd.tasks.spawn("keeper", carry_out(key, std::move(chore), rest_after_failure));
}

asio::awaitable<void> Keeper::carry_out(std::string key, asio::awaitable<Result<void>> chore,
                                        Duration rest) {
  const auto outcome = co_await std::move(chore);
  --under_way_;
  if (!outcome) {
    parts_.herd.log->debug("a chore waits key={} reason={}", key,
                           loggable(outcome.error().message, 256));
    // Not equally long for two keepers.
    co_await parts_.pause(rest + std::chrono::milliseconds(parts_.herd.random() % 200));
  }
  busy_.erase(key);
  news_.wake();
}

void Keeper::rewrite(const std::string& key) {
  // An agent that has not met the others yet would make its own copy the newest.
  if (parts_.herd.nodes.nodes().size() == 1 &&
      parts_.herd.clock.now() - parts_.herd.started < cards_known_after)
    return;
  if (is_free(key) && under_way_ < most_chores)
    begin(key, parts_.writer.try_change(
                   key, [](json&) { return Result<void>(); }, false));
}

bool Keeper::is_sure_of(const Card& card) {
  const bool leads = parts_.writer.leads(card);
  if (!leads || std::chrono::seconds(parts_.now() - card.written) > card_memory / 2)
    rewrite(card.key);
  return leads;
}

void Keeper::look_after_cards() {
  for (const std::string& key : parts_.cards.in_doubt()) rewrite(key);
  const std::set<std::string> present = working_hosts(parts_.herd);
  for (const auto& card : parts_.cards.all()) {
    if (!card->former.empty() || parts_.writer.next_hosts(*card, present) != card->hosts)
      rewrite(card->key);
    if (amount_at(card->body, {"deleted"}) != 0 && is_sure_of(*card))
      begin(card->key, clear(card), clearing_pause);
  }
}

asio::awaitable<Result<void>> Keeper::clear(CardTable::Version card) {
  const auto read = body_of<Work>(*card);
  if (!read) co_return read.error();
  const Work& work = *read;
  const bool is_job = card->key.starts_with(jobs_prefix);
  const std::string step = is_job ? "clear-job" : "clear-cluster";
  // All hosts have a cluster's network.
  std::set<std::string> hosts =
      is_job || card->body.contains("was_cleared") ? work.used : working_hosts(parts_.herd);
  std::set<std::string> left = work.used;
  if (work.id.empty()) hosts = left = {};  // A damaged card: without the id, hosts find nothing.
  const auto answers = co_await ask_hosts(parts_.herd, hosts, step, card->body, longest_clearing);
  for (const auto& [name, answer] : answers) {
    left.insert(name);
    if (answer) left.erase(name);
    if (!answer)
      parts_.herd.log->warn("a host is not cleared key={} error={}", card->key,
                            loggable(answer.error().message, 256));
  }
  std::erase_if(left, [&](const std::string& name) {
    return parts_.writer.is_forgotten(name) ||
           std::chrono::seconds(parts_.now() - work.deleted) > longest_deletion;
  });
  const CardEdit edit = [&](json& body) -> Result<void> {
    if (find_text(body, "id") != work.id) return Error(errc::not_found, "it is gone");
    body.update({{"used", left}, {"was_cleared", true}});
    if (left.empty()) body = json();
    if (body == card->body) return Error(errc::not_sent, "hosts are not cleared");
    return {};
  };
  co_return co_await parts_.writer.try_change(card->key, edit, true);
}

std::vector<std::string> hosts_away(const WorkParts& parts, const Work& work) {
  const std::set<std::string> present = working_hosts(parts.herd);
  std::vector<std::string> away;
  for (const std::string& host : work.used) {
    if (!present.contains(host) && !parts.writer.is_forgotten(host)) away.push_back(host);
  }
  return away;
}

asio::awaitable<Result<void>> begin_deletion(const WorkParts& parts, CardTable::Version card) {
  return parts.writer.change(card->key, [&parts, card, now = parts.now()](json& body) {
    if (body.is_null() || find_text(body, "id") != find_text(card->body, "id"))
      return Result<void>();
    if (!record_from<Work>(body, card->key))
      repair_for_deletion(body, card->key, working_hosts(parts.herd));
    body["deleted"] = now;
    return Result<void>();
  });
}

asio::awaitable<Result<json>> delete_work(const WorkParts& parts, CardTable::Version card) {
  if (auto done = co_await begin_deletion(parts, card); !done) co_return done.error();
  const TimePoint deadline = parts.herd.clock.now() + longest_clearing;
  for (;;) {
    const auto read = parts.read<Work>(card->key);
    if (!read) co_return read.error();
    const Work work = read->id == find_text(card->body, "id") ? *read : Work();
    const bool is_over = work.id.empty() ||
                         (!work.used.empty() && hosts_away(parts, work).size() == work.used.size());
    if (is_over || parts.herd.clock.now() > deadline) co_return json{{"waits_for", work.used}};
    co_await parts.pause(std::chrono::milliseconds(50));
  }
}

}  // namespace dockherd::agent
