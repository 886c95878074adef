// What the page calls tasks, and which containers are the herd's own helpers. Pure.

export const stackLabel = "com.docker.stack.namespace";
export const taskNameLabel = "com.docker.swarm.task.name";

/** SERVICE.SLOT.TASK, with a node's id for the slot in a global service. */
const taskName = /^(.+)\.(?:(\d+)|[a-z0-9]{25})\.[a-z0-9]{25}(?:-([a-z]+).*)?$/;

/** "shop/web-1" for "shop_web.1.4dp4w7oco5ept12dw8n4llko6". Other containers keep their names. */
export function shownName(name: string, project = ""): string {
  const [, service, slot, phase] = taskName.exec(name) ?? [];
  if (!service) return name;
  const short = project && service.startsWith(`${project}_`) ? `${project}/${service.slice(project.length + 1)}` : service;
  return `${short}${slot ? `-${slot}` : ""}${phase ? ` (${phase})` : ""}`;
}

/** "web-1", where the project is clear. */
export const withoutProject = (name: string): string => name.replace(/^[^/]*\//, "");

/** They copy volumes, hold secrets, and wait for a task's clients. */
export const isHelperName = (name: string): boolean => /^dockherd-(carrier-|[a-z]+-.+-[0-9a-f]{8,16}$)/.test(name);

/** Their images, and the second tags that keep the images of releases. */
export const isHelperImage = (name: string): boolean => /^dockherd-(carrier|files|task|release|moved):/.test(name);
