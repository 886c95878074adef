// The frame of one job or cluster.
import type { ComponentChildren } from "preact";
import { formatSpan } from "../format";

export interface Work {
  id: string;
  name: string;
  state: string;
  created: number;
  expires: number;
}

interface WorkProps {
  work: Work;
  facts: (string | false)[];
  actions: ComponentChildren;
  children: ComponentChildren;
}

export const timeUntil = (seconds: number): string => formatSpan(Math.max(0, seconds - Date.now() / 1000));

export function WorkCard({ work: { name, state, expires }, facts, actions, children }: WorkProps) {
  return (
    <section class="card project work" aria-label={name}>
      <header>
        <div>
          <h2>{name} <small class={state}>{state}</small></h2>
          <p class="facts">{[...facts, expires > 0 && `deleted in ${timeUntil(expires)}`].filter(Boolean).join(" · ")}</p>
        </div>
        <div class="actions">{state !== "deleting" && actions}</div>
      </header>
      {children}
    </section>
  );
}
