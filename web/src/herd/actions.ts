// What can be done to containers: the action for it, its words, and which containers it fits. Pure.
import type { Container } from "./types";

export type ActionName = "start" | "stop" | "restart" | "pause" | "unpause" | "kill" | "remove";

export interface Action {
  name: ActionName;
  apiName: string;
  fields: Record<string, unknown>;
  label: string;
  doing: string; // "Stopping 3 containers"
  done: string; // "3 stopped"
  fits: (container: Container) => boolean;
}

const isUp = ({ state }: Container) => state === "running" || state === "restarting";

const table: Omit<Action, "apiName">[] = [
  { name: "start", label: "Start", doing: "Starting", done: "started", fields: {},
    fits: ({ state }) => state === "created" || state === "exited" || state === "dead" },
  { name: "stop", label: "Stop", doing: "Stopping", done: "stopped", fields: {},
    fits: (container) => isUp(container) || container.state === "paused" },
  { name: "restart", label: "Restart", doing: "Restarting", done: "restarted", fields: {}, fits: isUp },
  { name: "pause", label: "Pause", doing: "Pausing", done: "paused", fields: {},
    fits: ({ state }) => state === "running" },
  { name: "unpause", label: "Resume", doing: "Resuming", done: "resumed", fields: {},
    fits: ({ state }) => state === "paused" },
  { name: "kill", label: "Kill", doing: "Killing", done: "killed", fields: {},
    fits: (container) => isUp(container) || container.state === "paused" },
  { name: "remove", label: "Remove", doing: "Removing", done: "removed", fields: { force: true }, fits: () => true },
];

export const actions: readonly Action[] = table.map((action) => ({
  ...action,
  apiName: `${action.name === "remove" ? "delete" : action.name}-container`,
}));

export function actionsFor(containers: readonly Container[]): Action[] {
  const there = containers.filter((container) => !container.stale);
  return actions.filter((action) => there.some(action.fits));
}

/** What cannot be taken back, and much at once, is asked about first. */
export function needsQuestion(action: Action, howMany: number): boolean {
  if (action.name === "remove" || action.name === "kill") return true;
  return howMany > 10 && action.name !== "start" && action.name !== "unpause";
}
