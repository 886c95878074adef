// Jobs: one bar each, why they wait, and what has failed.
import { useState } from "preact/hooks";
import { count } from "../format";
import { Empty, Screen } from "../parts/screen";
import { StoreTabs } from "../parts/store_tabs";
import { useAnswer } from "../parts/use_answer";
import { ActionButton, type Input } from "../parts/action_button";
import { timeUntil, WorkCard, type Work } from "../parts/work_card";

interface BatchJob extends Work, Record<"tasks" | "done" | "failed" | "running" | "next", number> {
  why: string;
  image: string;
  schedule: string;
}

interface Failure {
  task: number;
  attempt: number;
  host: string;
  reason: string;
  lines: string;
}

const newJob: Input[] = [
  ["name", "Name"],
  ["cluster", "Cluster", "Its tasks get that cluster's image, network and files."],
  ["image", "Image"],
  ["cmd", "Command", "For a shell. {n} is the task's number."],
  ["array", "Tasks", "As 1-1000. Empty: one run."],
  ["retries", "Retries"],
  ["time", "Time limit", "For each attempt, as 10m."],
  ["results", "Results", "A folder that is kept, as /out."],
  ["schedule", "Schedule", "In UTC, as 30 2 * * *. Empty: now."],
];

function Failures({ name }: { name: string }) {
  const { answer, problem } = useAnswer<{ failures: Failure[] }>("inspect-job", { name }, 3000);
  return (
    <>
      {problem && <p class="problem">{problem}</p>}
      {answer?.failures.map(({ task, attempt, host, reason, lines }) => (
        <div key={task}>
          <p><strong>Task {task}</strong>, attempt {attempt} on {host}: {reason}</p>
          {lines && <pre>{lines}</pre>}
        </div>
      ))}
    </>
  );
}

function JobCard({ job }: { job: BatchJob }) {
  const [showsFailures, setShowsFailures] = useState(false);
  const { name, state, tasks, done, failed, running, schedule } = job;
  const counts = schedule ? [`${schedule} (UTC)`, job.next > 0 && `next in ${timeUntil(job.next)}`] : [`${done} of ${tasks} done`, running > 0 && `${running} running`];
  const actions = (
    <>
      {["done", "failed", "cancelled"].includes(state) ? (
        <ActionButton key="again" label={schedule ? "Resume" : "Run again"} action="retry-job" fields={{ name, all: state === "done" }} />
      ) : (
        <ActionButton key="cancel" label={schedule ? "Pause" : "Cancel"} action="cancel-job" fields={{ name }} warning={schedule ? "It makes no more jobs." : "Running tasks are stopped. What is done stays."} />
      )}
      <ActionButton label="Delete" kind="dangerous" action="delete-job" fields={{ name }} warning="Its results and logs are deleted, too." />
    </>
  );
  return (
    <WorkCard work={job} facts={[...counts, job.image]} actions={actions}>
      {!schedule && (
        <div class="job-bar" role="progressbar" aria-label="Tasks that have ended" aria-valuemax={tasks} aria-valuenow={done + failed}>
          {Object.entries({ done, failed, running }).map(([kind, number]) => <span key={kind} class={kind} style={{ width: `${(100 * number) / tasks}%` }} />)}
        </div>
      )}
      {job.why && <p>Waits: {job.why}</p>}
      {failed > 0 && (
        <details class="more-facts" onToggle={(event) => setShowsFailures(event.currentTarget.open)}>
          <summary>{count(failed, "failed task")}</summary>
          {showsFailures && <Failures name={name} />}
        </details>
      )}
    </WorkCard>
  );
}

export function JobsScreen() {
  const { answer, problem } = useAnswer<{ jobs: BatchJob[] }>("list-jobs", {}, 1000);
  const jobs = answer?.jobs.sort((a, b) => b.created - a.created);
  return (
    <Screen title="Jobs" facts={jobs && count(jobs.length, "job")} tabs={<StoreTabs />} tools={<ActionButton label="Run a job" kind="primary" action="run-job" inputs={newJob} />}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {jobs?.length === 0 && <Empty title="No jobs">A job runs a program once, a thousand times or by a schedule, wherever there is room.</Empty>}
        {jobs?.map((job) => <JobCard key={job.id} job={job} />)}
      </div>
    </Screen>
  );
}
