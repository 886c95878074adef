// The herd's own helper containers, which are hidden until somebody asks for them.
import { computed } from "@preact/signals";
import { isHelperName } from "../herd/container_names";
import { herd } from "../herd/live";
import { helpersShown } from "../preferences";

const allContainers = computed(() => herd.value.containers);
const withoutHelpers = computed(() => {
  const others = [...allContainers.value].filter(([, container]) => !isHelperName(container.name));
  return others.length === allContainers.value.size ? allContainers.value : new Map(others);
});

export const shownContainers = computed(() => (helpersShown.value === "on" ? allContainers.value : withoutHelpers.value));

/** `hasAny`: whether this screen has any to hide. */
export function HelpersSwitch({ hasAny = withoutHelpers.value.size < allContainers.value.size }: { hasAny?: boolean }) {
  if (!hasAny) return null;
  return (
    <label class="check" title="Containers and images that dockherd has for itself, such as those that copy volumes">
      <input type="checkbox" checked={helpersShown.value === "on"} onChange={(event) => (helpersShown.value = event.currentTarget.checked ? "on" : "off")} />
      Show helpers
    </label>
  );
}
