// Volumes and networks as their screens list them: read, searched, put in order, and who uses them. Pure.
import type { Container } from "./types";

export interface Thing {
  /** No other one in the list has it. */
  readonly id: string;
  readonly name: string;
  /** Docker made up the name. */
  readonly isAnonymous: boolean;
  readonly hosts: readonly string[];
  readonly driver: string;
  /** A network's subnets. */
  readonly addresses: string;
  /** Whose containers reach each other in a network. Empty: neither Docker nor the herd decides that. */
  readonly connects: "all hosts" | "each host for itself" | "";
  /** Compose's. */
  readonly project: string;
  readonly created: number; // Unix seconds; 0: not known.
  readonly labels: Readonly<Record<string, string>>;
  /** Each daemon has it, and keeps it. */
  readonly isBuiltIn: boolean;
  /** A prune may take it: not what a plugin keeps, or is mounted from elsewhere. */
  readonly isPrunable: boolean;
}

interface Listed {
  Name: string;
  Driver: string;
  Labels: Record<string, string> | null;
  Options?: Record<string, string> | null;
  Scope?: string;
  Nodes?: string[];
}

export interface ListedVolume extends Listed {
  CreatedAt?: string;
}

export interface ListedNetwork extends Listed {
  Id: string;
  Created?: string;
  IPAM?: { Config?: { Subnet?: string }[] | null } | null;
}

function readListed(listed: Listed, time: string | undefined) {
  // What the herd adds in lists is nothing that anybody gave it.
  const { "dockherd.nodes": _, ...labels } = listed.Labels ?? {};
  const created = Date.parse(time ?? "") / 1000;
  return {
    name: listed.Name, driver: listed.Driver, labels, hosts: listed.Nodes ?? [],
    project: labels["com.docker.compose.project"] ?? "", created: created > 0 ? created : 0,
  };
}

export function readVolumes(answer: { Volumes: readonly ListedVolume[] | null }): Thing[] {
  return (answer.Volumes ?? []).map((volume) => ({
    ...readListed(volume, volume.CreatedAt),
    id: volume.Name,
    // Docker marks them since 23.0 only.
    isAnonymous: "com.docker.volume.anonymous" in (volume.Labels ?? {}) || /^[0-9a-f]{64}$/.test(volume.Name),
    addresses: "",
    connects: "",
    isBuiltIn: false,
    isPrunable: volume.Driver === "local" && Object.keys(volume.Options ?? {}).length === 0,
  }));
}

/** `linked`: those of them that the herd has made one herd-wide network. */
export function readNetworks(answer: readonly ListedNetwork[], linked: readonly ListedNetwork[] = []): Thing[] {
  const linkedIds = new Set(linked.map(({ Id }) => Id));
  return answer.map((network) => {
    const leadsToAll = linkedIds.has(network.Id) || network.Driver === "overlay";
    const isBuiltIn = ["bridge", "host", "none"].includes(network.Name);
    return {
      ...readListed(network, network.Created),
      id: network.Id,
      isAnonymous: false,
      addresses: (network.IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []).join(", "),
      connects: leadsToAll ? "all hosts" : network.Driver === "bridge" ? "each host for itself" : "",
      isBuiltIn,
      isPrunable: !isBuiltIn,
    };
  });
}

export type Users = ReadonlyMap<string, readonly Container[]>;

/** The containers of each volume or network, by its name. */
export function usersOf(containers: Iterable<Container>, of: "volumes" | "networks"): Users {
  const users = new Map<string, Container[]>();
  for (const container of containers) {
    for (const name of container[of]) {
      const known = users.get(name);
      if (known) known.push(container);
      else users.set(name, [container]);
    }
  }
  return users;
}

/** Daemons keep a volume for every container that has it, and a network for those that run. */
export function keepersOf(of: "volumes" | "networks", users: readonly Container[]): readonly Container[] {
  return of === "volumes" ? users : users.filter(({ state }) => state === "running" || state === "paused" || state === "restarting");
}

export const thingColumns = ["name", "driver", "addresses", "connects", "size", "project", "created", "used"] as const;
export type ThingColumn = (typeof thingColumns)[number];

const byText = new Intl.Collator("en", { numeric: true, sensitivity: "base" });

/** "-name" is from the end. What has no name or project that anybody gave comes last, from either end. */
export function sortThings(things: readonly Thing[], order: string, users: Users, sizes: ReadonlyMap<string, number>): Thing[] {
  const column = thingColumns.find((name) => name === order.replace("-", "")) ?? "name";
  const turn = order.startsWith("-") ? -1 : 1;
  const number = (thing: Thing) =>
    column === "used" ? (users.get(thing.name)?.length ?? 0) : column === "size" ? (sizes.get(thing.name) ?? -1) : thing.created;
  const compare = (a: Thing, b: Thing) => {
    if (column === "used" || column === "size" || column === "created") return turn * (number(b) - number(a));
    const lacks = (thing: Thing) => Number(column === "name" ? thing.isAnonymous : !thing[column]);
    return lacks(a) - lacks(b) || turn * byText.compare(a[column], b[column]);
  };
  return [...things].sort((a, b) => compare(a, b) || byText.compare(a.name, b.name));
}

/** Each word must be in one of its texts. */
export function thingMatcher(search: string): (thing: Thing) => boolean {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  return ({ name, driver, addresses, project, hosts, labels }) => {
    const texts = [name, driver, addresses, project, ...hosts, ...Object.entries(labels).map(([key, value]) => `${key}=${value}`)];
    return words.every((word) => texts.some((text) => text.toLowerCase().includes(word)));
  };
}

/** "host2", "all 3 hosts", "5 of 20 hosts". */
export function hostsText(at: readonly string[], all: number): string {
  if (at.length === all && all > 1) return `all ${all} hosts`;
  return at.length <= 2 ? at.join(", ") : `${at.length} of ${Math.max(all, at.length)} hosts`;
}
