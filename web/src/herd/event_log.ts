// The events that the page remembers, newest last, each once; without those of execs, which health checks make by
// the thousand. Immutable, so that a signal can hold it.
import { isHelperName } from "./container_names";
import type { HerdEvent } from "./types";

const most = 2000;

export class EventLog {
  readonly list: readonly HerdEvent[];
  /** How many events there were, including those that are no longer kept. */
  readonly heard: number;

  constructor(list: readonly HerdEvent[] = [], heard = 0) {
    this.list = list;
    this.heard = heard;
  }

  with(news: readonly HerdEvent[]): EventLog {
    const known = new Set(this.list.slice(-500).map((event) => event.id));
    const added = news.filter((event) => !event.Action.startsWith("exec_") && (!event.id || !known.has(event.id)));
    return added.length > 0 ? new EventLog([...this.list, ...added].slice(-most), this.heard + added.length) : this;
  }
}

/** Networks and volumes have events, too, when a helper uses them. Those name the container by its id. */
export function withoutHelperEvents(events: readonly HerdEvent[]): HerdEvent[] {
  const isOfHelper = ({ Type, Actor }: HerdEvent) => Type === "container" && isHelperName(Actor.Attributes["name"] ?? "");
  const helpers = new Set(events.filter(isOfHelper).map((event) => event.Actor.ID));
  return events.filter(({ Actor }) => !helpers.has(Actor.ID) && !helpers.has(Actor.Attributes["container"] ?? ""));
}
