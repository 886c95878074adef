// One volume: where it is, and how old its standbys and backups are.
import { isProtected } from "../herd/project_summary";
import { backupText, standbyText, stateOfVolume, volumeFacts, type VolumeRow } from "../herd/standbys";
import { writeRoute } from "../routes";
import { StateMark } from "./state_mark";
import { useAnswer } from "./use_answer";
import { BackupButton, FailoverButton } from "./volume_operations";
import { WorkCard } from "./work_card";

const marks: Record<string, string> = { current: "running", late: "unhealthy", failed: "unhealthy", overdue: "unhealthy" };
/** Daemons count a volume's size slowly, so sizes that are so many seconds old will do. */
const sizesAge = 60;

export const useVolumes = () => useAnswer<{ volumes: VolumeRow[] }>("list-volumes", { sizes_age: sizesAge }, 2000);

export function VolumeCard({ volume }: { volume: VolumeRow }) {
  const { name, owner, standbys, backup, problems, kept } = volume;
  const actions = <>{backup && <BackupButton name={name} />}{standbys.length > 0 && <FailoverButton name={name} />}</>;
  return (
    <WorkCard work={{ name, state: stateOfVolume(volume), owner, expires: 0 }} link={kept && writeRoute("volumes", { open: name })} facts={volumeFacts(volume)} actions={actions}>
      {problems.map((problem) => <p key={problem} class="problem">{problem}</p>)}
      {!kept && !isProtected(volume) && <p class="warn">It has neither a standby nor a backup. To add a standby: <code>dockherd volume label {name} dockherd.standby=1</code></p>}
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
