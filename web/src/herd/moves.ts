// Moves containers to other hosts, and follows the moves as a job.
import { verb } from "../api/http";
import type { JobItem, Outcome } from "./job";
import { beginJob, endJob, isWanted, replaceItems } from "./jobs";

export interface Move {
  id: string;
  name: string;
  from: string;
  to: string;
  state: "planned" | "waiting" | "moving" | "undecided" | "moved" | "failed";
  bytes: number;
  stops_because: string;
  error: string;
  remark: string;
}

/** One container of a host, or all of them. */
export interface Leaving {
  host: string;
  container?: { id: string; name: string };
}

const lookMs = 500;
const outcomes: Partial<Record<Move["state"], Outcome>> = { moved: "done", failed: "failed", undecided: "unknown" };

/** `to` is empty for the herd's own choice. */
export async function askToMove({ host, container }: Leaving, to: string, dryRun: boolean): Promise<Move[]> {
  const what = container ? { id: container.id } : { hostname: host };
  return (await verb<{ moves: Move[] }>(container ? "move-container" : "drain", { ...what, to, dry_run: dryRun })).moves;
}

function itemOf({ id, name, from, state, error, remark }: Move): JobItem {
  return { id, name, host: from, outcome: outcomes[state] ?? "waiting", why: [error, remark].filter(Boolean).join("; ") };
}

export async function followMoves({ host, container }: Leaving, begun: readonly Move[]): Promise<void> {
  let items = begun.map(itemOf);
  const number = beginJob(container ? `Moving ${container.name}` : `Draining ${host}`, "moved", items);
  while (isWanted(number) && items.some((item) => item.outcome === "waiting")) {
    await new Promise((resolve) => setTimeout(resolve, lookMs));
    const { moves } = await verb<{ moves: Move[] }>("list-moves", { hostname: host }).catch(() => ({ moves: [] }));
    const told = new Map(moves.map((move) => [move.id, itemOf(move)]));
    items = items.map((item) =>
      item.outcome === "waiting" ? (told.get(item.id) ?? { ...item, outcome: "unknown", why: `${host} does not tell of it` }) : item,
    );
    replaceItems(number, items);
  }
  endJob(number, items.filter((item) => item.outcome === "done" && item.why).map((item) => item.why).join("; "));
}
