// The herd's open problems, each with its remedy.
import { count, formatSpan } from "../format";
import type { Problem } from "../herd/project_summary";
import { writeRoute } from "../routes";
import { Icon } from "./icon";
import { useAnswer } from "./use_answer";

const problemsShown = 20;

export function useProblems(): readonly Problem[] | null {
  return useAnswer<{ problems: Problem[] }>("list-problems", {}, 3000).answer?.problems ?? null;
}

function ProblemItem({ problem, linksProject }: { problem: Problem; linksProject: boolean }) {
  const { severity, cause, remedy, commands, project, started } = problem;
  return (
    <li class={severity}>
      <Icon name="warning" />
      <div>
        <p>
          <span class="unseen">{severity}: </span>
          <strong>{cause}</strong> <small>for {formatSpan(Date.now() / 1000 - started)}</small>{" "}
          {linksProject && project && <a href={writeRoute("project", {}, project)}>Open {project}</a>}
        </p>
        {remedy && <p class="remedy">{remedy}</p>}
        {commands.length > 0 && <pre>{commands.join("\n")}</pre>}
      </div>
    </li>
  );
}

export function ProblemList({ problems, linksProjects = true }: { problems: readonly Problem[]; linksProjects?: boolean }) {
  const items = (list: readonly Problem[]) => (
    <ul>
      {list.slice(0, problemsShown).map((each) => <ProblemItem key={`${each.kind} ${each.subject}`} problem={each} linksProject={linksProjects} />)}
      {list.length > problemsShown && <li>and {list.length - problemsShown} more: <code>dockherd problems</code> lists all</li>}
    </ul>
  );
  const hints = problems.filter((each) => each.severity === "hint");
  const faults = problems.filter((each) => each.severity !== "hint");
  return (
    <section class="card problems" aria-label="Problems">
      <h2>{faults.length > 0 ? count(faults.length, "problem") : <><Icon name="check" /> No problems</>}</h2>
      {faults.length > 0 && items(faults)}
      {hints.length > 0 && <details class="more-facts"><summary>{count(hints.length, "hint")}</summary>{items(hints)}</details>}
    </section>
  );
}
