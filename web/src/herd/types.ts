// What the page knows of a herd, and how nodes tell it.

/** "unknown": its host was lost before the page could learn more than its name. */
export type ContainerState = "running" | "paused" | "restarting" | "created" | "removing" | "exited" | "dead" | "unknown";

export interface Container {
  readonly id: string;
  readonly name: string;
  readonly host: string;
  readonly image: string;
  readonly state: ContainerState;
  readonly health: "healthy" | "unhealthy" | "starting" | "";
  /** Docker's words: "Up 3 minutes". */
  readonly status: string;
  readonly created: number; // Unix seconds; 0 where it is not known.
  readonly command: string;
  readonly template: string;
  /** Compose's name for what was made together; empty: made otherwise. */
  readonly project: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly ports: string;
  readonly networks: readonly string[];
  /** Those that have a name, also one that Docker made up. */
  readonly volumes: readonly string[];
  /** Its host does not answer: this is how it was. */
  readonly stale: boolean;
}

export interface Host {
  readonly name: string;
  readonly state: "in the pool" | "out of the pool" | "daemon down" | "not answering" | "lost";
  /** Why it is not there, in the host's words. */
  readonly error: string;
  /** Unix seconds when the page learnt that the host is away; 0 while it is there. */
  readonly awaySince: number;
  /** It said goodbye: when no agent names it any more, it is not lost. */
  readonly hasLeft: boolean;
  /** Where its agent serves people and programs. */
  readonly address: string;
  /** Where other agents find it: its address in the network, also where it serves on loopback alone. */
  readonly endpoint: string;
  readonly containers: number;
  readonly dockerVersion: string;
  readonly agentVersion: string;
  readonly uptimeSeconds: number;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly promisedCpus: number;
  readonly promisedMemoryBytes: number;
  /** By the whole machine; null where its agent does not say. */
  readonly usedCpus: number | null;
  readonly usedMemoryBytes: number | null;
  /** The disk of Docker's data; 0 where its agent does not say. */
  readonly diskBytes: number;
  readonly diskFreeBytes: number;
  readonly system: string;
  readonly kernel: string;
  readonly warning: string;
  readonly roundTrips: Readonly<Record<string, number>>; // Milliseconds, by host.
}

/** An entry of list-containers. */
export interface ListedContainer {
  dockerInstance: string;
  Id: string;
  Names: string[] | null;
  Image: string;
  Command: string;
  Created: number;
  State: string;
  Status: string;
  Labels: Record<string, string> | null;
  Ports: { IP?: string; PrivatePort: number; PublicPort?: number; Type: string }[] | null;
  NetworkSettings?: { Networks?: Record<string, unknown> | null } | null;
  Mounts?: { Type?: string; Name?: string }[] | null;
}

/** An entry of list-nodes. A host that is not there has the first three only. */
export interface ListedNode {
  hostname: string;
  state: Host["state"];
  error?: string;
  address?: string;
  endpoint?: string;
  containers?: number;
  docker_version?: string;
  agent_version?: string;
  uptime_seconds?: number;
  cpus?: number;
  memory_bytes?: number;
  promised_cpus?: number;
  promised_memory_bytes?: number;
  used_cpus?: number;
  used_memory_bytes?: number;
  disk_bytes?: number;
  disk_free_bytes?: number;
  operating_system?: string;
  kernel?: string;
  warning?: string;
  round_trips?: Record<string, number>;
}

export interface MissingHost {
  dockerInstance: string;
  error: string;
  /** What a lost host had: ids and names. */
  containers?: ListedContainer[];
}

export interface HerdEvent {
  id?: string;
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  time: number;
  timeNano: number;
  node?: { Name: string };
}
