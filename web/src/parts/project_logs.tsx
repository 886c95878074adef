// The logs of a project's tasks, including those of earlier releases.
import { useMemo } from "preact/hooks";
import { formatClock } from "../format";
import { shownName, stackLabel, withoutProject } from "../herd/container_names";
import type { KeptLog } from "../herd/history";
import { herd, loaded } from "../herd/live";
import { typedProjectName } from "../session";
import { MergedLogs, mostLogs } from "./merged_logs";
import { Empty } from "./screen";
import { useAnswer } from "./use_answer";
import type { LogSource } from "./use_logs";

const mostKeptLogs = 15;

/** The tasks of a global service have no number, and differ by their hosts. */
const nameOn = (name: string, host: string) => withoutProject(name) + (/-\d+( |$)/.test(name) ? "" : ` on ${host}`);

function sourceOfKept({ container, task, name, project, host, ended }: KeptLog): LogSource {
  const until = Date.now() / 1000 - ended < 86_400 ? formatClock(ended).slice(0, 5) : new Date(ended * 1000).toLocaleDateString([], { month: "short", day: "numeric" });
  return { id: container, name: `${nameOn(shownName(name, project), host)} until ${until}`, state: "exited", stale: false, removedTask: task };
}

/** `service` is empty for all of them. */
export function ProjectLogs({ project, service }: { project: string; service: string }) {
  const { containers } = herd.value;
  const kept = useAnswer<{ logs: KeptLog[] }>("list-logs", { name: typedProjectName(project), service }, 10_000).answer?.logs;
  const sources = useMemo((): LogSource[] => {
    const running = [...containers.values()]
      .filter(({ labels }) => labels[stackLabel] === project && (!service || labels["com.docker.swarm.service.name"] === `${project}_${service}`))
      .map((container) => ({ ...container, name: nameOn(container.name, container.host) }))
      .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
    const earlier = (kept ?? []).filter((log) => !containers.has(log.container)).slice(-mostKeptLogs).reverse();
    return [...running.slice(0, mostLogs), ...earlier.map(sourceOfKept)];
  }, [containers, kept]);
  if (sources.length > 0) return <MergedLogs name={project} containers={sources} />;
  return loaded.value && kept ? <Empty title="No task has a log" /> : null;
}
