// Up to a week of what hosts or a project have used. A project's charts mark its releases.
import { useMemo, useState } from "preact/hooks";
import { formatBytes, formatCpus } from "../format";
import { seriesOf, type UsageHistory, type UsagePoint } from "../herd/history";
import type { Release } from "../herd/project_summary";
import { typedProjectName } from "../session";
import { LiveChart } from "./charts";
import { Choice } from "./choice";
import { useAnswer } from "./use_answer";

const spans = [{ value: "1h", label: "Hour" }, { value: "1d", label: "Day" }, { value: "7d", label: "Week" }] as const;
const nothing: UsageHistory = { step: 60, points: [], missing: [] };

interface UsageProps {
  /** Without it the charts are of hosts. */
  project?: string;
  /** The project's services, or the hosts. */
  choices: readonly string[];
  releases?: readonly Release[];
}

export function UsageCharts({ project, choices, releases = [] }: UsageProps) {
  const [since, setSince] = useState<(typeof spans)[number]["value"]>("1h");
  const [chosen, setChosen] = useState("");
  const subject = project ? { name: typedProjectName(project), service: chosen } : { hostname: chosen };
  const { answer, problem } = useAnswer<UsageHistory>("list-usage", { ...subject, since }, 20_000);
  const usage = answer ?? nothing;
  // The last interval is not over yet.
  const minutesOf = ({ time }: UsagePoint) => Math.max(1, Math.round(Math.min(usage.step, Date.now() / 1000 - time) / 60));
  const data = useMemo(() => ({
    cpu: seriesOf(usage, (point) => point.cpus),
    memory: seriesOf(usage, (point) => point.memory_bytes),
    disk: seriesOf(usage, (point) => (project ? point.disk_bytes_per_second : point.disk_used_bytes)),
    requests: seriesOf(usage, (point) => point.requests / minutesOf(point), (point) => point.errors / minutesOf(point)),
  }), [usage, releases.length]);
  const marks = releases.map(({ created, number }) => ({ time: created / 1000, label: `#${number}` }));
  const line = (color: string) => [{ label: "used", color }];
  return (
    <section class="usage" aria-label="Usage">
      <div class="usage-tools">
        <select aria-label={project ? "Service" : "Host"} value={chosen} onChange={(event) => setChosen(event.currentTarget.value)}>
          <option value="">{project ? "All services" : "All hosts"}</option>
          {choices.map((name) => <option key={name}>{name}</option>)}
        </select>
        <Choice label="Time span" value={since} options={spans} onChange={setSince} />
        <p class="facts">{problem || (usage.missing.length > 0 ? `Without ${usage.missing.join(", ")}: no answer.` : marks.length > 0 && "Dashed lines are releases.")}</p>
      </div>
      <div class="charts">
        <LiveChart title="CPU" lines={line("--tone-0")} data={data.cpu} format={formatCpus} least={0.05} marks={marks} note="100 % is one CPU" />
        <LiveChart title="Memory" lines={line("--tone-1")} data={data.memory} format={formatBytes} binary least={4 << 20} marks={marks} />
        <LiveChart title={project ? "Disk I/O" : "Disk used"} lines={line("--tone-2")} data={data.disk} binary least={4096} marks={marks}
          format={(bytes) => `${formatBytes(bytes)}${project ? "/s" : ""}`} />
        <LiveChart title="Requests" lines={[{ label: "all", color: "--tone-3" }, { label: "5xx", color: "--bad" }]} data={data.requests} least={5} marks={marks}
          format={(perMinute) => String(Number(perMinute.toFixed(perMinute < 10 ? 1 : 0)))} note="per minute" />
      </div>
    </section>
  );
}
