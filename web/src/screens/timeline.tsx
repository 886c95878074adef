// The herd's timeline.
import { keepInAddress, route } from "../navigation";
import { Choice } from "../parts/choice";
import { Empty, Screen } from "../parts/screen";
import { TimelineList } from "../parts/timeline_list";
import { may } from "../session";

const kinds = [
  { value: "", label: "All" },
  { value: "release", label: "Releases" },
  { value: "problem", label: "Problems" },
  { value: "failover", label: "Failovers" },
  { value: "change", label: "Changes" },
] as const;

export function TimelineScreen() {
  const { kind = "" } = route.value.query;
  if (!may.value.readLogs) return <Screen title="Timeline"><Empty title="Your role does not see the timeline" /></Screen>;
  return (
    <Screen title="Timeline" facts="Releases, failovers, problems, and who changed what" tools={<Choice label="Kind" value={kind} options={kinds} onChange={(value) => keepInAddress({ kind: value })} />}>
      <TimelineList kind={kind} />
    </Screen>
  );
}
