// The whole herd at a glance: a column for each host, a tile for each container.
import type { ComponentChildren } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { count } from "../format";
import { groupContainers, groupings, HostLists, looksOf, looksText, type Group, type Grouping, type LookOf } from "../herd/grouping";
import { isAway, shownHostState, shownState, troubleOf } from "../herd/herd_state";
import { herd, listProblem, loaded } from "../herd/live";
import { matcher } from "../herd/search";
import type { Container, Host } from "../herd/types";
import { keepInAddress, route } from "../navigation";
import { Choice } from "../parts/choice";
import { openMenu } from "../parts/container_menu";
import { HelpersSwitch, shownContainers } from "../parts/helpers";
import { memo } from "../parts/memo";
import { Empty, Screen } from "../parts/screen";
import { SearchField } from "../parts/search_field";
import { moveSpatially } from "../parts/spatial";
import { StateMark } from "../parts/state_mark";
import { hasRoomForNames } from "../parts/tile_room";
import { useSize } from "../parts/use_size";
import { writeRoute } from "../routes";
import { may } from "../session";

interface TileProps {
  container: Container;
  tone: string;
  letter: string;
  named: boolean;
  dim: boolean;
}

const Tile = memo(({ container, tone, letter, named, dim }: TileProps) => {
  const state = shownState(container);
  const words = `${container.name}, ${state}, ${container.image}, on ${container.host}${container.stale ? ", not answering" : ""}`;
  const isUp = container.state === "running" || container.state === "restarting";
  return (
    <button
      type="button"
      data-tile={container.id}
      class={`tile ${tone}${named ? " named" : ""}${isUp ? "" : " down"}${container.stale ? " stale" : ""}${dim ? " dim" : ""}`}
      aria-label={words}
      title={words}
      tabIndex={-1}
      disabled={dim}
      data-letter={letter}
    >
      {(named || !letter) && <StateMark state={state} />}
      {named && <span class="tile-name">{container.name}</span>}
    </button>
  );
});

interface ColumnProps {
  host: Host;
  containers: readonly Container[];
  lookOf: LookOf;
  named: boolean;
  matches: (container: Container) => boolean;
  /** Why it does not say what it has; empty when it does. */
  untold: string;
}

const HostColumn = memo(({ host, containers, lookOf, named, matches, untold }: ColumnProps) => {
  const trouble = troubleOf(host, untold);
  return (
    <section class={`host-column${isAway(host) ? " away" : ""}`} aria-label={host.name}>
      <header>
        <h2>{host.name}</h2>
        <span class="host-count">{untold && containers.length === 0 ? "" : containers.length}</span>
        {host.state === "out of the pool" && <p class="host-words">{shownHostState(host)}</p>}
        {trouble && <p class="host-words bad">{trouble}</p>}
      </header>
      <div class={named ? "tiles named" : "tiles"}>
        {containers.map((container) => {
          const { tone, letter } = lookOf(container);
          return (
            <Tile
              key={container.id}
              container={container}
              tone={tone}
              letter={letter}
              named={named}
              dim={!matches(container)}
            />
          );
        })}
      </div>
    </section>
  );
});

function Legend({ groups, by, search }: { groups: Map<string, Group>; by: Grouping; search: string }) {
  return (
    <ul class="legend" aria-label={`Colours by ${by}`}>
      {[...groups.values()].map((group) => {
        const term = `${by}:=${group.key}`;
        const chosen = search === term;
        return (
          <li key={group.key}>
            <button type="button" aria-pressed={chosen} onClick={() => keepInAddress({ q: chosen ? "" : term })}>
              {by === "state" ? <StateMark state={group.key} /> : <span class={`swatch ${group.tone}`}>{group.letter}</span>}
              {group.key === "none" ? `no ${by}` : group.key}
              <span class="legend-count">{group.count}</span>
            </button>
          </li>
        );
      })}
    </ul>
  );
}

/** The `children` come before the containers. */
export function HerdScreen({ children }: { children?: ComponentChildren }) {
  const { q: search = "", by: given = "" } = route.value.query;
  const by = groupings.find((name) => name === given) ?? "state";
  const { hosts, untold } = herd.value;
  const containers = shownContainers.value;
  const body = useRef<HTMLDivElement>(null);
  const { width, height } = useSize(body);
  const lists = useRef(new HostLists());
  const listOf = useMemo(() => lists.current.take(containers.values()), [containers]);
  const groups = useMemo(() => groupContainers(containers.values(), by), [containers, by]);
  const lookOf = useMemo(() => looksOf(groups, by), [looksText(groups), by]);
  const matches = useMemo(() => matcher(search), [search]);
  const running = [...containers.values()].filter((container) => container.state === "running" && !container.stale).length;
  const away = [...hosts.values()].filter(isAway).length;
  const named = hasRoomForNames([...hosts.keys()].map((name) => listOf(name).length), width, height);

  return (
    <Screen
      title="Herd"
      bodyRef={body}
      facts={
        loaded.value &&
        `${count(containers.size, "container")}, ${running} running, on ${count(hosts.size, "host")}${away ? `, ${away} of them not answering` : ""}`
      }
      tools={
        <>
          <SearchField label="Search containers" value={search} onInput={(q) => keepInAddress({ q })} />
          <HelpersSwitch />
          <Choice
            label="Colour by"
            value={by}
            onChange={(value) => keepInAddress({ by: value === "state" ? "" : value, q: "" })}
            options={[
              { value: "state", label: "State" },
              { value: "project", label: "Project" },
              { value: "template", label: "Template" },
              { value: "image", label: "Image" },
            ]}
          />
        </>
      }
    >
      {listProblem.value && <p class="problem" role="alert">{listProblem.value}</p>}
      {children}
      <Legend groups={groups} by={by} search={search} />
      <div
        class={named ? "herd named" : "herd"}
        role="group"
        aria-label="Containers by host"
        tabIndex={containers.size > 0 ? 0 : -1}
        onClick={(event) => {
          const tile = (event.target as Element).closest<HTMLElement>("[data-tile]");
          if (tile) openMenu(tile.dataset["tile"] ?? "", tile);
        }}
        onKeyDown={(event) => moveSpatially(event, "[data-tile]")}
      >
        {[...hosts.values()].map((host) => (
          <HostColumn
            key={host.name}
            host={host}
            containers={listOf(host.name)}
            lookOf={lookOf}
            named={named}
            matches={matches}
            untold={untold.get(host.name) ?? ""}
          />
        ))}
      </div>
      {loaded.value && containers.size === 0 && untold.size === 0 && (
        <Empty title="No containers yet">
          Containers from all hosts appear here, however they were created.
          {may.value.change && <> <a href={writeRoute("create")}>Create some</a></>}
        </Empty>
      )}
    </Screen>
  );
}
