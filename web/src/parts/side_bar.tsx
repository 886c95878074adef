// Ways to the screens, and who and where we are. At the lower edge on narrow screens.
import { connection } from "../herd/live";
import { keysShown } from "../keys";
import { route } from "../navigation";
import { theme, type Theme } from "../preferences";
import { writeRoute, type Screen } from "../routes";
import { caller, may, signOut } from "../session";
import { Icon, type IconName } from "./icon";
import { useMedia } from "./use_media";

const places: { screen: Screen; label: string; icon: IconName }[] = [
  { screen: "herd", label: "Herd", icon: "herd" },
  { screen: "containers", label: "Containers", icon: "containers" },
  { screen: "services", label: "Services", icon: "services" },
  { screen: "routes", label: "Routes", icon: "routes" },
  { screen: "clusters", label: "Clusters", icon: "clusters" },
  { screen: "jobs", label: "Jobs", icon: "jobs" },
  { screen: "hosts", label: "Hosts", icon: "hosts" },
  { screen: "images", label: "Images", icon: "images" },
  { screen: "volumes", label: "Volumes", icon: "volumes" },
  { screen: "standbys", label: "Standbys", icon: "standbys" },
  { screen: "networks", label: "Networks", icon: "networks" },
  { screen: "events", label: "Events", icon: "events" },
];

const nextTheme: Record<Theme, Theme> = { system: "light", light: "dark", dark: "system" };

/** On narrow screens several screens share a place: store_tabs.tsx. */
function placeOf(screen: Screen, isNarrow: boolean): Screen {
  if (screen === "container" || screen === "logs") return "containers";
  if (screen === "deploy" || (isNarrow && ["routes", "clusters", "jobs", "job"].includes(screen))) return "services";
  if (screen === "job") return "jobs";
  return isNarrow && ["volumes", "standbys", "networks"].includes(screen) ? "images" : screen;
}

function Place({ screen, label, icon, isNarrow }: { screen: Screen; label: string; icon: IconName; isNarrow: boolean }) {
  const at = placeOf(route.value.screen, isNarrow);
  return (
    <a href={writeRoute(screen)} aria-current={at === screen ? "page" : undefined}>
      <Icon name={icon} />
      <span>{label}</span>
    </a>
  );
}

function ConnectionMark() {
  const words = { connecting: "Connecting", live: "Live", away: "No answer" }[connection.value.state];
  return (
    <p class={`connection ${connection.value.state}`} role="status">
      <span class="connection-mark" aria-hidden="true" />
      <span class="connection-words">
        {words}
        {caller.value && <small>{caller.value.hostname}</small>}
      </span>
    </p>
  );
}

export function SideBar() {
  const who = caller.value;
  const isNarrow = useMedia("(max-width: 720px)");
  const shown = places.filter(({ screen }) => placeOf(screen, isNarrow) === screen);
  return (
    <header class="side-bar">
      <a class="brand" href={writeRoute("herd")}>
        <span class="brand-mark" aria-hidden="true" />
        <span>dockherd</span>
      </a>
      <nav aria-label="Screens">
        {shown.map((place) => <Place key={place.screen} {...place} isNarrow={isNarrow} />)}
        {may.value.change && <Place screen="create" label="Create" icon="create" isNarrow={isNarrow} />}
      </nav>
      <div class="side-foot">
        <ConnectionMark />
        {who?.name && (
          <p class="who">
            {who.name} <small>{who.role}</small>
          </p>
        )}
        <div class="side-buttons">
          <button
            type="button"
            class="button quiet square"
            aria-label={`Theme: ${theme.value}. Change it`}
            title={`Theme: ${theme.value}`}
            onClick={() => (theme.value = nextTheme[theme.value])}
          >
            <Icon name={theme.value} />
          </button>
          <button type="button" class="button quiet square" aria-label="Keys" title="Keys (?)" onClick={() => (keysShown.value = true)}>
            <Icon name="keys" />
          </button>
          {who?.asks_users && (
            <button type="button" class="button quiet square" aria-label="Sign out" title="Sign out" onClick={signOut}>
              <Icon name="signout" />
            </button>
          )}
        </div>
      </div>
    </header>
  );
}
