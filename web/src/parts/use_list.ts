// A list of what the herd has besides containers, read again when events say that it has changed.
import { useEffect, useState } from "preact/hooks";
import { getJson, request } from "../api/http";
import { connection, onEvents } from "../herd/live";

const quietMs = 500;

export interface ReadList<T> {
  /** Null before the first answer. */
  readonly list: T | null;
  /** The answer to `second`. */
  readonly more: T | null;
  readonly problem: string;
  /** Hosts that are not in the answer, and why, in the host's words. */
  readonly leftOut: string;
}

/** `Warning: 199 dockherd "not in this answer: host3 (lost: …)"`. */
function readWarning(header: string | null): string {
  return /not in this answer: ([^"]*)/.exec(header ?? "")?.[1] ?? "";
}

/** `second`: another list that goes with it, and is always as new. */
export function useList<T>(path: string, eventTypes: readonly string[], second = ""): ReadList<T> {
  const [read, setRead] = useState<ReadList<T>>({ list: null, more: null, problem: "", leftOut: "" });
  const isLive = connection.value.state === "live";
  useEffect(() => {
    if (!isLive) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const ending = new AbortController();
    const ask = async () => {
      try {
        const { signal } = ending;
        const [response, more] = await Promise.all([request(path, { signal }), second ? getJson<T>(second, { signal }) : null]);
        const list = (await response.json()) as T;
        setRead({ list, more, problem: "", leftOut: readWarning(response.headers.get("Warning")) });
      } catch (error) {
        if (!ending.signal.aborted) setRead((before) => ({ ...before, problem: error instanceof Error ? error.message : String(error) }));
      }
    };
    void ask();
    const stop = onEvents((events) => {
      if (!events.some((event) => eventTypes.includes(event.Type))) return;
      clearTimeout(timer);
      timer = setTimeout(() => void ask(), quietMs);
    });
    return () => {
      stop();
      clearTimeout(timer);
      ending.abort();
    };
  }, [isLive, path]);
  return read;
}
