#include "agent/api/host_reporter.hpp"

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/parallel.hpp"
#include "trust/users_file.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* topic_host_report = "host-report";
constexpr std::chrono::seconds report_interval{2}, report_timeout{5}, agent_settles_after{30};
constexpr std::size_t reports_asked_at_once = 64;

}  // namespace

HostReporter::HostReporter(Herd& herd, const HostService& hosts, const ProblemBook& book,
                           MachineWatcher& machine, ContainerProblems& containers,
                           ControlLoop& loop, const trust::HerdKeys& keys,
                           const AddressHook& address_hook, const ConnectionResetter& connections,
                           const ProgramWatcher& programs)
    : herd_(herd),
      hosts_(hosts),
      book_(book),
      machine_(machine),
      containers_(containers),
      keys_(keys),
      address_hook_(address_hook),
      connections_(connections),
      programs_(programs) {
  loop.add("host report", [this] { return send_if_changed(); }, report_interval);
  herd.events.on_notice(topic_host_report, [this](const NodeId& from, const std::string& notice) {
    return take(from, json_or_null(notice));
  });
  herd.events.peer_needs_state.connect([this](const NodeId& peer) {
    if (peer == sent_to_) sent_to_.reset();
  });
  herd.events.peer_departed.connect([this](const DepartedPeer& peer) {
    if (herd_.nodes.named(peer.hostname).empty()) reports_.erase(peer.hostname);
  });
}

/// They cannot reach the leader themselves.
void HostReporter::add_problems_of_followers(HostHealth& report) const {
  for (const NodeId& follower : book_.leader().followers()) {
    const auto theirs = reports_.find(herd_.hostname_of(follower));
    if (theirs == reports_.end()) continue;
    if (auto daemon = check_daemon(theirs->second)) report.problems.push_back(*std::move(daemon));
    std::ranges::copy_if(theirs->second.problems, std::back_inserter(report.problems),
                         [&theirs](const Problem& each) { return each.host == theirs->first; });
  }
}

HostHealth HostReporter::own_report() {
  auto report = json_or_null(hosts_.node_info().body).get<HostHealth>();
  report.is_detailed = true;
  report.is_settled = herd_.clock.now() - herd_.started >= agent_settles_after;
  if (!keys_.empty()) report.key_id = keys_.front().id();
  if (herd_.users != nullptr && herd_.users->in_use())
    report.users_id = trust::id_of(herd_.users->users());
  std::set<std::string> seen;
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    const std::optional<bus::PeerInfo> peer = herd_.bus.peer(node);
    const bool is_relayed = !herd_.broken_links.empty() &&
                            herd_.broken_links.contains(config::tunnel_address_of(status.hostname));
    if (!is_relayed && (!peer || !peer->is_unreachable)) seen.insert(status.hostname);
  }
  report.sees.assign(seen.begin(), seen.end());
  containers_.resume(book_.ledger());
  report.problems = containers_.find();
  if (auto disk = machine_.find_problem()) report.problems.push_back(*std::move(disk));
  if (const std::string failure = address_hook_.failure(); !failure.empty())
    report.problems.push_back(address_hook_problem(herd_.settings.hostname, failure));
  if (const std::string failure = connections_.failure(); !failure.empty())
    report.problems.push_back(hanging_connections_problem(herd_.settings.hostname, failure));
  std::ranges::move(programs_.problems(), std::back_inserter(report.problems));
  if (book_.leader().contact()) add_problems_of_followers(report);
  report.databases = containers_.databases();
  report.time_ms = wall_milliseconds(herd_.clock);
  return report;
}

HostHealth HostReporter::answer_request() {
  sent_to_.reset();  // The leader may be the one that asks, and must not keep a passing state.
  return own_report();
}

Duration HostReporter::send_if_changed() {
  const std::optional<NodeId> contact = book_.leader().contact();
  if (!contact) {
    sent_to_.reset();
    return report_interval;
  }
  HostHealth report = own_report();
  report.round_trips.clear();
  report.time_ms = 0;
  std::string text = dump_json(report);
  if (std::exchange(sent_to_, contact) != contact || text != sent_)
    herd_.bus.notify(*contact, topic_host_report, text);
  sent_ = std::move(text);
  return report_interval;
}

Result<void> HostReporter::take(const NodeId& from, const json& report) {
  auto read = struct_from<HostHealth>(report, "a host's report");
  if (!read) return read.error();
  if (const NodeStatus* const status = herd_.nodes.find(from)) {
    read->hostname = status->hostname;
    read->is_settled |= !read->is_detailed;
    reports_[status->hostname] = *std::move(read);
  }
  return {};
}

const HealthByHost& HostReporter::reports() {
  reports_[herd_.settings.hostname] = own_report();
  // An older agent sends no report, and its row may be minutes old. Its status is current.
  for (const auto& [node, status] : herd_.nodes.nodes()) {
    HostHealth& report = reports_[status.hostname];
    if (report.is_detailed) continue;
    report.hostname = status.hostname;
    report.state = status.state();
    report.error = status.daemon_error;
    report.agent_version = status.version;
    report.links_networks = !status.link_address.empty();
    // This agent knows for itself whether a record lacks its quorum.
    std::erase_if(report.store_findings, is_about_a_lost_quorum);
  }
  return reports_;
}

asio::awaitable<void> HostReporter::ask(NodeId node, std::shared_ptr<Answers> answers) {
  const std::string host = herd_.hostname_of(node);
  const std::int64_t before = wall_milliseconds(herd_.clock);
  Result<json> report = co_await ask_step(herd_, node, host_report_step, json(), report_timeout);
  const std::int64_t after = wall_milliseconds(herd_.clock);
  if (!report && report.error().docker_status != 0) {  // An older agent has only its row.
    const HerdClient peers(herd_);
    const auto row = co_await peers.ask(node, encode_action(NodeInfoAction()),
                                        herd_.clock.now() + report_timeout, bus::Lane::control);
    report = row ? answer_in(row->status, row->body) : row.error();
  }
  const Result<void> taken = report ? take(node, *report) : report.error();
  if (!taken) {
    if (herd_.nodes.find(node) != nullptr) answers->errors[host] = taken.error().message;
  } else if (const auto time = static_cast<std::int64_t>(amount_at(*report, {"time_ms"}));
             time != 0) {
    answers->clocks[host] = {time - after, time - before};
  }
}

asio::awaitable<HostReporter::Answers> HostReporter::refresh() {
  const auto answers = std::make_shared<Answers>();
  std::vector<NodeId> nodes;
  for (const auto& [node, status] : herd_.nodes.nodes()) nodes.push_back(node);
  const IndexedTask each = [this, nodes, answers](std::size_t index) {
    return ask(nodes[index], answers);
  };
  co_await for_each_index(herd_.tasks, "host reports", nodes.size(), reports_asked_at_once, each);
  co_return *answers;
}

}  // namespace dockherd::agent
