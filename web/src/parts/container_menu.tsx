// What can be done with one container, beside where it was chosen.
import { useEffect } from "preact/hooks";
import { count } from "../format";
import { actionsFor } from "../herd/actions";
import { shownState } from "../herd/herd_state";
import { herd } from "../herd/live";
import { writeRoute } from "../routes";
import { may, ofUser } from "../session";
import { Dialog } from "./dialog";
import { Icon } from "./icon";
import { requestMove } from "./move_dialog";
import { requestAction } from "./question";
import { StateMark } from "./state_mark";

const opened = ofUser<{ id: string; beside: Element | undefined } | null>(null);

export function openMenu(id: string, beside?: Element): void {
  opened.value = { id, beside };
}

export function ContainerMenu() {
  const container = opened.value && herd.value.containers.get(opened.value.id);
  useEffect(() => {
    if (!container) opened.value = null; // It stays closed when the container is back.
  }, [container]);
  if (!opened.value || !container) return null;
  const close = () => (opened.value = null);
  const link = (tab: string) => writeRoute("container", tab ? { tab } : {}, container.id);
  const state = shownState(container);
  return (
    <Dialog key={container.id} title={container.name} kind="menu" beside={opened.value.beside} onClose={close}>
      <p class="menu-facts">
        <StateMark state={state} /> {container.status || state}
        <br />
        {container.image || "It was"} on {container.host}
        {container.ports && <><br />{count(container.ports.split(", ").length, "port")}: {container.ports}</>}
      </p>
      {container.stale && <p class="note">{container.host} does not answer: this is the container's last known state.</p>}
      <nav class="menu-items" aria-label={`Pages of ${container.name}`} onClick={close}>
        <a href={link("")}><Icon name="open" />Details</a>
        <a href={link("logs")}><Icon name="logs" />Logs</a>
        {may.value.change && container.state === "running" && <a href={link("console")}><Icon name="console" />Console</a>}
      </nav>
      {may.value.change && !container.stale && (
        <div class="menu-items" role="group" aria-label={`Actions for ${container.name}`}>
          {actionsFor([container]).map((action) => (
            <button
              type="button"
              key={action.name}
              class={action.name === "remove" ? "dangerous" : ""}
              onClick={() => {
                close();
                requestAction(action, [container]);
              }}
            >
              <Icon name={action.name} />
              {action.label}
            </button>
          ))}
          {may.value.change && (["Move", "Update"] as const).map((kind) => (
            <button
              key={kind}
              type="button"
              onClick={() => {
                close();
                requestMove({ kind, name: container.name, host: container.host, fields: { id: container.id } });
              }}
            >
              <Icon name={kind === "Move" ? "hosts" : "images"} />
              {kind}
            </button>
          ))}
        </div>
      )}
    </Dialog>
  );
}
