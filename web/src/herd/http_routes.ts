// HTTP routes and their certificates, as the action list-routes has them. Pure.
import { shownName, withoutProject } from "./container_names";

export interface Certificate {
  name: string;
  state: "valid" | "expired" | "pending" | "failed" | "none";
  source?: "acme" | "file";
  expires?: number;
  error?: string;
  next_attempt?: number;
  reason?: string;
}

export interface HttpRoute {
  /** As in the label: "shop.example.org/cart", "*.example.org" or "/cart". */
  route: string;
  owner: string;
  private: boolean;
  labels: Record<string, string>;
  containers: { id: string; name: string; host: string; state: "ready" | "not ready" | "host away" }[];
  certificate: Certificate | null;
}

export interface RouteList {
  routes: HttpRoute[];
  acme: boolean;
  api?: { url: string; certificate: Certificate; error?: string };
}

/** Null for a route that has no single address. */
export function urlOf({ route, certificate }: HttpRoute): string | null {
  return /^[*/]/.test(route) ? null : `${certificate?.state === "valid" ? "https" : "http"}://${route}`;
}

/** In order, and a service's tasks without their ids: "web-2". */
export function shownContainers({ containers }: HttpRoute): HttpRoute["containers"] {
  return containers
    .map((each) => ({ ...each, name: withoutProject(shownName(each.name, each.name.split("_")[0])) }))
    .sort((one, other) => one.name.localeCompare(other.name, [], { numeric: true }));
}

export function stateOfRoute({ containers, certificate }: HttpRoute): "ready" | "degraded" | "failed" {
  const ready = containers.filter(({ state }) => state === "ready").length;
  if (ready === 0 || certificate?.state === "expired") return "failed";
  return ready < containers.length || certificate?.error ? "degraded" : "ready";
}

export function certificateText(certificate: Certificate | null): string {
  const day = new Date((certificate?.expires ?? 0) * 1000).toLocaleDateString([], { dateStyle: "medium" });
  switch (certificate?.state) {
    case "valid":
      return `certificate until ${day}${certificate.source === "file" ? ", from a file" : ""}`;
    case "expired":
      return `the certificate has ended on ${day}`;
    case "pending":
      return certificate.reason ? `the certificate cannot be ordered: ${certificate.reason}` : "the certificate is being ordered";
    default:
      return `no certificate${certificate?.reason ? `: ${certificate.reason}` : ""}`;
  }
}
