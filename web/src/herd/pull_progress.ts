// How far each host is with a pull. Its lines begin with the host's name, unless there is one only. Pure.

export interface PullLine {
  id?: string;
  status?: string;
  error?: string;
  progressDetail?: { current?: number; total?: number };
}

export interface HostPull {
  readonly host: string;
  /** 0 to 1 of the layers that are known. */
  readonly share: number;
  readonly ended: boolean;
}

/** What a layer has behind it when it is in a state, and how much more the state's own progress adds. */
const stages: Record<string, [number, number]> = {
  Downloading: [0, 0.7], "Verifying Checksum": [0.7, 0], "Download complete": [0.7, 0], Extracting: [0.7, 0.3],
  "Pull complete": [1, 0], "Already exists": [1, 0],
};

/** Out of "h1, h3: no space left; h2: in use" what is said of one; a sentence without names is about all. */
export function ownFailure(text: string, host: string, hosts: readonly string[]): string {
  const name = `(?:${hosts.map((each) => each.replace(/[^\w-]/g, "\\$&")).join("|")})`;
  const heads = [...text.matchAll(new RegExp(`(?:^|; )(${name}(?:, ${name})*): `, "g"))];
  if (heads.length === 0) return text;
  const at = heads.findIndex((head) => head[1]?.split(", ").includes(host));
  const head = heads[at];
  return head ? text.slice(head.index + head[0].length, heads[at + 1]?.index) : "It did not say that it has the image.";
}

export class PullProgress {
  private readonly layers = new Map<string, Map<string, number>>();
  private readonly ended = new Set<string>();
  private readonly hosts: readonly string[];
  error = "";

  constructor(hosts: readonly string[]) {
    this.hosts = hosts;
  }

  /** For a host that has not got the image. `otherwise`: where nothing was said of it. */
  failureOf(host: string, otherwise: string): string {
    return ownFailure(this.error || otherwise, host, this.hosts);
  }

  take(line: PullLine): void {
    if (line.error) this.error = line.error;
    const text = line.id || line.status || "";
    const named = this.hosts.find((host) => text.startsWith(`${host}: `));
    const host = named ?? (this.hosts.length === 1 ? this.hosts[0] : undefined);
    if (host === undefined) return;
    const status = (line.status ?? "").replace(`${host}: `, "");
    if (status.startsWith("Status: ")) this.ended.add(host);
    const stage = stages[status];
    if (!line.id || (!stage && status !== "Pulling fs layer" && status !== "Waiting")) return;
    const [behind, more] = stage ?? [0, 0];
    const { current = 0, total = 0 } = line.progressDetail ?? {};
    const layers = this.layers.get(host) ?? new Map<string, number>();
    layers.set(line.id, behind + (total > 0 ? more * Math.min(1, current / total) : 0));
    this.layers.set(host, layers);
  }

  all(): HostPull[] {
    return this.hosts.map((host) => {
      const shares = [...(this.layers.get(host)?.values() ?? [])];
      const ended = this.ended.has(host);
      const share = shares.reduce((sum, each) => sum + each, 0) / Math.max(1, shares.length);
      return { host, ended, share: ended ? 1 : share };
    });
  }
}
