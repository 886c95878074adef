// What a prune would take away from each host, and what it has. Pure.
import { formatBytes } from "../format";
import { withTag, type ListedImage } from "./images";
import type { JobItem } from "./job";
import { keepersOf, usersOf, type Thing } from "./things";
import type { Container } from "./types";

export type PruneKind = "containers" | "images" | "volumes" | "networks";

export interface Doomed {
  readonly name: string;
  readonly hosts: readonly string[];
  /** On each of them; 0: not known. */
  readonly size: number;
}

export function endedContainers(containers: Iterable<Container>): Doomed[] {
  return [...containers]
    .filter(({ state, stale }) => !stale && (state === "exited" || state === "created" || state === "dead"))
    .map(({ name, host }) => ({ name, hosts: [host], size: 0 }));
}

/** A part of GET /containers/json, as far as it is about images. */
export interface ImageUser {
  Image: string;
  ImageID: string;
  Labels: Record<string, string> | null;
}

/** An image goes from those hosts that have no container of it. `named`: also one that has a name. */
export function unusedImages(images: readonly ListedImage[], users: readonly ImageUser[], named: boolean): Doomed[] {
  const used = new Set(users.flatMap((user) => [user.ImageID, withTag(user.Image)].map((image) => `${user.Labels?.["dockherd.node"]} ${image}`)));
  return images.flatMap((image) => {
    const names = (image.RepoTags ?? []).filter((name) => name !== "<none>:<none>");
    if (names.length > 0 && !named) return [];
    const hosts = image.Nodes.filter((host) => ![image.Id, ...names].some((each) => used.has(`${host} ${each}`)));
    return hosts.length > 0 ? [{ name: names[0] ?? image.Id.replace(/^sha256:/, "").slice(0, 12), hosts, size: image.Size }] : [];
  });
}

/** What a container of one host uses stays on all. `named`: also volumes that somebody gave a name. */
export function unusedThings(of: "volumes" | "networks", things: readonly Thing[], containers: Iterable<Container>, named: boolean): Doomed[] {
  const users = usersOf(containers, of);
  return things
    .filter((thing) => thing.isPrunable && (named || thing.isAnonymous) && keepersOf(of, users.get(thing.name) ?? []).length === 0)
    .map(({ name, hosts }) => ({ name, hosts, size: 0 }));
}

export interface HostShare {
  readonly host: string;
  readonly count: number;
  readonly size: number;
}

export function sharesOf(doomed: readonly Doomed[]): HostShare[] {
  const shares = new Map<string, HostShare>();
  for (const { hosts, size } of doomed) {
    for (const host of hosts) {
      const known = shares.get(host);
      shares.set(host, { host, count: (known?.count ?? 0) + 1, size: (known?.size ?? 0) + size });
    }
  }
  return [...shares.values()].sort((a, b) => a.host.localeCompare(b.host, "en", { numeric: true }));
}

/** From this version on only volumes without a name are pruned, unless all are asked for. */
export const choosesVolumesSince = 42;

/** "1.43": 43. */
export const minorOf = (version: string) => Number(version.split(".")[1] ?? 0);

/** `named`: also images and volumes that have a name. `version`: of Docker's API, as the herd speaks it. */
export function prunePath(kind: PruneKind, named: boolean, version: string): string {
  const filters = (given: object) => `?filters=${encodeURIComponent(JSON.stringify(given))}`;
  if (kind === "images") return `images/prune${filters({ dangling: [String(!named)] })}`;
  if (kind !== "volumes" || minorOf(version) < choosesVolumesSince) return `${kind}/prune`;
  return `v${version}/volumes/prune${named ? filters({ all: ["true"] }) : ""}`;
}

/** An entry of a prune's "Members": what that host's daemon said. */
export interface PrunedNode {
  Name: string;
  message?: string;
  SpaceReclaimed?: number;
  ContainersDeleted?: readonly unknown[] | null;
  VolumesDeleted?: readonly unknown[] | null;
  NetworksDeleted?: readonly unknown[] | null;
  ImagesDeleted?: readonly { Untagged?: string; Deleted?: string }[] | null;
}

const nothing = "nothing to remove";

/** "4 removed, 1.2 GiB freed". Of images daemons list names and layers, which nobody counts: there the room says it. */
export function prunedText(node: PrunedNode): string {
  const removed = (node.ContainersDeleted ?? node.VolumesDeleted ?? node.NetworksDeleted ?? []).length;
  const hasImages = (node.ImagesDeleted ?? []).length > 0;
  const parts = [removed > 0 && `${removed} removed`, (node.SpaceReclaimed ?? 0) > 0 && `${formatBytes(node.SpaceReclaimed ?? 0)} freed`];
  return parts.filter(Boolean).join(", ") || (hasImages ? "names removed" : nothing);
}

/** Hosts that had nothing to remove are told of only when all of them had nothing. */
export function prunedItems(nodes: readonly PrunedNode[]): JobItem[] {
  const items = nodes.map((node): JobItem => ({
    id: node.Name, name: node.Name, host: "", outcome: node.message ? "failed" : "done", why: node.message ?? prunedText(node),
  }));
  const concerned = items.filter(({ why }) => why !== nothing);
  return concerned.length > 0 ? concerned : items;
}
