// Takes away what nobody uses: first it says what would go from which host, then the job tray tells what has.
import { useEffect, useMemo, useState } from "preact/hooks";
import { getJson, request } from "../api/http";
import { count, formatBytes } from "../format";
import type { ListedImage } from "../herd/images";
import { herd } from "../herd/live";
import {
  choosesVolumesSince, endedContainers, minorOf, prunePath, sharesOf, unusedImages, unusedThings, type Doomed, type ImageUser, type PruneKind,
} from "../herd/prune";
import { prune } from "../herd/pruning";
import { networkKind, volumeKind } from "../herd/thing_kinds";
import { may } from "../session";
import { Choice } from "./choice";
import { Dialog } from "./dialog";

const explained: Record<PruneKind, string> = {
  containers: "Removes stopped containers and their files. Their volumes are kept.",
  images: "Removes images from hosts where no container uses them.",
  volumes: "Removes unused volumes and all their data.",
  networks: "Removes networks without running containers. Stopped containers that use them can no longer start.",
};

const choices: Partial<Record<PruneKind, { label: string; value: "unnamed" | "all" }[]>> = {
  images: [{ value: "unnamed", label: "Without a name" }, { value: "all", label: "All unused" }],
  volumes: [{ value: "unnamed", label: "Without a name" }, { value: "all", label: "All unused" }],
};

/** What the hosts have now, from which it can be told what would go. */
interface Stock {
  version: string;
  doomed: (named: boolean) => Doomed[];
}

async function takeStock(kind: PruneKind, signal: AbortSignal): Promise<Stock> {
  const containers = () => herd.value.containers.values();
  if (kind === "containers") return { version: "", doomed: () => endedContainers(containers()) };
  if (kind === "images") {
    const [images, users] = await Promise.all([
      getJson<ListedImage[]>("images/json", { signal }),
      getJson<ImageUser[]>("containers/json?all=1", { signal }),
    ]);
    return { version: "", doomed: (named) => unusedImages(images, users, named) };
  }
  const response = await request(kind, { signal });
  const things = (kind === "volumes" ? volumeKind : networkKind).read(await response.json());
  return { version: response.headers.get("Api-Version") ?? "", doomed: (named) => unusedThings(kind, things, containers(), named) };
}

function useStock(kind: PruneKind): { stock: Stock | null; problem: string } {
  const [stock, setStock] = useState<Stock | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    const ending = new AbortController();
    takeStock(kind, ending.signal).then(setStock, (error: unknown) => {
      if (!ending.signal.aborted) setProblem(error instanceof Error ? error.message : String(error));
    });
    return () => ending.abort();
  }, []);
  return { stock, problem };
}

function Shares({ kind, doomed }: { kind: PruneKind; doomed: readonly Doomed[] }) {
  const shares = sharesOf(doomed);
  const hasSizes = shares.some(({ size }) => size > 0);
  return (
    <>
      <div class="prune-scroll" tabIndex={0} role="group" aria-label="What would go">
        <table class="prune">
          <thead>
            <tr><th scope="col">Host</th><th scope="col">{kind[0]?.toUpperCase()}{kind.slice(1)}</th>{hasSizes && <th scope="col">At most</th>}</tr>
          </thead>
          <tbody>
            {shares.map((share) => (
              <tr key={share.host}><th scope="row">{share.host}</th><td>{share.count}</td>{hasSizes && <td>{formatBytes(share.size)}</td>}</tr>
            ))}
          </tbody>
        </table>
      </div>
      <details class="more" open={doomed.length <= 10}>
        <summary>Names</summary>
        <p class="prune-names" tabIndex={0}>{doomed.map(({ name }) => name).join(", ")}</p>
      </details>
    </>
  );
}

function PruneDialog({ kind, onClose }: { kind: PruneKind; onClose: () => void }) {
  const { stock, problem } = useStock(kind);
  const [choice, setChoice] = useState<"unnamed" | "all">("unnamed");
  // Older daemons take all volumes that no container has.
  const options = kind === "volumes" && stock && minorOf(stock.version) < choosesVolumesSince ? undefined : choices[kind];
  const named = !options || choice === "all";
  const doomed = useMemo(() => stock?.doomed(named) ?? [], [stock, named]);
  const what = count(doomed.length, kind.slice(0, -1));
  return (
    <Dialog title={`Prune ${kind}`} onClose={onClose}>
      <form
        method="dialog"
        onSubmit={() => {
          void prune(kind, prunePath(kind, named, stock?.version ?? ""), sharesOf(doomed).map(({ host }) => host));
          onClose();
        }}
      >
        <p>{explained[kind]}</p>
        {options && stock && <Choice label="Which" value={choice} options={options} onChange={setChoice} />}
        {problem && <p class="problem" role="alert">{problem}</p>}
        {!stock && !problem && <p class="hint" role="status">Asking the hosts…</p>}
        {stock && doomed.length === 0 && <p class="hint" role="status">There is nothing to remove.</p>}
        {doomed.length > 0 && <Shares kind={kind} doomed={doomed} />}
        <div class="dialog-foot">
          <button type="button" class="button" onClick={onClose}>Cancel</button>
          <button type="submit" class="button danger" disabled={doomed.length === 0}>Remove {doomed.length > 0 && what}</button>
        </div>
      </form>
    </Dialog>
  );
}

export function PruneButton({ kind }: { kind: PruneKind }) {
  const [open, setOpen] = useState(false);
  if (!may.value.prune) return null;
  return (
    <div>
      <button type="button" class="button" title={`Remove ${kind} that nobody uses`} onClick={() => setOpen(true)}>Prune</button>
      {open && <PruneDialog kind={kind} onClose={() => setOpen(false)} />}
    </div>
  );
}
