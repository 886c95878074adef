// One service: its replicas and their versions, an update under way, and what can be done to it.
import { HerdError, request } from "../api/http";
import { formatMoment } from "../format";
import { stackLabel } from "../herd/container_names";
import { herd } from "../herd/live";
import { presentTasks, servicesHeader, shortServiceName, stateOf, volumeOfOneReplica, withoutDigest, type Service, type Task } from "../herd/services";
import { writeRoute } from "../routes";
import { may } from "../session";
import { ActionButton } from "./action_button";
import { StateMark } from "./state_mark";

const tasksShown = 24;

function update(service: Service, spec: object, query = ""): Promise<Response> {
  return request(`services/${service.ID}/update?version=${service.Version.Index}${query}`, { method: "POST", headers: servicesHeader, body: spec });
}

function scale(service: Service, replicas = ""): Promise<Response> {
  if (!/^\d{1,9}$/.test(replicas)) return Promise.reject(new HerdError("Replicas must be a number, such as 3.", 400, "bad_request", undefined, "replicas"));
  return update(service, { ...service.Spec, Mode: { Replicated: { Replicas: Number(replicas) } } }, "&risks=accepted");
}

function restart(service: Service): Promise<Response> {
  const template = service.Spec.TaskTemplate;
  return update(service, { ...service.Spec, TaskTemplate: { ...template, ForceUpdate: (template.ForceUpdate ?? 0) + 1 } });
}

function TaskItem({ task, name, image }: { task: Task; name: string; image: string }) {
  const { State: state, Err: error, ContainerStatus: status } = task.Status;
  const container = herd.value.containers.get(status?.ContainerID ?? "");
  const own = withoutDigest(task.Spec.ContainerSpec.Image);
  const label = task.Slot === undefined ? name : `${name}-${task.Slot}`;
  return (
    <li>
      <StateMark state={state === "running" ? "running" : error ? "unhealthy" : state === "complete" ? "exited" : "created"} />
      {container ? <a href={writeRoute("container", {}, container.id)}>{label}</a> : label}
      <small>
        {task.DesiredState === "shutdown" && state === "running" ? "stopping" : state}
        {container && ` on ${container.host}`}
        {own !== image && `, ${own}`}
        {error && `: ${error}`}
      </small>
    </li>
  );
}

export function ServiceRow({ service, tasks }: { service: Service; tasks: readonly Task[] }) {
  const { Spec: spec, ServiceStatus: status, UpdateStatus: updating, PreviousSpec: previous } = service;
  const name = shortServiceName(service);
  const state = stateOf(service);
  const image = withoutDigest(spec.TaskTemplate.ContainerSpec.Image);
  const ports = (service.Endpoint.Ports ?? []).filter((port) => port.PublishedPort).map((port) => `${port.PublishedPort}→${port.TargetPort}/${port.Protocol}`);
  const facts = [
    state === "done" ? `${status.CompletedTasks} completed` : `${status.RunningTasks} of ${status.DesiredTasks} running`,
    service.Schedule && `next run ${new Date(service.Schedule.NextRun).toLocaleString()}`, image, ...ports, `changed ${formatMoment(Date.parse(service.UpdatedAt) / 1000)}`, service.Operator && name === spec.Name && `owned by ${service.Operator}`,
  ];
  const present = presentTasks(tasks);
  const fields = { name: spec.Name };
  const logs = name === spec.Name
    ? writeRoute("logs", { q: `label:=com.docker.swarm.service.name=${spec.Name}` })
    : writeRoute("project", { tab: "logs", service: name }, spec.Labels[stackLabel]);
  const volume = volumeOfOneReplica(spec);
  return (
    <section class="service" aria-label={spec.Name}>
      <header>
        <div>
          <h3>{name} <small class={state}>{state}</small></h3>
          <p class="facts">{facts.filter(Boolean).join(" · ")}</p>
        </div>
        <div class="actions">
          {may.value.readLogs && <a class="button" href={logs}>Logs</a>}
          {status.DesiredTasks > 0 && !service.Schedule && (
            <ActionButton label="Restart" fields={fields} action={() => restart(service)} warning="Its tasks are replaced in the same way as in an update." />
          )}
          {spec.Mode.Replicated && (
            <ActionButton label="Scale" fields={fields} inputs={[["replicas", "Replicas", `Now ${spec.Mode.Replicated.Replicas}.`]]} action={({ replicas }) => scale(service, replicas)}
              {...(volume ? { warning: `Several replicas would all write to the volume ${volume}, which would corrupt a database.` } : {})} />
          )}
          {previous && (
            <ActionButton label="Roll back" fields={fields} action={() => update(service, spec, "&rollback=previous")}
              warning={`It gets the settings from before its last change, with ${withoutDigest(previous.TaskTemplate.ContainerSpec.Image)}.`} />
          )}
        </div>
      </header>
      {updating && updating.State !== "completed" && <p role="status">{updating.Message}</p>}
      <ul>
        {present.slice(0, tasksShown).map((task) => <TaskItem key={task.ID} task={task} name={name} image={image} />)}
        {present.length > tasksShown && <li>and {present.length - tasksShown} more</li>}
      </ul>
    </section>
  );
}
