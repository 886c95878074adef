// The hosts of the herd: how they are, what they have and have reserved, and whether new containers
// go there.
import { signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { sendAction } from "../api/http";
import { count, formatBytes, formatSpan, releaseOf } from "../format";
import { openAddress, shownAddress } from "../herd/addresses";
import { isAway, shownHostState, troubleOf } from "../herd/herd_state";
import { herd, loaded, refreshHosts } from "../herd/live";
import type { Container, Host } from "../herd/types";
import { sumUsage, type Usage } from "../herd/usage";
import { Gauge } from "../parts/gauge";
import { shownContainers } from "../parts/helpers";
import { requestMove } from "../parts/move_dialog";
import { RoundTrips } from "../parts/round_trips";
import { Screen } from "../parts/screen";
import { UsageCharts } from "../parts/usage_charts";
import { useUsage } from "../parts/use_usage";
import { writeRoute } from "../routes";
import { may } from "../session";

const changing = signal<ReadonlySet<string>>(new Set());
const problem = signal("");

function setInPool(host: Host, inPool: boolean): Promise<void> {
  return change(host, inPool ? "register" : "unregister");
}

async function change(host: Host, action: "register" | "unregister" | "forget"): Promise<void> {
  changing.value = new Set([...changing.value, host.name]);
  problem.value = "";
  try {
    await sendAction(action, { hostname: host.name });
    await refreshHosts();
  } catch (error) {
    problem.value = error instanceof Error ? error.message : String(error);
  }
  changing.value = new Set([...changing.value].filter((name) => name !== host.name));
}

interface ShareProps {
  what: string;
  host: string;
  /** By its containers; null: not measured yet. */
  used: number | null;
  promised: number;
  all: number;
  format: (value: number) => string;
}

/** What containers take, and what is reserved for them, of what a host has. */
function Share({ what, host, used, promised, all, format }: ShareProps) {
  if (all === 0) return null;
  const line = (word: string, value: number) => <Gauge label={`${what} ${word} on ${host}`} share={value / all} kind={word} />;
  return (
    <div class="share">
      <span><small class="share-what">{what} </small>{used === null ? "–" : format(used)} <small>of {format(all)}</small></span>
      {line("used", used ?? 0)}
      {line("promised", promised)}
      <small>{format(promised)} reserved</small>
    </div>
  );
}

interface HostRowProps {
  host: Host;
  containers: readonly Container[];
  untold: string;
  usage: Usage | null;
}

/** The roles are said, for on narrow screens the rows are no longer laid out as a table's. */
function HostRow({ host, containers, untold, usage }: HostRowProps) {
  const running = containers.filter((container) => container.state === "running" && !container.stale).length;
  const trouble = troubleOf(host, untold);
  const isOut = host.state === "out of the pool";
  const versions = [host.dockerVersion && `Docker ${host.dockerVersion}`, host.agentVersion && `agent ${host.agentVersion}`].filter(Boolean).join(", ");
  return (
    <tr role="row" class={isAway(host) ? "away" : ""}>
      <th role="rowheader" scope="row">
        <strong>{host.name}</strong> <span class="host-address">{shownAddress(host)}</span>
        {host.address && !openAddress(host) && <span class="host-state">its web UI and API listen only on localhost</span>}
        {/in the pool|out of the pool/.test(host.state) && <span class="host-state">{shownHostState(host)}</span>}
        {host.system && <span class="host-state host-system">{host.system}, {host.kernel}</span>}
        {trouble && <span class="host-state bad">{trouble}</span>}
        {host.warning && <span class="host-warning">{host.warning}</span>}
      </th>
      <td role="cell" class="col-count">
        {untold && containers.length === 0 ? "–" : <a href={writeRoute("containers", { q: `host:=${host.name}` })}>{containers.length}</a>}
        {!isAway(host) && !untold && <small>{running} running</small>}
      </td>
      <td role="cell" class="col-cpus"><Share what="CPUs" host={host.name} used={usage?.cpus ?? null} promised={host.promisedCpus} all={host.cpus} format={(value) => `${Number(value.toFixed(value < 1 ? 2 : 1))}`} /></td>
      <td role="cell" class="col-memory"><Share what="Memory" host={host.name} used={usage?.memoryBytes ?? null} promised={host.promisedMemoryBytes} all={host.memoryBytes} format={formatBytes} /></td>
      <td role="cell" class="col-disk">
        {host.diskBytes > 0 && (
          <div class="share">
            <span><small class="share-what">Disk </small>{formatBytes(host.diskFreeBytes)} <small>free</small></span>
            <Gauge label={`Disk used on ${host.name}`} share={1 - host.diskFreeBytes / host.diskBytes} />
            <small>of {formatBytes(host.diskBytes)}</small>
          </div>
        )}
      </td>
      <td role="cell" class="col-version" title={versions}>
        {host.dockerVersion && <>Docker {releaseOf(host.dockerVersion)}</>}
        {!isAway(host) && <small>agent {releaseOf(host.agentVersion)}, up {formatSpan(host.uptimeSeconds)}</small>}
      </td>
      {may.value.manageHosts && (
        <td role="cell" class="col-pool">
          {isAway(host) ? (
            <button
              type="button"
              class="button small"
              disabled={changing.value.has(host.name)}
              aria-label={`Forget ${host.name}`}
              title="For a host that will not return: frees the names of its containers"
              onClick={() => void change(host, "forget")}
            >
              Forget
            </button>
          ) : (
            <button
              type="button"
              class="button small"
              disabled={changing.value.has(host.name)}
              aria-label={`${isOut ? "Uncordon" : "Cordon"} ${host.name}`}
              title={isOut ? "New containers may come here again" : "Keeps new containers off this host. Its containers keep running"}
              onClick={() => void setInPool(host, isOut)}
            >
              {isOut ? "Uncordon" : "Cordon"}
            </button>
          )}
          {!isAway(host) && containers.length > 0 && (
            <button type="button" class="button small" aria-label={`Drain ${host.name}`} title="Its containers move to other hosts" onClick={() => requestMove({ kind: "Drain", name: host.name, host: host.name, fields: { hostname: host.name } })}>
              Drain
            </button>
          )}
        </td>
      )}
    </tr>
  );
}

export function HostsScreen() {
  const { hosts, untold } = herd.value;
  const containers = shownContainers.value;
  const all = useMemo(() => [...hosts.values()], [hosts]);
  const byHost = useMemo(() => {
    const lists = new Map<string, Container[]>(all.map((host) => [host.name, []]));
    for (const container of containers.values()) lists.get(container.host)?.push(container);
    return lists;
  }, [all, containers]);
  const usage = useUsage();
  const usedOn = (name: string) => {
    const runs = (byHost.get(name) ?? []).filter((container) => container.state === "running");
    return runs.length === 0 ? { cpus: 0, memoryBytes: 0 } : sumUsage(runs.map((container) => usage.get(container.id)));
  };
  const there = all.filter((host) => !isAway(host));
  const inPool = there.filter((host) => host.state === "in the pool").length;
  return (
    <Screen
      title="Hosts"
      tools={may.value.manageHosts && <button type="button" class="button" onClick={() => requestMove({ kind: "Rebalance", name: "the herd", host: "", fields: {} })}>Rebalance</button>}
      facts={loaded.value && `${count(all.length, "host")}, ${inPool} schedulable${there.length < all.length ? `, ${all.length - there.length} not answering` : ""}`}
    >
      {problem.value && <p class="problem" role="alert">{problem.value}</p>}
      <div class="card hosts-card">
        <table role="table" class="hosts" aria-label="Hosts">
          <thead>
            <tr>
              <th scope="col">Host</th>
              <th scope="col" class="col-count">Containers</th>
              <th scope="col" class="col-cpus">CPUs that containers use</th>
              <th scope="col" class="col-memory">Memory that they use</th>
              <th scope="col" class="col-disk">Disk</th>
              <th scope="col" class="col-version">Versions</th>
              {may.value.manageHosts && <th class="col-pool"><span class="unseen">Actions</span></th>}
            </tr>
          </thead>
          <tbody role="rowgroup">{all.map((host) => <HostRow key={host.name} host={host} containers={byHost.get(host.name) ?? []} untold={untold.get(host.name) ?? ""} usage={isAway(host) || untold.has(host.name) ? null : usedOn(host.name)} />)}</tbody>
        </table>
      </div>
      <UsageCharts choices={all.map((host) => host.name)} />
      <RoundTrips hosts={there} />
    </Screen>
  );
}
