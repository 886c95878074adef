// What happens in the herd, as it happens, newest first.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { count, formatClock, shortId } from "../format";
import { shownName, stackLabel } from "../herd/container_names";
import { withoutHelperEvents, type EventLog } from "../herd/event_log";
import { isGap } from "../herd/herd_state";
import { events } from "../herd/live";
import type { HerdEvent } from "../herd/types";
import { keepInAddress, route } from "../navigation";
import { Choice } from "../parts/choice";
import { HelpersSwitch } from "../parts/helpers";
import { Icon } from "../parts/icon";
import { memo } from "../parts/memo";
import { Empty, Screen } from "../parts/screen";
import { SearchField } from "../parts/search_field";
import { ShortName } from "../parts/short_name";
import { shortNames } from "../parts/short_names";
import { useRoom } from "../parts/use_room";
import { useWindow } from "../parts/use_window";
import { helpersShown } from "../preferences";
import { writeRoute } from "../routes";

const rowHeight = 34;

const kinds = [
  { value: "", label: "All" },
  { value: "container", label: "Containers" },
  { value: "node", label: "Hosts" },
  { value: "image", label: "Images" },
  { value: "network", label: "Networks" },
  { value: "volume", label: "Volumes" },
] as const;

/** What an event's attributes say besides names, images and what the herd adds to all of them. */
function details(event: HerdEvent): string {
  const { exitCode, signal, others } = event.Actor.Attributes;
  return [exitCode && `exit code ${exitCode}`, signal && `signal ${signal}`, others && `also ${others}`].filter(Boolean).join(", ");
}

const nameOf = ({ Actor: { Attributes, ID } }: HerdEvent) => shownName(Attributes["name"] ?? shortId(ID), Attributes[stackLabel]);
const hostOf = (event: HerdEvent) => event.Actor.Attributes["node.name"] ?? "";

/** "since" and "until" are seconds since 1970, with decimals. */
function gapWords(event: HerdEvent): string {
  const { since, until } = event.Actor.Attributes;
  const from = since ? ` from ${formatClock(Number(since))}` : "";
  const to = until ? ` until ${formatClock(Number(until))}` : "";
  return `Not told: what happened ${hostOf(event) ? `on ${hostOf(event)}` : "to the herd itself"}${from}${to}`;
}

const GapRow = memo(({ event }: { event: HerdEvent }) => (
  <tr class="gap">
    <td class="col-time">{formatClock(event.time)}</td>
    <td colSpan={5}>{gapWords(event)}</td>
  </tr>
));

/** `host` and `name` as there is room for them. */
const EventRow = memo(({ event, host, name }: { event: HerdEvent; host: string; name: string }) => (
  <tr>
    <td class="col-time">{formatClock(event.time)}</td>
    <td class="col-host" title={hostOf(event)}><ShortName name={hostOf(event)} short={host} /></td>
    <td class="col-kind">{event.Type === "node" ? "host" : event.Type}</td>
    <td class={`col-action action-${event.Action.split(/[ :]/)[0]}`}>{event.Action}</td>
    <td class="col-what" title={nameOf(event)}>
      {event.Type === "container" ? <a href={writeRoute("container", {}, event.Actor.ID)}><ShortName name={nameOf(event)} short={name} /></a> : name}
      {event.Type === "container" && <small> {event.Actor.Attributes["image"]}</small>}
    </td>
    <td class="col-details">{details(event)}</td>
  </tr>
));

export function EventsScreen() {
  const { q: search = "", type = "" } = route.value.query;
  const [held, setHeld] = useState<EventLog | null>(null);
  const all = (held ?? events.value).list;
  const others = useMemo(() => withoutHelperEvents(all), [all]);
  const list = helpersShown.value === "on" ? all : others;
  const body = useRef<HTMLDivElement>(null);
  const shown = useMemo(() => {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    const fits = (event: HerdEvent) => {
      const text = `${hostOf(event)} ${event.Type} ${event.Action} ${nameOf(event)} ${event.Actor.Attributes["image"] ?? ""}`.toLowerCase();
      return isGap(event) || (!type || event.Type === type) && words.every((word) => text.includes(word));
    };
    return list.filter(fits).reverse();
  }, [list, search, type]);
  const { first, last } = useWindow(body, shown.length, rowHeight);
  const table = useRef<HTMLTableElement>(null);
  const room = useRoom(table, ["host", "what"], []);
  const hostText = useMemo(() => shortNames(shown.map(hostOf), room.host), [shown, room.host]);
  const nameText = useMemo(() => shortNames(shown.map(nameOf), room.what), [shown, room.what]);

  // Who has scrolled down reads: the rows in view stay where they are.
  const known = useRef(shown);
  useEffect(() => {
    const view = body.current;
    const added = shown.indexOf(known.current[0] as HerdEvent);
    if (view && added > 0 && view.scrollTop > rowHeight) view.scrollTop += added * rowHeight;
    known.current = shown;
  }, [shown]);

  return (
    <Screen
      title="Events"
      full
      bodyRef={body}
      facts={held ? `${count(events.value.heard - held.heard, "new event")} since it was held` : count(shown.length, "event")}
      tools={
        <>
          <SearchField label="Search events" value={search} onInput={(q) => keepInAddress({ q })} />
          <button type="button" class="button" aria-pressed={held !== null} onClick={() => setHeld(held ? null : events.value)}>
            <Icon name={held ? "start" : "pause"} />
            {held ? "Go on" : "Pause"}
          </button>
          <HelpersSwitch hasAny={others.length < all.length} />
          <Choice label="Kind" value={type} options={kinds} onChange={(value) => keepInAddress({ type: value })} />
        </>
      }
    >
      <table ref={table} class="table events" aria-label="Events" aria-rowcount={shown.length + 1}>
        <thead>
          <tr>
            <th scope="col" class="col-time">Time</th>
            <th scope="col" class="col-host">Host</th>
            <th scope="col" class="col-kind">Kind</th>
            <th scope="col" class="col-action">Event</th>
            <th scope="col" class="col-what">Name</th>
            <th scope="col" class="col-details">Details</th>
          </tr>
        </thead>
        <tbody>
          {first > 0 && <tr class="spacer" aria-hidden="true"><td style={{ height: `${first * rowHeight}px` }} /></tr>}
          {shown.slice(first, last).map((event) =>
            isGap(event) ? <GapRow key={event.id} event={event} /> : <EventRow key={event.id} event={event} host={hostText(hostOf(event))} name={nameText(nameOf(event))} />,
          )}
          {last < shown.length && (
            <tr class="spacer" aria-hidden="true"><td style={{ height: `${(shown.length - last) * rowHeight}px` }} /></tr>
          )}
        </tbody>
      </table>
      {shown.length === 0 && <Empty title={search || type ? "No event fits" : "Nothing has happened yet"} />}
    </Screen>
  );
}
