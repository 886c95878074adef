// Creates containers on the whole herd: what, how many, where they would go; then how it went.
import { useEffect, useRef, useState } from "preact/hooks";
import { getJson, HerdError, sendAction } from "../api/http";
import { count } from "../format";
import { emptyForm, findMistake, formField, type CreateForm, type Mistake } from "../herd/create_request";
import { askAgain, askPlan, create, creation, type Creation, type Plan } from "../herd/creation";
import { progressOf } from "../herd/job";
import { connection } from "../herd/live";
import { route } from "../navigation";
import { CreateFields, type Template } from "../parts/create_form";
import { ItemResults } from "../parts/job_tray";
import { Empty, Screen } from "../parts/screen";
import { PlanPreview, Spread } from "../parts/spread";
import { writeRoute } from "../routes";
import { may } from "../session";

/** A preview is asked for when somebody has stopped typing for so long. */
const restMs = 350;

interface Choices {
  templates: readonly Template[];
  images: readonly string[];
  networks: readonly string[];
}

function useChoices(): Choices {
  const [templates, setTemplates] = useState<readonly Template[]>([]);
  const [images, setImages] = useState<readonly string[]>([]);
  const [networks, setNetworks] = useState<readonly string[]>([]);
  const isLive = connection.value.state === "live";
  useEffect(() => {
    if (!isLive) return;
    // Without them the fields still work: names can be typed.
    sendAction<{ templates: Template[] }>("list-templates").then((answer) => setTemplates(answer.templates), () => {});
    getJson<{ RepoTags: string[] | null }[]>("images/json").then(
      (list) => setImages([...new Set(list.flatMap((image) => image.RepoTags ?? []))].sort()),
      () => {},
    );
    getJson<{ Name: string }[]>("networks").then((list) => setNetworks([...new Set(list.map(({ Name }) => Name))].sort()), () => {});
  }, [isLive]);
  return { templates, images, networks };
}

/** `doubt`: what the host does not like, where it is a field's. */
function usePlan(form: CreateForm): { plan: Plan | null; problem: string; doubt: Mistake | null } {
  const [plan, setPlan] = useState<Plan | null>(null);
  const [problem, setProblem] = useState("");
  const [doubt, setDoubt] = useState<Mistake | null>(null);
  useEffect(() => {
    setDoubt(null);
    if (findMistake(form)) {
      setPlan(null);
      setProblem("");
      return;
    }
    const ending = new AbortController();
    const timer = setTimeout(() => {
      askPlan(form, ending.signal).then(
        (answer) => {
          setPlan(answer);
          setProblem("");
        },
        (error: unknown) => {
          if (ending.signal.aborted) return;
          const words = error instanceof Error ? error.message : String(error);
          const field = error instanceof HerdError ? formField(error.field) : null;
          setPlan(null);
          setProblem(words);
          setDoubt(field && { field, words });
        },
      );
    }, restMs);
    return () => {
      clearTimeout(timer);
      ending.abort();
    };
  }, [form]);
  return { plan, problem, doubt };
}

export function CreateScreen() {
  const { template = "", image = "", network = "", host = "" } = route.value.query;
  const [form, setForm] = useState<CreateForm>({ ...emptyForm, template, image, network, host, from: image ? "image" : "template" });
  const [mistake, setMistake] = useState<Mistake | null>(null);
  const choices = useChoices();
  const { plan, problem, doubt } = usePlan(form);
  const fields = useRef<HTMLFormElement>(null);
  useEffect(() => {
    if (mistake) fields.current?.querySelector<HTMLElement>(`[name="${mistake.field}"]`)?.focus();
  }, [mistake]);

  if (!may.value.change) {
    return <Screen title="Create"><Empty title="A viewer creates no containers">Sign in with another token.</Empty></Screen>;
  }
  if (creation.value) return <Progress creation={creation.value} />;
  const number = Number(form.instances) || 1;
  return (
    <Screen title="Create containers">
      <form
        ref={fields}
        class="create"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          const found = findMistake(form);
          setMistake(found);
          if (!found) create(form, plan?.plan ?? []);
        }}
      >
        <div class="card create-fields">
          <CreateFields
            form={form}
            {...choices}
            mistake={mistake ?? doubt}
            onChange={(changes) => {
              setForm({ ...form, ...changes });
              setMistake(null);
            }}
          />
        </div>
        <section class="card create-plan" aria-label="Where they would go">
          <h2>Where they go</h2>
          <PlanPreview plan={plan} problem={problem} />
          <button type="submit" class="button primary wide">Create {count(number, "container")}</button>
        </section>
      </form>
    </Screen>
  );
}

const headings: Record<Creation["state"], string> = {
  "under way": "Creating", ended: "Created", unsure: "No answer", refused: "Not created",
};

function Progress({ creation: shown }: { creation: Creation }) {
  const asked = Number(shown.form.instances);
  const { done, failed, unknown } = progressOf(shown.items);
  const made = Object.values(shown.made).reduce((sum, each) => sum + each, 0);
  // In the end the answer counts, not the events that were heard.
  const byHost: Record<string, number> = {};
  for (const item of shown.items) if (item.outcome === "done") byHost[item.host] = (byHost[item.host] ?? 0) + 1;
  const words =
    shown.state === "ended"
      ? [`${done} of ${asked} created`, failed > 0 && `${failed} failed`, unknown > 0 && `${unknown} with an unknown end`].filter(Boolean).join(", ")
      : shown.state === "under way" ? `${made} of ${asked} so far` : shown.why;
  return (
    <Screen title={headings[shown.state]} facts={<span role="status">{words}</span>}>
      <div class="create">
        <section class="card" aria-label="By host">
          <h2>By host</h2>
          <Spread plan={shown.plan} made={shown.state === "ended" ? byHost : shown.made} ended={shown.state === "ended"} />
        </section>
        <section class="card create-plan" aria-label="What now">
          {shown.state === "unsure" && (
            <p>Some containers may have been created. It is safe to ask again: none is created twice.</p>
          )}
          {shown.state === "under way" && <p class="hint">This continues if you leave the screen.</p>}
          {shown.items.length > 0 && <ItemResults items={shown.items} />}
          <div class="button-row">
            {shown.state === "unsure" && <button type="button" class="button primary" onClick={askAgain}>Ask again</button>}
            {done > 0 && <a class="button" href={writeRoute("containers", { q: `label:dockherd.idempotency-key=${shown.key}` })}>Show them</a>}
            {shown.state !== "under way" && (
              <button type="button" class="button" onClick={() => (creation.value = null)}>
                {shown.state === "refused" ? "Back" : "Create more"}
              </button>
            )}
          </div>
        </section>
      </div>
    </Screen>
  );
}
