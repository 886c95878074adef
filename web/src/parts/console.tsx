// A shell, or another command, in a container.
import { useEffect, useRef, useState } from "preact/hooks";
import { openConsole } from "../api/exec_socket";
import type { Container } from "../herd/types";
import { Empty, notLoaded } from "./screen";

/** What is there of the usual shells. */
const shell = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];

export function ConsolePart({ container }: { container: Container }) {
  const [command, setCommand] = useState("");
  const [run, setRun] = useState(0); // Each number is a console of its own.
  const [state, setState] = useState<"opening" | "open" | string>("opening");
  const place = useRef<HTMLDivElement>(null);
  const again = useRef<HTMLButtonElement>(null);
  // A console is opened in a container that runs, and ends by itself: its host may be silent for a while.
  const mayOpen = useRef(false);
  mayOpen.current ||= container.state === "running" && !container.stale;

  useEffect(() => {
    if (!mayOpen.current) return;
    let close = () => {};
    let gone = false;
    setState("opening");
    void import("./terminal").then(({ openTerminal }) => {
      if (gone || !place.current) return;
      const { terminal, dispose } = openTerminal(place.current, () => again.current?.focus());
      const words = command.trim() ? ["sh", "-c", command] : shell;
      const console = openConsole(container.id, words, terminal.rows, terminal.cols, {
        onOpen: () => {
          setState("open");
          terminal.focus();
        },
        onBytes: (bytes) => terminal.write(bytes),
        onEnd: (why) => {
          if (!gone) setState(why);
          terminal.options.disableStdin = true;
          terminal.options.cursorBlink = false;
        },
      });
      terminal.onData(console.send);
      terminal.onResize(({ rows, cols }) => console.resize(rows, cols));
      close = () => {
        console.close();
        dispose();
      };
    }, () => setState(notLoaded));
    return () => {
      gone = true;
      close();
    };
  }, [run, mayOpen.current]);

  if (!mayOpen.current) return <Empty title="No console">A console needs a running container.</Empty>;
  const hasEnded = state !== "opening" && state !== "open";
  return (
    <div class="console-part">
      <form
        class="part-tools"
        onSubmit={(event) => {
          event.preventDefault();
          setRun(run + 1);
        }}
      >
        <label class="command-field">
          <span class="unseen">Command</span>
          <input
            class="mono"
            value={command}
            placeholder="Command; empty: a shell"
            spellcheck={false}
            autocomplete="off"
            autocapitalize="off"
            onInput={(event) => setCommand(event.currentTarget.value)}
          />
        </label>
        <button ref={again} type="submit" class={hasEnded ? "button primary" : "button"}>
          {hasEnded ? "Open again" : "Start again"}
        </button>
        <p class={hasEnded ? "part-words ended" : "part-words"} role="status">
          {state === "open" ? <>Ctrl + . leaves the console</> : state === "opening" ? "Opening…" : state}
        </p>
      </form>
      <div class="console-place" ref={place} role="region" aria-label={`Console in ${container.name}`} />
    </div>
  );
}
