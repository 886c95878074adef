// Asks before what cannot be taken back, and before much is done at once.
import { useState } from "preact/hooks";
import { count } from "../format";
import { needsQuestion, type Action } from "../herd/actions";
import { act } from "../herd/jobs";
import type { Container } from "../herd/types";
import { ofUser } from "../session";
import { Dialog } from "./dialog";

interface Question {
  action: Action;
  containers: readonly Container[];
}

const asked = ofUser<Question | null>(null);

/** Does it, or asks first. */
export function requestAction(action: Action, containers: readonly Container[]): void {
  const fitting = containers.filter((container) => !container.stale && action.fits(container));
  if (fitting.length === 0) return;
  if (needsQuestion(action, fitting.length)) asked.value = { action, containers: fitting };
  else void act(action, fitting);
}

export function QuestionDialog() {
  return asked.value && <Ask {...asked.value} />;
}

const namesShown = 6;

function Ask({ action, containers }: Question) {
  const [volumes, setVolumes] = useState(false);
  const close = () => (asked.value = null);
  const what = containers.length === 1 ? (containers[0]?.name ?? "") : count(containers.length, "container");
  const running = containers.filter((container) => container.state === "running").length;
  const hosts = new Set(containers.map((container) => container.host)).size;
  return (
    <Dialog title={`${action.label} ${what}?`} onClose={close}>
      <form
        method="dialog"
        onSubmit={() => {
          void act(action, containers, action.name === "remove" && volumes ? { volumes } : {});
          close();
        }}
      >
        {containers.length > 1 && (
          <p>
            {containers.slice(0, namesShown).map((container) => container.name).join(", ")}
            {containers.length > namesShown && ` and ${containers.length - namesShown} others`}, on {count(hosts, "host")}.
          </p>
        )}
        {action.name === "remove" && running > 0 && (
          <p>{containers.length === 1 ? "It is running, and will be killed." : `${running} of them are running, and will be killed.`}</p>
        )}
        {action.name === "kill" && <p>The processes end at once, without a chance to finish.</p>}
        {action.name === "remove" && (
          <label class="check">
            <input type="checkbox" checked={volumes} onChange={(event) => setVolumes(event.currentTarget.checked)} />
            Remove {containers.length === 1 ? "its" : "their"} anonymous volumes, too
          </label>
        )}
        <div class="dialog-foot">
          <button type="button" class="button" onClick={close}>
            Cancel
          </button>
          <button type="submit" class={action.name === "remove" || action.name === "kill" ? "button danger" : "button primary"}>
            {action.label}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
