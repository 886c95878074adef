// Jobs: one bar each, why they wait, and what has failed. The runs of a schedule are one row.
import { useState } from "preact/hooks";
import { count, formatMoment } from "../format";
import { ActionButton, type Input } from "../parts/action_button";
import { FailureList, JobCard, type BatchJob, type Failure } from "../parts/job_card";
import { Empty, Screen } from "../parts/screen";
import { StateMark } from "../parts/state_mark";
import { useAnswer } from "../parts/use_answer";
import { writeRoute } from "../routes";
import { may } from "../session";

const newJob: Input[] = [
  ["name", "Name"],
  ["cluster", "Cluster", "Its tasks get that cluster's image, network and files."],
  ["image", "Image"],
  ["cmd", "Command", "For a shell. {n} is the task's number."],
  ["array", "Tasks", "As 1-1000. Empty: one run."],
  ["retries", "Retries"],
  ["time", "Time limit", "For each attempt, as 10m."],
  ["results", "Results", "A folder to keep, such as /out."],
  ["schedule", "Schedule", "In UTC, as 30 2 * * *. Empty: now."],
];

const runMarks: Record<string, string> = { running: "running", done: "exited", failed: "unhealthy", cancelled: "dead" };

function Failures({ name }: { name: string }) {
  const { answer, problem } = useAnswer<{ failures: Failure[] }>("inspect-job", { name }, 3000);
  return problem ? <p class="problem">{problem}</p> : <FailureList failures={answer?.failures ?? []} />;
}

/** `runs`: a schedule's, the newest first. */
function JobRow({ job, runs }: { job: BatchJob; runs: readonly BatchJob[] }) {
  const [showsFailures, setShowsFailures] = useState(false);
  return (
    <JobCard job={job}>
      {runs.length > 0 && (
        <ul aria-label="Runs">
          {runs.map((run) => (
            <li key={run.id}>
              <StateMark state={runMarks[run.state] ?? "created"} />
              <a href={writeRoute("job", {}, run.name)}>{formatMoment(run.created)}</a>
              <small>{run.state}</small>
            </li>
          ))}
        </ul>
      )}
      {job.failed > 0 && (
        <details class="more-facts" onToggle={(event) => setShowsFailures(event.currentTarget.open)}>
          <summary>{count(job.failed, "failed task")}</summary>
          {showsFailures && may.value.readLogs && <Failures name={job.name} />}
        </details>
      )}
    </JobCard>
  );
}

export function JobsScreen() {
  const { answer, problem } = useAnswer<{ jobs: BatchJob[] }>("list-jobs", {}, 1000);
  const all = answer?.jobs.sort((a, b) => b.created - a.created) ?? [];
  const runs = new Map(all.filter((job) => job.schedule).map((job) => [job.id, [] as BatchJob[]]));
  for (const job of all) runs.get(job.part_of ?? "")?.push(job);
  const jobs = all.filter((job) => !runs.has(job.part_of ?? ""));
  return (
    <Screen title="Jobs" facts={answer && count(jobs.length, "job")} tools={<ActionButton label="Run a job" kind="primary" action="run-job" inputs={newJob} />}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer && jobs.length === 0 && <Empty title="No jobs">A job runs a program once, a thousand times or on a schedule, wherever there is room.</Empty>}
        {jobs.map((job) => <JobRow key={job.id} job={job} runs={runs.get(job.id) ?? []} />)}
      </div>
    </Screen>
  );
}
