// What one message of /containers/ID/stats says in figures. Pure.

export interface StatsMessage {
  read: string;
  cpu_stats?: CpuStats;
  precpu_stats?: CpuStats;
  memory_stats?: { usage?: number; limit?: number; stats?: Record<string, number> };
  networks?: Record<string, { rx_bytes: number; tx_bytes: number }>;
  pids_stats?: { current?: number };
}

interface CpuStats {
  cpu_usage?: { total_usage?: number };
  system_cpu_usage?: number;
  online_cpus?: number;
}

export interface Sample {
  time: number; // Unix seconds.
  cpuPercent: number | null; // 100 is one CPU; null where it cannot be told yet.
  memoryBytes: number;
  memoryLimit: number;
  receivedBytes: number; // Since the container began, over all its networks.
  sentBytes: number;
  processes: number;
}

/** CPU time used since the message before, of the time that all CPUs had, times their number. */
function cpuPercent(now: CpuStats | undefined, before: CpuStats | undefined): number | null {
  if (!now?.system_cpu_usage || !before?.system_cpu_usage) return null;
  const used = (now.cpu_usage?.total_usage ?? 0) - (before.cpu_usage?.total_usage ?? 0);
  const had = now.system_cpu_usage - before.system_cpu_usage;
  return had > 0 && used >= 0 ? (used / had) * (now.online_cpus ?? 1) * 100 : null;
}

export function readStats(message: StatsMessage): Sample {
  const memory = message.memory_stats;
  // As `docker stats` has it: without the file cache that can be taken back at any time.
  const cache = memory?.stats?.["total_inactive_file"] ?? memory?.stats?.["inactive_file"] ?? 0;
  const networks = Object.values(message.networks ?? {});
  return {
    time: Date.parse(message.read) / 1000,
    cpuPercent: cpuPercent(message.cpu_stats, message.precpu_stats),
    memoryBytes: Math.max(0, (memory?.usage ?? 0) - cache),
    memoryLimit: memory?.limit ?? 0,
    receivedBytes: networks.reduce((sum, network) => sum + network.rx_bytes, 0),
    sentBytes: networks.reduce((sum, network) => sum + network.tx_bytes, 0),
    processes: message.pids_stats?.current ?? 0,
  };
}

/** Bytes a second between two samples; null where the counter began again. */
export function rate(before: number, now: number, seconds: number): number | null {
  return seconds > 0 && now >= before ? (now - before) / seconds : null;
}
