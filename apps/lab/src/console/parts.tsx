// What all sections of the page are made of.
import type { ComponentChildren } from "preact";
import { Drawing, useSize } from "../stage/drawing.tsx";
import { type ConsoleAddress, go } from "./address.ts";
import type { Answer } from "./ask.ts";
import type { ClusterLook, KeyLook } from "./cluster-look.ts";
import { consolePicture } from "./console-picture.ts";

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

export function Card({
  title,
  aside,
  children,
}: Parent & { title: string; aside?: ComponentChildren }) {
  return (
    <section class="card" aria-label={title}>
      <div class="bar">
        <h2>{title}</h2>
        <span class="hint">{aside}</span>
      </div>
      {children}
    </section>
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
    <button type="button" class="to" onClick={() => go(to)}>
      {children}
    </button>
  );
}

/** Says why there is no answer, or that it is on its way. */
export function Awaited({ answer: { value, failure } }: { answer: Answer<unknown> }) {
  if (failure !== undefined) return <p role="alert">{failure}</p>;
  return value === undefined ? (
    <p class="hint" role="status">
      Reading …
    </p>
  ) : null;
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
