import type {
  RecordedEnd,
  RecordedMessage,
  RecordedState,
  RecordedVersion,
  Recording,
} from "@coterie/simulator/recording";
import { type Caption, captionsOf } from "../stage/captions.ts";
import {
  type ClusterPicture,
  type Line,
  type MessagePicture,
  type NodePicture,
  type PersonPicture,
  STATE_REMARKS,
} from "../stage/cluster-picture.ts";

/** Operations that the page is about, by their ids. */
type Marked = ReadonlySet<string>;

/** What a page shows of a run: one key, at one place in the sequence of its moments. */
export interface View {
  readonly recording: Recording;
  readonly key: string;
  readonly moments: readonly number[];
  /** The messages about the key. */
  readonly flights: readonly Flight[];
  /** The number of a moment. The part after the point is the way to the next one. */
  readonly position: number;
  readonly marked: Marked;
}

const SHOWN_DIGITS = 6;

const OPERATION_ID = /^[0-9a-f]{32}$/;

/** As `coterie simulate` prints operations. What clients say about data types stays as it is. */
export function operationName(operation: string): string {
  return OPERATION_ID.test(operation) ? `#${operation.slice(0, SHOWN_DIGITS)}` : operation;
}

export function timeOf({ moments, position }: View): number {
  return moments[Math.floor(position)] ?? 0;
}

/** What a machine was at a moment, and what its disk had of the key. */
export function machineAt(
  { recording, key }: Pick<View, "recording" | "key">,
  place: number,
  atMs: number,
): { readonly state: RecordedState; readonly versions: readonly RecordedVersion[] } {
  const { states, rows } = recording.places[place]!;
  return {
    state: states.findLast((state) => state.atMs <= atMs) ?? states[0]!,
    versions: rows.findLast((row) => row.key === key && row.atMs <= atMs)?.versions ?? [],
  };
}

export function runPicture(view: View): ClusterPicture {
  const { recording, key } = view;
  const atMs = timeOf(view);
  const places = recording.places.map((_, place) => place);
  const idOf = namesAt(view, atMs);
  const primaries = recording.rings.findLast((ring) => ring.atMs <= atMs)?.primaries[key] ?? [];
  const nodes = places.map((place) => nodePicture(view, place, atMs, primaries));
  const people = peoplePictures(view, atMs, idOf);
  const isCut = (from: number, to: number): boolean =>
    recording.cuts.some(
      (cut) =>
        ((cut.from === from && cut.to === to) || (cut.from === to && cut.to === from)) &&
        cut.fromMs <= atMs &&
        (cut.toMs === undefined || cut.toMs > atMs),
    );
  const wires = places.flatMap((from) =>
    places.slice(from + 1).map((to) => ({
      from: idOf(from),
      to: idOf(to),
      isCut: isCut(from, to),
      label: "",
      name: "",
    })),
  );
  return {
    nodes,
    people,
    wires: [
      ...wires,
      ...people.map(({ id, home }) => ({ from: id, to: home, isCut: false, label: "", name: "" })),
    ],
    messages: messagePictures(view, idOf, new Set(people.map(({ id }) => id))),
    lines: Math.max(1, ...nodes.map(({ lines }) => lines.length)),
  };
}

/** The node at each place, and clients by their own names. */
function namesAt(view: View, atMs: number): (end: RecordedEnd) => string {
  return (end) => (typeof end === "string" ? end : machineAt(view, end, atMs).state.node);
}

const COMMIT_MS_MAX = 50;
/** With more versions of a key, there is room only for those that the page is about. */
const LINES_MAX = 4;

function nodePicture(
  view: View,
  place: number,
  atMs: number,
  primaries: readonly string[],
): NodePicture {
  const { state, versions } = machineAt(view, place, atMs);
  const own = new Set(versions.flatMap((each) => (each.hintFor.length > 0 ? [] : each.operation)));
  const lines = versions
    .filter(({ hintFor, operation }) => hintFor.length === 0 || !own.has(operation))
    .map(
      ({ operation, isDeleted, hintFor }): Line => ({
        text: operationName(operation),
        isDeleted,
        isMarked: view.marked.has(operation),
        hintFor,
      }),
    );
  const { clockMs, commitMs, node } = state;
  const clock = Math.round(clockMs / 100) / 10;
  return {
    id: node,
    state: state.state,
    lines: shortened(lines),
    remark:
      STATE_REMARKS[state.state] ||
      (commitMs > COMMIT_MS_MAX
        ? "slow disk"
        : clock === 0
          ? ""
          : `clock ${clock > 0 ? "+" : ""}${clock} s`),
    isKeeper: primaries.includes(node),
  };
}

function shortened(lines: readonly Line[]): readonly Line[] {
  if (lines.length <= LINES_MAX) return lines;
  const first = [
    ...lines.filter((line) => line.isMarked),
    ...lines.filter((line) => !line.isMarked),
  ];
  const shown = first.slice(0, LINES_MAX - 1);
  const text = `and ${lines.length - shown.length} more`;
  return [...shown, { text, isMarked: false, hintFor: [] }];
}

/** A client stays on the stage for this many moments after its answer. */
const LINGERS = 3;

/** The clients with a call of this key now or just before, each beside the machine that it asked last. */
function peoplePictures(
  { recording, key, moments, flights, position }: View,
  atMs: number,
  idOf: (end: RecordedEnd) => string,
): PersonPicture[] {
  const sinceMs = moments[Math.max(0, Math.floor(position) - LINGERS)] ?? 0;
  const people = new Map<string, PersonPicture>();
  const present = recording.calls.filter(
    (call) => call.key === key && call.startMs <= atMs && (call.endMs ?? atMs) >= sinceMs,
  );
  for (const { client, endMs, kind, outcome, operations } of present) {
    const [id = client] = client.split(",");
    const asked = flights.findLast(
      ({ message }) => message.from === id && message.sentMs <= atMs && !message.isReply,
    )?.message;
    if (asked === undefined) continue;
    const isWaiting = endMs === undefined || endMs > atMs;
    const names = operations.map(operationName).join(" ");
    const what = outcome === "ok" ? (kind === "get" ? names || "nothing" : "ok") : ANSWERS[outcome];
    const text = isWaiting ? `${kind}…` : `${kind}: ${what}`;
    people.set(id, {
      id,
      title: id,
      home: idOf(asked.to),
      text,
      isWaiting,
      name: `${id}, ${text}`,
    });
  }
  return [...people.values()];
}

const ANSWERS = {
  ok: "ok",
  failed: "failed",
  inDoubt: "in doubt",
  invalid: "refused",
  pending: "no answer",
} as const;

/** A message that waits at a cut stops before the gap. */
const GAP = 0.4;

/** A message on its way from one moment to another. */
export interface Flight {
  readonly number: number;
  readonly message: RecordedMessage;
  readonly sent: number;
  readonly ended: number;
}

/** The messages about a key. Each is on its way for at least one moment, however short that is. */
export function flightsOf(
  { messages }: Recording,
  key: string,
  moments: readonly number[],
): Flight[] {
  const numbers = new Map(moments.map((atMs, number) => [atMs, number]));
  return messages.flatMap((message, number) => {
    if (message.key !== key) return [];
    const sent = numbers.get(message.sentMs)!;
    const ended = message.endedMs === undefined ? moments.length : numbers.get(message.endedMs)!;
    return [{ number, message, sent, ended: Math.max(sent + 1, ended) }];
  });
}

function messagePictures(
  { flights, position, marked }: View,
  idOf: (end: RecordedEnd) => string,
  people: ReadonlySet<string>,
): MessagePicture[] {
  return flights
    .filter(({ sent, ended }) => position >= sent && position < ended)
    .filter(({ message: { from, to } }) =>
      [from, to].every((end) => typeof end === "number" || people.has(end)),
    )
    .map(({ number, message, sent, ended }) => {
      // What is held back or gets lost does not arrive.
      const isStuck = message.isLost || (message.endedMs ?? Infinity) - message.dueMs > 1;
      const part = (position - sent) / (ended - sent);
      return {
        number,
        from: idOf(message.from),
        to: idOf(message.to),
        part: isStuck ? Math.min(GAP, part * 2) : part,
        isMarked: message.operations.some((operation) => marked.has(operation)),
        isStuck,
      };
    });
}

/** What was said lately about the key, the newest last. */
export function runCaptions(view: View, count: number): Caption[] {
  const atMs = timeOf(view);
  const idOf = namesAt(view, atMs);
  const isNow = ({ sentMs, endedMs }: RecordedMessage): boolean =>
    sentMs <= atMs && (endedMs === undefined || endedMs >= atMs);
  const said = view.flights.map(({ message }) => message).filter(({ sentMs }) => sentMs <= atMs);
  return captionsOf(
    said.slice(-count).map((message) => ({
      ...message,
      from: idOf(message.from),
      to: idOf(message.to),
      values: message.operations.map(operationName),
      isTooLate: false,
      isNow: isNow(message),
    })),
  );
}
