// What somebody has filled in, as the action create-container wants it. Pure.
import { cpusMistake, memoryMistake, portMistake, volumeMistake } from "./run_options";

/** Empty: as the template or Docker has it. */
export type Restart = "" | "no" | "always" | "unless-stopped" | "on-failure";

export interface CreateForm {
  from: "template" | "image";
  template: string;
  image: string;
  instances: string;
  name: string;
  command: string;
  env: string; // A line for each, K=V.
  labels: string; // The same.
  start: boolean;
  ports: string; // A line for each, as Docker's -p.
  volumes: string; // The same, as -v.
  memory: string;
  cpus: string;
  restart: Restart;
  retries: string; // After failures. Empty: without end.
  network: string;
  host: string;
}

export const emptyForm: CreateForm = {
  from: "template", template: "", image: "", instances: "1", name: "", command: "", env: "", labels: "", start: true,
  ports: "", volumes: "", memory: "", cpus: "", restart: "", retries: "", network: "", host: "",
};

/** What few people need: it is shown when they ask for more. */
export const moreFields = ["ports", "volumes", "memory", "cpus", "restart", "retries", "network", "host"] as const;

export const mostInstances = 10_000;

export type FormField = keyof CreateForm;

export interface Mistake {
  field: FormField;
  words: string;
}

const linesOf = (text: string) => text.split("\n").map((line) => line.trim()).filter(Boolean);

/** The first thing that the node would refuse for certain, or null. */
export function findMistake(form: CreateForm): Mistake | null {
  if (form.from === "template" && !form.template) return { field: "template", words: "Choose a template." };
  if (form.from === "image" && !form.image.trim()) return { field: "image", words: "Name an image." };
  const instances = Number(form.instances);
  if (!Number.isInteger(instances) || instances < 1 || instances > mostInstances) {
    return { field: "instances", words: `A whole number from 1 to ${mostInstances.toLocaleString("en")}.` };
  }
  if (instances > 1 && form.name.trim() && !form.name.includes("{n}")) {
    return { field: "name", words: "Several containers need {n} in the name: it becomes their number." };
  }
  for (const field of ["env", "labels"] as const) {
    const wrong = linesOf(form[field]).find((line) => !/^[^=]+=/.test(line));
    if (wrong) return { field, words: `“${wrong}” has no value: write NAME=value.` };
  }
  return findMistakeInMore(form);
}

function findMistakeInMore(form: CreateForm): Mistake | null {
  const tests: [FormField, readonly string[], (text: string) => string][] = [
    ["ports", linesOf(form.ports), portMistake],
    ["volumes", linesOf(form.volumes), volumeMistake],
    ["memory", linesOf(form.memory), memoryMistake],
    ["cpus", linesOf(form.cpus), cpusMistake],
    ["retries", form.restart === "on-failure" ? linesOf(form.retries) : [], (text) => (/^\d+$/.test(text) ? "" : "A whole number.")],
  ];
  for (const [field, texts, judge] of tests) {
    const words = texts.map(judge).find(Boolean);
    if (words) return { field, words };
  }
  return null;
}

/** The field of the form that the node means by a field of the action, as "ports[0]"; null: none of them. */
export function formField(field: string | undefined): FormField | null {
  const name = /^\w+/.exec(field ?? "")?.[0] ?? "";
  if (name === "cmd") return "command";
  return name in emptyForm ? (name as FormField) : null;
}

export function createFields(form: CreateForm): Record<string, unknown> {
  const fields: Record<string, unknown> = { instances: Number(form.instances), start: form.start };
  if (form.from === "template") fields["template"] = form.template;
  else fields["image"] = form.image.trim();
  if (form.name.trim()) fields["name"] = form.name.trim();
  if (form.command.trim()) fields["cmd"] = form.command.trim();
  if (form.env.trim()) fields["env"] = linesOf(form.env);
  const labels = linesOf(form.labels).map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]);
  if (labels.length > 0) fields["labels"] = Object.fromEntries(labels);
  if (form.ports.trim()) fields["ports"] = linesOf(form.ports);
  if (form.volumes.trim()) fields["volumes"] = linesOf(form.volumes);
  for (const field of ["memory", "cpus", "network", "host"] as const) if (form[field].trim()) fields[field] = form[field].trim();
  const retries = form.restart === "on-failure" && form.retries.trim();
  if (form.restart) fields["restart"] = retries ? `on-failure:${retries}` : form.restart;
  return fields;
}

/** crypto.randomUUID is there on trusted origins only. */
export function newKey(): string {
  return [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}
