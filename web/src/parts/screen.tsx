// The frame that all screens share: a heading with a line of facts, tools beside it, and what scrolls.
import type { ComponentChildren, Ref } from "preact";
import { useEffect } from "preact/hooks";
import { SectionTabs } from "./section_tabs";

interface ScreenProps {
  title: string;
  facts?: ComponentChildren;
  tools?: ComponentChildren;
  /** Ways to the parts of what the screen is about. */
  tabs?: ComponentChildren;
  children: ComponentChildren;
  bodyRef?: Ref<HTMLDivElement>;
  /** The content fills the space by itself, as a table does. */
  full?: boolean;
}

export function Screen({ title, facts, tools, tabs, children, bodyRef, full }: ScreenProps) {
  useEffect(() => {
    document.title = `${title} · dockherd`;
  }, [title]);
  return (
    <div class="screen">
      <header class="screen-head">
        <div class="screen-title">
          <h1>{title}</h1>
          {facts && <p class="facts">{facts}</p>}
        </div>
        {tools && <div class="tools">{tools}</div>}
      </header>
      {tabs ?? <SectionTabs />}
      <div class={full ? "screen-body full" : "screen-body"} ref={bodyRef ?? null}>
        {children}
      </div>
    </div>
  );
}

/** Loads a part with a script of its own. An agent that was upgraded since has another one. */
export const notLoaded = "The host does not have this part of the page any more. Load the page again.";

export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p class="empty-title">{title}</p>
      {children && <p>{children}</p>}
    </div>
  );
}
