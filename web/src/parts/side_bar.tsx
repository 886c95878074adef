// Ways to the screens, and who and where we are. At the lower edge on narrow screens.
import { connection } from "../herd/live";
import { keysShown } from "../keys";
import { route } from "../navigation";
import { theme, type Theme } from "../preferences";
import { writeRoute, type Screen } from "../routes";
import { isInSection, sections } from "../sections";
import { caller, may, signOut } from "../session";
import { Icon, type IconName } from "./icon";

const nextTheme: Record<Theme, Theme> = { system: "light", light: "dark", dark: "system" };

function Place({ screen, label, icon, isCurrent }: { screen: Screen; label: string; icon: IconName; isCurrent: boolean }) {
  return (
    <a href={writeRoute(screen)} title={label} aria-current={isCurrent ? "page" : undefined}>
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
  const { screen } = route.value;
  return (
    <header class="side-bar">
      <a class="brand" href={writeRoute("overview")}>
        <span class="brand-mark" aria-hidden="true" />
        <span>dockherd</span>
      </a>
      <nav aria-label="Screens">
        {sections.map((section) => (
          <Place key={section.label} screen={section.tabs[0]?.[0] ?? "overview"} label={section.label} icon={section.icon} isCurrent={isInSection(section, screen)} />
        ))}
        {may.value.change && <Place screen="create" label="Create" icon="create" isCurrent={screen === "create"} />}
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
