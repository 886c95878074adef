// The screens that share an entry of the menu.
import { route } from "../navigation";
import { writeRoute } from "../routes";
import { hasTab, sections } from "../sections";

export function SectionTabs() {
  const shown = route.value.screen;
  const section = sections.find((each) => hasTab(each, shown));
  if (!section || section.tabs.length < 2) return null;
  return (
    <nav class="tabs" aria-label={section.label}>
      {section.tabs.map(([screen, label]) => (
        <a key={screen} href={writeRoute(screen)} aria-current={screen === shown ? "page" : undefined}>{label}</a>
      ))}
    </nav>
  );
}
