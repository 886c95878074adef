// Where containers go, or have gone: a row for each host, with what is there and what comes.
import { count } from "../format";
import type { Plan, PlannedHost } from "../herd/creation";

interface SpreadProps {
  plan: readonly PlannedHost[];
  /** How many each host has made; without it this is a preview. A host may get others than were planned. */
  made?: Readonly<Record<string, number>>;
  /** Nothing more comes. */
  ended?: boolean;
}

export function Spread({ plan, made, ended = false }: SpreadProps) {
  const most = Math.max(1, ...plan.map((host) => host.containers_now + Math.max(host.count, made?.[host.dockerInstance] ?? 0)));
  const share = (number: number) => ({ width: `${(number / most) * 100}%` });
  return (
    <ul class="spread">
      {plan.map((host) => {
        const there = made ? (made[host.dockerInstance] ?? 0) : host.count;
        const open = ended ? 0 : Math.max(0, host.count - there);
        return (
          <li key={host.dockerInstance}>
            <span class="spread-host">{host.dockerInstance}</span>
            <span class="spread-bar" aria-hidden="true">
              <i class="now" style={share(host.containers_now)} />
              <i class={made ? "done" : "new"} style={share(there)} />
              <i class="open" style={share(open)} />
            </span>
            <span class="spread-count">
              +{there}
              <small class="unseen">, beside {host.containers_now}</small>
            </span>
          </li>
        );
      })}
    </ul>
  );
}

export function PlanPreview({ plan, problem }: { plan: Plan | null; problem: string }) {
  if (problem) return <p class="problem" role="alert">{problem}</p>;
  if (!plan) return <p class="hint">Fill in the form to see where the containers will run.</p>;
  const { asked, placed } = plan.summary;
  return (
    <>
      <p class="spread-words" role="status">
        {placed < asked ? `Only ${placed} of ${asked} find a place.` : `${count(asked, "container")} on ${count(plan.plan.filter((host) => host.count > 0).length, "host")}.`}
      </p>
      {plan.names_taken && <p class="note">Taken already: {plan.names_taken.slice(0, 10).join(", ")}{plan.names_taken.length > 10 && "…"}</p>}
      <Spread plan={plan.plan} />
      {plan.refused.length > 0 && (
        <details class="refused">
          <summary>Why {count(plan.refused.length, "host gets", "hosts get")} none, or no more</summary>
          <ul>
            {plan.refused.map((host) => (
              <li key={host.dockerInstance}>
                <strong>{host.dockerInstance}</strong> {host.reason}
              </li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}
