// The answer to an action, asked again and again while the page is seen.
import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { sendAction } from "../api/http";

const changes = signal(0);

/** Something was changed from here. */
export function askAgain(): void {
  changes.value++;
}

export function useAnswer<T>(action: string, fields: object, everyMs: number): { answer: T | null; problem: string } {
  const [answer, setAnswer] = useState<T | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    const ending = new AbortController();
    const ask = async () => {
      if (ending.signal.aborted) return;
      try {
        if (!document.hidden) setAnswer(await sendAction<T>(action, fields, { signal: ending.signal }));
        setProblem("");
      } catch (error) {
        if (!ending.signal.aborted) setProblem((error as Error).message);
      }
      setTimeout(ask, everyMs);
    };
    void ask();
    return () => ending.abort();
  }, [action, JSON.stringify(fields), changes.value]);
  return { answer, problem };
}
