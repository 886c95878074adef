// Keeps what the page knows true: the lists once, then the events and what they touch; a whole list
// now and then. Says when the node is gone, and goes on when it is back.
import { batch, computed, signal } from "@preact/signals";
import { readEvents } from "../api/event_stream";
import { HerdError, request, sendAction } from "../api/http";
import { connectSession, learnCaller, ofUser, signInAsked, token } from "../session";
import { emptyHerd, arrivedHosts, takeContainers, takeEvent, takeHosts, touchedBy } from "./herd_state";
import { EventLog } from "./event_log";
import { manyHosts, RefreshPlan } from "./refresh_plan";
import type { HerdEvent, ListedContainer, ListedNode, MissingHost } from "./types";

const wholeListMs = 60_000;
/** While a host that is there did not say what it has: it may have been busy. */
const untoldMs = 15_000;
const hostsMs = 10_000;
const againMs = 3_000;
/** Longer silence than this makes us ask whether the node is there: it says something every two seconds. */
const silenceMs = 5_000;
/** A node may hear of a change a moment after we have: its host is looked at once more when all is quiet. */
const secondLookMs = 1_000;
/** Browsers allow few connections to a server: a hidden page gives its own back. */
const hiddenMs = 5_000;

export type Connection = { state: "connecting" } | { state: "live" } | { state: "away"; since: number };

export const herd = ofUser(emptyHerd);
export const loaded = ofUser(false);
/** Why nobody says what containers there are; empty when somebody does. */
export const listProblem = ofUser("");
export const connection = signal<Connection>({ state: "connecting" });
export const events = ofUser(new EventLog());
/** Everything shown is how it was, for the node does not answer. */
export const isStale = computed(() => connection.value.state === "away");

const plan = new RefreshPlan();
const listeners = new Set<(events: HerdEvent[]) => void>();
let lastId = "";
let lastSign = 0;
/** A request got no answer: is the node there? */
let isDoubted = false;
let lastWhole = 0;
let lastHosts = 0;
let running: AbortController | null = null;
let planTimer: ReturnType<typeof setTimeout> | undefined;
/** When something was last told of a host. */
const toldAt = new Map<string, number>();
/** Containers that a list may still have which was asked for before. */
const removed = new Set<string>();
const secondLooks = new Map<string, ReturnType<typeof setTimeout>>();
let isWatching = false;

const seconds = () => Math.floor(Date.now() / 1000);

/** Tells of each event as it comes, until the function that it returns is called. */
export function onEvents(listener: (events: HerdEvent[]) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** What this connection asks ends with it: the next one may be another user's. */
function ask<T>(action: string, fields: object, timeoutMs: number): Promise<T> {
  return sendAction<T>(action, fields, { timeoutMs, ...(running ? { signal: running.signal } : {}) });
}

async function listContainers(fields: object): Promise<{ entries: ListedContainer[]; missing: MissingHost[] }> {
  const answer = await ask<{ Response: { Body: ListedContainer[] }; missing?: MissingHost[] }>("list-containers", fields, 30_000);
  const isThere = (entry: ListedContainer) => !removed.has(entry.Id);
  const missing = (answer.missing ?? []).map((host) => ({ ...host, containers: host.containers?.filter(isThere) ?? [] }));
  return { entries: answer.Response.Body.filter(isThere), missing };
}

/** `planned`: hosts that are listed once more anyway when something happens there meanwhile. */
async function listAll(planned: readonly string[] = []): Promise<void> {
  const asked = Date.now();
  const { entries, missing } = await listContainers({ all: true, shape: "flat" });
  // Where else something has happened since, this is how it was before.
  const isNewer = ([host, at]: [string, number]) => loaded.value && at > asked - secondLookMs && !planned.includes(host);
  const newer = [...toldAt].filter(isNewer).map(([host]) => host);
  herd.value = takeContainers(herd.value, entries, missing, "all", new Set(newer));
  for (const host of newer) plan.touch(host, Date.now());
  planNext();
}

async function listHost(hostname: string): Promise<void> {
  const { entries, missing } = await listContainers({ hostname });
  herd.value = takeContainers(herd.value, entries, missing, [hostname]);
}

/** Lists the hosts again: after one was cordoned, say. */
export async function refreshHosts(): Promise<void> {
  lastHosts = Date.now();
  const answer = await ask<{ nodes: ListedNode[] }>("list-nodes", {}, 15_000);
  const before = herd.value;
  herd.value = takeHosts(before, answer.nodes, seconds());
  // In the beginning all hosts are new, and all are listed anyway.
  if (loaded.value) for (const host of arrivedHosts(before, herd.value)) touch(host);
  planNext();
}

/** Lists everything again, and soon once more when that fails; a node that is gone is told otherwise. */
async function refreshAll(): Promise<void> {
  lastWhole = Date.now();
  if (removed.size > 10_000) removed.clear(); // No list takes as long as most of them are gone.
  try {
    // The hosts first: containers of those that are away are not gone.
    await refreshHosts();
    await listAll();
    loaded.value = true;
    listProblem.value = "";
  } catch (error) {
    if (error instanceof HerdError && error.status > 0 && error.status !== 401) listProblem.value = error.message;
    lastWhole = Date.now() - wholeListMs + againMs;
  }
}

function planNext(): void {
  clearTimeout(planTimer);
  const at = plan.nextAt();
  if (at === null) return;
  planTimer = setTimeout(() => {
    const hosts = plan.take(Date.now());
    if (hosts.length >= manyHosts) void carryOut(hosts, () => listAll(hosts));
    else for (const host of hosts) void carryOut([host], () => listHost(host));
    planNext();
  }, Math.max(0, at - Date.now()));
}

async function carryOut(hosts: readonly string[], list: () => Promise<void>): Promise<void> {
  const began = Date.now();
  await list().catch(() => {}); // The list of hosts tells of one that is gone, and the whole list comes later.
  plan.took(hosts, Date.now() - began, Date.now());
  planNext();
}

function touch(hostname: string): void {
  toldAt.set(hostname, Date.now());
  plan.touch(hostname, Date.now());
  clearTimeout(secondLooks.get(hostname));
  const again = () => {
    secondLooks.delete(hostname);
    plan.touch(hostname, Date.now());
    planNext();
  };
  secondLooks.set(hostname, setTimeout(again, secondLookMs));
}

function take(news: HerdEvent[], id: string): void {
  if (id) lastId = id;
  batch(() => {
    let next = herd.value;
    for (const event of news) {
      // Before the first list it may be the past that is told: of containers long gone.
      if (loaded.value) next = takeEvent(next, event, seconds());
      if (event.Type === "container" && event.Action === "destroy") removed.add(event.Actor.ID);
      const touched = touchedBy(event);
      if (touched.containersOf) touch(touched.containersOf);
      if (touched.hosts) lastHosts = 0;
    }
    herd.value = next;
    events.value = events.value.with(news);
  });
  for (const listener of listeners) listener(news);
  planNext();
}

function nodeIsGone(): void {
  if (connection.value.state !== "away") connection.value = { state: "away", since: seconds() };
}

/** Also when only events come meanwhile: the browser may have no connection left to ask by. */
async function isThere(): Promise<boolean> {
  const asked = Date.now();
  return request("livez", { timeoutMs: 3000 }).then(() => true, () => lastSign > asked);
}

async function follow(signal: AbortSignal): Promise<void> {
  await readEvents({
    since: lastId,
    signal,
    onOpen: () => {
      lastSign = Date.now();
      connection.value = { state: "live" };
      // Only now, so that nothing falls between the lists and the events.
      void refreshAll();
    },
    onSign: () => (lastSign = Date.now()),
    onEvents: take,
  });
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

async function run(signal: AbortSignal): Promise<void> {
  let waitMs = 500;
  while (!signal.aborted) {
    const began = Date.now();
    try {
      if (!(await learnCaller())) {
        signInAsked.value ??= { why: "" };
        return;
      }
      await follow(signal);
    } catch {
      if (signal.aborted || signInAsked.value) return;
      if (!(await isThere())) nodeIsGone();
    }
    waitMs = Date.now() - began > 10_000 ? 500 : Math.min(waitMs * 1.5, 4000);
    await pause(waitMs);
  }
}

/** Begins, or begins again with another token. */
export function connect(): void {
  running?.abort();
  running = new AbortController();
  void run(running.signal);
}

function disconnect(): void {
  running?.abort();
  running = null;
  // What else is open for somebody to look at, as a log, ends by this.
  if (connection.value.state === "live") connection.value = { state: "connecting" };
}

async function watch(): Promise<void> {
  if (!running || connection.value.state !== "live" || isWatching) return;
  const now = Date.now();
  if (isDoubted || now - lastSign > silenceMs) {
    isWatching = true;
    const isGone = !(await isThere());
    isWatching = false;
    isDoubted = false;
    if (isGone) {
      nodeIsGone();
      connect();
      return;
    }
    lastSign = Date.now();
  }
  const { hosts, untold } = herd.value;
  const isPart = [...untold.keys()].some((name) => hosts.get(name)?.awaySince === 0);
  if (now - lastWhole > (isPart ? untoldMs : wholeListMs)) void refreshAll();
  else if (now - lastHosts > hostsMs) refreshHosts().catch(() => {});
}

export function startLive(): void {
  connectSession(() => (isDoubted = true));
  setInterval(() => void watch(), 1000);
  let hiding: ReturnType<typeof setTimeout> | undefined;
  document.addEventListener("visibilitychange", () => {
    clearTimeout(hiding);
    if (document.hidden) hiding = setTimeout(disconnect, hiddenMs);
    else if (!running && !signInAsked.value) connect();
  });
  let known = token.value;
  token.subscribe((value) => {
    if (value === known) return;
    known = value;
    lastId = "";
    if (value) connect();
    else disconnect();
  });
  if (!document.hidden) connect(); // One that was opened in the background does so when it is looked at.
}
