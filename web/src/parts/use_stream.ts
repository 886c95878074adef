// Keeps a stream of the node's open while it is shown. One that has ended, as by an agent's restart, is opened again.
import { useEffect } from "preact/hooks";
import { connection } from "../herd/live";

const againMs = 2000;

/** `goesOn`: whether more may come after an end without an error. Begins again when one of `inputs` changes. */
export function useStream(read: (signal: AbortSignal) => Promise<void>, goesOn: boolean, inputs: readonly unknown[]): void {
  const isLive = connection.value.state === "live";
  useEffect(() => {
    if (!isLive) return;
    const ending = new AbortController();
    void (async () => {
      while (!ending.signal.aborted) {
        const isWhole = await read(ending.signal).then(() => true, () => false);
        if (isWhole && !goesOn) return;
        await new Promise((resolve) => setTimeout(resolve, againMs));
      }
    })();
    return () => ending.abort();
  }, [isLive, goesOn, ...inputs]);
}
