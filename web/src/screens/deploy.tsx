// A Compose file that is deployed or edited. It shows the plan before it changes anything.
import { useEffect, useState } from "preact/hooks";
import type { HerdError } from "../api/http";
import { deploy, planDeploy, storedFile, type Plan } from "../herd/deploy";
import { go, route } from "../navigation";
import { Field } from "../parts/field";
import { Empty, Screen } from "../parts/screen";
import { may, typedProjectName } from "../session";

function PlanCard({ plan }: { plan: Plan }) {
  const steps = [...plan.steps.filter((step) => step.prepares).map((step) => step.text), ...plan.changes];
  return (
    <section class="card" aria-label="Plan">
      <h2>{plan.steps.length > 0 ? `Plan for ${plan.name}` : "Nothing would change"}</h2>
      <ol class="plan">{steps.map((step) => <li key={step}>{step}</li>)}</ol>
      {plan.risks.map((risk) => <p key={risk} class="problem" role="alert">Warning: {risk}.</p>)}
      {plan.remarks.map((remark) => <p key={remark} class="hint">{remark}</p>)}
    </section>
  );
}

// The form is read-only meanwhile, because the stored file would replace what was typed.
const LOADING = "load the file";

export function DeployScreen() {
  const stack = route.value.id;
  const [name, setName] = useState(typedProjectName(stack));
  const [file, setFile] = useState("");
  const [plan, setPlan] = useState<Plan | null>(null);
  const [doing, setDoing] = useState(stack ? LOADING : "");
  const [error, setError] = useState<HerdError | null>(null);
  useEffect(() => {
    const loads = stack !== "" && may.value.change;
    setDoing(loads ? LOADING : "");
    if (loads) void storedFile(stack).then(setFile, setError).finally(() => setDoing(""));
  }, [stack]);
  if (!may.value.change) return <Screen title="Deploy"><Empty title="Your role deploys nothing">Sign in with another token.</Empty></Screen>;

  const submit = async (event: Event) => {
    event.preventDefault();
    setError(null);
    setDoing("plan");
    const work = plan ? deploy(name, file, plan, setDoing).then(() => go("services")) : planDeploy(name, file).then(setPlan);
    await work.catch((failure: HerdError) => {
      setError(failure);
      setPlan(null);
    });
    setDoing("");
  };
  const typed = (set: (text: string) => void) => (event: { currentTarget: { value: string } }) => {
    set(event.currentTarget.value);
    setPlan(null);
  };
  const mistake = error?.field === "name" || error?.field === "file" ? { field: error.field, words: error.message } : null;
  return (
    <Screen title={stack ? `Edit ${stack}` : "Deploy a Compose file"}>
      <form class="work deploy" onSubmit={(event) => void submit(event)}>
        <Field name="name" label="Project" hint="Empty: the name in the file." mistake={mistake}
          input={(props) => <input {...props} type="text" value={name} readOnly={stack !== "" || doing !== ""} onInput={typed(setName)} />} />
        <Field name="file" label="Compose file" mistake={mistake} hint={<>For builds, and files beside it, use <code>dockherd up</code>.</>}
          input={(props) => <textarea {...props} rows={18} value={file} readOnly={doing !== ""} onInput={typed(setFile)} />} />
        {plan && <PlanCard plan={plan} />}
        {error && !mistake && <p class="problem" role="alert">{error.message.split("\n").map((line, index) => <span key={index}>{line}<br /></span>)}</p>}
        <div class="actions">
          <button type="submit" class="button primary" disabled={doing !== "" || plan?.steps.length === 0}>
            {!plan ? "Show the plan" : plan.risks.length > 0 ? "Deploy anyway" : "Deploy"}
          </button>
          <p role="status">{doing && `Now: ${doing}…`}</p>
        </div>
      </form>
    </Screen>
  );
}
