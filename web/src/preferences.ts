// What somebody prefers on this browser: the theme, whether single keys are commands, and whether the herd's helpers are shown.
import { effect, signal } from "@preact/signals";

export type Theme = "system" | "light" | "dark";

function kept<T extends string>(name: string, values: readonly T[], otherwise: T) {
  const key = `dockherd.${name}`;
  const stored = localStorage.getItem(key);
  const value = signal(values.find((each) => each === stored) ?? otherwise);
  value.subscribe((next) => localStorage.setItem(key, next));
  return value;
}

export const theme = kept<Theme>("theme", ["system", "light", "dark"], "system");
export const singleKeys = kept("keys", ["on", "off"], "on");
export const helpersShown = kept("helpers", ["on", "off"], "off");

/** Says the theme to the style sheet. */
export function applyTheme(): void {
  effect(() => {
    if (theme.value === "system") delete document.documentElement.dataset["theme"];
    else document.documentElement.dataset["theme"] = theme.value;
  });
}
