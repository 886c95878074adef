// Finds containers by what somebody types: each word must be in one of a container's texts, or, as
// host:h1 or state:running, in that one; with host:=h1 it must be the whole of it. Pure.
import { taskNameLabel } from "./container_names";
import { withTag } from "./images";
import type { Container } from "./types";

export const ownerLabel = "dockherd.owner";

const fields: Record<string, (container: Container) => readonly string[]> = {
  name: (container) => [container.name, container.labels[taskNameLabel] ?? container.name],
  id: (container) => [container.id],
  host: (container) => [container.host],
  image: (container) => [container.image, withTag(container.image)],
  // How it was is to be seen. How it is nobody knows.
  state: (container) => (container.stale ? ["unknown"] : [container.state, container.health]),
  template: (container) => [container.template || "none"],
  project: (container) => [container.project || "none"],
  owner: (container) => [container.labels[ownerLabel] ?? "none"],
  port: (container) => [container.ports],
  network: (container) => container.networks,
  volume: (container) => container.volumes,
  label: (container) => labelTexts(container),
};

const known = new WeakMap<object, readonly string[]>();

function labelTexts({ labels }: Container): readonly string[] {
  let texts = known.get(labels);
  if (!texts) {
    texts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
    known.set(labels, texts);
  }
  return texts;
}

function textTest(key: string, isWhole: boolean, sought: string): (text: string) => boolean {
  if (isWhole) return (text) => text.toLowerCase() === sought;
  if (key === "state") return (text) => text.startsWith(sought); // What is unhealthy is not healthy.
  return (text) => text.toLowerCase().includes(sought);
}

export function matcher(search: string): (container: Container) => boolean {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const tests = words.map((word) => {
    const [, key = "", whole, sought = ""] = /^(\w+):(=?)(.*)$/.exec(word) ?? [];
    const field = fields[key];
    const fits = field ? textTest(key, whole === "=", sought) : textTest("", false, word);
    if (field) return (container: Container) => field(container).some(fits);
    return (container: Container) =>
      container.id.startsWith(word) ||
      [container.name, container.host, container.image, container.state, ...labelTexts(container)].some(fits);
  });
  return (container) => tests.every((test) => test(container));
}

/** By id, by name, or by the beginning of an id that no other has: what somebody may have put into a link. */
export function findContainer(containers: ReadonlyMap<string, Container>, reference: string): Container | undefined {
  const all = [...containers.values()];
  const named = containers.get(reference) ?? all.find((each) => each.name === reference || each.labels[taskNameLabel] === reference);
  if (named || !reference) return named;
  const begun = all.filter((each) => each.id.startsWith(reference));
  return begun.length === 1 ? begun[0] : undefined;
}
