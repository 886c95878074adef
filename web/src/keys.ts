// The keys that work everywhere. Those of lists and dialogs are theirs.
import { signal } from "@preact/signals";
import { go } from "./navigation";
import { singleKeys } from "./preferences";
import type { Screen } from "./routes";
import { may } from "./session";

export const keysShown = signal(false);

export const goKeys: Record<string, Screen> = {
  a: "overview", t: "timeline", h: "herd", c: "containers", s: "services", o: "hosts", i: "images", v: "volumes", w: "networks", e: "events", n: "create",
};

/** After "g" the next key within this time says where to go. */
const secondKeyMs = 1500;

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.closest("input:not([type=checkbox], [type=radio]), textarea, select, .xterm") !== null;
}

export function listenForKeys(): void {
  let wentAt = 0;
  addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    if (singleKeys.value === "off" || isTyping(event.target) || document.querySelector("dialog[open]")) return;
    const target = Date.now() - wentAt < secondKeyMs ? goKeys[event.key] : undefined;
    wentAt = event.key === "g" ? Date.now() : 0;
    if (target) {
      if (target !== "create" || may.value.change) go(target);
    } else if (event.key === "/") {
      const search = document.querySelector<HTMLInputElement>("[data-search]");
      search?.focus();
      search?.select();
    } else if (event.key === "?") {
      keysShown.value = true;
    } else return;
    event.preventDefault();
  });
}
