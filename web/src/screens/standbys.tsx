// The volumes that have standbys or backups: where they are, and how old their copies are.
import { count } from "../format";
import { backupText, protectedVolumes, standbyText, stateOfVolume, volumeFacts, type VolumeRow } from "../herd/standbys";
import { Empty, Screen } from "../parts/screen";
import { StateMark } from "../parts/state_mark";
import { StoreTabs } from "../parts/store_tabs";
import { useAnswer } from "../parts/use_answer";
import { BackupButton, FailoverButton } from "../parts/volume_operations";
import { WorkCard } from "../parts/work_card";
import { writeRoute } from "../routes";

const marks: Record<string, string> = { current: "running", late: "unhealthy", failed: "unhealthy", overdue: "unhealthy" };
/** Daemons count a volume's size slowly, so sizes that are so many seconds old will do. */
const sizesAge = 60;

function VolumeCard({ volume }: { volume: VolumeRow }) {
  const { name, owner, standbys, backup, problems, kept } = volume;
  const actions = <>{backup && <BackupButton name={name} />}{standbys.length > 0 && <FailoverButton name={name} />}</>;
  return (
    <WorkCard work={{ name, state: stateOfVolume(volume), owner, expires: 0 }} link={kept && writeRoute("volumes", { open: name })} facts={volumeFacts(volume)} actions={actions}>
      {problems.map((problem) => <p key={problem} class="problem">{problem}</p>)}
      <ul>
        {standbys.map((standby) => (
          <li key={standby.host}>
            <StateMark state={marks[standby.state] ?? "unknown"} />
            <span>Standby on {standby.host}</span>
            <small>{standbyText(standby)}</small>
          </li>
        ))}
        {backup && (
          <li>
            <StateMark state={marks[backup.state] ?? "unknown"} />
            <span>Backup {backup.schedule}</span>
            <small>{backupText(backup)}</small>
          </li>
        )}
      </ul>
    </WorkCard>
  );
}

export function StandbysScreen() {
  const { answer, problem } = useAnswer<{ volumes: VolumeRow[] }>("list-volumes", { sizes_age: sizesAge }, 2000);
  const volumes = protectedVolumes(answer?.volumes ?? []);
  return (
    <Screen title="Standbys and backups" facts={answer && `${volumes.length} of ${count(answer.volumes.length, "volume")}`} tabs={<StoreTabs />}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer && volumes.length === 0 && (
          <Empty title="No volume has a standby or a backup">
            Another host keeps a copy of a volume with the label <code>dockherd.standby=1</code>. Add it by <code>dockherd volume label</code>.
          </Empty>
        )}
        {volumes.map((volume) => <VolumeCard key={volume.name} volume={volume} />)}
      </div>
    </Screen>
  );
}
