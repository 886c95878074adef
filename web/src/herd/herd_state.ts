// All hosts and containers, and what lists and events make of them. What has not changed stays the
// same object, so that only what has changed is drawn again. Pure: `now` is an argument.
import { formatClock } from "../format";
import { shownName, stackLabel } from "./container_names";
import type { Container, ContainerState, HerdEvent, Host, ListedContainer, ListedNode, MissingHost } from "./types";

export interface HerdState {
  readonly hosts: ReadonlyMap<string, Host>;
  readonly containers: ReadonlyMap<string, Container>;
  /** Hosts that did not say what containers they have, and why: they refuse the user, say. */
  readonly untold: ReadonlyMap<string, string>;
}

export const emptyHerd: HerdState = { hosts: new Map(), containers: new Map(), untold: new Map() };

export function isAway(host: Host | undefined): boolean {
  return host !== undefined && host.awaySince !== 0;
}

/** An unhealthy container runs, but that is not what somebody has to know of it. */
export function shownState(container: { state: string; health: string }): string {
  return container.state === "running" && container.health === "unhealthy" ? "unhealthy" : container.state;
}

/** The API's values for a host that works, in the words that people know from Kubernetes. */
export function shownHostState({ state }: Host): string {
  return state === "in the pool" ? "schedulable" : state === "out of the pool" ? "cordoned" : state;
}

/** What is wrong with a host, in one sentence; empty when all is well. `untold`: why it does not list its containers. */
export function troubleOf(host: Host, untold = ""): string {
  if (isAway(host)) return host.error || `lost at ${formatClock(host.awaySince)}`;
  const state = host.state === "daemon down" ? `${host.state}${host.error && ": "}${host.error}` : host.error;
  return state || (untold && `does not list its containers: ${untold}`);
}

function readPorts(ports: ListedContainer["Ports"]): string {
  const shown = (ports ?? []).map((port) =>
    port.PublicPort ? `${port.PublicPort}→${port.PrivatePort}/${port.Type}` : `${port.PrivatePort}/${port.Type}`,
  );
  return [...new Set(shown)].join(", ");
}

const projectLabel = "com.docker.compose.project";

function readHealth(status: string): Container["health"] {
  const found = /\((healthy|unhealthy|health: starting)\)/.exec(status)?.[1];
  return found === "health: starting" ? "starting" : ((found as Container["health"]) ?? "");
}

export function readContainer(entry: ListedContainer): Container {
  // Links give a container more names, with another container's before them.
  const names = (entry.Names ?? []).map((name) => name.replace(/^\//, ""));
  const labels = entry.Labels ?? {};
  return {
    id: entry.Id,
    name: shownName(names.find((name) => !name.includes("/")) ?? names[0] ?? entry.Id.slice(0, 12), labels[stackLabel]),
    host: entry.dockerInstance,
    image: entry.Image,
    state: entry.State as ContainerState,
    health: readHealth(entry.Status),
    status: entry.Status,
    created: entry.Created,
    command: entry.Command,
    template: labels["dockherd.template"] ?? "",
    project: labels[projectLabel] ?? "",
    labels,
    ports: readPorts(entry.Ports),
    networks: Object.keys(entry.NetworkSettings?.Networks ?? {}),
    volumes: (entry.Mounts ?? []).flatMap((mount) => (mount.Type === "volume" && mount.Name ? mount.Name : [])),
    stale: false,
  };
}

const isSameList = (a: readonly string[], b: readonly string[]) => a.length === b.length && a.every((each, index) => each === b[index]);

/** Labels, command, volumes and time of creation never change while a container lives. */
function isSame(a: Container, b: Container): boolean {
  return (
    a.state === b.state && a.status === b.status && a.name === b.name && a.host === b.host &&
    a.image === b.image && a.ports === b.ports && a.stale === b.stale && a.command === b.command &&
    isSameList(a.networks, b.networks)
  );
}

/**
 * Takes a list of containers of these hosts, or of all. Containers of hosts that did not answer, or
 * that are away, stay as they were, marked as stale. Of those in `newer` more is known than the list says.
 */
export function takeContainers(
  herd: HerdState,
  entries: readonly ListedContainer[],
  missing: readonly MissingHost[],
  of: "all" | readonly string[] = "all",
  newer: ReadonlySet<string> = new Set(),
): HerdState {
  const silent = new Set(missing.map((host) => host.dockerInstance));
  const containers = new Map<string, Container>();
  for (const [id, known] of herd.containers) {
    const isSilent = silent.has(known.host) || (of === "all" && isAway(herd.hosts.get(known.host)));
    if (newer.has(known.host)) containers.set(id, known);
    else if (isSilent) containers.set(id, known.stale ? known : { ...known, stale: true });
    else if (of !== "all" && !of.includes(known.host)) containers.set(id, known);
  }
  for (const entry of entries) {
    if (newer.has(entry.dockerInstance)) continue;
    const told = readContainer(entry);
    const known = herd.containers.get(told.id);
    containers.set(told.id, known && isSame(known, told) ? known : told);
  }
  for (const entry of missing.flatMap((host) => host.containers ?? [])) {
    if (!containers.has(entry.Id) && !newer.has(entry.dockerInstance)) containers.set(entry.Id, readLost(entry));
  }
  const isOld = (host: string) => newer.has(host) || (of !== "all" && !of.includes(host));
  const untold = new Map([...herd.untold].filter(([host]) => isOld(host)));
  for (const host of missing) if (!newer.has(host.dockerInstance)) untold.set(host.dockerInstance, host.error);
  return { ...herd, containers, untold };
}

/** Agents keep the names of a lost host's containers; the rest of the entry says nothing. */
function readLost(entry: ListedContainer): Container {
  return { ...readContainer(entry), state: "unknown", status: "", stale: true };
}

function readHost(entry: ListedNode, known: Host | undefined, now: number): Host {
  const isThere = entry.state !== "lost" && entry.state !== "not answering";
  // A host that is away tells only its name: the rest is what was known.
  return {
    name: entry.hostname,
    state: entry.state,
    error: entry.error ?? "",
    awaySince: isThere ? 0 : known?.awaySince || now,
    hasLeft: false,
    address: entry.address ?? known?.address ?? "",
    endpoint: entry.endpoint ?? known?.endpoint ?? "",
    containers: entry.containers ?? known?.containers ?? 0,
    dockerVersion: entry.docker_version ?? known?.dockerVersion ?? "",
    agentVersion: entry.agent_version ?? known?.agentVersion ?? "",
    uptimeSeconds: entry.uptime_seconds ?? 0,
    cpus: entry.cpus ?? known?.cpus ?? 0,
    memoryBytes: entry.memory_bytes ?? known?.memoryBytes ?? 0,
    promisedCpus: entry.promised_cpus ?? known?.promisedCpus ?? 0,
    promisedMemoryBytes: entry.promised_memory_bytes ?? known?.promisedMemoryBytes ?? 0,
    usedCpus: entry.used_cpus ?? null,
    usedMemoryBytes: entry.used_memory_bytes ?? null,
    diskBytes: entry.disk_bytes ?? 0,
    diskFreeBytes: entry.disk_free_bytes ?? 0,
    system: entry.operating_system ?? known?.system ?? "",
    kernel: entry.kernel ?? known?.kernel ?? "",
    warning: entry.warning ?? "",
    roundTrips: entry.round_trips ?? {},
  };
}

/** As long as agents name a lost host. */
const rememberedSeconds = 3600;
const order = new Intl.Collator("en", { numeric: true });

/**
 * Takes the list of hosts. An agent that was restarted does not know whom the herd had lost before, and for a
 * moment nobody at all: hosts that it does not name stay as lost ones, for as long as another agent would name them.
 * Not those that said goodbye.
 */
export function takeHosts(herd: HerdState, entries: readonly ListedNode[], now: number): HerdState {
  const told = entries.map((entry) => readHost(entry, herd.hosts.get(entry.hostname), now));
  const named = new Set(told.map((host) => host.name));
  for (const known of herd.hosts.values()) {
    const awaySince = known.awaySince || now;
    if (named.has(known.name) || known.hasLeft || now - awaySince >= rememberedSeconds) continue;
    told.push({ ...known, state: "lost", error: "", awaySince });
  }
  const hosts = new Map(told.sort((a, b) => order.compare(a.name, b.name)).map((host) => [host.name, host]));
  const containers = new Map<string, Container>();
  for (const [id, container] of herd.containers) {
    const host = hosts.get(container.host);
    if (!host) continue;
    const stale = isAway(host);
    containers.set(id, container.stale || !stale ? container : { ...container, stale });
  }
  return { ...herd, hosts, containers };
}

/** Hosts that were away or unknown before and are there now: their containers are to be listed. */
export function arrivedHosts(before: HerdState, now: HerdState): string[] {
  const wasThere = (name: string) => before.hosts.get(name)?.awaySince === 0;
  return [...now.hosts.values()].filter((host) => !isAway(host) && !wasThere(host.name)).map((host) => host.name);
}

const stateAfter: Record<string, ContainerState> = {
  start: "running", restart: "running", unpause: "running", pause: "paused", die: "exited",
};

const statusAfter: Partial<Record<ContainerState, string>> = {
  running: "Up Less than a second", paused: "Paused", exited: "Exited just now",
};

/** What an event says by itself, at once; the host's list, read after it, has the rest. */
export function takeEvent(herd: HerdState, event: HerdEvent, now: number): HerdState {
  if (event.Type === "node") return takeNodeEvent(herd, event, now);
  if (event.Type !== "container") return herd;
  const id = event.Actor.ID;
  const known = herd.containers.get(id);
  const next = containerAfter(known, event);
  if (next === known) return herd;
  const containers = new Map(herd.containers);
  if (next) containers.set(id, next);
  else containers.delete(id);
  return { ...herd, containers };
}

function containerAfter(known: Container | undefined, event: HerdEvent): Container | undefined {
  const attributes = event.Actor.Attributes;
  if (event.Action === "destroy") return undefined;
  if (event.Action === "create" && !known) {
    return {
      id: event.Actor.ID, name: shownName(attributes["name"] ?? "", attributes[stackLabel]), host: attributes["node.name"] ?? "",
      image: attributes["image"] ?? "", state: "created", health: "", status: "Created", created: event.time,
      command: "", template: attributes["dockherd.template"] ?? "", project: attributes[projectLabel] ?? "", labels: {}, ports: "",
      networks: [], volumes: [], stale: false,
    };
  }
  if (!known) return undefined;
  if (event.Action === "rename") return { ...known, name: shownName(attributes["name"] ?? known.name, attributes[stackLabel]) };
  const state = stateAfter[event.Action];
  if (!state || state === known.state) return known;
  return { ...known, state, status: statusAfter[state] ?? known.status, health: "" };
}

function takeNodeEvent(herd: HerdState, event: HerdEvent, now: number): HerdState {
  const name = event.Actor.Attributes["name"] ?? "";
  const host = herd.hosts.get(name);
  if (!host || (event.Action !== "lost" && event.Action !== "leave") || isAway(host)) return herd;
  const hasLeft = event.Action === "leave";
  const hosts = new Map(herd.hosts).set(name, { ...host, state: "lost", awaySince: event.time || now, hasLeft });
  const containers = new Map<string, Container>();
  for (const [id, container] of herd.containers) {
    containers.set(id, container.host === name ? { ...container, stale: true } : container);
  }
  return { ...herd, hosts, containers };
}

/** The stream has lost events: of a host, or of the herd itself. */
export function isGap(event: HerdEvent): boolean {
  return event.Type === "herd" && event.Action === "gap";
}

/** What must be asked again after an event: a host's containers, the list of hosts, or nothing. */
export function touchedBy(event: HerdEvent): { containersOf?: string; hosts?: true } {
  const gapOn = isGap(event) && event.Actor.Attributes["node.name"];
  if (gapOn) return { containersOf: gapOn, hosts: true };
  if (event.Type === "node" || isGap(event)) return { hosts: true };
  const host = event.Actor.Attributes["node.name"];
  if (event.Type === "network" && /connect$/.test(event.Action) && host) return { containersOf: host };
  const quiet = /^(exec_|top|resize|attach|detach|export|archive-path|extract-to-dir|copy|commit)/;
  if (event.Type !== "container" || quiet.test(event.Action)) return {};
  return host ? { containersOf: host } : {};
}
