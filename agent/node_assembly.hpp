// All parts of a node, in the order of their construction. Each gets what it needs from its
// constructor, and subscribes there to the events that it follows. Only Node sees this struct.
#pragma once

#include "agent/api/action_routes.hpp"
#include "agent/api/bus_handlers.hpp"
#include "agent/api/docker_herd.hpp"
#include "agent/api/history_service.hpp"
#include "agent/api/problem_service.hpp"
#include "agent/api/volume_service.hpp"
#include "agent/controllers/clusters/cluster_controller.hpp"
#include "agent/controllers/drain/rebalancer.hpp"
#include "agent/controllers/health/bandwidth_controller.hpp"
#include "agent/controllers/health/disk_controller.hpp"
#include "agent/controllers/health/health_controller.hpp"
#include "agent/controllers/jobs/dispatcher.hpp"
#include "agent/controllers/jobs/job_calendar.hpp"
#include "agent/controllers/projects/image_cleaner.hpp"
#include "agent/controllers/projects/project_controller.hpp"
#include "agent/controllers/projects/release_cleaner.hpp"
#include "agent/controllers/reschedule/rescheduler.hpp"
#include "agent/controllers/reschedule/superseded_watcher.hpp"
#include "agent/controllers/routes/route_memory.hpp"
#include "agent/controllers/services/secret_controller.hpp"
#include "agent/controllers/services/service_controller.hpp"
#include "agent/controllers/services/service_networks.hpp"
#include "agent/controllers/services/spare_images.hpp"
#include "agent/controllers/services/task_runner.hpp"
#include "agent/controllers/standby/retirement.hpp"
#include "agent/controllers/standby/singleton_guard.hpp"
#include "agent/controllers/traffic/connection_resetter.hpp"
#include "agent/controllers/traffic/link_watcher.hpp"
#include "agent/controllers/workloads/deletion.hpp"
#include "agent/history/log_keeper.hpp"
#include "agent/history/usage_recorder.hpp"
#include "agent/problems/problem_controller.hpp"
#include "agent/state/collision_watcher.hpp"
#include "agent/state/peer_watcher.hpp"
#include "agent/swarm/swarm_api.hpp"
#include "agent/swarm/swarm_events.hpp"
#include "engine_api/docker_service.hpp"

namespace dockherd::agent {

/// Some references lead to parts further down, and are not used before the node starts: `api`,
/// which has `swarm`, the mover's `handover`, the task runner's `singletons`, the actions'
/// `problem_service` and `history_service`, and the lambdas.
struct NodeAssembly {
  NodeAssembly(NodePorts node_ports, NodeSettings settings);

  /// What a container needs on this host before it is created.
  asio::awaitable<Result<void>> provide_for(const CreateOneAction& action, TimePoint deadline);
  Result<void> may_start(const std::string& container) const;
  std::vector<std::string> images_needed();
  std::string task_named(const std::string& name);

  NodePorts ports;

  // State.
  Herd herd;
  CollisionWatcher collisions{herd};
  SettingsExchange herd_settings{herd, ports.settings};
  Reservations reservations{herd, ports.docker};
  DockerWatcher docker_watcher{herd, ports.docker, reservations};
  PeerWatcher peer_watcher{herd, docker_watcher};
  Daemons daemons{herd.nodes, api};

  // Claims, networks and ingress.
  NameClaims claims{herd};
  QuotaArbiter quotas{herd, reservations};
  CreateKeys keys{herd, ports.docker};
  NetworkService networks{herd, ports.docker, ports.links, ports.names};
  IngressService ingress{herd, ports.docker, networks, ports.relay, ports.keys};
  AddressGuard addresses{herd, ports.docker, claims, networks,
                         [this](const std::string& id) { return volumes.is_left_behind(id); }};

  // This host's daemon, and Docker's API for the herd.
  ActionExecutor executor{herd,
                          ports.docker,
                          api,
                          docker_watcher,
                          reservations,
                          networks,
                          ingress,
                          addresses,
                          std::bind_front(&NodeAssembly::provide_for, this),
                          std::bind_front(&NodeAssembly::may_start, this)};
  DockerHerd docker_herd{herd,
                         docker_watcher,
                         reservations,
                         executor,
                         claims,
                         quotas,
                         keys,
                         networks,
                         ingress,
                         addresses,
                         [this] { return images_needed(); },
                         [this](const std::string& name) { return task_named(name); }};
  TaskGroup api_tasks{ports.executor, herd.log};
  http::UpstreamPool upstreams;
  engine_api::ApiContext api;
  engine_api::DockerService docker_api{api};

  // Store and runtime.
  LocalStore local{herd, daemons, ports.database};
  Store store{herd, local};
  VolumeBook volumes{herd, store};
  HostChooser chooser{herd, docker_api.host_finder()};
  Creator creator{herd, executor, claims, quotas, keys, chooser};
  ContainerService containers{herd, executor, docker_api.owner_inspection()};
  OwnContainers own_containers{herd, daemons, executor};
  ImageMemory images{herd, ports.docker};
  HelperContainers task_helpers{herd, daemons, networks, task_helper_program()};
  RoutingBarrier routing{herd, networks, ingress};
  ClientDrain client_drain{herd, networks, ingress, routing, task_helpers};
  Mover mover{herd,         daemons,
              local,        executor,
              chooser,      quotas,
              images,       handover,
              client_drain, std::bind_front(&TaskOperations::refresh_rules, &task_operations)};

  // Controllers of containers and hosts.
  ControlLoop loop{herd};
  SpecificationBackups specifications{herd, ports.docker};
  Rescheduler rescheduler{herd, claims, specifications, chooser, loop};
  SupersededWatcher superseded{herd, ports.docker, docker_watcher};
  MonitoredContainers monitored{herd};
  HealthController health{herd, own_containers, monitored, mover, loop};
  DiskController disks{herd, own_containers, monitored, loop};
  BandwidthController bandwidths{herd, monitored, ports.links, loop};
  UpdateController updates{herd, daemons, loop};
  HostSwitch host_switch{herd, local, own_containers};
  Rebalancer rebalancer{herd, docker_herd, loop};

  // Controllers of jobs and clusters.
  Leader leader{herd, store, loop};
  DeletionController deletion{herd, store, leader, loop};
  Webhook webhook{herd};
  HelperContainers helpers{herd, daemons, networks, shared_fs_program()};
  WorkloadContainers workload_containers{herd};
  JobBook book{store};
  TaskCreator task_creator{herd, daemons, executor, chooser, quotas};
  TaskHost task_host{herd,           store,   task_creator,
                     own_containers, helpers, workload_containers,
                     reservations,   leader,  loop};
  JobCalendar calendar{herd, store, leader, loop, webhook, book};
  Dispatcher dispatcher{herd, store, leader, loop, book};
  JobActions jobs{herd, store, leader, book};
  ClusterHost cluster_host{herd,     store,
                           daemons,  own_containers,
                           helpers,  workload_containers,
                           networks, executor.puller(),
                           volumes,  loop};
  ClusterController cluster_controller{herd,   store, daemons, creator, containers,
                                       leader, loop,  webhook, book,    jobs};
  MemberReplacer member_replacer{herd, daemons, reservations, mover};
  ClusterActions clusters{herd, store, daemons, quotas, jobs};

  // Controllers of services.
  ServiceBook services{herd, store};
  SwarmHosts swarm_hosts{herd, store, services, loop};
  TaskTable service_tasks{herd};
  ServiceController service_controller{herd,     store,       leader,        loop,
                                       services, swarm_hosts, service_tasks, volumes};
  SecretController secret_controller{herd, store, leader, loop, swarm_hosts, ports.keys};
  TaskSecrets task_secrets{herd, store, loop, services, task_helpers, ports.keys};
  PinnedImages pinned_images{herd, daemons, services, executor.images(), loop};
  TaskOperations task_operations{
      herd,    daemons,       executor,    ingress,      docker_api.host_finder(),
      quotas,  task_helpers,  swarm_hosts, task_secrets, ports.keys,
      volumes, pinned_images, services,    client_drain};
  TaskRunner task_runner{herd,
                         store,
                         loop,
                         services,
                         service_tasks,
                         task_operations,
                         task_secrets,
                         mover,
                         host_switch,
                         volumes,
                         std::bind_front(&SingletonGuard::why_blocked, &singletons)};
  ServiceNetworks service_networks{herd, store, daemons, services, swarm_hosts, loop};
  SpareImages spare_images{herd, daemons, services, swarm_hosts, executor.images(), loop};

  // Controllers of routes and their certificates.
  RouteRecords route_records{herd, store, ingress, ports.keys};
  RouteMemory route_memory{herd, local, ingress};
  CertificateBook certificates{herd, store, loop, ingress, ports.keys};
  LegoSource lego_source{herd, daemons, executor.puller(), ports.settings};
  Lego lego{herd, lego_source};
  CertificateController certificate_controller{herd,         store, loop,    swarm_hosts,
                                               certificates, lego,  webhook, ports.keys};

  // Controllers that keep traffic away from failed hosts.
  LinkWatcher link_watcher{herd, networks, ingress, ports.links, loop};
  ConnectionResetter connections{herd,    ports,    networks,      ingress,
                                 routing, services, service_tasks, loop};
  HostAvailability availability{herd, ports, store, networks, ingress, host_switch, loop};
  AddressHook address_hook{herd, store, availability, herd_settings, loop, ports.keys};

  // Controllers of standbys and backups.
  MountedVolumes mounted{herd, daemons};
  VolumeTools volume_tools{herd, daemons, networks, ports.volume_tools};
  Fence fence{herd, volume_tools, loop};
  SingletonGuard singletons{herd, store, daemons, services, fence, leader, loop};
  PrimaryGuard primaries{herd,           store,   local,        volumes, daemons,
                         own_containers, mounted, volume_tools, fence,   loop};
  GroupFinder volume_groups{herd, store, volumes, mounted, primaries, loop};
  StandbyChooser standby_chooser{herd,        daemons, volumes,          services,
                                 swarm_hosts, chooser, executor.images()};
  Replicator replicator{herd,         store,     volumes,         daemons, mounted,
                        volume_tools, primaries, standby_chooser, webhook, loop};
  CopyHolder copies{herd, store, volumes, daemons, mounted, volume_tools, loop};
  Failover failover{herd, store, volumes, swarm_hosts, webhook, loop};
  Takeover takeover{herd,           store,  volumes,   daemons, executor,
                    own_containers, claims, primaries, copies,  loop};
  Retirement retirement{herd, volumes, daemons, mounted, volume_tools, copies, webhook, loop};
  Handover handover{herd, volumes, daemons, primaries, volume_groups, replicator, mover, loop};
  Restic restic{herd, store, volume_tools, ports.keys};
  Backups volume_backups{herd,       store,  volumes, daemons, primaries, volume_groups,
                         replicator, copies, restic,  webhook, loop};
  Restorer restorer{herd,      local,         volumes,    daemons,        mounted, volume_tools,
                    primaries, volume_groups, replicator, own_containers, restic};

  // The JSON actions, by HTTP and by the bus.
  WorkloadService workloads{herd, store,     daemons,  helpers,      book,
                            jobs, task_host, clusters, cluster_host, member_replacer};
  MoveService moves{herd,    daemons,     own_containers, mover,
                    updates, host_switch, workloads,      address_hook};
  MachineWatcher machine{herd, daemons, ports.settings, loop, ports.machine};
  HostService hosts{herd, store, executor, moves, machine};
  RouteService routes{herd, ingress, certificates, certificate_controller};
  VolumeList volume_list{herd,      store,      volumes, daemons,  mounted,
                         primaries, replicator, copies,  takeover, volume_backups};
  VolumeService volume_service{herd,     store,    volumes,        daemons,  volume_list, copies,
                               failover, handover, volume_backups, restorer, restic};
  SettingsService settings_service{herd, store, daemons, herd_settings};
  ProjectService project_service{herd, daemons};
  ActionRoutes actions{
      herd,      executor,         creator,         containers,      hosts,          moves,
      workloads, settings_service, peer_watcher,    claims,          quotas,         keys,
      routes,    volume_service,   project_service, problem_service, history_service};
  BusHandlers handlers{herd, actions};

  // Problems and notifications.
  ProblemBook problems{herd, local, loop};
  ContainerProblems container_problems{herd, services};
  AbsenceWatcher absences{herd, store, services, problems};
  ProgramWatcher programs{herd, loop, ports.machine != nullptr};
  HostReporter reporter{herd, hosts,      problems,     machine,     container_problems,
                        loop, ports.keys, address_hook, connections, programs};
  HerdSurveyor surveyor{herd,        store,         daemons, reporter, absences,    services,
                        swarm_hosts, service_tasks, routes,  volumes,  volume_list, book};
  Notifier notifier{herd, store, leader, problems, loop, ports.keys};
  ProblemController problem_controller{herd, problems, notifier, loop,
                                       std::bind_front(&HerdSurveyor::survey, &surveyor)};
  ProblemService problem_service{herd, store, problems, surveyor, reporter, notifier, ports.keys};

  // History.
  LogKeeper log_keeper{herd, daemons, services, loop, ports.history};
  KeptLogs kept_logs{herd, ports.history};
  UsageRecorder usage{herd,    ports.docker, services, service_tasks,
                      ingress, machine,      loop,     ports.history};
  Timeline timeline{herd, store, services, loop, ports.history};
  HistoryService history_service{herd, kept_logs, timeline, ports.history};

  // Swarm mode's API.
  ServiceReader service_reader{herd, services, swarm_hosts, service_tasks, problems, kept_logs};
  RevisionBuilder revisions{herd, store, daemons, quotas, services, networks, route_records};
  ServiceWriter service_writer{herd, store, services, service_reader, revisions, ports.keys};
  SecretCalls secret_calls{herd, store, services, route_records, ports.keys};
  NodeCalls node_calls{herd, store, swarm_hosts, actions};
  SwarmEvents swarm_events{herd, store, docker_api.event_streams()};
  BackupCalls backups{herd, store, service_writer, ports.keys};
  ProjectBook projects{herd, store, services, swarm_hosts, service_tasks, ports.keys};
  ReleaseWriter release_writer{herd,      store,          projects,     services,
                               revisions, service_writer, secret_calls, ports.keys};
  ReleaseStarter release_starter{
      herd, store, daemons, projects, services, service_controller, release_writer};
  ProjectController project_controller{herd,    store,    leader,        loop,
                                       daemons, projects, service_tasks, release_writer};
  ReleaseCleaner release_cleaner{herd, store, loop, projects};
  BroughtImages brought_images{herd, daemons, local};
  ImageCleaner image_cleaner{herd,     store,   daemons, brought_images, docker_api.removal_gate(),
                             projects, volumes, loop};
  OneOffCalls one_offs{herd, daemons, projects, service_writer};
  ProjectCalls project_calls{herd, projects, release_starter, one_offs};
  ComposeFileCalls compose_files{herd, daemons, executor.puller(), projects, release_starter};
  SwarmApi swarm{herd,       store,   services,      service_reader, service_writer, secret_calls,
                 node_calls, backups, project_calls, compose_files,  daemons};
};

}  // namespace dockherd::agent
