// The buttons of a volume that start something long: a failover, and a backup.
import { useState } from "preact/hooks";
import { sendAction } from "../api/http";
import { failoverSentences, type FailoverPlan } from "../herd/standbys";
import { may } from "../session";
import { ActionButton } from "./action_button";
import { Dialog } from "./dialog";
import { askAgain, useAnswer } from "./use_answer";

/** Sends an action, and waits for the operation that it begins. Each wait ends after some seconds. */
async function carryOut(action: string, fields: object): Promise<void> {
  const { host, operation } = await sendAction<{ host?: string; operation?: string }>(action, fields);
  for (let isDone = !operation; !isDone; ) isDone = (await sendAction<{ done: boolean }>("wait-volume", { host, operation })).done;
}

function FailoverDialog({ name, onClose }: { name: string; onClose: () => void }) {
  const { answer: plan, problem } = useAnswer<FailoverPlan>("failover", { name, dry_run: true }, 2000);
  const [agreed, setAgreed] = useState<FailoverPlan | null>(null);
  const [failure, setFailure] = useState("");
  const shown = agreed ?? (problem ? null : plan);
  const confirm = async () => {
    if (!shown) return;
    setAgreed(shown);
    setFailure("");
    await carryOut("failover", { name, from: shown.from, lossless: !shown.loses }).then(onClose, (error: Error) => setFailure(error.message));
    setAgreed(null);
    askAgain();
  };
  return (
    <Dialog title={`Fail over: ${name}`} onClose={onClose}>
      {shown && failoverSentences(shown).map((sentence, index) => <p key={index}>{sentence}</p>)}
      {!agreed && (failure || problem) && <p class="problem" role="alert">{failure || problem}</p>}
      <div class="dialog-foot">
        <button type="button" class="button" onClick={onClose}>Back</button>
        <button type="button" class={shown?.loses ? "button danger" : "button primary"} disabled={!shown || agreed !== null} onClick={() => void confirm()}>
          {agreed ? "Failing over…" : "Fail over"}
        </button>
      </div>
    </Dialog>
  );
}

export function FailoverButton({ name }: { name: string }) {
  const [isOpen, setOpen] = useState(false);
  if (!may.value.change) return null;
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>Fail over…</button>
      {isOpen && <FailoverDialog name={name} onClose={() => setOpen(false)} />}
    </>
  );
}

export function BackupButton({ name }: { name: string }) {
  const [isDone, setDone] = useState(false);
  const backUp = async () => {
    setDone(false);
    await carryOut("backup-volume", { name });
    setDone(true);
  };
  return <>{isDone && <small role="status">Backed up.</small>}<ActionButton label="Back up now" action={backUp} fields={{ name }} /></>;
}
