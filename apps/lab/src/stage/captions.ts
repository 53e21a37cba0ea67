import type { NodeId } from "@coterie/core";
import type { Message, MessageWork } from "@coterie/simulator/scenario";
import { isAbout, type Scene } from "../scenes/scene.ts";
import { list, placeName, plainText } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { RING } from "../world/observations.ts";

/** A message as it is told. */
export interface Said {
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly phase?: Message["phase"];
  readonly step?: Message["step"];
  readonly key?: string | undefined;
  readonly work: MessageWork;
  readonly isReply: boolean;
  readonly isRefusal: boolean;
  readonly hintFor: readonly NodeId[];
  /** What it carries. */
  readonly values: readonly string[];
  /** The client had given up before this answer came. */
  readonly isTooLate: boolean;
  /** Whether the message is on its way now. */
  readonly isNow: boolean;
}

/** A sentence with a gap for the other end. So messages that say the same to several nodes make one sentence. */
interface Saying {
  readonly start: string;
  readonly other: string;
  readonly end: string;
}

export interface Caption {
  readonly text: string;
  /** One of its messages is on its way now. */
  readonly isNow: boolean;
}

/** One sentence for each thing that is being said, whoever says it to whom. */
export function captionsOf(messages: readonly Said[]): Caption[] {
  const captions = new Map<string, { saying: Saying; others: Set<string>; isNow: boolean }>();
  for (const message of messages) {
    const saying = sayingOf(message);
    const name = `${saying.start}\n${saying.end}`;
    const caption = captions.get(name) ?? { saying, others: new Set(), isNow: false };
    captions.set(name, caption);
    caption.others.add(saying.other);
    caption.isNow ||= message.isNow;
  }
  return [...captions.values()].map(({ saying: { start, end }, others, isNow }) => ({
    text: `${start} ${list([...others].sort())}${end}.`,
    isNow,
  }));
}

/** What was said since the last step began, without answers that are stuck or were lost: nobody has heard them. */
export function captionsOfStep(experiment: Experiment, scene: Scene): Caption[] {
  const heard = experiment.observed.said.filter((message) => {
    const { from, to, isReply, carrier } = message;
    if (!isAbout(scene, message)) return false;
    if (scene.tellsSteps && message.kind === "linearizableKey") return false;
    if (!isReply || carrier.state === "delivered") return true;
    return (
      carrier.state === "underWay" &&
      !experiment.wires.isCut(from, to) &&
      !experiment.isCaught(message)
    );
  });
  return captionsOf(heard.map((message) => saidIn(experiment, message)));
}

export function captionOf(experiment: Experiment, message: Message): string {
  return captionsOf([saidIn(experiment, message)])[0]!.text;
}

function saidIn(experiment: Experiment, message: Message): Said {
  const { from, to, carrier } = message;
  return {
    ...message,
    from: placeName(from),
    to: placeName(to),
    values: valuesOf(experiment, message),
    isTooLate: isTooLate(experiment, message),
    isNow: carrier.state === "underWay",
  };
}

function valuesOf(experiment: Experiment, { key = "", kind, operations }: Message): string[] {
  const type = experiment.kindOf(key);
  if (type === undefined || type === "linearizable") {
    return operations.map((id) => experiment.scenario.valueOf(id) ?? "deleted");
  }
  // Nodes send one another the parts of such a value, which mean nothing alone.
  if (kind === "get") return operations.map(plainText);
  return kind === "update" ? [...operations] : [];
}

/** Whether a client had given up before this answer came. */
function isTooLate(experiment: Experiment, { to, key, work, carrier }: Message): boolean {
  const sentMs = experiment.elapsedAt(carrier.sentMs);
  const call = experiment.calls.findLast(
    (each) => each.client === to && each.key === key && each.beganMs < sentMs,
  );
  return work === "client" && call?.told?.outcome === "inDoubt";
}

function sayingOf(message: Said): Saying {
  const { from, to, work, kind, phase, isReply, isRefusal, hintFor } = message;
  const { step, key = "" } = message;
  const values = [...new Set(message.values)];
  const what = values.length === 0 ? "a copy" : `“${values.join("” and “")}”`;
  if (isReply) {
    const answer = (start: string, end = ""): Saying => ({ start, other: from, end });
    if (message.isTooLate) return answer(`${to} has given up when the answer comes from`);
    if (isRefusal) return answer(`${to} is refused by`);
    if (step !== undefined)
      return answer(`${to} hears from`, ` that ${STEPS_DONE[step] ?? "it is done"}`);
    if (phase === "prepare") return answer(`${to} hears the promise of`);
    if (kind === RING) return answer(`${to} hears “yes” from`);
    if (kind === "get" || work === "read") {
      return answer(`${to} gets an answer from`, values.length === 0 ? "" : `: ${what}`);
    }
    return answer(
      work === "client" ? `${to} hears “ok” from` : `${to} hears that it is on disk at`,
    );
  }
  const call = (start: string, end = ""): Saying => ({ start, other: to, end });
  if (step !== undefined) return call(`${from} asks`, ` to ${stepInWords(step, key, what)}`);
  if (phase === "prepare") return call(`${from} asks`, " to listen to nobody else");
  switch (work) {
    case "client":
      if (kind === "get") return call(`${from} asks`, " for the value");
      if (kind === "commit") return call(`${from} asks`, ` to write ${what} together`);
      if (kind === "update") return call(`${from} asks`, `: ${what}`);
      return call(`${from} asks`, kind === "delete" ? " to delete it" : ` to write ${what}`);
    case "forward":
      return call(`${from} passes the request on to`);
    case "write":
      return call(`${from} sends a copy${values.length === 0 ? "" : ` of ${what}`} to`);
    case "read":
      return call(`${from} asks for the copy of`);
    case "hint":
      return call(`${from} asks`, ` to keep ${what} for ${list(hintFor)}`);
    case "handoff":
      return call(`${from} brings ${what}, which it has kept, to`);
    case "repair":
      return call(`${from} sends ${what}, in case it is missing there, to`);
    default:
      return kind === RING ? call(`${from} proposes its ring to`) : call(`${from} greets`);
  }
}

const STEPS_DONE: Readonly<Record<string, string>> = {
  intend: "the note is stored",
  commit: "the transaction has committed",
  close: "the transaction is decided",
  finish: "the note is gone",
};

function stepInWords(step: string, key: string, what: string): string {
  switch (step) {
    case "intend":
      return `lock “${key}” with a note: ${what}`;
    case "commit":
      return `write ${what} to “${key}”, and so to commit`;
    case "close":
      return `give the transaction up in “${key}”, unless it has committed`;
    case "finish":
      return `settle the note at “${key}”`;
    case "forget":
      return `forget the decision in “${key}”`;
    default:
      return `look at “${key}”`;
  }
}
