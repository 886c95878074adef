// Where in the page somebody is, as the address's fragment has it: #/containers?q=web. Pure.

export const screens = ["overview", "project", "timeline", "herd", "containers", "container", "create", "services", "routes", "deploy", "clusters", "jobs", "job", "hosts", "images", "volumes", "standbys", "networks", "events", "logs"] as const;
export type Screen = (typeof screens)[number];

export interface Route {
  screen: Screen;
  /** The container, the job or the project, where the screen is about one. */
  id: string;
  query: Record<string, string>;
}

export function readRoute(fragment: string): Route {
  const [path = "", query = ""] = fragment.replace(/^#?\/?/, "").split(/\?(.*)/s);
  const [first = "", second = ""] = path.split("/");
  const screen = screens.find((name) => name === first) ?? "overview";
  return { screen, id: decodeText(second), query: Object.fromEntries(new URLSearchParams(query)) };
}

export function writeRoute(screen: Screen, query: Record<string, string> = {}, id = ""): string {
  const given = Object.entries(query).filter(([, value]) => value !== "");
  const text = new URLSearchParams(given).toString();
  return `#/${screen}${id ? `/${encodeURIComponent(id)}` : ""}${text ? `?${text}` : ""}`;
}

/** A link from another node's page may bring the token along; it must not stay in the address. */
export function takeToken(fragment: string): { token: string | null; fragment: string } {
  const route = readRoute(fragment);
  const { token = null, ...query } = route.query;
  return { token, fragment: token === null ? fragment : writeRoute(route.screen, query, route.id) };
}

function decodeText(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
