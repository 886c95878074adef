// Ways between related screens where the bar of screens has room for one of them only.
import { route } from "../navigation";
import { writeRoute } from "../routes";

const work = [["services", "Services"], ["routes", "Routes"], ["jobs", "Jobs"], ["clusters", "Clusters"]] as const;
const stores = [["images", "Images"], ["volumes", "Volumes"], ["standbys", "Standbys"], ["networks", "Networks"]] as const;

export function StoreTabs() {
  const isWork = work.some(([screen]) => screen === route.value.screen);
  return (
    <nav class="tabs store-tabs" aria-label={isWork ? "Services, routes, jobs and clusters" : "Images, volumes and networks"}>
      {(isWork ? work : stores).map(([screen, label]) => (
        <a key={screen} href={writeRoute(screen)} aria-current={route.value.screen === screen ? "page" : undefined}>{label}</a>
      ))}
    </nav>
  );
}
