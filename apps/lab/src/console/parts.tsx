// What all sections of the page are made of.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Drawing, useSize } from "../stage/drawing.tsx";
import { type ConsoleAddress, go, hashOf } from "./address.ts";
import type { Answer } from "./answer.ts";
import type { ClusterLook, KeyLook } from "./cluster-look.ts";
import { consolePicture } from "./console-picture.ts";
import { clockTime } from "./figures.ts";

interface Parent {
  readonly children: ComponentChildren;
}

const COLOURS = 8;

/** The CSS variable with the colour that a node has on the whole page. */
export function colourOf({ nodes }: ClusterLook, id: string): string {
  const index = nodes.findIndex((node) => node.id === id);
  return index < 0 ? "--soft" : `--node-${index % COLOURS}`;
}

export function Dot({ colour }: { colour: string }) {
  return <i class="swatch" style={{ background: `var(${colour})` }} />;
}

interface CardProps extends Parent {
  readonly title: string;
  readonly aside?: string | undefined;
  /** What the card shows, if it asks for that by itself. The card then says how old it is. */
  readonly answer?: Answer<unknown> | undefined;
  readonly isOld?: boolean;
}

export function Card({ title, aside, answer, isOld = false, children }: CardProps) {
  const isBusy =
    answer && answer.failure === undefined && (answer.value === undefined || answer.isPrevious);
  const age = isBusy
    ? "reading …"
    : answer?.value !== undefined && `as of ${clockTime(answer.atMs)}`;
  return (
    <section
      class={isOld || answer?.failure ? "card old" : "card"}
      aria-label={title}
      aria-busy={isBusy}
    >
      <div class="bar">
        <h2>{title}</h2>
        <span class="hint">
          {[aside, age].filter(Boolean).join(" · ")}
          {answer?.refresh && (
            <>
              {" · "}
              <button type="button" class="to" onClick={answer.refresh}>
                Refresh
              </button>
            </>
          )}
        </span>
      </div>
      {answer && <Failure answer={answer} />}
      {children}
    </section>
  );
}

/** Says why there is no current answer. */
export function Failure({ answer: { value, atMs, failure } }: { answer: Answer<unknown> }) {
  if (failure === undefined) return null;
  return (
    <p role="alert">
      {value !== undefined && `Not current: this is what was seen at ${clockTime(atMs)}.`}
      <span>{failure}</span>
    </p>
  );
}

/** The columns of `figures` follow those of `words`. Their cells need the class `figure`. */
export function Table({
  words,
  figures = [],
  children,
}: Parent & { words: string[]; figures?: string[] }) {
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            {words.map((head) => (
              <th key={head}>{head}</th>
            ))}
            {figures.map((head) => (
              <th key={head} class="figure">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Link({ to, children }: Parent & { to: ConsoleAddress }) {
  return (
    <a class="to" href={hashOf(to)}>
      {children}
    </a>
  );
}

/** What the visitor types into a form. It begins anew whenever the address gives another value. */
export function useDraft<T>(given: T): [T, (draft: T) => void] {
  const [draft, setDraft] = useState(given);
  useLayoutEffect(() => setDraft(given), [JSON.stringify(given)]);
  return [draft, setDraft];
}

/** The nodes and their wires. With `found`, what each node has of that key. */
export function World({
  look,
  found,
  chosen,
}: {
  look: ClusterLook;
  found?: KeyLook;
  chosen?: string | undefined;
}) {
  const [box, size] = useSize();
  return (
    <div class={look.nodes.length > 5 ? "stage crowded" : "stage"} ref={box}>
      {size !== undefined && (
        <Drawing
          size={size}
          picture={consolePicture(look, found, chosen)}
          selection={chosen === undefined ? undefined : { type: "node", id: chosen }}
          onSelect={(selected, isSelected) =>
            go({
              tab: "Nodes",
              node: selected.type === "node" && !isSelected ? selected.id : undefined,
            })
          }
        />
      )}
    </div>
  );
}
