#include "herd_api/agent_metrics.hpp"

#include <array>
#include <chrono>

namespace dockherd::herd_api {

namespace {

using enum MetricType;

double number(std::uint64_t count) {
  return static_cast<double>(count);
}

/// A family whose samples differ in one label.
void add_each(MetricsText& text, std::string_view name, MetricType type, std::string_view help,
              std::string_view label,
              std::initializer_list<std::pair<std::string_view, std::uint64_t>> samples) {
  text.begin(name, type, help);
  for (const auto& [value, count] : samples) text.add({{label, value}}, number(count));
}

void add_nodes(MetricsText& text, const HerdFigures& figures) {
  std::uint64_t schedulable = 0;
  std::uint64_t daemon_down = 0;
  for (const engine_api::HerdNode& node : figures.nodes) {
    if (!node.daemon_up) ++daemon_down;
    if (node.daemon_up && node.schedulable) ++schedulable;
  }
  add_each(text, "dockherd_nodes", gauge,
           "Agents that this one knows, itself among them, by state.", "state",
           {{"in_pool", schedulable},
            {"out_of_pool", figures.nodes.size() - schedulable - daemon_down},
            {"daemon_down", daemon_down}});
  text.add_only("dockherd_lost_hosts", gauge,
                "Hosts that are absent: lost within the last hour, or in the herd's list of hosts.",
                number(figures.node.lost_hosts));
  text.begin("dockherd_herd_containers", gauge,
             "Containers of each host of the herd, running or not, as this agent knows them.");
  for (const auto& [hostname, count] : figures.node.containers) {
    text.add({{"node", hostname}}, number(count));
  }
  text.add_only("dockherd_name_collisions", gauge, "Names that containers of several hosts have.",
                number(figures.name_collisions));
}

void add_host(MetricsText& text, const HerdFigures& figures) {
  const auto own = figures.node.containers.find(figures.self.view.name);
  text.add_only("dockherd_docker_up", gauge, "1 while this host's Docker daemon answers.",
                figures.self.daemon_up ? 1 : 0);
  text.add_only("dockherd_containers", gauge, "Containers of this host, running or not.",
                own == figures.node.containers.end() ? 0 : number(own->second));
  text.add_only("dockherd_host_cpus", gauge, "CPUs of this host.",
                static_cast<double>(figures.self.view.cpus));
  text.add_only("dockherd_host_memory_bytes", gauge, "Memory of this host.",
                static_cast<double>(figures.self.view.memory_bytes));
  text.add_only("dockherd_promised_cpus", gauge, "CPUs that this host's containers asked for.",
                static_cast<double>(figures.reserved.nano_cpus) / 1e9);
  text.add_only("dockherd_promised_memory_bytes", gauge,
                "Memory that this host's containers asked for.",
                static_cast<double>(figures.reserved.memory_bytes));
  const auto add_disk = [&](std::string_view name, std::string_view help,
                            std::int64_t DiskFigures::* value) {
    text.begin(name, gauge, help);
    if (const auto& disk = figures.node.disk) text.add({}, static_cast<double>((*disk).*value));
  };
  add_disk("dockherd_disk_bytes", "Size of the disk that holds Docker's data.",
           &DiskFigures::bytes);
  add_disk("dockherd_disk_free_bytes", "Free space on that disk.", &DiskFigures::free_bytes);
  add_disk("dockherd_disk_free_inodes", "Free inodes on that disk.", &DiskFigures::free_inodes);
}

void add_bus(MetricsText& text, const NodeFigures& node) {
  add_each(text, "dockherd_bus_requests", gauge, "Requests between agents that are under way.",
           "side", {{"served", node.requests_served}, {"awaited", node.requests_awaited}});
  add_each(text, "dockherd_bus_messages_total", counter, "Messages of the bus.", "direction",
           {{"sent", node.bus_messages_sent}, {"received", node.bus_messages_received}});
  add_each(text, "dockherd_bus_bytes_total", counter,
           "Bytes of these messages, without what TCP and ZeroMQ add.", "direction",
           {{"sent", node.bus_bytes_sent}, {"received", node.bus_bytes_received}});
  text.add_only("dockherd_bus_malformed_messages_total", counter,
                "Messages of the bus that were dropped because they are not understood.",
                number(node.bus_malformed));
  text.add_only("dockherd_peers_joined_total", counter, "Peers that have joined.",
                number(node.peers_joined));
  text.add_only("dockherd_peers_lost_total", counter, "Peers that were lost or have said goodbye.",
                number(node.peers_lost));
}

void add_work(MetricsText& text, const HerdFigures& figures) {
  const NodeFigures& node = figures.node;
  const docker_client::CallCounters& docker = figures.docker;
  text.add_only("dockherd_tasks", gauge, "Internal tasks of this agent, including permanent ones.",
                number(node.tasks));
  add_each(text, "dockherd_docker_calls_total", counter,
           "Calls that this agent has made of its Docker daemon for itself and for actions.",
           "result",
           {{"answered", docker.answered}, {"refused", docker.refused}, {"failed", docker.failed}});
  add_each(text, "dockherd_creates_total", counter,
           "Containers that this agent was asked to create anywhere in the herd, by result.",
           "result",
           {{"created", node.created},
            {"failed", node.create_failed},
            {"unknown", node.create_unknown}});
  text.add_only("dockherd_rescheduled_containers_total", counter,
                "Containers of lost hosts that this agent has rescheduled.",
                number(node.rescheduled));
  text.add_only(
      "dockherd_data_warnings", gauge,
      "Containers of this host that were rescheduled without their volumes, or have those.",
      number(node.data_warnings));
}

struct KindName {
  http_api::RequestKind kind;
  std::string_view name;
};

constexpr std::array<KindName, http_api::RequestMeter::kinds> kind_names{{
    {http_api::RequestKind::action, "verb"},
    {http_api::RequestKind::docker, "docker"},
    {http_api::RequestKind::agent, "agent"},
    {http_api::RequestKind::own, "own"},
    {http_api::RequestKind::unread, "unread"},
}};

constexpr std::array<std::string_view, 6> status_names{"none", "1xx", "2xx", "3xx", "4xx", "5xx"};

}  // namespace

void add_herd_metrics(MetricsText& text, const HerdFigures& figures) {
  text.begin("dockherd_build_info", gauge, "Always 1; the version is a label.");
  text.add({{"version", figures.version}}, 1);
  text.begin("dockherd_trust_info", gauge,
             "Always 1; the labels are ids of the herd's key, all users, and the users file.");
  text.add({{"key", figures.key}, {"users", figures.users}, {"users_file", figures.users_file}}, 1);
  text.add_only("dockherd_uptime_seconds", gauge, "Seconds since this agent was started.",
                std::chrono::duration<double>(figures.node.uptime).count());
  text.add_only("dockherd_time_seconds", gauge, "This host's clock, in seconds since 1970.",
                std::chrono::duration<double>(figures.now.time_since_epoch()).count());
  add_nodes(text, figures);
  add_host(text, figures);
  add_bus(text, figures.node);
  add_work(text, figures);
}

void add_problem_metrics(MetricsText& text, const std::vector<ProblemFigures>& problems,
                         const std::string& only_of) {
  text.begin("dockherd_problem", gauge, "1 for each open problem of the herd.");
  for (const ProblemFigures& each : problems) {
    if (only_of.empty() || each.is_for_all || each.owner == only_of)
      text.add({{"kind", each.kind}, {"subject", each.subject}, {"severity", each.severity}}, 1);
  }
}

void add_request_metrics(MetricsText& text, const http_api::RequestMeter& requests) {
  text.begin("dockherd_http_requests_total", counter,
             "HTTP requests that were answered, by kind and by the status of the answer.");
  for (const auto& [kind, name] : kind_names) {
    const auto& counts = requests.of(kind).by_class;
    for (std::size_t i = 0; i < counts.size(); ++i) {
      text.add({{"kind", name}, {"status", status_names[i]}}, number(counts[i]));
    }
  }
  text.begin("dockherd_http_request_duration_seconds", histogram,
             "From the end of a request's head to the beginning of its answer.");
  for (const auto& [kind, name] : kind_names) {
    const http_api::RequestMeter::OfKind& of_kind = requests.of(kind);
    std::uint64_t so_far = 0;
    for (std::size_t i = 0; i < of_kind.by_duration.size(); ++i) {
      so_far += of_kind.by_duration[i];
      const bool last = i == http_api::RequestMeter::ends.size();
      const std::string end = last ? "+Inf" : metric_number(http_api::RequestMeter::ends[i]);
      text.add({{"kind", name}, {"le", end}}, number(so_far), "_bucket");
    }
    text.add({{"kind", name}}, of_kind.seconds, "_sum");
    text.add({{"kind", name}}, number(so_far), "_count");
  }
}

void add_process_metrics(MetricsText& text, const ProcessFigures& figures) {
  text.add_only("process_cpu_seconds_total", counter, "CPU time that this agent has taken.",
                figures.cpu_seconds);
  text.add_only("process_start_time_seconds", gauge, "When this agent was started, since 1970.",
                figures.started);
  text.add_only("process_resident_memory_bytes", gauge, "Memory of this agent that is in use.",
                number(figures.resident_bytes));
  text.add_only("process_virtual_memory_bytes", gauge, "Address space of this agent.",
                number(figures.virtual_bytes));
  text.add_only("process_open_fds", gauge, "Open descriptors of this agent.",
                number(figures.open_descriptors));
  text.add_only("process_max_fds", gauge, "Maximum number of open descriptors.",
                number(figures.most_descriptors));
}

}  // namespace dockherd::herd_api
