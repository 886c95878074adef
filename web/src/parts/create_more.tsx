// What few people need of a create: ports, volumes, limits, the network and the host. Closed until it is asked for,
// or something in it is wrong.
import { useState } from "preact/hooks";
import { moreFields, type Restart } from "../herd/create_request";
import { isAway, shownHostState } from "../herd/herd_state";
import { herd } from "../herd/live";
import type { FormProps } from "./create_form";
import { Field } from "./field";

const restarts: { value: Restart; label: string }[] = [
  { value: "no", label: "Never" },
  { value: "on-failure", label: "After failures" },
  { value: "unless-stopped", label: "Unless stopped" },
  { value: "always", label: "Always" },
];

const names: Record<(typeof moreFields)[number], string> = {
  ports: "ports", volumes: "volumes", memory: "memory", cpus: "CPUs", restart: "restarts", retries: "", network: "network", host: "host",
};

function Hosts({ chosen }: { chosen: string }) {
  const hosts = [...herd.value.hosts.values()];
  return (
    <>
      <option value="">Any: the herd spreads them</option>
      {hosts.map((host) => {
        const isOpen = host.state === "in the pool" && !isAway(host);
        return <option key={host.name} value={host.name} disabled={!isOpen}>{isOpen ? host.name : `${host.name} (${shownHostState(host)})`}</option>;
      })}
      {chosen && !hosts.some((host) => host.name === chosen) && <option value={chosen}>{chosen}</option>}
    </>
  );
}

export function CreateMore({ form, onChange, networks, mistake }: FormProps) {
  const isWrong = moreFields.some((field) => field === mistake?.field);
  const [open, setOpen] = useState(() => moreFields.some((field) => form[field]));
  const given = moreFields.filter((field) => form[field] && names[field]).map((field) => names[field]);

  const text = (name: "memory" | "cpus" | "retries", label: string, hint: string, placeholder: string) => (
    <Field name={name} label={label} hint={hint} mistake={mistake} input={(props) => (
      <input {...props} value={form[name]} placeholder={placeholder} onInput={(event) => onChange({ [name]: event.currentTarget.value })} />
    )} />
  );
  const lines = (name: "ports" | "volumes", label: string, hint: string, placeholder: string) => (
    <Field name={name} label={label} hint={hint} mistake={mistake} input={(props) => (
      <textarea {...props} class="mono" rows={3} value={form[name]} placeholder={placeholder} onInput={(event) => onChange({ [name]: event.currentTarget.value })} />
    )} />
  );

  return (
    <details class="more" open={open || isWrong} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        More <small>{given.length > 0 && !open ? given.join(", ") : "ports, volumes, limits, network, host"}</small>
      </summary>
      <div class="more-fields">
        <div class="field-row">
          {lines("ports", "Ports", "The host's port, then the container's. A line for each.", "8080:80")}
          {lines("volumes", "Volumes", "A volume or a host's directory, then where it is mounted.", "data:/var/lib/data")}
        </div>
        <div class="field-row even">
          {text("memory", "Memory", "At most. Empty: no limit of its own.", "512m")}
          {text("cpus", "CPUs", "At most.", "1.5")}
        </div>
        <div class="field-row even">
          <Field name="restart" label="Restart" mistake={mistake} input={(props) => (
            <select {...props} value={form.restart} onChange={(event) => onChange({ restart: event.currentTarget.value as Restart })}>
              <option value="">{form.from === "template" ? "As the template says" : "As Docker does: never"}</option>
              {restarts.map(({ value, label }) => <option key={value} value={value}>{label}</option>)}
            </select>
          )} />
          {form.restart === "on-failure" && text("retries", "Times at most", "Empty: without end.", "5")}
        </div>
        <div class="field-row even">
          <Field name="network" label="Network" mistake={mistake} input={(props) => (
            <select {...props} value={form.network} onChange={(event) => onChange({ network: event.currentTarget.value })}>
              <option value="">{form.from === "template" ? "As the template says" : "As Docker does: bridge"}</option>
              {[...new Set([...networks, ...(form.network ? [form.network] : [])])].map((name) => <option key={name} value={name}>{name}</option>)}
            </select>
          )} />
          <Field name="host" label="Host" mistake={mistake} input={(props) => (
            <select {...props} value={form.host} onChange={(event) => onChange({ host: event.currentTarget.value })}>
              <Hosts chosen={form.host} />
            </select>
          )} />
        </div>
      </div>
    </details>
  );
}
