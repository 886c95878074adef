// Volumes with standbys and backups, as the actions "list-volumes" and "failover" answer. Pure.
import { formatBytes, formatMoment, formatSpan } from "../format";
import { shownName } from "./container_names";

export interface Standby {
  host: string;
  state: string;
  /** In seconds; null while it has no whole copy. */
  age: number | null;
}

export interface Backup {
  schedule: string;
  state: string;
  last: number;
  next: number;
}

export interface VolumeRow {
  name: string;
  host: string;
  size: number | null;
  owner: string;
  standbys: Standby[];
  problems: string[];
  backup?: Backup;
  state?: string;
  failover?: string;
  containers?: string[];
  /** The volume whose data this one has kept at a failover or a restore. */
  kept?: string;
}

export interface FailoverPlan {
  volumes: string[];
  containers: string[];
  from: string;
  to: string;
  loses: boolean;
  age?: number;
  /** For how long `from` has not been heard of. */
  away?: number;
  notes: string[];
}

/** The volumes that have a standby, a backup, kept data or a problem. Those with problems come first. */
export function protectedVolumes(rows: readonly VolumeRow[]): VolumeRow[] {
  const hasProblem = (row: VolumeRow) => Number(row.problems.length > 0);
  return rows
    .filter((row) => row.standbys.length > 0 || row.backup || row.kept || hasProblem(row))
    .sort((one, other) => hasProblem(other) - hasProblem(one) || one.name.localeCompare(other.name));
}

export function stateOfVolume({ state = "", problems, kept }: VolumeRow): string {
  if (kept) return "kept";
  return state === "available" && problems.length > 0 ? "degraded" : state;
}

export function volumeFacts(row: VolumeRow): (string | false)[] {
  return [
    `on ${row.host}`,
    row.size !== null && formatBytes(row.size),
    Boolean(row.containers?.length) && `used by ${row.containers?.map((name) => shownName(name)).join(", ")}`,
    row.failover === "auto" && "fails over by itself",
    Boolean(row.kept) && `what ${row.kept} had before a failover or a restore`,
  ];
}

export function standbyText({ state, age }: Standby): string {
  if (age === null) return state;
  return `${formatSpan(age)} old${state === "late" ? ", late" : ""}${state === "copying" ? ", copying images" : ""}`;
}

export function backupText({ state, last, next }: Backup): string {
  const said = [state !== "current" && state, last > 0 ? `last at ${formatMoment(last)}` : "none yet", next > 0 && `next at ${formatMoment(next)}`];
  return said.filter(Boolean).join(", ");
}

/** What somebody must know before a failover, one sentence each. */
export function failoverSentences({ volumes, containers, from, to, loses, age = 0, away, notes }: FailoverPlan): string[] {
  const what = `${volumes.join(", ")} will go from ${from} to ${to}${containers.length > 0 ? `, with ${containers.join(", ")}` : ""}.`;
  const loss = loses
    ? [
        `The copy is ${formatSpan(age)} old. Everything written since then is lost.`,
        ...(away === undefined ? [] : [`If ${from} is only cut off, its containers may still accept writes there.`]),
        `${from} will keep its data under another name.`,
      ]
    : ["Nothing is lost. The containers stop for a moment."];
  return [what, ...loss, ...notes.map((note) => `Note that ${note}.`)];
}
