// A container's log as Docker sends it: without a terminal in frames of a stream's number, three
// zeros, a length (32 bits, big endian) and that many bytes; with a terminal as it is. Pure.
import { StyleReader, type StyleRun } from "./ansi";
import { LineSplitter } from "./lines";

export interface LogLine {
  from: "stdout" | "stderr";
  time: string; // RFC 3339 with nanoseconds; empty when the daemon sent none.
  text: string;
  /** Colours that the program gave it; none: it is plain. */
  runs?: readonly StyleRun[];
  /** The container's id, where lines of several stand together. */
  source?: string;
}

const headSize = 8;
const timestamp = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)) ?/;

class StreamText {
  private readonly decoder = new TextDecoder();
  private readonly lines = new LineSplitter();
  private readonly styles = new StyleReader();
  private readonly from: LogLine["from"];

  constructor(from: LogLine["from"]) {
    this.from = from;
  }

  push(bytes: Uint8Array): LogLine[] {
    return this.lines.push(this.decoder.decode(bytes, { stream: true })).map((line) => this.read(line));
  }

  end(): LogLine[] {
    const last = this.lines.end();
    return last ? [this.read(last)] : [];
  }

  private read(line: string): LogLine {
    const time = timestamp.exec(line);
    const text = time ? line.slice(time[0].length) : line;
    return { from: this.from, time: time?.[1] ?? "", ...this.styles.read(text) };
  }
}

export class LogReader {
  private readonly out = new StreamText("stdout");
  private readonly err = new StreamText("stderr");
  private rest = new Uint8Array(0);
  private framed: boolean | null = null;

  push(bytes: Uint8Array): LogLine[] {
    // A frame begins with its stream's number, text never does.
    if (bytes.length > 0) this.framed ??= (bytes[0] ?? 0) <= 2;
    if (!this.framed) return this.out.push(bytes);
    let all = bytes;
    if (this.rest.length > 0) {
      all = new Uint8Array(this.rest.length + bytes.length);
      all.set(this.rest);
      all.set(bytes, this.rest.length);
    }
    const lines: LogLine[] = [];
    let at = 0;
    while (all.length - at >= headSize) {
      const size = new DataView(all.buffer, all.byteOffset + at).getUint32(4);
      if (all.length - at < headSize + size) break;
      const stream = all[at] === 2 ? this.err : this.out;
      lines.push(...stream.push(all.subarray(at + headSize, at + headSize + size)));
      at += headSize + size;
    }
    this.rest = all.slice(at);
    return lines;
  }

  end(): LogLine[] {
    return [...this.out.end(), ...this.err.end()];
  }
}
