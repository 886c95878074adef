// Creates a volume or a network on all schedulable hosts.
import { useEffect, useRef, useState } from "preact/hooks";
import { isAway } from "../herd/herd_state";
import { herd } from "../herd/live";
import { createThing, type ThingKind } from "../herd/thing_kinds";
import { emptyThing, findThingMistake, type ThingForm, type ThingMistake } from "../herd/thing_request";
import { Dialog } from "./dialog";
import { Field } from "./field";

export function CreateThing({ kind, onClose }: { kind: ThingKind; onClose: () => void }) {
  const [form, setForm] = useState<ThingForm>(emptyThing);
  const [mistake, setMistake] = useState<ThingMistake | null>(null);
  const [problem, setProblem] = useState("");
  const [isUnderWay, setUnderWay] = useState(false);
  const fields = useRef<HTMLFormElement>(null);
  useEffect(() => {
    fields.current?.querySelector<HTMLElement>(`[name="${mistake?.field ?? "name"}"]`)?.focus();
  }, [mistake]);
  const isVolume = kind.screen === "volumes";
  const change = (changes: Partial<ThingForm>) => {
    setForm({ ...form, ...changes });
    if (mistake) setMistake(null);
    setProblem("");
  };
  const submit = async () => {
    const found = findThingMistake(form);
    setMistake(found);
    if (found) return;
    setUnderWay(true);
    try {
      await createThing(kind, form);
      onClose();
    } catch (error) {
      setProblem(error instanceof Error ? error.message : String(error));
      setUnderWay(false);
    }
  };

  const text = (name: "name" | "driver" | "subnet" | "gateway", label: string, hint: string, placeholder = "") => (
    <Field name={name} label={label} hint={hint} mistake={mistake} input={(props) => (
      <input {...props} value={form[name]} placeholder={placeholder} onInput={(event) => change({ [name]: event.currentTarget.value })} />
    )} />
  );
  const lines = (name: "labels" | "options", label: string, placeholder: string) => (
    <Field name={name} label={label} hint="A line for each." mistake={mistake} input={(props) => (
      <textarea {...props} class="mono" rows={2} value={form[name]} placeholder={placeholder} onInput={(event) => change({ [name]: event.currentTarget.value })} />
    )} />
  );
  return (
    <Dialog title={`Create a ${kind.one}`} onClose={onClose}>
      <form
        ref={fields}
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        {text("name", "Name", "Created on every schedulable host.")}
        {isVolume ? (
          <Field name="home" label="Contents on" hint="The host that holds the data. Containers with this volume run there." mistake={mistake} input={(props) => (
            <select {...props} value={form.home} onChange={(event) => change({ home: event.currentTarget.value })}>
              <option value="">The host with the fewest containers</option>
              {[...herd.value.hosts.values()].filter((host) => host.state === "in the pool" && !isAway(host)).map(({ name }) => <option key={name} value={name}>{name}</option>)}
            </select>
          )} />
        ) : (
          <>
            <div class="field-row even">
              {text("subnet", "Subnet", "Empty: Docker finds one.", "172.30.0.0/16")}
              {text("gateway", "Gateway", "", "172.30.0.1")}
            </div>
            <label class="check">
              <input type="checkbox" checked={form.internal} onChange={(event) => change({ internal: event.currentTarget.checked })} />
              Without a way outside
            </label>
          </>
        )}
        <details class="more" open={mistake?.field === "options" || mistake?.field === "labels" || undefined}>
          <summary>More <small>driver, options, labels</small></summary>
          <div class="more-fields">
            {text("driver", "Driver", "", isVolume ? "local" : "bridge")}
            {lines("options", "Driver's options", isVolume ? "type=nfs" : "com.docker.network.driver.mtu=1450")}
            {lines("labels", "Labels", "app=shop")}
          </div>
        </details>
        {problem && <p class="problem" role="alert">{problem}</p>}
        <div class="dialog-foot">
          <button type="button" class="button" onClick={onClose}>Cancel</button>
          <button type="submit" class="button primary" disabled={isUnderWay}>{isUnderWay ? "Creating…" : "Create"}</button>
        </div>
      </form>
    </Dialog>
  );
}
