// One volume or network: what its daemons say of it, and the question before it is removed.
import { useEffect, useState } from "preact/hooks";
import { getJson } from "../api/http";
import { count, formatMoment } from "../format";
import { otherNames, type Inspection } from "../herd/inspection";
import { removeThing, type ThingKind } from "../herd/thing_kinds";
import { keepersOf, type Thing } from "../herd/things";
import { Turns } from "../herd/turns";
import type { Container } from "../herd/types";
import { shownState } from "../herd/herd_state";
import { keepInAddress } from "../navigation";
import { writeRoute } from "../routes";
import { may } from "../session";
import { Dialog } from "./dialog";
import { StateMark } from "./state_mark";

interface Inspected {
  Home?: string;
  Mountpoint?: string;
  Scope?: string;
  Internal?: boolean;
  EnableIPv6?: boolean;
  IPAM?: { Config?: { Subnet?: string; Gateway?: string }[] | null } | null;
  Options?: Record<string, string> | null;
  /** Of a herd-wide network: from which each host gives addresses. */
  Ranges?: Record<string, string>;
}

const pairsText = (pairs: Readonly<Record<string, string>> | null | undefined) =>
  Object.entries(pairs ?? {}).map(([key, value]) => (value ? `${key}=${value}` : key)).join("\n");

function factsOf(thing: Thing, said: Inspected | null): [string, string][] {
  const subnets = (said?.IPAM?.Config ?? []).map(({ Subnet, Gateway }) => [Subnet, Gateway && `by ${Gateway}`].filter(Boolean).join(" "));
  const facts: [string, string | undefined][] = [
    ["On", thing.hosts.join(", ")],
    ["Contents on", said?.Home],
    ["Driver", thing.driver],
    ["Subnets", subnets.join("\n")],
    ["Connects", thing.connects],
    ["Ranges", Object.entries(said?.Ranges ?? {}).map(([host, range]) => `${range} on ${host}`).join("\n")],
    ["Reach", said?.Internal ? "its containers only, not outside" : ""],
    ["Project", thing.project],
    ["Made", thing.created > 0 ? formatMoment(thing.created) : ""],
    ["Directory", said?.Mountpoint],
    ["Options", pairsText(said?.Options)],
    ["Labels", pairsText(thing.labels)],
  ];
  return facts.flatMap(([name, value]) => (value ? [[name, value]] : []));
}

const usersShown = 20;
/** A browser has six connections to a node, and others need some. */
const turns = new Turns(3);

/** By what others in the network reach a container. */
function Reached({ container, network }: { container: Container; network: Thing }) {
  const [inspection, setInspection] = useState<Inspection | null>(null);
  const [problem, setProblem] = useState("");
  const isUp = !container.stale && keepersOf("networks", [container]).length > 0;
  useEffect(() => {
    if (!isUp) return;
    const ending = new AbortController();
    setProblem("");
    turns.take(() => getJson<Inspection>(`containers/${container.id}/json`, { signal: ending.signal })).then(setInspection, (error: unknown) => {
      if (!ending.signal.aborted) setProblem(error instanceof Error ? error.message : String(error));
    });
    return () => ending.abort();
  }, [container]);
  if (!isUp) return null;
  const names = inspection ? otherNames(inspection, network) : [];
  return (
    <>
      <code>{inspection?.NetworkSettings.Networks?.[network.name]?.IPAddress}</code>
      {(problem || names.length > 0) && <small class="thing-names">{problem || `also found as ${names.join(", ")}`}</small>}
    </>
  );
}

function UserList({ kind, thing, users }: { kind: ThingKind; thing: Thing; users: readonly Container[] }) {
  if (users.length === 0) return <p class="hint">{kind.screen === "volumes" ? "No container has it." : "No container is in it."}</p>;
  return (
    <ul class="thing-users" aria-label="Containers">
      {users.slice(0, usersShown).map((container) => (
        <li key={container.id}>
          <StateMark state={shownState(container)} />
          <a href={writeRoute("container", {}, container.id)}>{container.name}</a>
          <small>{container.host}</small>
          {kind.screen === "networks" && <Reached container={container} network={thing} />}
        </li>
      ))}
      {users.length > usersShown && <li><a href={writeRoute("containers", { q: `${kind.one}:=${thing.name}` })}>All {count(users.length, "container")}</a></li>}
    </ul>
  );
}

interface DetailsProps {
  kind: ThingKind;
  thing: Thing;
  users: readonly Container[];
  onRemove: (thing: Thing) => void;
  onClose: () => void;
}

export function ThingDetails({ kind, thing, users, onRemove, onClose }: DetailsProps) {
  const [said, setSaid] = useState<Inspected | null>(null);
  const [problem, setProblem] = useState("");
  useEffect(() => {
    const ending = new AbortController();
    getJson<Inspected>(`${kind.screen}/${encodeURIComponent(thing.id)}`, { signal: ending.signal }).then(setSaid, (error: unknown) => {
      if (!ending.signal.aborted) setProblem(error instanceof Error ? error.message : String(error));
    });
    return () => ending.abort();
  }, [thing.id]);
  return (
    <Dialog title={thing.name} onClose={onClose}>
      <dl class="facts-list">
        {factsOf(thing, said).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd class="lines">{value}</dd>
          </div>
        ))}
      </dl>
      {problem && <p class="problem" role="alert">{problem}</p>}
      <UserList kind={kind} thing={thing} users={users} />
      {may.value.change && !thing.isBuiltIn && (
        <div class="dialog-foot">
          <button type="button" class="button dangerous" onClick={() => onRemove(thing)}>Remove</button>
        </div>
      )}
    </Dialog>
  );
}

const named = (containers: readonly Container[]) =>
  `${containers.slice(0, 3).map(({ name }) => name).join(", ")}${containers.length > 3 ? ` and ${containers.length - 3} more` : ""}`;

export function RemoveThing({ kind, thing, users, onClose }: Omit<DetailsProps, "onRemove">) {
  const keepers = keepersOf(kind.screen, users);
  const others = users.length - keepers.length;
  const hosts = thing.hosts.length > 3 ? count(thing.hosts.length, "host") : thing.hosts.join(", ");
  return (
    <Dialog title={`Remove ${kind.one} ${thing.name}?`} onClose={onClose}>
      <form
        method="dialog"
        onSubmit={() => {
          void removeThing(kind, thing);
          keepInAddress({ open: "" }); // There will be nothing to be looked at.
          onClose();
        }}
      >
        {keepers.length > 0 ? (
          <p>{named(keepers)} {keepers.length === 1 ? "uses" : "use"} it. Docker removes it only when no {kind.screen === "volumes" ? "container has" : "running container is in"} it.</p>
        ) : (
          <p>{kind.screen === "volumes" ? `It is removed from ${hosts}, with all its data.` : `It is removed from ${hosts}.`}</p>
        )}
        {keepers.length === 0 && others > 0 && <p class="note">{named(users)} will not start without it.</p>}
        <div class="dialog-foot">
          <button type="button" class="button" onClick={onClose}>Cancel</button>
          <button type="submit" class="button danger" disabled={keepers.length > 0}>Remove</button>
        </div>
      </form>
    </Dialog>
  );
}
