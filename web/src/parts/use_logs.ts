// The logs of several containers, together. A browser has six connections to a node, so they cannot all be
// followed: each is asked in its turn what is new.
import { useRef, useState } from "preact/hooks";
import { request } from "../api/http";
import { LogReader, type LogLine } from "../api/log_frames";
import { justAfter, mergeLines } from "../herd/log_buffer";
import { servicesHeader } from "../herd/services";
import { Turns } from "../herd/turns";
import type { Container } from "../herd/types";
import { useLogLines, type Log } from "./use_log_lines";
import { useStream } from "./use_stream";

const atOnce = 3;
const restMs = 1500;
const firstLines = 200;
/** The daemon is asked for no more than is written between two questions. */
const mostNews = 2000;

/** A container, or the log that was kept of one. */
export type LogSource = Pick<Container, "id" | "name" | "state" | "stale"> & { removedTask?: string };

async function readNews({ id, removedTask }: LogSource, since: string, signal: AbortSignal): Promise<LogLine[]> {
  const from = since ? `tail=${mostNews}&since=${justAfter(since)}` : `tail=${firstLines}`;
  const path = removedTask ? `tasks/${removedTask}/logs?container=${id}&` : `containers/${id}/logs?`;
  const response = await request(`${path}stdout=1&stderr=1&timestamps=1&${from}`, { headers: removedTask ? servicesHeader : {}, signal, timeoutMs: 15_000 });
  const reader = new LogReader();
  const lines = [...reader.push(new Uint8Array(await response.arrayBuffer())), ...reader.end()];
  const first = lines[0];
  if (since && first && lines.length >= mostNews) lines.unshift({ from: "stderr", time: first.time, text: "… more was written than is shown" });
  return lines.map((line) => ({ ...line, source: id }));
}

export function useLogs(containers: readonly LogSource[], paused: boolean): Log {
  const { blocks, held, add } = useLogLines(paused, mergeLines);
  const [problem, setProblem] = useState("");
  const [loading, setLoading] = useState(true);
  const now = useRef(containers);
  now.current = containers;
  const read = useRef(new Map<string, { last: string; wasUp: boolean }>());

  const follow = async (signal: AbortSignal) => {
    const turns = new Turns(atOnce);
    while (!signal.aborted) {
      const began = Date.now();
      const problems: string[] = [];
      const askOne = async (source: LogSource) => {
        const { id, name, state } = source;
        const known = read.current.get(id);
        const isUp = state === "running";
        if (known && !known.wasUp && !isUp) return [];
        try {
          const lines = await readNews(source, known?.last ?? "", signal);
          read.current.set(id, { last: lines.at(-1)?.time || known?.last || "", wasUp: isUp });
          return lines;
        } catch (error) {
          problems.push(`${name}: ${error instanceof Error ? error.message : error}`);
          return [];
        }
      };
      const there = now.current.filter((container) => !container.stale);
      const news = await Promise.all(there.map((container) => turns.take(() => askOne(container))));
      if (signal.aborted) return;
      add(news.flat());
      setLoading(false);
      setProblem(problems[0] ?? "");
      await new Promise((resolve) => setTimeout(resolve, Math.max(restMs, Date.now() - began)));
    }
  };
  useStream(follow, true, []);
  return { blocks, held, problem, loading };
}
