// One project: its services and charts, releases, logs, variables, volumes and timeline.
import { count } from "../format";
import type { RouteList } from "../herd/http_routes";
import { releaseText, urlsOf, volumesOf } from "../herd/project_summary";
import { pastedFile, shortServiceName, stacksOf, stateOfStack, type Service, type Stack } from "../herd/services";
import { keepInAddress, route } from "../navigation";
import { ProblemList, useProblems } from "../parts/problem_list";
import { ProjectLogs } from "../parts/project_logs";
import { ReleaseList, useProjectStatus } from "../parts/release_list";
import { Empty, Screen } from "../parts/screen";
import { ServiceRow } from "../parts/service_row";
import { TimelineList } from "../parts/timeline_list";
import { UsageCharts } from "../parts/usage_charts";
import { useAnswer } from "../parts/use_answer";
import { useServicesWithTasks } from "../parts/use_services";
import { VariableValue } from "../parts/variable_value";
import { useVolumes, VolumeCard } from "../parts/volume_card";
import { writeRoute } from "../routes";
import { may } from "../session";

/** The last value says whether a monitor may see it. */
const allTabs = [
  ["", "Services", true], ["releases", "Releases", true], ["logs", "Logs", false],
  ["variables", "Variables", false], ["volumes", "Volumes", true], ["timeline", "Timeline", false],
] as const;

function Variables({ service }: { service: Service }) {
  const { Env: all = [], Secrets: secrets = [] } = service.Spec.TaskTemplate.ContainerSpec;
  const variables = all.filter((variable) => !variable.startsWith("DOCKHERD_NODE={{")); // The herd adds it.
  return (
    <section class="card variables" aria-label={`Variables of ${shortServiceName(service)}`}>
      <h2>{shortServiceName(service)}</h2>
      {variables.length === 0 && <p class="facts">No variables.</p>}
      <dl class="facts-list">
        {variables.map((variable) => {
          const [name = "", value = ""] = variable.split(/=(.*)/s);
          return <div key={name}><dt>{name}</dt><dd><VariableValue name={name} value={value} /></dd></div>;
        })}
      </dl>
      {secrets.length > 0 && <p class="facts">Secrets: {secrets.map((secret) => secret.SecretName).join(", ")}</p>}
    </section>
  );
}

function Volumes({ stack }: { stack: Stack }) {
  const { answer, problem } = useVolumes();
  const volumes = volumesOf(stack, answer?.volumes ?? []);
  return (
    <div class="work">
      {problem && <p class="problem" role="alert">{problem}</p>}
      {answer && volumes.length === 0 && <Empty title="Its services write to no volume" />}
      {volumes.map((volume) => <VolumeCard key={`${volume.name} ${volume.host}`} volume={volume} />)}
    </div>
  );
}

export function ProjectScreen() {
  const { id: name, query: { tab: asked = "", service = "" } } = route.value;
  const { answer, problem } = useServicesWithTasks(name);
  const status = useProjectStatus(name, 2000).answer;
  const routes = useAnswer<RouteList>("list-routes", {}, 5000).answer?.routes ?? [];
  const problems = useProblems()?.filter((each) => each.project === name && each.severity !== "hint") ?? [];
  const stack = stacksOf(answer?.services ?? [])[0] ?? { name, services: [], files: "", owner: "" };
  const keys = stack.services.map(shortServiceName);
  const tabs = allTabs.filter(([, , isForMonitors]) => isForMonitors || may.value.readLogs);
  const tab = tabs.find(([each]) => each === asked)?.[0] ?? "";
  const facts = [keys.length > 0 && stateOfStack(stack), status && releaseText(status), count(keys.length, "service"), stack.owner && `owned by ${stack.owner}`];
  return (
    <Screen
      title={name}
      full={tab === "logs"}
      facts={answer && <>{facts.filter(Boolean).join(" · ")}{urlsOf(stack, routes).slice(0, 1).map((url) => <span key={url}> · <a href={url} target="_blank" rel="noreferrer">{url}</a></span>)}</>}
      tools={
        <>
          {tab === "logs" && (
            <select aria-label="Service" value={service} onChange={(event) => keepInAddress({ service: event.currentTarget.value })}>
              <option value="">All services</option>
              {keys.map((key) => <option key={key}>{key}</option>)}
            </select>
          )}
          {may.value.change && stack.files === pastedFile && <a class="button" href={writeRoute("deploy", {}, name)}>Edit</a>}
        </>
      }
      tabs={
        <nav class="tabs" aria-label={`Parts of ${name}`}>
          {tabs.map(([each, label]) => <a key={each} href={writeRoute("project", { tab: each }, name)} aria-current={each === tab ? "page" : undefined}>{label}</a>)}
        </nav>
      }
    >
      {problem && <p class="problem" role="alert">{problem}</p>}
      {tab === "" && answer && keys.length === 0 && <Empty title={`${name} has no services`}>Its logs and its timeline may still be here.</Empty>}
      {tab === "" && answer && keys.length > 0 && (
        <div class="overview">
          {problems.length > 0 && <ProblemList problems={problems} linksProjects={false} />}
          <UsageCharts project={name} choices={keys} releases={status?.releases ?? []} />
          <section class="card project work" aria-label="Services">
            <h2 class="unseen">Services</h2>
            {stack.services.map((each) => <ServiceRow key={each.ID} service={each} tasks={answer.tasks.get(each.ID) ?? []} />)}
          </section>
        </div>
      )}
      {tab === "releases" && status && <ReleaseList project={name} status={status} />}
      {tab === "logs" && <ProjectLogs key={service} project={name} service={service} />}
      {tab === "variables" && <div class="work">{stack.services.map((each) => <Variables key={each.ID} service={each} />)}</div>}
      {tab === "volumes" && answer && <Volumes stack={stack} />}
      {tab === "timeline" && <TimelineList project={name} />}
    </Screen>
  );
}
