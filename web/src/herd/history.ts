// The answers of list-usage, list-timeline and list-logs. Pure.

export interface UsagePoint {
  time: number;
  cpus: number;
  memory_bytes: number;
  disk_used_bytes: number;
  disk_bytes_per_second: number;
  requests: number;
  errors: number;
}

export interface UsageHistory {
  /** In seconds. */
  step: number;
  points: UsagePoint[];
  missing: string[];
}

export interface TimelineEvent {
  id: string;
  /** In milliseconds. */
  time: number;
  kind: string;
  text: string;
  project: string;
  user: string;
  /** The number of the release that begins with it; else 0. */
  release: number;
  is_bad: boolean;
}

export interface KeptLog {
  container: string;
  task: string;
  name: string;
  project: string;
  host: string;
  ended: number;
}

/** The times, and the values of each line. A time without measurements is a gap. */
export function seriesOf({ step, points }: UsageHistory, ...lines: ((point: UsagePoint) => number)[]): (number | null)[][] {
  const rows = points.flatMap((point, index) => {
    const expected = (points[index - 1]?.time ?? point.time) + step;
    const row = [point.time, ...lines.map((read) => read(point))];
    return point.time > expected ? [[expected, ...lines.map(() => null)], row] : [row];
  });
  return Array.from({ length: lines.length + 1 }, (_, column) => rows.map((row) => row[column] ?? null));
}
