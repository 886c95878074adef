// Says on every screen that hosts are lost.
import { connection, herd } from "../herd/live";
import { writeRoute } from "../routes";
import { Icon } from "./icon";

const namesShown = 5;

export function LostHosts() {
  const lost = [...herd.value.hosts.values()].filter((host) => host.state === "lost" && !host.hasLeft).map((host) => host.name);
  // While this host is away itself, another banner says that nothing is known.
  if (lost.length === 0 || connection.value.state === "away") return null;
  const names = lost.slice(0, namesShown).join(", ") + (lost.length > namesShown ? ` and ${lost.length - namesShown} more` : "");
  return (
    <div class="banner" role="alert" aria-label="Lost hosts">
      <Icon name="warning" />
      <p>
        <strong>{names} {lost.length === 1 ? "is" : "are"} lost.</strong> Services move to other hosts, unless their volumes are there.{" "}
        <a href={writeRoute("hosts")}>See the hosts</a>, or the <a href={writeRoute("standbys")}>standbys of their volumes</a>
      </p>
    </div>
  );
}
