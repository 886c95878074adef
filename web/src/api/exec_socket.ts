// A console in a container of any host: GET /herd/exec as a WebSocket. Bytes go both ways; sizes, the
// end and what goes wrong are told in text.
import { token } from "../session";
import { apiRoot } from "./http";

/** A node takes no message of more than 1 MiB, and something larger may be pasted. */
const mostBytes = 64 * 1024;

export interface Console {
  send: (text: string) => void;
  resize: (rows: number, columns: number) => void;
  close: () => void;
}

export interface ConsoleEvents {
  onOpen: () => void;
  onBytes: (bytes: Uint8Array) => void;
  /** Once, whatever the reason. */
  onEnd: (why: string) => void;
}

export function openConsole(
  container: string, command: readonly string[], rows: number, columns: number, events: ConsoleEvents,
): Console {
  const url = new URL("herd/exec", apiRoot);
  url.protocol = url.protocol.replace("http", "ws");
  url.searchParams.set("container", container);
  for (const word of command) url.searchParams.append("cmd", word);
  url.searchParams.set("tty", "1");
  url.searchParams.set("rows", String(rows));
  url.searchParams.set("columns", String(columns));
  // Browsers send no headers of ours here, so the token comes as a protocol.
  const protocols = token.value ? ["dockherd", `dockherd.token.${token.value}`] : ["dockherd"];
  const socket = new WebSocket(url, protocols);
  socket.binaryType = "arraybuffer";
  let why = "";
  let wasOpen = false;
  socket.onopen = () => {
    wasOpen = true;
    events.onOpen();
  };
  socket.onmessage = ({ data }) => {
    if (data instanceof ArrayBuffer) return events.onBytes(new Uint8Array(data));
    const told = JSON.parse(String(data)) as { exitCode?: number; error?: string };
    why = told.error ?? `Ended with exit code ${told.exitCode}.`;
  };
  socket.onclose = () => events.onEnd(why || (wasOpen ? "The connection was closed." : "The host did not open a console."));
  const encoder = new TextEncoder();
  const say = (message: string | Uint8Array<ArrayBuffer>) => {
    if (socket.readyState === WebSocket.OPEN) socket.send(message);
  };
  return {
    send: (text) => {
      const bytes = encoder.encode(text);
      for (let at = 0; at < bytes.length; at += mostBytes) say(bytes.subarray(at, at + mostBytes));
    },
    resize: (rows, columns) => say(JSON.stringify({ resize: { rows, columns } })),
    close: () => socket.close(),
  };
}
