// Ports, volumes, memory and CPUs as people write them on Docker's command line: what is wrong with them. Pure.

const isPort = (text: string) => /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65535;

/** How many ports "80" or "8000-8010" are; 0: it is neither. */
function portCount(text: string): number {
  const [first = "", last = first, ...more] = text.split("-");
  if (more.length > 0 || !isPort(first) || !isPort(last)) return 0;
  return Math.max(0, Number(last) - Number(first) + 1);
}

/** What is wrong with a port to publish, as "8080:80" or "127.0.0.1:53:53/udp"; empty: nothing. */
export function portMistake(text: string): string {
  const [, address, rest = text] = /^(\[[0-9a-f:.]+\]|\d+\.\d+\.\d+\.\d+):(.*)$/i.exec(text) ?? [];
  const [ports = "", protocol = "tcp", ...more] = rest.split("/");
  const parts = ports.split(":");
  const inside = parts.at(-1) ?? "";
  const outside = parts.length > 1 ? (parts[0] ?? "") : "";
  if (more.length > 0 || !/^(tcp|udp|sctp)$/.test(protocol)) return `“${text}”: write tcp, udp or sctp after the “/”.`;
  if (parts.length > 2 || (address && parts.length < 2)) return `“${text}”: write 8080:80, or 127.0.0.1:8080:80.`;
  if (portCount(inside) === 0 || (outside && portCount(outside) === 0)) return `“${text}”: ports are numbers from 1 to 65535.`;
  if (outside && portCount(inside) > 1 && portCount(outside) !== portCount(inside)) return `“${text}”: both ranges must have the same number of ports.`;
  return "";
}

/** The same of something to mount, as "data:/var/lib/data", "data-{n}:/data" or "/srv:/srv:ro". */
export function volumeMistake(text: string): string {
  const parts = text.split(":");
  const [source = "", inside] = parts.length > 1 ? parts : ["", text];
  if (!inside?.startsWith("/")) return `“${text}” needs a path in the container: data:/var/lib/data.`;
  if (/^\/+$/.test(inside)) return `“${text}”: nothing can be mounted over the whole container.`;
  if (parts.length > 3 || (parts.length === 3 && !parts[2])) return `“${text}” has too many colons: data:/var/lib/data:ro.`;
  if (parts.length > 1 && !source.startsWith("/") && !/^[a-z0-9][a-z0-9_.-]+$/i.test(source.replace(/\{\w+\}/g, "00"))) {
    return `“${source}” is not a valid volume name. A directory must begin with “/”.`;
  }
  return "";
}

const steps = ["", "k", "m", "g", "t", "p"];
const leastMemory = 6 * 1024 * 1024; // Docker gives no container less.

export function memoryMistake(text: string): string {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?) ?([kmgtp]?)i?b?$/i.exec(text) ?? [];
  if (number === undefined) return "Write 512m or 2g.";
  const bytes = Number(number) * 1024 ** steps.indexOf(unit.toLowerCase());
  return bytes < leastMemory ? "No container runs with less than 6m." : "";
}

export function cpusMistake(text: string): string {
  return /^\d*\.?\d+$/.test(text) && Number(text) >= 0.01 ? "" : "A number from 0.01 on, as 1.5.";
}
