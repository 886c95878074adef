// How the screens are grouped in the menu. Pure.
import type { IconName } from "./parts/icon";
import type { Screen } from "./routes";

export interface Section {
  label: string;
  icon: IconName;
  /** The menu leads to the first one. */
  tabs: readonly (readonly [Screen, string])[];
  /** Screens that are reached from those. */
  details?: readonly Screen[];
}

export const sections: readonly Section[] = [
  { label: "Overview", icon: "herd", tabs: [["overview", "Overview"]], details: ["project"] },
  { label: "Workloads", icon: "services", tabs: [["services", "Services"], ["routes", "Routes"], ["jobs", "Jobs"], ["clusters", "Clusters"]], details: ["deploy", "job"] },
  { label: "Containers", icon: "containers", tabs: [["containers", "Table"], ["herd", "By host"]], details: ["container", "logs"] },
  { label: "Resources", icon: "volumes", tabs: [["images", "Images"], ["volumes", "Volumes"], ["standbys", "Standbys"], ["networks", "Networks"]] },
  { label: "Hosts", icon: "hosts", tabs: [["hosts", "Hosts"]] },
  { label: "Activity", icon: "events", tabs: [["timeline", "Timeline"], ["events", "Events"]] },
];

export const hasTab = (section: Section, screen: Screen): boolean => section.tabs.some(([each]) => each === screen);

export const isInSection = (section: Section, screen: Screen): boolean => hasTab(section, screen) || (section.details ?? []).includes(screen);
