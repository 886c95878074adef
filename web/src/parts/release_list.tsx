// A project's releases, the newest first, and the way back to an earlier one.
import { useState } from "preact/hooks";
import { getJson } from "../api/http";
import { formatMoment } from "../format";
import type { ProjectStatus, Release } from "../herd/project_summary";
import { may } from "../session";
import { Dialog } from "./dialog";
import { Empty } from "./screen";
import { askAgain, useAsked } from "./use_answer";

interface RollbackPlan {
  changes: { subject: string; verb: string; details: string }[];
  warnings: string[];
  risks: string[];
}

/** `version` is anything that changes with the project, so that it is read again at once. */
export function useProjectStatus(project: string, everyMs: number, version = "") {
  return useAsked(`${project} ${version}`, (signal) => getJson<ProjectStatus>(`projects/${encodeURIComponent(project)}`, { signal }), everyMs);
}

function RollbackButton({ project, release }: { project: string; release: number }) {
  const [plan, setPlan] = useState<RollbackPlan | null>(null);
  const [problem, setProblem] = useState("");
  const [isBusy, setBusy] = useState(false);
  const close = () => {
    setPlan(null);
    setProblem("");
  };
  const send = async (fields: object, then: (answer: RollbackPlan) => void) => {
    setBusy(true);
    await getJson<RollbackPlan>(`projects/${encodeURIComponent(project)}/rollback`, { method: "POST", body: { release, ...fields } })
      .then(then, (error: Error) => setProblem(error.message));
    setBusy(false);
    askAgain();
  };
  return (
    <>
      <button type="button" class="button" disabled={isBusy} onClick={() => void send({ dry_run: true }, setPlan)}>Roll back to {release}</button>
      {(plan || problem) && (
        <Dialog title={`Roll back ${project} to release ${release}?`} onClose={close}>
          <form
            onSubmit={(event) => {
              event.preventDefault();
              void send({ accepts_risks: true }, close);
            }}
          >
            {plan?.changes.length === 0 && <p>Nothing would change.</p>}
            {plan?.changes.map(({ subject, verb, details }) => <p key={subject}>{subject} will be {verb}{details && ` (${details})`}.</p>)}
            {plan && [...plan.risks, ...plan.warnings].map((risk) => <p key={risk} class="problem" role="alert">Warning: {risk}.</p>)}
            {plan && <p>The data in volumes is not rolled back.</p>}
            {problem && <p class="problem" role="alert">{problem}</p>}
            <div class="dialog-foot">
              <button type="button" class="button" onClick={close}>Cancel</button>
              {plan && <button type="submit" class="button primary" disabled={isBusy}>Roll back</button>}
            </div>
          </form>
        </Dialog>
      )}
    </>
  );
}

function ReleaseCard({ project, release, isCurrent, canGoBack }: { project: string; release: Release; isCurrent: boolean; canGoBack: boolean }) {
  const { number, created, user, commit, restores, changes, state, failures } = release;
  const facts = [formatMoment(created / 1000), user && `by ${user}`, commit && `commit ${commit}`, restores > 0 && `back to release ${restores}`];
  return (
    <section class="card work" aria-label={`Release ${number}`}>
      <header class="release-head">
        <div>
          <h2>Release {number} <small class={isCurrent ? "ready" : failures.length > 0 ? "failed" : ""}>{isCurrent ? "current" : state}</small></h2>
          <p class="facts">{facts.filter(Boolean).join(" · ")}</p>
        </div>
        {canGoBack && may.value.change && <div class="actions"><RollbackButton project={project} release={number} /></div>}
      </header>
      {changes.length > 0 && <ul>{changes.map((change) => <li key={change}>{change}</li>)}</ul>}
      {failures.map(({ message, output }) => (
        <div key={message}>
          <p class="problem">{message}</p>
          {output && <pre>{output}</pre>}
        </div>
      ))}
    </section>
  );
}

export function ReleaseList({ project, status: { current, releases } }: { project: string; status: ProjectStatus }) {
  if (releases.length === 0) return <Empty title="No releases">Each <code>dockherd up</code> adds one. <code>docker stack deploy</code> does not.</Empty>;
  const isBroken = releases.at(-1)?.state === "failed";
  return (
    <div class="work">
      {[...releases].reverse().map((release) => (
        <ReleaseCard key={release.number} project={project} release={release} isCurrent={release.number === current}
          canGoBack={release.state === "succeeded" && (release.number !== current || isBroken)} />
      ))}
    </div>
  );
}
