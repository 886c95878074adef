// What Swarm's API says of services, as far as the page reads it, and how it is put in words. Pure.
import { stackLabel } from "./container_names";

/** With it the services are served in a herd where nobody has run `docker swarm init`. */
export const servicesHeader = { "X-Dockherd-Services": "1" };

export interface ServiceSpec {
  Name: string;
  Labels: Record<string, string>;
  Mode: { Replicated?: { Replicas: number }; ReplicatedJob?: { TotalCompletions: number } };
  TaskTemplate: {
    ContainerSpec: { Image: string; Env?: string[]; Secrets?: { SecretName: string }[]; Mounts?: { Type: string; Source?: string; ReadOnly?: boolean }[] };
    ForceUpdate?: number;
  };
}

export interface Service {
  ID: string;
  Version: { Index: number };
  UpdatedAt: string;
  Operator?: string;
  Spec: ServiceSpec;
  PreviousSpec?: ServiceSpec;
  Endpoint: { Ports?: { PublishedPort?: number; TargetPort: number; Protocol: string }[] };
  UpdateStatus?: { State: string; Message: string };
  Schedule?: { NextRun: string };
  ServiceStatus: { RunningTasks: number; DesiredTasks: number; CompletedTasks: number };
}

export interface Task {
  ID: string;
  ServiceID: string;
  Slot?: number;
  NodeID?: string;
  DesiredState: string;
  Spec: { ContainerSpec: { Image: string } };
  Status: { State: string; Err?: string; ContainerStatus?: { ContainerID: string } };
}

export interface Stack {
  /** Empty for the services that are in none. */
  name: string;
  services: Service[];
  /** The Compose files that it came from; empty for `docker stack deploy`. */
  files: string;
  owner: string;
}

/** The `files` of a project that was deployed from this page. */
export const pastedFile = "web-ui.yaml";

export function stacksOf(services: readonly Service[]): Stack[] {
  const stacks = new Map<string, Stack>();
  for (const service of services) {
    const { [stackLabel]: name = "", "com.docker.compose.project.config_files": files = "" } = service.Spec.Labels;
    const stack = stacks.get(name) ?? { name, services: [], files, owner: name && (service.Operator ?? "") };
    stack.services.push(service);
    stacks.set(name, stack);
  }
  return [...stacks.values()].sort((a, b) => Number(!a.name) - Number(!b.name) || a.name.localeCompare(b.name));
}

export function shortServiceName({ Spec: { Name, Labels } }: Service): string {
  const prefix = `${Labels[stackLabel] ?? ""}_`;
  return Name.startsWith(prefix) ? Name.slice(prefix.length) : Name;
}

/** A volume that the service writes to, and that further replicas would share with its only one. */
export function volumeOfOneReplica({ Mode, TaskTemplate }: ServiceSpec): string | undefined {
  if ((Mode.Replicated?.Replicas ?? 0) > 1) return undefined;
  return TaskTemplate.ContainerSpec.Mounts?.find((mount) => mount.Type === "volume" && !mount.ReadOnly && mount.Source && !mount.Source.includes("{{"))?.Source;
}

export const withoutDigest = (image: string): string => image.replace(/(:[^:/@]+)@sha256:\w+$/, "$1");

export type ServiceState = "ready" | "scheduled" | "done" | "stopped" | "updating" | "rolling back" | "degraded" | "failed";

export function stateOf({ Spec: { Mode }, ServiceStatus: status, UpdateStatus: update, Schedule: schedule }: Service): ServiceState {
  if (schedule) return "scheduled";
  if (update?.State.endsWith("paused")) return "failed";
  if (update?.State === "updating") return "updating";
  if (update?.State === "rollback_started") return "rolling back";
  const wanted = Mode.Replicated?.Replicas ?? Mode.ReplicatedJob?.TotalCompletions ?? status.DesiredTasks + status.CompletedTasks;
  if (status.RunningTasks + status.CompletedTasks < wanted) return "degraded";
  return status.RunningTasks > 0 ? "ready" : status.CompletedTasks > 0 ? "done" : "stopped";
}

const worstFirst: ServiceState[] = ["failed", "rolling back", "updating", "degraded", "ready", "scheduled", "done", "stopped"];

/** A stack is as its worst service. */
export function stateOfStack({ services }: Stack): ServiceState {
  const states = services.map(stateOf);
  return worstFirst.find((state) => states.includes(state)) ?? "stopped";
}

/** Those that are history are left out, but for the last failure of a slot that has no other. */
export function presentTasks(tasks: readonly Task[]): Task[] {
  const slotOf = (task: Task) => task.Slot ?? task.NodeID;
  const isWanted = (task: Task) => task.DesiredState !== "shutdown" || task.Status.State === "running";
  const served = new Set(tasks.filter(isWanted).map(slotOf));
  const last = new Map(tasks.map((task) => [slotOf(task), task]));
  return tasks.filter((task) => isWanted(task) || (!served.has(slotOf(task)) && last.get(slotOf(task)) === task))
    .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0));
}
