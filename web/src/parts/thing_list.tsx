// A screen that lists volumes or networks of the whole herd. Only the rows that can be seen are drawn.
import { useMemo, useRef, useState } from "preact/hooks";
import { getJson } from "../api/http";
import { count, formatBytes, formatSpan } from "../format";
import { herd } from "../herd/live";
import type { ThingKind } from "../herd/thing_kinds";
import { hostsText, sortThings, thingMatcher, usersOf, type Thing, type ThingColumn } from "../herd/things";
import type { Host } from "../herd/types";
import { keepInAddress, route } from "../navigation";
import { writeRoute } from "../routes";
import { may } from "../session";
import { CreateThing } from "./create_thing";
import { Icon } from "./icon";
import { memo } from "./memo";
import { PruneButton } from "./prune";
import { Empty, Screen } from "./screen";
import { SearchField } from "./search_field";
import { RemoveThing, ThingDetails } from "./thing_dialogs";
import { useList } from "./use_list";
import { useMedia } from "./use_media";
import { useWindow } from "./use_window";
import { Where } from "./where";

type Sizes = ReadonlyMap<string, number>;

interface HeadProps {
  columns: readonly { column: ThingColumn; label: string }[];
  sort: string;
}

function Heads({ columns, sort }: HeadProps) {
  return columns.map(({ column, label }) => {
    const isUp = sort === column;
    const order = isUp ? "ascending" : sort === `-${column}` ? "descending" : undefined;
    return (
      <th key={column} scope="col" class={`col-${column}`} aria-sort={order}>
        <button type="button" onClick={() => keepInAddress({ sort: isUp ? `-${column}` : column === "name" ? "" : column })}>
          {label}
          <span class="sort-mark" aria-hidden="true">{order && (isUp ? "↑" : "↓")}</span>
        </button>
      </th>
    );
  });
}

interface RowProps {
  kind: ThingKind;
  thing: Thing;
  hosts: readonly Host[];
  used: number;
  /** Undefined: sizes have not been asked for. */
  size: number | undefined;
  hasSizes: boolean;
  mayChange: boolean;
  isNarrow: boolean;
  onRemove: (thing: Thing) => void;
}

const Row = memo(({ kind, thing, hosts, used, size, hasSizes, mayChange, isNarrow, onRemove }: RowProps) => {
  const where = hostsText(thing.hosts, hosts.length);
  const belowName = [where, thing.connects === "all hosts" ? "connects all hosts" : thing.connects, thing.project || thing.driver];
  return (
    <tr>
      <td class="col-name" title={thing.name}>
        <button type="button" class="link" onClick={() => keepInAddress({ open: thing.id })}>
          {thing.isAnonymous ? <>without a name <code>{thing.name.slice(0, 12)}</code></> : thing.name}
        </button>
        {isNarrow && <small class="below-name">{belowName.filter(Boolean).join(" · ")}</small>}
      </td>
      {!isNarrow && <td class="col-where"><Where at={thing.hosts} hosts={hosts} words={where} /></td>}
      <td class="col-driver">{thing.driver}</td>
      {kind.screen === "networks" && <td class="col-addresses" title={thing.addresses}>{thing.addresses}</td>}
      {kind.screen === "networks" && <td class="col-connects">{thing.connects}</td>}
      {hasSizes && <td class="col-size">{size === undefined || size < 0 ? "" : formatBytes(size)}</td>}
      <td class="col-project" title={thing.project}>{thing.project}</td>
      <td class="col-created">{thing.created > 0 && formatSpan(Date.now() / 1000 - thing.created)}</td>
      <td class="col-used">{used > 0 && <a href={writeRoute("containers", { q: `${kind.one}:=${thing.name}` })}>{used}</a>}</td>
      {mayChange && (
        <td class="col-menu">
          {!thing.isBuiltIn && (
            <button type="button" class="button quiet square small" aria-label={`Remove ${thing.name}`} title="Remove" onClick={() => onRemove(thing)}>
              <Icon name="remove" />
            </button>
          )}
        </td>
      )}
    </tr>
  );
});

/** What each volume takes, on all hosts together. Daemons count for a while: it is asked for by a button only. */
function useSizes(): { sizes: Sizes | null; isAsked: boolean; problem: string; ask: () => void } {
  const [sizes, setSizes] = useState<Sizes | null>(null);
  const [isAsked, setAsked] = useState(false);
  const [problem, setProblem] = useState("");
  const ask = () => {
    setAsked(true);
    setProblem("");
    getJson<{ Volumes: { Name: string; UsageData?: { Size: number } }[] | null }>("system/df?type=volume")
      .then(
        (usage) => setSizes(new Map((usage.Volumes ?? []).map((volume) => [volume.Name, volume.UsageData?.Size ?? -1]))),
        (error: unknown) => setProblem(error instanceof Error ? error.message : String(error)),
      )
      .finally(() => setAsked(false));
  };
  return { sizes, isAsked, problem, ask };
}

const none: Sizes = new Map();

export function ThingList({ kind }: { kind: ThingKind }) {
  const { q: search = "", sort = "name", open = "" } = route.value.query;
  const { hosts, containers } = herd.value;
  const { list, more, problem, leftOut } = useList<unknown>(kind.screen, kind.events, kind.linked);
  const measured = useSizes();
  const sizes = measured.sizes ?? none;
  const [removing, setRemoving] = useState<Thing | null>(null);
  const [isCreating, setCreating] = useState(false);
  const body = useRef<HTMLDivElement>(null);
  const isNarrow = useMedia("(max-width: 720px)");
  const rowHeight = isNarrow ? 52 : 34;

  const there = useMemo(() => [...hosts.values()].filter((host) => !host.awaySince), [hosts]);
  const users = useMemo(() => usersOf(containers.values(), kind.screen), [containers]);
  const all = useMemo(() => (list ? kind.read(list, more) : []), [list, more]);
  const shown = useMemo(() => sortThings(all.filter(thingMatcher(search)), sort, users, sizes), [all, search, sort, users, sizes]);
  const unused = all.filter((thing) => !thing.isBuiltIn && !users.has(thing.name)).length;
  const { first, last } = useWindow(body, shown.length, rowHeight);
  const opened = all.find((thing) => thing.id === open || thing.name === open);
  const mayChange = may.value.change;

  const columns: HeadProps["columns"] = [
    { column: "driver", label: "Driver" },
    ...(kind.screen === "networks" ? [{ column: "addresses", label: "Subnet" }, { column: "connects", label: "Connects" }] as const : []),
    ...(measured.sizes ? [{ column: "size", label: "Size" } as const] : []),
    { column: "project", label: "Project" },
    { column: "created", label: "Age" },
    { column: "used", label: "Containers" },
  ];
  return (
    <Screen
      title={kind.title}
      full
      bodyRef={body}
      facts={list !== null && (search ? `${shown.length} of ${count(all.length, kind.one)}` : `${count(all.length, kind.one)}${unused ? `, ${unused} without containers` : ""}`)}
      tools={
        <>
          <SearchField
            label={`Search ${kind.screen}`}
            hint="Name, host, project, label"
            value={search}
            onInput={(q) => {
              keepInAddress({ q });
              body.current?.scrollTo({ top: 0 });
            }}
          />
          {kind.screen === "volumes" && all.length > 0 && (
            <button type="button" class="button" disabled={measured.isAsked} title="Daemons count what is in each volume, which may take a while" onClick={measured.ask}>
              {measured.isAsked ? "Counting…" : "Sizes"}
            </button>
          )}
          <PruneButton kind={kind.screen} />
          {mayChange && (
            <button type="button" class="button primary" onClick={() => setCreating(true)}>
              <Icon name="create" />
              Create
            </button>
          )}
        </>
      }
    >
      {(problem || measured.problem) && <p class="problem padded" role="alert">{problem || measured.problem}</p>}
      {leftOut && <p class="note padded" role="status">Not in this list: {leftOut}</p>}
      <table class={`table things ${kind.screen}`} aria-label={kind.title} aria-rowcount={shown.length + 1}>
        <thead>
          <tr>
            <Heads columns={[{ column: "name", label: "Name" }]} sort={sort} />
            {!isNarrow && <th scope="col" class="col-where">On</th>}
            <Heads columns={columns} sort={sort} />
            {mayChange && <th class="col-menu"><span class="unseen">Actions</span></th>}
          </tr>
        </thead>
        <tbody>
          {first > 0 && <tr class="spacer" aria-hidden="true"><td style={{ height: `${first * rowHeight}px` }} /></tr>}
          {shown.slice(first, last).map((thing) => (
            <Row
              key={thing.id}
              kind={kind}
              thing={thing}
              hosts={there}
              used={users.get(thing.name)?.length ?? 0}
              size={sizes.get(thing.name)}
              hasSizes={measured.sizes !== null}
              mayChange={mayChange}
              isNarrow={isNarrow}
              onRemove={setRemoving}
            />
          ))}
          {last < shown.length && <tr class="spacer" aria-hidden="true"><td style={{ height: `${(shown.length - last) * rowHeight}px` }} /></tr>}
        </tbody>
      </table>
      {list !== null && shown.length === 0 && (
        <Empty title={search ? `No ${kind.one} fits the search` : `No ${kind.screen} yet`}>
          {search ? "Each word must be in a name, a host, a driver, a project or a label." : "Anything that you create on any host appears here."}
        </Empty>
      )}
      {opened && !removing && (
        <ThingDetails kind={kind} thing={opened} users={users.get(opened.name) ?? []} onRemove={setRemoving} onClose={() => keepInAddress({ open: "" })} />
      )}
      {removing && <RemoveThing kind={kind} thing={removing} users={users.get(removing.name) ?? []} onClose={() => setRemoving(null)} />}
      {isCreating && <CreateThing kind={kind} onClose={() => setCreating(false)} />}
    </Screen>
  );
}
