// Deploys a Compose file: the page pulls images and creates networks, and the herd applies the release.
import { getJson, HerdError, request, sendAction } from "../api/http";
import { servicesHeader as headers } from "./services";

export interface Step {
  text: string;
  method: "POST" | "DELETE";
  path: string;
  body: unknown;
  /** The other steps depend on what it brings, and are planned anew after it. */
  prepares?: boolean;
}

export interface Plan {
  name: string;
  images: string[];
  networks: string[];
  changes: string[];
  /** Likely mistakes, which the user has to confirm. */
  risks: string[];
  remarks: string[];
  steps: Step[];
}

/** By name, without those that the herd does not have. */
async function inspections(names: readonly string[], pathOf: (name: string) => string): Promise<Record<string, unknown>> {
  const found: Record<string, unknown> = {};
  for (const name of names) {
    try {
      found[name] = await getJson(pathOf(name));
    } catch (error) {
      if (!(error instanceof HerdError) || error.status !== 404) throw error;
    }
  }
  return found;
}

export async function planDeploy(name: string, file: string): Promise<Plan> {
  const ask = (facts: object) => getJson<Plan>("swarm/plan", { method: "POST", headers, body: { name, file, ...facts } });
  const { Volumes } = await getJson<{ Volumes: { Name: string }[] | null }>("volumes");
  const { nodes } = await sendAction<{ nodes: { links_networks?: boolean }[] }>("list-nodes");
  const known = { volumes: (Volumes ?? []).map((volume) => volume.Name), links_networks: nodes.some((node) => node.links_networks) };
  const needs = await ask(known);
  return ask({
    ...known,
    images: await inspections(needs.images, (image) => `images/${image}/json`),
    networks: await inspections(needs.networks, (network) => `networks/${encodeURIComponent(network)}`),
  });
}

async function takeStep({ text, method, path, body }: Step): Promise<string> {
  const answer = await request(path, { method, headers, ...(body ? { body } : {}) }).then(
    (response) => response.text(),
    (error: Error) => Promise.reject(new Error(`It could not ${text}: ${error.message}`)),
  );
  // A pull tells of its failure in its last line.
  const last = answer.trim().split("\n").at(-1) ?? "";
  if (last.includes('"errorDetail"')) throw new Error(`It could not ${text}: ${(JSON.parse(last) as { error: string }).error}`);
  return answer;
}

interface ProjectStatus {
  releases: { number: number; state: string; failures: { message: string; output: string }[] }[];
  services: { key: string; state: string }[];
}

const pollIntervalMs = 500;
const maxPolls = 1200;
/** The agent may be restarting. */
const maxFailedPolls = 60;

async function waitForRelease(project: string, number: number, onStep: (text: string) => void): Promise<void> {
  let failedPolls = 0;
  for (let poll = 0; poll < maxPolls; poll += 1) {
    await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
    const status = await getJson<ProjectStatus>(`projects/${encodeURIComponent(project)}`).catch((error: Error) => error);
    if (status instanceof Error) {
      failedPolls += 1;
      if (failedPolls < maxFailedPolls) continue;
      throw new Error(`The outcome of release ${number} is not known: ${status.message}`);
    }
    const { releases, services } = status;
    const release = releases.find((each) => each.number === number);
    if (release?.state === "succeeded") return;
    if (release?.state === "failed" || release?.state === "rolled back") {
      const outcome = `Release ${number} has failed${release.state === "failed" ? "" : ", and was rolled back"}.`;
      throw new Error([outcome, ...release.failures.flatMap((failure) => [failure.message, failure.output])].join("\n"));
    }
    const pending = services.filter((service) => service.state !== "ready").map((service) => service.key);
    onStep(`${release?.state ?? "deploying"} ${pending.join(", ")}`);
  }
  throw new Error(`Release ${number} is still in progress. The herd continues with it.`);
}

/** Resolves when the release is serving. `onStep` is told what is going on. */
export async function deploy(name: string, file: string, plan: Plan, onStep: (text: string) => void): Promise<void> {
  const preparations = plan.steps.filter((step) => step.prepares);
  for (const step of preparations) {
    onStep(step.text);
    await takeStep(step);
  }
  const latest = await planDeploy(name, file);
  if (latest.risks.some((risk) => !plan.risks.includes(risk))) throw new Error("The plan has a new warning. Show it again before you deploy.");
  const release = latest.steps.find((step) => !step.prepares);
  if (!release) return;
  const { number } = JSON.parse(await takeStep({ ...release, text: "start the release" })) as { number: number };
  if (number > 0) await waitForRelease(plan.name, number, onStep);
}

/** The text that was last deployed from this page. */
export async function storedFile(stack: string): Promise<string> {
  const { Spec } = await getJson<{ Spec: { Data?: string } }>(`configs/${encodeURIComponent(stack)}_compose-file`, { headers });
  return new TextDecoder().decode(Uint8Array.from(atob(Spec.Data ?? ""), (letter) => letter.charCodeAt(0)));
}
