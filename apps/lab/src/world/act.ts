import type { NodeId } from "@coterie/core";

/** What a visitor or a scene can do to the cluster. Places are nodes and clients. */
export type Act =
  /** `isBlind`: the write replaces nothing, whatever its client has seen. */
  | {
      type: "put";
      client: string;
      key: string;
      value: string;
      w: number;
      strict: boolean;
      isBlind: boolean;
    }
  /** `isMonotonic`: no later read returns anything older. */
  | {
      type: "get";
      client: string;
      key: string;
      r: number;
      strict: boolean;
      isMonotonic: boolean;
    }
  | { type: "delete"; client: string; key: string }
  /** Changes of keys with data types. */
  | { type: "add"; client: string; key: string; item: string }
  | { type: "remove"; client: string; key: string; item: string }
  | { type: "increment"; client: string; key: string; by: number }
  /** A put with the number of a lock. A linearizable key refuses it if a higher number was there before. */
  | { type: "fenced"; client: string; key: string; value: string; fence: number }
  /** A transaction that puts two linearizable keys. It is decided in `key`. */
  | {
      type: "commit";
      client: string;
      key: string;
      value: string;
      other: string;
      otherValue: string;
    }
  /** A get with a bookmark: it includes all that its client has seen of the key. */
  | { type: "getAtLeast"; client: string; key: string }
  /** A put that waits for its copies in every region. */
  | { type: "putEach"; client: string; key: string; value: string }
  /** The client sends its last write again, under the same name. */
  | { type: "retry"; client: string }
  /** The client asks this node from now on. */
  | { type: "move"; client: string; node: NodeId }
  /** Cuts the wire between two places in both directions. */
  | { type: "cut"; from: string; to: string }
  /** Holds back what is sent from one place to the other. */
  | { type: "hold"; from: string; to: string }
  | { type: "mend"; from: string; to: string }
  /** Sets how long a message takes between two places, in both directions. */
  | { type: "delay"; from: string; to: string; ms: number }
  | { type: "heal" }
  /** Holds back one message, and all that follow it on its connection, until `let`. */
  | { type: "catch"; message: number }
  | { type: "let"; message: number }
  /** The process ends, and the other ends of its connections are told. */
  | { type: "kill"; node: NodeId }
  /** The machine loses its power, and nobody is told. */
  | { type: "unplug"; node: NodeId }
  | { type: "start"; node: NodeId }
  | { type: "pause"; node: NodeId }
  | { type: "resume"; node: NodeId }
  /** The mean time that the disk needs for a commit. */
  | { type: "disk"; node: NodeId; ms: number }
  /** Sets how far the clock is ahead. */
  | { type: "clock"; node: NodeId; ms: number }
  /** The disk is lost. A running process ends with it. */
  | { type: "burn"; node: NodeId }
  /** An operator gives a node its share of the data. */
  | { type: "join"; node: NodeId }
  /** An operator gives a node the place of one that is lost. */
  | { type: "replace"; old: NodeId; node: NodeId }
  /** The client reads the feed from now on. */
  | { type: "follow"; client: string }
  /** A person orders the machine that they ask to give a node its share, and hears what became of it. */
  | { type: "order"; client: string; node: NodeId }
  /** The load of the settings begins. Naive programs try each write so often. With 0, the programs use the SDK. */
  | { type: "load"; naiveAttempts: number };

const NOTICED: ReadonlySet<Act["type"]> = new Set([
  "cut",
  "mend",
  "kill",
  "unplug",
  "start",
  "pause",
  "resume",
  "burn",
  "order",
] as const);

/** Whether the machines need some time to notice an act and to do something about it. */
export function takesTime({ type }: Act): boolean {
  return NOTICED.has(type);
}

/** What a visitor does. The acts of a step, a trial or the judge follow from the one that begins them. */
export type VisitorAct =
  | Act
  /** Begins the next step of the scene. */
  | { type: "next" }
  /** Begins the trial of the scene that has this index. */
  | { type: "try"; trial: number }
  | { type: "judge" };

/** What a visitor did and when, in virtual milliseconds since the cluster came to rest. */
export interface Click {
  readonly atMs: number;
  readonly act: VisitorAct;
}

type Field = "place" | "node" | "text" | "number" | "offset" | "flag";
type Fields<A extends VisitorAct> = { readonly [K in Exclude<keyof A, "type">]: Field };

/** The fields of each act, in the order in which an address has them. */
const FIELDS: { readonly [T in VisitorAct["type"]]: Fields<Extract<VisitorAct, { type: T }>> } = {
  put: {
    client: "place",
    key: "text",
    value: "text",
    w: "number",
    strict: "flag",
    isBlind: "flag",
  },
  delete: { client: "place", key: "text" },
  add: { client: "place", key: "text", item: "text" },
  remove: { client: "place", key: "text", item: "text" },
  increment: { client: "place", key: "text", by: "offset" },
  fenced: { client: "place", key: "text", value: "text", fence: "number" },
  commit: { client: "place", key: "text", value: "text", other: "text", otherValue: "text" },
  getAtLeast: { client: "place", key: "text" },
  putEach: { client: "place", key: "text", value: "text" },
  retry: { client: "place" },
  get: { client: "place", key: "text", r: "number", strict: "flag", isMonotonic: "flag" },
  move: { client: "place", node: "node" },
  cut: { from: "place", to: "place" },
  hold: { from: "place", to: "place" },
  mend: { from: "place", to: "place" },
  delay: { from: "place", to: "place", ms: "number" },
  heal: {},
  catch: { message: "number" },
  let: { message: "number" },
  kill: { node: "node" },
  unplug: { node: "node" },
  start: { node: "node" },
  pause: { node: "node" },
  resume: { node: "node" },
  disk: { node: "node", ms: "number" },
  clock: { node: "node", ms: "offset" },
  burn: { node: "node" },
  join: { node: "node" },
  replace: { old: "node", node: "node" },
  follow: { client: "place" },
  order: { client: "place", node: "node" },
  load: { naiveAttempts: "number" },
  next: {},
  try: { trial: "number" },
  judge: {},
};

const TEXT_MAX = 80;
const CLICKS_MAX = 1_000;
/** The latest click of an address: an hour. Going there takes a browser some seconds. */
const AT_MS_MAX = 3_600_000;
const NODE = /^(n|eu|us)[1-9]$/;
const PLACE = /^((n|eu|us)[1-9]|[a-z]{1,12})$/;

/** Writes clicks as part of an address. */
export function encodeClicks(clicks: readonly Click[]): string {
  return clicks
    .map(({ atMs, act }) => {
      const { type, ...values } = act;
      const fields = values as Record<string, string | number | boolean>;
      const texts = Object.entries(FIELDS[type]).map(([name, field]) =>
        field === "flag" ? String(Number(fields[name])) : encodeURIComponent(fields[name]!),
      );
      return [atMs, type, ...texts].join(",");
    })
    .join(";");
}

/** Undefined if the text is not one that `encodeClicks` writes. */
export function decodeClicks(text: string): Click[] | undefined {
  const clicks: Click[] = [];
  for (const part of text === "" ? [] : text.split(";")) {
    const click = decodeClick(part);
    if (click === undefined || click.atMs < (clicks.at(-1)?.atMs ?? 0)) return undefined;
    clicks.push(click);
    if (clicks.length > CLICKS_MAX) return undefined;
  }
  return clicks;
}

function decodeClick(text: string): Click | undefined {
  const [at = "", type = "", ...texts] = text.split(",");
  if (!/^\d+$/.test(at) || Number(at) > AT_MS_MAX || !Object.hasOwn(FIELDS, type)) return undefined;
  const fields = Object.entries(FIELDS[type as VisitorAct["type"]]) as [string, Field][];
  if (fields.length !== texts.length) return undefined;
  const act: Record<string, string | number | boolean> = { type };
  for (const [index, [name, field]] of fields.entries()) {
    const value = decodeField(field, texts[index]!);
    if (value === undefined) return undefined;
    act[name] = value;
  }
  return { atMs: Number(at), act: act as VisitorAct };
}

function decodeField(field: Field, encoded: string): string | number | boolean | undefined {
  let text: string;
  try {
    text = decodeURIComponent(encoded);
  } catch {
    return undefined;
  }
  switch (field) {
    case "node":
      return NODE.test(text) ? text : undefined;
    case "place":
      return PLACE.test(text) ? text : undefined;
    case "text":
      return text.length <= TEXT_MAX ? text : undefined;
    case "number":
      return /^\d{1,6}$/.test(text) ? Number(text) : undefined;
    case "offset":
      return /^-?\d{1,6}$/.test(text) ? Number(text) : undefined;
    case "flag":
      return text === "1" ? true : text === "0" ? false : undefined;
  }
}
