// What to create: fields for the parts of create-container that people change.
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import type { CreateForm, FormField, Mistake } from "../herd/create_request";
import { Choice } from "./choice";
import { CreateMore } from "./create_more";
import { Field } from "./field";

export interface Template {
  name: string;
  image: string | null;
  error?: string;
}

export interface FormProps {
  form: CreateForm;
  onChange: (changes: Partial<CreateForm>) => void;
  templates: readonly Template[];
  images: readonly string[];
  networks: readonly string[];
  /** Shown at its field. */
  mistake: Mistake | null;
}

export function CreateFields(props: FormProps) {
  const { form, onChange, templates, images, mistake } = props;
  const list = useId();
  const chosen = templates.find((template) => template.name === form.template);

  function field(name: FormField, label: string, hint: ComponentChildren, input: (props: object) => ComponentChildren) {
    return <Field name={name} label={label} hint={hint} mistake={mistake} input={input} />;
  }
  const text = (name: "image" | "name" | "command", placeholder: string, more: object = {}) => (props: object) => (
    <input {...props} {...more} value={form[name]} placeholder={placeholder} onInput={(event) => onChange({ [name]: event.currentTarget.value })} />
  );
  const lines = (name: "env" | "labels", placeholder: string) => (props: object) => (
    <textarea {...props} class="mono" rows={3} value={form[name]} placeholder={placeholder} onInput={(event) => onChange({ [name]: event.currentTarget.value })} />
  );

  return (
    <>
      <Choice
        label="Made from"
        value={form.from}
        onChange={(from) => onChange({ from })}
        options={[{ value: "template", label: "Template" }, { value: "image", label: "Image" }]}
      />
      {form.from === "template"
        ? field("template", "Template", chosen?.error ?? (chosen?.image ? `Of the image ${chosen.image}` : "The templates that are installed on this host."), (props) => (
            <select {...props} value={form.template} onChange={(event) => onChange({ template: event.currentTarget.value })}>
              <option value="">Choose…</option>
              {templates.map((template) => <option key={template.name} value={template.name}>{template.name}</option>)}
            </select>
          ))
        : field("image", "Image", "Hosts that lack it pull it first.", text("image", "nginx:1.27", { list }))}
      <datalist id={list}>{images.map((image) => <option key={image} value={image} />)}</datalist>
      <div class="field-row">
        {field("instances", "How many", "", (props) => (
          <input {...props} type="number" min={1} max={10000} value={form.instances} onInput={(event) => onChange({ instances: event.currentTarget.value })} />
        ))}
        {field("name", "Name", "{n} becomes the number. Empty: Docker finds names.", text("name", `${form.template || "web"}-{n}`))}
      </div>
      <label class="check">
        <input type="checkbox" checked={form.start} onChange={(event) => onChange({ start: event.currentTarget.checked })} />
        Start them
      </label>
      {field("command", "Command", "Instead of the image's or the template's; run by sh.", text("command", "", { class: "mono" }))}
      <div class="field-row">
        {field("env", "Environment", "A line for each.", lines("env", "NAME=value"))}
        {field("labels", "Labels", "A line for each.", lines("labels", "app=shop"))}
      </div>
      <CreateMore {...props} />
    </>
  );
}
