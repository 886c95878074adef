// Projects and stacks with their services.
import { getJson } from "../api/http";
import { count } from "../format";
import { pastedFile, servicesHeader as headers, stacksOf, stateOf, type Service, type ServiceState, type Stack, type Task } from "../herd/services";
import { Quotas } from "../parts/quotas";
import { Empty, Screen } from "../parts/screen";
import { ServiceRow } from "../parts/service_row";
import { StoreTabs } from "../parts/store_tabs";
import { useAsked } from "../parts/use_answer";
import { WorkCard } from "../parts/work_card";
import { writeRoute } from "../routes";
import { may } from "../session";

type TasksByService = ReadonlyMap<string, readonly Task[]>;

/** A stack is as its worst service. */
const worstFirst: ServiceState[] = ["failed", "rolling back", "updating", "degraded", "ready", "scheduled", "done", "stopped"];

async function readServices(signal: AbortSignal): Promise<{ services: Service[]; tasks: TasksByService }> {
  const services = await getJson<Service[]>("services?status=1", { headers, signal });
  const tasks = new Map(services.map((service) => [service.ID, [] as Task[]]));
  for (const task of await getJson<Task[]>("tasks", { headers, signal })) tasks.get(task.ServiceID)?.push(task);
  return { services, tasks };
}

function StackCard({ stack: { name, services, files, owner }, tasks }: { stack: Stack; tasks: TasksByService }) {
  const states = services.map(stateOf);
  const work = { name: name || "Other services", state: worstFirst.find((state) => states.includes(state)) ?? "", owner, expires: 0 };
  const origin = files === pastedFile ? "deployed from here" : files ? `by dockherd up, from ${files}` : name && "by docker stack deploy";
  const actions = name && (
    <>
      {may.value.readLogs && <a class="button" href={writeRoute("logs", { q: `label:=com.docker.stack.namespace=${name}` })}>All logs</a>}
      {may.value.change && files === pastedFile && <a class="button" href={writeRoute("deploy", {}, name)}>Edit</a>}
    </>
  );
  return (
    <WorkCard work={work} facts={[count(services.length, "service"), origin]} actions={actions}>
      {services.map((service) => <ServiceRow key={service.ID} service={service} tasks={tasks.get(service.ID) ?? []} />)}
    </WorkCard>
  );
}

export function ServicesScreen() {
  const { answer, problem } = useAsked("services", readServices, 1500);
  const tools = may.value.change && <a class="button primary" href={writeRoute("deploy")}>Deploy a Compose file</a>;
  return (
    <Screen title="Services" facts={answer && count(answer.services.length, "service")} tabs={<StoreTabs />} tools={tools}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer?.services.length === 0 && <Empty title="No services">A service keeps its containers running, and updates them without losing a request. Start some with <code>dockherd up</code>.</Empty>}
        {answer && stacksOf(answer.services).map((stack) => <StackCard key={stack.name} stack={stack} tasks={answer.tasks} />)}
        <Quotas />
      </div>
    </Screen>
  );
}
