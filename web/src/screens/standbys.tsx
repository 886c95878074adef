// The volumes that have standbys or backups: where they are, and how old their copies are.
import { count } from "../format";
import { protectedVolumes } from "../herd/standbys";
import { Empty, Screen } from "../parts/screen";
import { useVolumes, VolumeCard } from "../parts/volume_card";

export function StandbysScreen() {
  const { answer, problem } = useVolumes();
  const volumes = protectedVolumes(answer?.volumes ?? []);
  return (
    <Screen title="Standbys and backups" facts={answer && `${volumes.length} of ${count(answer.volumes.length, "volume")}`}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer && volumes.length === 0 && (
          <Empty title="No volume has a standby or a backup">
            Another host keeps a copy of a volume with the label <code>dockherd.standby=1</code>. Add it with <code>dockherd volume label</code>.
          </Empty>
        )}
        {volumes.map((volume) => <VolumeCard key={volume.name} volume={volume} />)}
      </div>
    </Screen>
  );
}
