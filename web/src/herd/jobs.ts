// Carries out actions on containers, some requests at a time, and shows what becomes of them.
import { HerdError, sendAction } from "../api/http";
import { count } from "../format";
import { ofUser } from "../session";
import type { Action } from "./actions";
import { batchesOf, outcomeOf, progressOf, type ItemAnswer, type Job, type JobItem } from "./job";
import { Turns } from "./turns";
import type { Container } from "./types";

/** For all jobs together: browsers have six connections to a node, and a stop may take long. */
const atOnce = 3;
const turns = new Turns(atOnce);
/** A job in which all went well need not be dismissed. */
const shownMs = 6000;

export const jobs = ofUser<readonly Job[]>([]);
let lastNumber = 0;

/** Shows a job, and gives the number by which it is known. */
export function beginJob(title: string, doneWord: string, items: readonly JobItem[]): number {
  lastNumber += 1;
  jobs.value = [...jobs.value, { number: lastNumber, title, doneWord, items, ended: false, result: "" }];
  return lastNumber;
}

/** Not when its user has signed out since. */
export function isWanted(number: number): boolean {
  return jobs.value.some((job) => job.number === number);
}

/** Where it was not known in the beginning what would be concerned. */
export function replaceItems(number: number, items: readonly JobItem[]): void {
  jobs.value = jobs.value.map((job) => (job.number === number ? { ...job, items } : job));
}

/** What has become of some of its items. */
export function changeJob(number: number, results: readonly Pick<JobItem, "id" | "outcome" | "why">[]): void {
  const byId = new Map(results.map((result) => [result.id, result]));
  jobs.value = jobs.value.map((job) =>
    job.number === number ? { ...job, items: job.items.map((item) => ({ ...item, ...byId.get(item.id) })) } : job,
  );
}

export function endJob(number: number, result = ""): void {
  jobs.value = jobs.value.map((job) => (job.number === number ? { ...job, ended: true, result } : job));
  const job = jobs.value.find((each) => each.number === number);
  if (job && !result && progressOf(job.items).done === job.items.length) setTimeout(() => dismiss(number), shownMs);
}

export function dismiss(number: number): void {
  jobs.value = jobs.value.filter((job) => job.number !== number);
}

async function doBatch(number: number, action: Action, fields: object, batch: readonly JobItem[]): Promise<void> {
  if (!isWanted(number)) return;
  let answers: (ItemAnswer | undefined)[];
  try {
    const ids = batch.map((item) => item.id);
    const answer = await sendAction<{ containers: ItemAnswer[] }>(action.apiName, { ids, ...action.fields, ...fields });
    answers = answer.containers;
  } catch (error) {
    const { code, message } = error instanceof HerdError ? error : { code: "internal", message: String(error) };
    answers = batch.map(() => ({ code, error: message }));
  }
  changeJob(number, batch.map((item, index) => ({ id: item.id, ...outcomeOf(answers[index]) })));
}

/** `fields` are the action's, besides those that the action always has. */
export async function act(action: Action, containers: readonly Container[], fields: object = {}): Promise<void> {
  const items = containers.map(({ id, name, host }): JobItem => ({ id, name, host, outcome: "waiting", why: "" }));
  const what = items.length === 1 ? (items[0]?.name ?? "") : count(items.length, "container");
  const number = beginJob(`${action.doing} ${what}`, action.done, items);
  const left = batchesOf(items);
  const worker = async () => {
    for (let batch = left.shift(); batch; batch = left.shift()) {
      const next = batch;
      await turns.take(() => doBatch(number, action, fields, next));
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  endJob(number);
}
