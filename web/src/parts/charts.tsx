// CPU, memory and network of one container, live.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { rate, type Sample } from "../api/stats";
import { formatBytes, formatCpus } from "../format";
import { theme } from "../preferences";
import type { ChartData, ChartMark, PageChart } from "./chart";
import { notLoaded } from "./screen";
import { useMedia } from "./use_media";
import { useStats } from "./use_stats";

interface LiveChartProps {
  title: string;
  lines: readonly { label: string; color: string }[];
  data: ChartData;
  format: (value: number) => string;
  least: number;
  binary?: boolean;
  note?: string;
  marks?: readonly ChartMark[];
}

export function LiveChart({ title, lines, data, format, least, binary = false, note, marks = [] }: LiveChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const chart = useRef<PageChart | null>(null);
  const [point, setPoint] = useState<number | null>(null);
  const [problem, setProblem] = useState("");
  const isDark = useMedia("(prefers-color-scheme: dark)");
  const latest = useRef({ data, marks });
  latest.current = { data, marks };

  useEffect(() => {
    let gone = false;
    void import("./chart").then(({ drawChart }) => {
      if (gone || !place.current) return;
      chart.current = drawChart(place.current, { colors: lines.map((line) => line.color), format, least, binary, onPoint: setPoint, marks: () => latest.current.marks });
      chart.current.show(latest.current.data);
    }, () => setProblem(notLoaded));
    return () => {
      gone = true;
      chart.current?.dispose();
      chart.current = null;
    };
  }, [theme.value, isDark]);
  useEffect(() => chart.current?.show(data), [data]);

  const at = point ?? (data[0]?.length ?? 0) - 1;
  const values = lines.map((line, index) => {
    const value = data[index + 1]?.[at];
    return { ...line, text: value === null || value === undefined ? "–" : format(value) };
  });
  return (
    <figure class="chart" aria-label={`${title}: ${values.map((value) => `${value.label} ${value.text}`).join(", ")}`}>
      <figcaption>
        <h2>{title}</h2>
        {values.map((value) => (
          <span key={value.label} class="chart-value">
            {lines.length > 1 && <i style={{ background: `var(${value.color})` }} aria-hidden="true" />}
            {lines.length > 1 && <small>{value.label}</small>}
            {value.text}
          </span>
        ))}
        {note && <small class="chart-note">{note}</small>}
      </figcaption>
      {problem ? (
        <p class="problem">{problem}</p>
      ) : (
        <div class="chart-frame">
          <div ref={place} class="chart-place" aria-hidden="true" />
          {(data[0]?.length ?? 0) < 2 && <p class="chart-wait" role="status">Measuring…</p>}
        </div>
      )}
    </figure>
  );
}

function perSecond(samples: readonly Sample[], read: (sample: Sample) => number): (number | null)[] {
  return samples.map((sample, index) => {
    const before = samples[index - 1];
    return before ? rate(read(before), read(sample), sample.time - before.time) : null;
  });
}

export function Charts({ id }: { id: string }) {
  const samples = useStats(id);
  const [cpu, memory, network] = useMemo((): ChartData[] => {
    const times = samples.map((sample) => sample.time);
    return [
      [times, samples.map((sample) => sample.cpuPercent)],
      [times, samples.map((sample) => sample.memoryBytes)],
      [times, perSecond(samples, (sample) => sample.receivedBytes), perSecond(samples, (sample) => sample.sentBytes)],
    ];
  }, [samples]);
  const last = samples.at(-1);
  return (
    <div class="charts">
      <LiveChart title="CPU" lines={[{ label: "used", color: "--tone-0" }]} data={cpu ?? []} format={(value) => formatCpus(value / 100)} least={5} note="100 % is one CPU" />
      <LiveChart
        title="Memory"
        lines={[{ label: "used", color: "--tone-1" }]}
        data={memory ?? []}
        format={formatBytes}
        binary
        least={4 * 1024 * 1024}
        note={last ? `of ${formatBytes(last.memoryLimit)}` : ""}
      />
      <LiveChart
        title="Network"
        lines={[{ label: "in", color: "--tone-3" }, { label: "out", color: "--tone-2" }]}
        data={network ?? []}
        format={(value) => `${formatBytes(value)}/s`}
        binary
        least={1024}
      />
    </div>
  );
}
