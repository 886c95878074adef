// Shows which keys do what, and lets single keys be switched off.
import { keysShown } from "../keys";
import { singleKeys } from "../preferences";
import { Dialog } from "./dialog";

const groups: { title: string; keys: [string, string][] }[] = [
  {
    title: "Everywhere",
    keys: [["/", "Search"], ["?", "These keys"], ["Esc", "Close, or empty the search"]],
  },
  {
    title: "Go to",
    keys: [["g a", "Overview"], ["g h", "Containers by host"], ["g c", "Containers"], ["g s", "Services"], ["g o", "Hosts"], ["g i", "Images"], ["g v", "Volumes"], ["g w", "Networks"], ["g t", "Timeline"], ["g e", "Events"], ["g n", "New containers"]],
  },
  {
    title: "In lists",
    keys: [["↑ ↓ ← →", "Move"], ["Home End", "First, last"], ["Space", "Select"], ["Enter", "Open"], ["m", "What can be done"]],
  },
  { title: "In a console", keys: [["Ctrl .", "Leave it"]] },
];

export function KeysDialog() {
  if (!keysShown.value) return null;
  return (
    <Dialog title="Keys" onClose={() => (keysShown.value = false)}>
      <div class="key-groups">
        {groups.map((group) => (
          <section key={group.title}>
            <h3>{group.title}</h3>
            <dl>
              {group.keys.map(([keys, what]) => (
                <div key={keys}>
                  <dt>{keys.split(" ").map((key) => <kbd key={key}>{key}</kbd>)}</dt>
                  <dd>{what}</dd>
                </div>
              ))}
            </dl>
          </section>
        ))}
      </div>
      <label class="check">
        <input
          type="checkbox"
          checked={singleKeys.value === "on"}
          onChange={(event) => (singleKeys.value = event.currentTarget.checked ? "on" : "off")}
        />
        Keys without Ctrl are commands
      </label>
    </Dialog>
  );
}
