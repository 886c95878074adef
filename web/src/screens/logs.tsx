// The logs of several containers in one: those that a search finds, or that were selected.
import { useMemo } from "preact/hooks";
import { count } from "../format";
import { herd, loaded } from "../herd/live";
import { matcher } from "../herd/search";
import type { Container } from "../herd/types";
import { route } from "../navigation";
import { MergedLogs, mostLogs } from "../parts/merged_logs";
import { Empty, Screen } from "../parts/screen";
import { writeRoute } from "../routes";

export function LogsScreen() {
  const { q: search = "", of = "" } = route.value.query;
  const { containers } = herd.value;
  const chosen = useMemo(() => {
    const ids = of.split(",").filter(Boolean);
    const isChosen = ids.length > 0 ? (each: Container) => ids.some((id) => each.id.startsWith(id)) : matcher(search);
    return [...containers.values()].filter(isChosen).sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
  }, [containers, search, of]);
  const words = search || "the selected containers";
  return (
    <Screen
      title="Logs"
      full
      facts={
        loaded.value && (
          <>
            {chosen.length > mostLogs ? `The first ${mostLogs} of ${chosen.length} containers` : count(chosen.length, "container")}
            {": "}
            {search ? <a href={writeRoute("containers", { q: search })}>{words}</a> : words}
          </>
        )
      }
    >
      {chosen.length > 0 && <MergedLogs key={`${search} ${of}`} name={search || "containers"} containers={chosen.slice(0, mostLogs)} />}
      {loaded.value && chosen.length === 0 && <Empty title="No container fits" />}
    </Screen>
  );
}
