// All containers of all hosts in one table: searched, sorted, selected, and acted on together.
import { useMemo, useRef, useState } from "preact/hooks";
import { count } from "../format";
import { isAway } from "../herd/herd_state";
import { herd, listProblem, loaded } from "../herd/live";
import { matcher } from "../herd/search";
import { asBefore, sortContainers } from "../herd/sorting";
import type { Container } from "../herd/types";
import { keepInAddress, route } from "../navigation";
import { Choice } from "../parts/choice";
import { ContainerTable } from "../parts/container_table";
import { HelpersSwitch, shownContainers } from "../parts/helpers";
import { Icon } from "../parts/icon";
import { PruneButton } from "../parts/prune";
import { ProjectList } from "../parts/project_list";
import { Empty, Screen } from "../parts/screen";
import { SearchField } from "../parts/search_field";
import { SelectionBar } from "../parts/selection_bar";
import { useUsage } from "../parts/use_usage";
import { writeRoute } from "../routes";
import { may } from "../session";

export function ContainersScreen() {
  const { q: search = "", sort = "name", by = "" } = route.value.query;
  const usage = useUsage();
  const { hosts, untold } = herd.value;
  const containers = shownContainers.value;
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const body = useRef<HTMLDivElement>(null);
  const sorted = useRef<readonly Container[]>([]);
  const all = useMemo(
    () => (sorted.current = sortContainers(asBefore(containers, sorted.current), sort, usage)),
    [containers, sort, /cpus|memory/.test(sort) && usage],
  );
  const shown = useMemo(() => all.filter(matcher(search)), [all, search]);
  const chosen = useMemo(
    () => [...selected].flatMap((id) => containers.get(id) ?? []),
    [selected, containers],
  );
  const running = shown.filter((container) => container.state === "running" && !container.stale).length;

  // The rows of those that are away say it themselves.
  const silent = [...untold].flatMap(([name, why]) => {
    const host = hosts.get(name);
    return host && !isAway(host) ? `${name} does not list its containers: ${why}.` : [];
  });

  return (
    <Screen
      title="Containers"
      full
      bodyRef={body}
      facts={
        loaded.value &&
        (search ? `${shown.length} of ${count(containers.size, "container")}` : `${count(containers.size, "container")}, ${running} running`)
      }
      tools={
        <>
          <SearchField
            label="Search containers"
            hint="Name, image, host:h1, state:exited, label:app=web"
            value={search}
            onInput={(q) => {
              keepInAddress({ q });
              body.current?.scrollTo({ top: 0 });
            }}
          />
          <HelpersSwitch />
          <PruneButton kind="containers" />
          {shown.length > 0 && search && (
            <a class="button" href={writeRoute("logs", { q: search })}>
              <Icon name="logs" />
              Logs
            </a>
          )}
          <Choice
            label="Group"
            value={by}
            onChange={(value) => keepInAddress({ by: value })}
            options={[{ value: "", label: "List" }, { value: "project", label: "Projects" }]}
          />
          {may.value.change && (
            <a class="button primary" href={writeRoute("create")}>
              <Icon name="create" />
              Create
            </a>
          )}
        </>
      }
    >
      {(listProblem.value || silent.length > 0) && (
        <p class="problem padded" role="alert">{listProblem.value || silent.join(" ")}</p>
      )}
      {by === "project" ? (
        shown.length > 0 && <ProjectList containers={shown} />
      ) : (
        <ContainerTable
          containers={shown}
          usage={usage}
          sort={sort}
          onSort={(next) => keepInAddress({ sort: next === "name" ? "" : next })}
          selected={selected}
          onSelect={setSelected}
          scroller={body}
        />
      )}
      {loaded.value && shown.length === 0 && (
        <Empty title={search ? "No container fits the search" : "No containers yet"}>
          {search ? "Each word must be in a name, an id, an image, a host, a state or a label." : "Containers from all hosts appear here, however they were created."}
        </Empty>
      )}
      {chosen.length > 0 && <SelectionBar containers={chosen} onClear={() => setSelected(new Set())} />}
    </Screen>
  );
}
