// Shows what a move, an update, a drain or a rebalance would do, and begins it.
import { useEffect, useState } from "preact/hooks";
import { formatBytes } from "../format";
import { herd, refreshHosts } from "../herd/live";
import { askToMove, followMoves, type Move, type MoveWish } from "../herd/moves";
import { ofUser } from "../session";
import { Dialog } from "./dialog";

const asked = ofUser<MoveWish | null>(null);
const typingMs = 250;

export function requestMove(wish: MoveWish): void {
  asked.value = wish;
}

export function MoveDialog() {
  return asked.value && <Plan wish={asked.value} />;
}

function sentenceOf(move: Move): string {
  if (move.state === "failed") return `stays: ${move.error}`;
  if (move.state === "current") return `has the current ${move.image}`;
  const what = move.image ? `gets ${move.image}` : `goes to ${move.to}`;
  const how = move.stops_because ? `, and is stopped for about ${Math.round(move.standstill_seconds)} s: ${move.stops_because}` : " without interruption";
  return [what + how, move.total_bytes > 0 && `${formatBytes(move.total_bytes)} to copy`, move.remark].filter(Boolean).join("; ");
}

function Choice({ wish }: { wish: MoveWish }) {
  const { fields } = wish;
  const set = (more: MoveWish["fields"]) => requestMove({ ...wish, fields: { ...fields, ...more } });
  if (wish.kind === "Update") {
    return <label>Image <input type="text" value={fields.image ?? ""} placeholder="what its tag means now" onInput={(event) => set({ image: event.currentTarget.value.trim() })} /></label>;
  }
  if (wish.kind === "Rebalance") {
    return <label><input type="checkbox" checked={fields.interrupt ?? false} onChange={(event) => set({ interrupt: event.currentTarget.checked })} /> Also containers that have downtime meanwhile</label>;
  }
  const others = [...herd.value.hosts.values()].filter((host) => host.state === "in the pool" && host.name !== wish.host);
  return (
    <label>
      To{" "}
      <select value={fields.to ?? ""} onChange={(event) => set({ to: event.currentTarget.value })}>
        <option value="">any host that fits</option>
        {others.map((host) => <option key={host.name}>{host.name}</option>)}
      </select>
    </label>
  );
}

function Plan({ wish }: { wish: MoveWish }) {
  const [plan, setPlan] = useState<Move[] | null>(null);
  const [problem, setProblem] = useState("");
  const close = () => (asked.value = null);
  const fail = (error: unknown) => setProblem(error instanceof Error ? error.message : String(error));
  useEffect(() => {
    let isLatest = true;
    setPlan(null);
    setProblem("");
    setTimeout(() => isLatest && askToMove(wish, true).then((moves) => isLatest && setPlan(moves), (error) => isLatest && fail(error)), typingMs);
    return () => (isLatest = false);
  }, [wish]);
  const begin = async () => {
    const moves = await askToMove(wish, false);
    close();
    void refreshHosts();
    if (moves.length > 0) await followMoves(wish, moves);
  };
  const isOfUse = plan && (wish.kind === "Drain" || plan.some((move) => move.state === "planned"));
  return (
    <Dialog title={`${wish.kind} ${wish.name}?`} onClose={close}>
      <div class="move-plan">
        {wish.kind === "Drain" && <p>It takes no new containers until you uncordon it.</p>}
        <Choice wish={wish} />
        {problem && <p class="problem" role="alert">{problem}</p>}
        {!plan && !problem && <p>Making a plan…</p>}
        {plan?.length === 0 && <p>There is nothing to move.</p>}
        <ul>{plan?.map((move) => <li key={move.id}><strong>{move.name}</strong> {!wish.host && `of ${move.from} `}{sentenceOf(move)}</li>)}</ul>
      </div>
      <div class="dialog-foot">
        <button type="button" class="button" onClick={close}>Cancel</button>
        <button type="button" class="button primary" disabled={!isOfUse} onClick={() => void begin().catch(fail)}>{wish.kind}</button>
      </div>
    </Dialog>
  );
}
