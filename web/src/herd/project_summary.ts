// What the page says of a project: its addresses, its release, and whether its data is protected. Pure.
import { count } from "../format";
import { urlOf, type HttpRoute } from "./http_routes";
import type { Stack } from "./services";
import type { VolumeRow } from "./standbys";

export interface Problem {
  kind: string;
  subject: string;
  severity: "hint" | "warning" | "error";
  cause: string;
  remedy: string;
  commands: string[];
  project: string;
  caused_by: string;
  started: number;
}

export interface Release {
  number: number;
  /** In milliseconds. */
  created: number;
  user: string;
  commit: string;
  restores: number;
  changes: string[];
  state: "deploying" | "rolling back" | "succeeded" | "rolled back" | "failed";
  failures: { message: string; output: string }[];
}

export interface ProjectStatus {
  /** The last release that has succeeded; 0: none has. */
  current: number;
  /** The oldest first. */
  releases: Release[];
}

export function urlsOf({ services }: Stack, routes: readonly HttpRoute[]): string[] {
  const isOwn = (route: HttpRoute) => route.containers.some(({ name }) => services.some(({ Spec }) => name.startsWith(`${Spec.Name}.`)));
  return routes.filter(isOwn).flatMap((route) => urlOf(route) ?? []);
}

export function publishedPortsOf({ services }: Stack): number[] {
  return services.flatMap(({ Endpoint }) => (Endpoint.Ports ?? []).flatMap((port) => port.PublishedPort ?? []));
}

/** The volumes that its services write to. A name with a placeholder stands for the volumes of all replicas. */
export function volumesOf({ services }: Stack, rows: readonly VolumeRow[]): VolumeRow[] {
  const mounts = services.flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec.Mounts ?? []);
  const sources = mounts.flatMap(({ Type, Source, ReadOnly }) => (Type === "volume" && !ReadOnly && Source) || []);
  const fits = (name: string, source: string) => (source.indexOf("{{") > 0 ? name.startsWith(source.slice(0, source.indexOf("{{"))) : name === source);
  return rows.filter(({ name, kept }) => !kept && sources.some((source) => fits(name, source)));
}

export const isProtected = ({ standbys, backup }: VolumeRow): boolean => standbys.length > 0 || backup !== undefined;

export function protectionOf(volumes: readonly VolumeRow[]): { text: string; tone: "good" | "warn" | "bad" | "" } {
  const atRisk = volumes.filter((volume) => isProtected(volume) && volume.problems.length > 0).length;
  const unprotected = volumes.filter((volume) => !isProtected(volume)).length;
  if (volumes.length === 0) return { text: "no volumes", tone: "" };
  if (atRisk > 0) return { text: `${count(atRisk, "volume")} at risk`, tone: "bad" };
  if (unprotected > 0) return { text: `${count(unprotected, "volume")} not protected`, tone: "warn" };
  const means = [volumes.some((each) => each.standbys.length > 0) && "standby", volumes.some((each) => each.backup) && "backup"];
  return { text: `protected by ${means.filter(Boolean).join(" and ")}`, tone: "good" };
}

/** "release 7", or "release 7; 8 rolled back". Empty for a stack, which has no releases. */
export function releaseText({ current, releases }: ProjectStatus): string {
  const last = releases.at(-1);
  if (!last) return "";
  if (last.number === current) return `release ${current}`;
  return `release ${current > 0 ? `${current}; ` : ""}${last.number} ${last.state}`;
}
