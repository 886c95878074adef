// The herd's services, asked for again and again.
import { getJson } from "../api/http";
import { stackLabel } from "../herd/container_names";
import { servicesHeader as headers, type Service, type Task } from "../herd/services";
import { useAsked } from "./use_answer";

export type TasksByService = ReadonlyMap<string, readonly Task[]>;

export function useServices(everyMs: number) {
  return useAsked("services", (signal) => getJson<Service[]>("services?status=1", { headers, signal }), everyMs);
}

/** With a `project`, only its own. */
export function useServicesWithTasks(project = "") {
  const filters = project && `filters=${encodeURIComponent(JSON.stringify({ label: [`${stackLabel}=${project}`] }))}`;
  const read = async (signal: AbortSignal): Promise<{ services: Service[]; tasks: TasksByService }> => {
    const services = await getJson<Service[]>(`services?status=1&${filters}`, { headers, signal });
    const tasks = new Map(services.map((service) => [service.ID, [] as Task[]]));
    for (const task of await getJson<Task[]>(`tasks?${filters}`, { headers, signal })) tasks.get(task.ServiceID)?.push(task);
    return { services, tasks };
  };
  return useAsked(`services ${project}`, read, 1500);
}
