// Projects and stacks with their services.
import { count } from "../format";
import { pastedFile, stacksOf, stateOfStack, type Stack } from "../herd/services";
import { Quotas } from "../parts/quotas";
import { Empty, Screen } from "../parts/screen";
import { ServiceRow } from "../parts/service_row";
import { useServicesWithTasks, type TasksByService } from "../parts/use_services";
import { WorkCard } from "../parts/work_card";
import { writeRoute } from "../routes";
import { may } from "../session";

function StackCard({ stack, tasks }: { stack: Stack; tasks: TasksByService }) {
  const { name, services, files, owner } = stack;
  const work = { name: name || "Other services", state: stateOfStack(stack), owner, expires: 0 };
  const origin = files === pastedFile ? "deployed from here" : files ? `by dockherd up, from ${files}` : name && "by docker stack deploy";
  const actions = name && (
    <>
      {may.value.readLogs && <a class="button" href={writeRoute("project", { tab: "logs" }, name)}>All logs</a>}
      {may.value.change && files === pastedFile && <a class="button" href={writeRoute("deploy", {}, name)}>Edit</a>}
    </>
  );
  return (
    <WorkCard work={work} link={name && writeRoute("project", {}, name)} facts={[count(services.length, "service"), origin]} actions={actions}>
      {services.map((service) => <ServiceRow key={service.ID} service={service} tasks={tasks.get(service.ID) ?? []} />)}
    </WorkCard>
  );
}

export function ServicesScreen() {
  const { answer, problem } = useServicesWithTasks();
  const tools = may.value.change && <a class="button primary" href={writeRoute("deploy")}>Deploy a Compose file</a>;
  return (
    <Screen title="Services" facts={answer && count(answer.services.length, "service")} tools={tools}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer?.services.length === 0 && <Empty title="No services">A service keeps its containers running, and updates them without losing a request. Start some with <code>dockherd up</code>.</Empty>}
        {answer && stacksOf(answer.services).map((stack) => <StackCard key={stack.name} stack={stack} tasks={answer.tasks} />)}
        <Quotas />
      </div>
    </Screen>
  );
}
