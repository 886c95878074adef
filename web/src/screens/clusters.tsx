// Clusters: their nodes, what is missing, and the way into their workspaces.
import { useState } from "preact/hooks";
import { sendAction } from "../api/http";
import { count, formatSpan } from "../format";
import { Empty, Screen } from "../parts/screen";
import { StateMark } from "../parts/state_mark";
import { useAnswer } from "../parts/use_answer";
import { ActionButton, type Input } from "../parts/action_button";
import { WorkCard, type Work } from "../parts/work_card";
import { writeRoute } from "../routes";
import { may } from "../session";

interface Cluster extends Work {
  nodes: { name: string; id: string; host: string; state: string }[];
  services: Record<string, unknown>;
  missing: string[];
  stopped: string;
  share: string;
  home: string;
  idle: number;
  workspace: boolean;
}

const newCluster: Input[] = [
  ["name", "Name"],
  ["image", "Image"],
  ["nodes", "Members"],
  ["memory", "Memory", "For each node, as 2g."],
  ["cpus", "CPUs"],
  ["share", "Shared folder", "For example, /files. Without an NFS server it has no locks, so do not put a database there."],
  ["workspace", "Workspace", "A template, as jupyter."],
  ["idle", "Stop when idle for", "As 2h."],
  ["expire", "Delete after", "As 7d."],
];

const missingShown = 5;

/** Resolves with why it cannot be opened from here, or with nothing. */
async function openWorkspace(name: string): Promise<string> {
  const { url, host } = await sendAction<{ url: string; host: string }>("open-cluster", { name });
  if (host.endsWith(".localhost")) return `This herd has no workspaceDomain, so open it with: dockherd cluster open ${name}`;
  open(url, "_blank", "noopener,noreferrer");
  return "";
}

function ClusterCard({ cluster }: { cluster: Cluster }) {
  const [problem, setProblem] = useState("");
  const { name, nodes, stopped, share, home, idle } = cluster;
  const fields = { name };
  const services = Object.keys(cluster.services).filter((service) => service !== "workspace");
  const which: Input[] = services.length > 1 ? [["service", "Service", services.join(", ")]] : [];
  const facts = [count(nodes.length, "node"), share && `shares ${share}${home && ` from ${home}`}`, stopped ? `stopped: ${stopped}` : idle > 0 && `stops when idle for ${formatSpan(idle)}`];
  const actions = (
    <>
      {cluster.workspace && !stopped && may.value.change && (
        <button type="button" class="button primary" onClick={() => void openWorkspace(name).then(setProblem, (error: Error) => setProblem(error.message))}>Open workspace</button>
      )}
      {!["ready", "starting"].includes(cluster.state) && <ActionButton label="Start" action="start-cluster" fields={fields} />}
      {!stopped && <ActionButton label="Stop" action="stop-cluster" fields={fields} />}
      <ActionButton label="Scale" action="scale-cluster" fields={fields} inputs={[...which, ["nodes", "Members", "The last ones are removed, with their own files."]]} />
      {cluster.expires > 0 && <ActionButton label="Extend" action="extend-cluster" fields={fields} inputs={[["expire", "Delete after", "From now, as 8h."]]} />}
      <ActionButton label="Save" action="save-node" fields={fields} inputs={[["node", "Member", "For example, node-1."], ["image", "Image", "Operators must use USER/NAME."]]} warning="Volumes and shared files are not in the image." />
      <ActionButton label="Delete" kind="dangerous" action="delete-cluster" fields={fields} warning="Its members and shared files are deleted, and its jobs end." />
    </>
  );
  return (
    <WorkCard work={cluster} facts={facts} actions={actions}>
      {problem && <p class="problem" role="alert">{problem}</p>}
      {cluster.missing.slice(0, missingShown).map((text) => <p key={text}>{text}</p>)}
      <ul>
        {nodes.map((node) => (
          <li key={node.name}>
            <StateMark state={node.id ? node.state : "unknown"} />
            {node.id ? <a href={writeRoute("container", {}, node.id)}>{node.name}</a> : node.name}
            <small>{node.state}{node.host && ` on ${node.host}`}</small>
          </li>
        ))}
      </ul>
    </WorkCard>
  );
}

export function ClustersScreen() {
  const { answer, problem } = useAnswer<{ clusters: Cluster[] }>("list-clusters", {}, 2000);
  const create = <ActionButton label="Create a cluster" kind="primary" action="create-cluster" inputs={newCluster} />;
  return (
    <Screen title="Clusters" facts={answer && count(answer.clusters.length, "cluster")} tools={create}>
      <div class="work">
        {problem && <p class="problem" role="alert">{problem}</p>}
        {answer?.clusters.length === 0 && <Empty title="No clusters">A cluster is a few containers with a network, files and a workspace of their own.</Empty>}
        {answer?.clusters.map((cluster) => <ClusterCard key={cluster.id} cluster={cluster} />)}
      </div>
    </Screen>
  );
}
