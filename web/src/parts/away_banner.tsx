// Says that the node is gone, and offers the others: the same screen there, the token brought along.
import { formatClock } from "../format";
import { openAddress } from "../herd/addresses";
import { isAway } from "../herd/herd_state";
import { connection, herd } from "../herd/live";
import { route } from "../navigation";
import { apiRoot } from "../api/http";
import { writeRoute } from "../routes";
import { caller, token } from "../session";
import { Icon } from "./icon";

const shownNodes = 6;

/** The address shows no token: it is added when the link is followed, and taken out there at once. */
function pageOn(address: string, withToken: boolean): string {
  const { screen, query, id } = route.value;
  const path = apiRoot.pathname === "/" ? "/ui/" : `${apiRoot.pathname}ui/`;
  const carried = withToken && token.value ? { ...query, token: token.value } : query;
  return `${location.protocol}//${address}${path}${writeRoute(screen, carried, id)}`;
}

export function AwayBanner() {
  if (connection.value.state !== "away") return null;
  const own = caller.value?.hostname ?? "";
  const there = [...herd.value.hosts.values()].filter((host) => host.name !== own && !isAway(host));
  // One that serves its own machine alone would be sought on the machine of whoever reads this.
  const others = there.filter((host) => openAddress(host) && host.address !== location.host);
  return (
    <div class="banner" role="alert">
      <Icon name="warning" />
      <p>
        <strong>{own || "This host"} has not answered since {formatClock(connection.value.since)}.</strong> What you see is
        how things were then. This page reconnects when it is back.
        {others.length > 0 && " Or go on at "}
        {others.slice(0, shownNodes).map((host, index) => (
          <span key={host.name}>
            {index > 0 && ", "}
            <a
              href={pageOn(host.address, false)}
              onClick={(event) => {
                if (event.ctrlKey || event.metaKey || event.shiftKey) return;
                event.preventDefault();
                location.assign(pageOn(host.address, true));
              }}
            >
              {host.name}
            </a>
          </span>
        ))}
        {others.length > 0 && "."}
        {others.length === 0 && there.length > 0 && " The other hosts serve the web UI only on localhost."}
      </p>
    </div>
  );
}
