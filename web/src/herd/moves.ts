// Moves and updates containers, and follows that as a job.
import { sendAction } from "../api/http";
import type { JobItem, Outcome } from "./job";
import { beginJob, endJob, isWanted, replaceItems } from "./jobs";

export interface Move {
  id: string;
  name: string;
  from: string;
  to: string;
  image: string;
  state: "planned" | "waiting" | "moving" | "undecided" | "moved" | "updated" | "current" | "failed";
  total_bytes: number;
  standstill_seconds: number;
  stops_because: string;
  error: string;
  remark: string;
}

const kinds = {
  Move: { action: "move-container", doing: "Moving", done: "moved" },
  Update: { action: "update-container", doing: "Updating", done: "updated" },
  Drain: { action: "drain", doing: "Draining", done: "moved" },
  Rebalance: { action: "rebalance", doing: "Rebalancing", done: "moved" },
} as const;

export interface MoveWish {
  kind: keyof typeof kinds;
  /** Of the container or the host. */
  name: string;
  /** Where the containers are; empty: anywhere. */
  host: string;
  fields: { id?: string; hostname?: string; to?: string; image?: string; interrupt?: boolean };
}

const lookMs = 500;
const outcomes: Partial<Record<Move["state"], Outcome>> = { moved: "done", updated: "done", current: "done", failed: "failed", undecided: "unknown" };

export async function askToMove({ kind, fields }: MoveWish, dryRun: boolean): Promise<Move[]> {
  return (await sendAction<{ moves: Move[] }>(kinds[kind].action, { ...fields, dry_run: dryRun })).moves;
}

function itemOf({ id, name, from, state, error, remark }: Move): JobItem {
  return { id, name, host: from, outcome: outcomes[state] ?? "waiting", why: [error, remark].filter(Boolean).join("; ") };
}

export async function followMoves({ kind, name, host }: MoveWish, begun: readonly Move[]): Promise<void> {
  let items = begun.map(itemOf);
  const number = beginJob(`${kinds[kind].doing} ${name}`, kinds[kind].done, items);
  while (isWanted(number) && items.some((item) => item.outcome === "waiting")) {
    await new Promise((resolve) => setTimeout(resolve, lookMs));
    const { moves } = await sendAction<{ moves: Move[] }>("list-moves", { hostname: host }).catch(() => ({ moves: [] }));
    const told = new Map(moves.map((move) => [move.id, itemOf(move)]));
    items = items.map((item) =>
      item.outcome === "waiting" ? (told.get(item.id) ?? { ...item, outcome: "unknown", why: `${item.host} does not tell of it` }) : item,
    );
    replaceItems(number, items);
  }
  endJob(number, items.filter((item) => item.outcome === "done" && item.why).map((item) => item.why).join("; "));
}
