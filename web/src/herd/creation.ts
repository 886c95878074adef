// A bulk that is being created: how far each host is, told by events, then the answer's word on each.
import { HerdError, sendAction } from "../api/http";
import { shortId } from "../format";
import { createFields, newKey, type CreateForm } from "./create_request";
import { outcomeOf, type ItemAnswer, type JobItem } from "./job";
import { onEvents } from "./live";
import { ofUser } from "../session";

export interface PlannedHost {
  dockerInstance: string;
  count: number;
  containers_now: number;
}

export interface Plan {
  plan: PlannedHost[];
  refused: { dockerInstance: string; reason: string }[];
  /** Names that others have; the rest would be created. */
  names_taken?: string[];
  summary: { asked: number; placed: number };
}

export interface Creation {
  readonly key: string;
  readonly form: CreateForm;
  readonly plan: readonly PlannedHost[];
  /** Containers that each host has made so far. */
  readonly made: Readonly<Record<string, number>>;
  readonly items: readonly JobItem[];
  readonly state: "under way" | "ended" | "unsure" | "refused";
  readonly why: string;
}

/** The last one, kept while somebody looks at other screens. */
export const creation = ofUser<Creation | null>(null);

interface CreatedItem extends ItemAnswer {
  Response?: { Body?: { Id?: string } };
}

export function askPlan(form: CreateForm, signal: AbortSignal): Promise<Plan> {
  return sendAction<Plan>("create-container", { ...createFields(form), dry_run: true }, { signal, timeoutMs: 20_000 });
}

function readItems(containers: readonly CreatedItem[], name: string): JobItem[] {
  return containers.map((each, index) => {
    const id = each.Response?.Body?.Id ?? "";
    const named = name.replaceAll("{n}", String(index + 1));
    return { id: id || `#${index + 1}`, name: named || shortId(id) || `Number ${index + 1}`, host: each.dockerInstance ?? "", ...outcomeOf(each) };
  });
}

async function run(begun: Creation): Promise<void> {
  const change = (next: Partial<Creation>) => {
    if (creation.value?.key === begun.key) creation.value = { ...creation.value, ...next };
  };
  const stop = onEvents((events) => {
    const ours = events.filter((event) => event.Action === "create" && event.Actor.Attributes["dockherd.idempotency-key"] === begun.key);
    if (ours.length === 0) return;
    const made = { ...creation.value?.made };
    for (const event of ours) {
      const host = event.Actor.Attributes["node.name"] ?? "";
      made[host] = (made[host] ?? 0) + 1;
    }
    change({ made });
  });
  try {
    const answer = await sendAction<{ containers: CreatedItem[] }>("create-container", createFields(begun.form), {
      headers: { "Idempotency-Key": begun.key },
    });
    change({ state: "ended", items: readItems(answer.containers, begun.form.name.trim()) });
  } catch (error) {
    const { outcome, why } = outcomeOf(error instanceof HerdError ? { code: error.code, error: error.message } : { error: String(error) });
    change({ state: outcome === "unknown" ? "unsure" : "refused", why });
  } finally {
    stop();
  }
}

export function create(form: CreateForm, plan: readonly PlannedHost[]): void {
  creation.value = { key: newKey(), form, plan, made: {}, items: [], state: "under way", why: "" };
  void run(creation.value);
}

/** By the same key: what is there already is not recreated. */
export function askAgain(): void {
  if (!creation.value) return;
  creation.value = { ...creation.value, state: "under way", why: "" };
  void run(creation.value);
}
