// Releases, failovers, problems, and who changed what; the newest first.
import { formatMoment } from "../format";
import type { TimelineEvent } from "../herd/history";
import { writeRoute } from "../routes";
import { typedProjectName } from "../session";
import { Empty } from "./screen";
import { useAnswer } from "./use_answer";

const eventsShown = 300;

export function TimelineList({ project = "", kind = "" }: { project?: string; kind?: string }) {
  const { answer, problem } = useAnswer<{ events: TimelineEvent[] }>("list-timeline", { name: typedProjectName(project), kind, tail: eventsShown }, 4000);
  if (problem) return <p class="problem" role="alert">{problem}</p>;
  if (!answer) return null;
  if (answer.events.length === 0) return <Empty title="Nothing has happened yet" />;
  return (
    <ol class="card timeline" aria-label="Timeline">
      {answer.events.map((event) => (
        <li key={event.id}>
          <time dateTime={new Date(event.time).toISOString()}>{formatMoment(event.time / 1000)}</time>
          <small>{event.kind}</small>
          <p>
            <span class={event.is_bad ? "bad" : ""}>{event.text}</span> {event.user && <small>by {event.user}</small>}{" "}
            {!project && event.project && <a href={writeRoute("project", {}, event.project)}>Open {event.project}</a>}
          </p>
        </li>
      ))}
      {answer.events.length === eventsShown && <li><p>For older events, run <code>dockherd timeline --tail 3000</code>.</p></li>}
    </ol>
  );
}
