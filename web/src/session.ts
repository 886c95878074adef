// Who uses the page: the token, kept for this tab only, and whom the node takes them for.
import { computed, signal, type Signal } from "@preact/signals";
import { HerdError, setAccess, sendAction } from "./api/http";

export type Role = "admin" | "operator" | "viewer" | "monitor";

export type Quota = Partial<Record<"containers" | "nano_cpus" | "memory_bytes" | "image_bytes", number>>;

export interface Caller {
  name: string | null;
  role: Role;
  asks_users: boolean;
  hostname: string;
  version: string;
  quota?: Quota;
  /** Those of all users, for an admin. */
  quotas?: Record<string, Quota>;
}

const tokenKey = "dockherd.token";

export const token = signal<string | null>(sessionStorage.getItem(tokenKey));
export const caller = signal<Caller | null>(null);
/** The host wants to know who we are, and does not. `why` is empty on the first visit. */
export const signInAsked = signal<{ why: string } | null>(null);

/** Holds what somebody sees or does: with another token, or none, it is empty again. */
export function ofUser<T>(empty: T): Signal<T> {
  const held = signal(empty);
  token.subscribe(() => (held.value = empty));
  return held;
}

/** What the role lets somebody do. The host checks again; this is what the page offers. */
export const may = computed(() => {
  const role = caller.value?.role;
  return {
    change: role === "admin" || role === "operator",
    /** And inspections, which have the variables. */
    readLogs: role !== "monitor",
    manageHosts: role === "admin",
    prune: role === "admin",
  };
});

/** An operator's projects have their name at the end, which the host adds. */
export function typedProjectName(project: string): string {
  const suffix = caller.value?.role === "operator" ? `-${caller.value.name?.toLowerCase().replace(/[^\w-]/g, "-")}` : "";
  return suffix && project.endsWith(suffix) ? project.slice(0, -suffix.length) : project;
}

export function keepToken(value: string | null): void {
  if (value) sessionStorage.setItem(tokenKey, value);
  else sessionStorage.removeItem(tokenKey);
  token.value = value;
}

/**
 * Asks the node who we are, by the session's token or another one. False: it does not know us.
 * Throws when it does not answer.
 */
export async function learnCaller(tried?: string): Promise<boolean> {
  try {
    caller.value = await sendAction<Caller>("whoami", {}, { timeoutMs: 8000, ...(tried ? { token: tried } : {}) });
    signInAsked.value = null;
    return true;
  } catch (error) {
    if (error instanceof HerdError && error.status === 401) return false;
    throw error;
  }
}

export function signOut(): void {
  keepToken(null);
  caller.value = null;
  signInAsked.value = { why: "" };
}

/** Whether this node knows a token. When it does not say so, it may. */
function isKnown(sent: string): Promise<boolean> {
  const isRefusal = (error: unknown) => error instanceof HerdError && error.status === 401;
  return sendAction("whoami", {}, { token: sent, timeoutMs: 8000 }).then(() => true, (error: unknown) => !isRefusal(error));
}

/** A refusal may be another host's, passed on, which does not know whom this node knows. That signs nobody out. */
async function learnRefusal(sent: string | null): Promise<void> {
  const isOld = () => sent !== token.value; // Somebody has signed in since.
  if (isOld() || (sent && (await isKnown(sent))) || isOld()) return;
  keepToken(null);
  signInAsked.value = { why: sent ? "The host does not know this token any more." : "" };
}

/** `lost`: what to do when a request gets no answer. */
export function connectSession(lost: () => void): void {
  setAccess({
    token: () => token.value,
    refused: (sent) => void learnRefusal(sent),
    lost,
  });
}
