// Shows what a move or a drain would do, and begins it.
import { useEffect, useState } from "preact/hooks";
import { formatBytes } from "../format";
import { herd, refreshHosts } from "../herd/live";
import { askToMove, followMoves, type Leaving, type Move } from "../herd/moves";
import { ofUser } from "../session";
import { Dialog } from "./dialog";

const asked = ofUser<Leaving | null>(null);

export function requestMove(leaving: Leaving): void {
  asked.value = leaving;
}

export function MoveDialog() {
  return asked.value && <Plan leaving={asked.value} />;
}

function sentenceOf(move: Move): string {
  if (move.state === "failed") return `stays: ${move.error}`;
  if (!move.stops_because) return `goes to ${move.to} without interruption`;
  return `goes to ${move.to}, and stops meanwhile: ${move.stops_because}${move.bytes > 0 ? ` (${formatBytes(move.bytes)})` : ""}`;
}

function Plan({ leaving }: { leaving: Leaving }) {
  const [to, setTo] = useState("");
  const [plan, setPlan] = useState<Move[] | null>(null);
  const [problem, setProblem] = useState("");
  const close = () => (asked.value = null);
  const fail = (error: unknown) => setProblem(error instanceof Error ? error.message : String(error));
  useEffect(() => {
    let isLatest = true;
    setPlan(null);
    setProblem("");
    askToMove(leaving, to, true).then((moves) => isLatest && setPlan(moves), (error) => isLatest && fail(error));
    return () => (isLatest = false);
  }, [leaving, to]);
  const begin = async () => {
    const moves = await askToMove(leaving, to, false);
    close();
    void refreshHosts();
    if (moves.length > 0) await followMoves(leaving, moves);
  };
  const word = leaving.container ? "Move" : "Drain";
  const others = [...herd.value.hosts.values()].filter((host) => host.state === "in the pool" && host.name !== leaving.host);
  return (
    <Dialog title={`${word} ${leaving.container?.name ?? leaving.host}?`} onClose={close}>
      <div class="move-plan">
        {!leaving.container && <p>It takes no new containers until you put it back or its agent restarts.</p>}
        <label>
          To{" "}
          <select value={to} onChange={(event) => setTo(event.currentTarget.value)}>
            <option value="">any host that fits</option>
            {others.map((host) => <option key={host.name}>{host.name}</option>)}
          </select>
        </label>
        {problem && <p class="problem" role="alert">{problem}</p>}
        {!plan && !problem && <p>Looking at what has to move…</p>}
        <ul>{plan?.map((move) => <li key={move.id}><strong>{move.name}</strong> {sentenceOf(move)}</li>)}</ul>
      </div>
      <div class="dialog-foot">
        <button type="button" class="button" onClick={close}>Cancel</button>
        <button type="button" class="button primary" disabled={!plan || (leaving.container && plan[0]?.state === "failed")} onClick={() => void begin().catch(fail)}>
          {word}
        </button>
      </div>
    </Dialog>
  );
}
