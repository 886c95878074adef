// What a container's agent says of its health and its limits.
import { useEffect, useState } from "preact/hooks";
import { sendAction } from "../api/http";
import type { Container } from "../herd/types";

interface Warning {
  id: string;
  kind: string;
  text: string;
}

const lookMs = 5000;

export function Warnings({ container: { id, host, stale } }: { container: Container }) {
  const [all, setAll] = useState<Warning[]>([]);
  useEffect(() => {
    if (stale) return;
    const ask = () => sendAction<{ warnings: Warning[] }>("list-warnings", { hostname: host }).then(({ warnings }) => setAll(warnings), () => setAll([]));
    void ask();
    const timer = setInterval(ask, lookMs);
    return () => clearInterval(timer);
  }, [host, stale]);
  return <>{all.filter((each) => each.id === id).map(({ kind, text }) => <p key={kind} class="problem" role="status">{kind}: {text}</p>)}</>;
}
