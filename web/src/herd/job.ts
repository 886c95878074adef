// Something done to several containers, and what became of each. Pure.

export type Outcome = "waiting" | "done" | "failed" | "unknown";

export interface JobItem {
  readonly id: string;
  readonly name: string;
  readonly host: string;
  readonly outcome: Outcome;
  /** Why it failed, or why its end is unknown. */
  readonly why: string;
}

export interface Job {
  readonly number: number;
  readonly title: string; // "Stopping 3 containers"
  readonly doneWord: string; // "stopped"
  readonly items: readonly JobItem[];
  readonly ended: boolean;
  /** What came of it all together, where there is more to say than how many went well. It stays until it is dismissed. */
  readonly result: string;
}

export interface Progress {
  asked: number;
  done: number;
  failed: number;
  unknown: number;
}

/** An item as bulk actions answer it. */
export interface ItemAnswer {
  statusCode?: number;
  code?: string;
  error?: string;
  dockerInstance?: string;
}

// Codes after which something may have been changed (docs/reference/rest.md).
const unsure = new Set(["daemon_lost", "peer_lost", "timeout", "canceled", "internal", "unreachable"]);

export function outcomeOf(answer: ItemAnswer | undefined): { outcome: Outcome; why: string } {
  if (!answer) return { outcome: "unknown", why: "The answer did not name it." };
  if (!answer.error && (answer.statusCode ?? 200) < 400) return { outcome: "done", why: "" };
  return {
    outcome: unsure.has(answer.code ?? "") ? "unknown" : "failed",
    why: answer.error ?? `status ${answer.statusCode}`,
  };
}

/** What failed alike is told once, with the names of all. The other items stay by themselves. */
export function summed(items: readonly JobItem[]): { item: JobItem; others: readonly JobItem[] }[] {
  const rows: { item: JobItem; others: JobItem[] }[] = [];
  const alike = new Map<string, JobItem[]>();
  for (const item of items) {
    const hasFailed = item.outcome === "failed" || item.outcome === "unknown";
    const known = hasFailed && item.why ? alike.get(`${item.outcome} ${item.why}`) : undefined;
    if (known) known.push(item);
    else {
      const row = { item, others: [] };
      rows.push(row);
      if (hasFailed) alike.set(`${item.outcome} ${item.why}`, row.others);
    }
  }
  return rows;
}

export function progressOf(items: readonly JobItem[]): Progress {
  const progress = { asked: items.length, done: 0, failed: 0, unknown: 0 };
  for (const { outcome } of items) if (outcome !== "waiting") progress[outcome] += 1;
  return progress;
}

/** Small enough that the progress bar moves, large enough that a thousand need no thousand requests. */
export function batchesOf<T>(items: readonly T[]): T[][] {
  const size = Math.min(25, Math.ceil(items.length / 20) || 1);
  const batches: T[][] = [];
  for (let at = 0; at < items.length; at += size) batches.push(items.slice(at, at + size));
  return batches;
}
