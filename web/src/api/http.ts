// Asks the node that this page came from. Everything goes by here: the token, the node's own words
// for what went wrong, and whether the node answers at all.

/** The page is at PREFIX/ui/, the API at PREFIX/. */
export const apiRoot = new URL("../", document.baseURI);

/** Code of a request that got no answer: the node or the way to it is gone. */
export const unreachable = "unreachable";

export class HerdError extends Error {
  readonly status: number;
  readonly code: string;
  readonly host?: string;
  /** The field of the request that is at fault, if the agent names one. */
  readonly field?: string;

  constructor(message: string, status: number, code: string, host?: string, field?: string) {
    super(message);
    this.status = status;
    this.code = code;
    this.host = host;
    this.field = field;
  }
}

interface Access {
  token: () => string | null;
  /** The node, or a host that it asked, does not know who sent this token, or wants one (401). */
  refused: (token: string | null) => void;
  /** A request got no answer. */
  lost: () => void;
}

let access: Access = { token: () => null, refused: () => {}, lost: () => {} };

export function setAccess(given: Access): void {
  access = given;
}

export interface Call {
  method?: "GET" | "POST" | "DELETE";
  body?: unknown;
  headers?: Record<string, string>;
  signal?: AbortSignal;
  /** Without an answer's head by then the call has failed. */
  timeoutMs?: number;
  /** Instead of the session's: to try one. That it is refused is then for the caller to tell. */
  token?: string;
}

function readError(text: string, status: number): HerdError {
  try {
    const body = JSON.parse(text) as { error?: string; message?: string; code?: string; dockerInstance?: string; field?: string };
    const message = body.error ?? body.message;
    if (message) return new HerdError(message, status, body.code ?? String(status), body.dockerInstance, body.field);
  } catch {
    // Not JSON: a proxy's page, perhaps. Its text would not help.
  }
  return new HerdError(`The host answered with status ${status}.`, status, String(status));
}

/** Resolves with any answer, whatever its status. */
async function send(path: string, call: Call): Promise<Response> {
  const token = call.token ?? access.token();
  const response = await sendAs(token, path, call);
  if (response.status === 401 && !call.token) access.refused(token);
  return response;
}

async function sendAs(token: string | null, path: string, call: Call): Promise<Response> {
  const headers: Record<string, string> = { ...call.headers };
  if (token) headers["Authorization"] = `Bearer ${token}`;
  const body = call.body === undefined ? undefined : JSON.stringify(call.body);
  if (body !== undefined) headers["Content-Type"] = "application/json";

  const patience = new AbortController();
  const giveUp = () => patience.abort();
  const timer = call.timeoutMs ? setTimeout(giveUp, call.timeoutMs) : undefined;
  call.signal?.addEventListener("abort", giveUp);
  if (call.signal?.aborted) giveUp();
  try {
    const init: RequestInit = { method: call.method ?? "GET", headers, signal: patience.signal, cache: "no-store" };
    if (body !== undefined) init.body = body;
    return await fetch(new URL(path, apiRoot), init);
  } catch (error) {
    if (call.signal?.aborted) throw error;
    access.lost();
    throw new HerdError("The host does not answer.", 0, unreachable);
  } finally {
    clearTimeout(timer);
  }
}

/** Resolves with a good answer (2xx), whose body is still to be read; throws HerdError. */
export async function request(path: string, call: Call = {}): Promise<Response> {
  const response = await send(path, call);
  if (!response.ok) throw readError(await response.text(), response.status);
  return response;
}

export async function getJson<T>(path: string, call: Call = {}): Promise<T> {
  return (await (await request(path, call)).json()) as T;
}

/** POST / with an action. What several items became is an answer, also when all of them failed. */
export async function sendAction<T>(action: string, fields: object = {}, call: Call = {}): Promise<T> {
  const response = await send("", { ...call, method: "POST", body: { action, ...fields } });
  const text = await response.text();
  if (response.ok) return JSON.parse(text) as T;
  if (text.includes('"summary"')) {
    const body = JSON.parse(text) as { summary?: object };
    if (body.summary) return body as T;
  }
  throw readError(text, response.status);
}

/** The pieces of a body as they come. Ends with the body; throws when the connection breaks. */
export async function* pieces(response: Response): AsyncGenerator<Uint8Array> {
  const reader = response.body?.getReader();
  if (!reader) return;
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      yield value;
    }
  } finally {
    reader.cancel().catch(() => {}); // Broken already: nothing is left to be told.
  }
}
