// The first screen: problems, projects and hosts. A herd without services starts with its containers.
import { count, formatBytes } from "../format";
import { isAway, shownHostState, troubleOf } from "../herd/herd_state";
import type { HttpRoute, RouteList } from "../herd/http_routes";
import { herd } from "../herd/live";
import { protectionOf, publishedPortsOf, releaseText, urlsOf, volumesOf, type Problem } from "../herd/project_summary";
import { stacksOf, stateOfStack, type Service, type Stack } from "../herd/services";
import type { VolumeRow } from "../herd/standbys";
import type { Host } from "../herd/types";
import { Gauge } from "../parts/gauge";
import { ProblemList, useProblems } from "../parts/problem_list";
import { useProjectStatus } from "../parts/release_list";
import { Screen } from "../parts/screen";
import { useAnswer } from "../parts/use_answer";
import { useServices } from "../parts/use_services";
import { writeRoute } from "../routes";
import { may } from "../session";
import { HerdScreen } from "./herd";

const urlsShown = 3;

function ReleaseFact({ stack: { name, services } }: { stack: Stack }) {
  const version = services.map((service) => `${service.Version.Index}${service.UpdateStatus?.State}`).join();
  const { answer } = useProjectStatus(name, 10_000, version);
  return <>{answer && (releaseText(answer).replace("release ", "") || "none: it is a stack")}</>;
}

interface ProjectProps {
  stack: Stack;
  routes: readonly HttpRoute[];
  volumes: readonly VolumeRow[] | undefined;
  problems: readonly Problem[];
}

function ProjectCard({ stack, routes, volumes, problems }: ProjectProps) {
  const { name, services } = stack;
  const hasError = problems.some((problem) => name && problem.project === name && problem.severity === "error");
  const state = hasError && stateOfStack(stack) === "ready" ? "degraded" : stateOfStack(stack);
  const sum = (read: (status: Service["ServiceStatus"]) => number) => services.reduce((total, service) => total + read(service.ServiceStatus), 0);
  const urls = urlsOf(stack, routes);
  const ports = publishedPortsOf(stack);
  const protection = volumes && protectionOf(volumesOf(stack, volumes));
  return (
    <section class="card work" aria-label={name || "Other services"}>
      <h3>
        <a href={name ? writeRoute("project", {}, name) : writeRoute("services")}>{name || "Other services"}</a> <small class={state}>{state}</small>
      </h3>
      <dl class="facts-list">
        <div>
          <dt>Address</dt>
          <dd>
            {urls.slice(0, urlsShown).map((url) => <a key={url} class="address" href={url} target="_blank" rel="noreferrer">{url}</a>)}
            {urls.length > urlsShown && `and ${urls.length - urlsShown} more`}
            {urls.length === 0 && (ports.length > 0 ? `port ${ports.join(", ")}` : "not published")}
          </dd>
        </div>
        {name && <div><dt>Release</dt><dd><ReleaseFact stack={stack} /></dd></div>}
        <div><dt>Tasks</dt><dd>{sum((status) => status.RunningTasks)} running, in {count(services.length, "service")}</dd></div>
        <div><dt>Data</dt><dd class={protection?.tone}>{protection?.text}</dd></div>
      </dl>
    </section>
  );
}

function HostCard({ host }: { host: Host }) {
  const { name, cpus, usedCpus, memoryBytes, usedMemoryBytes, diskBytes, diskFreeBytes } = host;
  const gauges: [what: string, text: string, share: number][] = [];
  if (usedCpus !== null && cpus > 0) gauges.push(["CPU", `${Math.min(100, Math.round((usedCpus / cpus) * 100))} % of ${cpus}`, usedCpus / cpus]);
  if (usedMemoryBytes !== null && memoryBytes > 0) gauges.push(["Memory", `${formatBytes(usedMemoryBytes)} of ${formatBytes(memoryBytes)}`, usedMemoryBytes / memoryBytes]);
  if (diskBytes > 0) gauges.push(["Disk", `${formatBytes(diskFreeBytes)} free`, 1 - diskFreeBytes / diskBytes]);
  return (
    <section class="card work" aria-label={name}>
      <h3>
        <a href={writeRoute("containers", { q: `host:=${name}` })}>{name}</a>
        {host.state === "out of the pool" && <small>{shownHostState(host)}</small>}
      </h3>
      {troubleOf(host) && <p class="problem">{troubleOf(host)}</p>}
      {gauges.map(([what, text, share]) => (
        <div key={what} class="share">
          <span><small>{what}</small> {text}</span>
          <Gauge label={`${what} used on ${name}`} share={share} />
        </div>
      ))}
    </section>
  );
}

function Applications({ stacks, problems }: { stacks: readonly Stack[]; problems: readonly Problem[] | null }) {
  const routes = useAnswer<RouteList>("list-routes", {}, 5000).answer?.routes ?? [];
  const volumes = useAnswer<{ volumes: VolumeRow[] }>("list-volumes", { sizes: false }, 10_000).answer?.volumes;
  const hosts = [...herd.value.hosts.values()];
  const away = hosts.filter(isAway).length;
  return (
    <Screen
      title="Overview"
      facts={`${count(stacks.filter((stack) => stack.name).length, "project")} on ${count(hosts.length, "host")}${away ? `, ${away} of them not answering` : ""}`}
      tools={may.value.change && <a class="button primary" href={writeRoute("deploy")}>Deploy a Compose file</a>}
    >
      <div class="overview">
        {problems && <ProblemList problems={problems} />}
        <h2>Projects</h2>
        <div class="project-cards">
          {stacks.map((stack) => <ProjectCard key={stack.name} stack={stack} routes={routes} volumes={volumes} problems={problems ?? []} />)}
        </div>
        <h2>Hosts</h2>
        <div class="host-cards">{hosts.map((host) => <HostCard key={host.name} host={host} />)}</div>
      </div>
    </Screen>
  );
}

export function OverviewScreen() {
  const { answer: services, problem } = useServices(3000);
  const problems = useProblems();
  if (!services && !problem) return null;
  if (services && services.length > 0) return <Applications stacks={stacksOf(services)} problems={problems} />;
  return <HerdScreen>{problems?.some((each) => each.severity !== "hint") && <ProblemList problems={problems} />}</HerdScreen>;
}
