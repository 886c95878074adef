// The logs of several containers in one view, each in its own colour.
import { useMemo, useRef, useState } from "preact/hooks";
import { toneCount } from "../herd/grouping";
import type { LogBlock } from "../herd/log_buffer";
import { LogView, type Sources } from "./log_view";
import { shortNames } from "./short_names";
import { useLogs, type LogSource } from "./use_logs";

/** More at once nobody can read, and each costs its daemon a look. */
export const mostLogs = 30;
/** In letters: a name stands before each line. */
const sourceRoom = 26;

export function MergedLogs({ name, containers }: { name: string; containers: readonly LogSource[] }) {
  const [paused, setPaused] = useState(false);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const log = useLogs(containers, paused);
  const known = useRef<Sources>(new Map());
  const sources = useMemo(() => {
    const short = shortNames(containers.map((container) => container.name), sourceRoom);
    // One that has been removed keeps its name beside its lines; what has not changed keeps its lines from being drawn again.
    const next = new Map(known.current);
    for (const { id, name: own } of containers) {
      const before = next.get(id);
      if (before?.name !== own || before.short !== short(own)) next.set(id, { name: own, short: short(own), tone: before?.tone ?? `tone-${next.size % (toneCount - 1)}` });
    }
    const isSame = next.size === known.current.size && [...next].every(([id, source]) => known.current.get(id) === source);
    return isSame ? known.current : (known.current = next);
  }, [containers]);
  const toggle = (id: string) => {
    const next = new Set(hidden);
    if (!next.delete(id)) next.add(id);
    setHidden(next);
  };
  // A block without the hidden lines stays the same one, too.
  const thinned = useMemo(() => new WeakMap<LogBlock, LogBlock>(), [hidden]);
  const thin = (block: LogBlock) => {
    const made = thinned.get(block) ?? { ...block, lines: block.lines.filter((line) => !hidden.has(line.source ?? "")) };
    thinned.set(block, made);
    return made;
  };
  const shown = useMemo(() => (hidden.size === 0 ? log.blocks : log.blocks.map(thin)), [log.blocks, hidden]);
  return (
    <div class="logs-together">
      <ul class="log-sources" aria-label="Containers">
        {[...sources].map(([id, source]) => (
          <li key={id}>
            <button type="button" class={source.tone} aria-pressed={!hidden.has(id)} onClick={() => toggle(id)}>
              {source.name}
            </button>
          </li>
        ))}
      </ul>
      <LogView name={name} log={{ ...log, blocks: shown }} paused={paused} onPause={setPaused} sources={sources} />
    </div>
  );
}
