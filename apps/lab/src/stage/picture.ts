import type { NodeId } from "@coterie/core";
import type { Visit } from "../page/visit.ts";
import { isShown, type Scene } from "../scenes/scene.ts";
import { ms, nameOf, placeName } from "../words.ts";
import { type Experiment, endOf, type Order, type ShownCall } from "../world/experiment.ts";
import { opinionsOf } from "../world/opinions.ts";
import {
  type ClusterPicture,
  type HeardBy,
  type Line,
  type MessagePicture,
  type NodePicture,
  type NodeState,
  type PersonPicture,
  STATE_REMARKS,
  type WirePicture,
} from "./cluster-picture.ts";

/** The cluster of a scene as it is now. `fraction` is the part of a millisecond that has passed since `elapsedMs`. */
export function clusterPicture(visit: Visit, fraction: number): ClusterPicture {
  const { experiment, view: scene } = visit;
  const { nodes, homes } = experiment;
  const elapsedMs = experiment.elapsedMs + fraction;
  const marked = markedWrites(experiment);
  // Which machines keep the keys may be what the visitor bets on. So it shows once something has happened.
  const showsKeepers = scene.steps.length === 0 || visit.stepsMs.length > 0;
  const keepers = new Set(
    showsKeepers ? scene.keys.flatMap((key) => experiment.primaries(key)) : [],
  );
  const pictures = nodes.map((id) => ({
    ...nodePicture(experiment, scene, id, marked),
    isKeeper:
      scene.showsRing && scene.keys.length === 0
        ? ringOf(experiment, id)?.owners.some((owner) => owner.id === id) === true
        : scene.keys.length === 0 || keepers.has(id),
  }));
  const wires = [
    ...nodes.flatMap((from, index) => nodes.slice(index + 1).map((to) => [from, to] as const)),
    ...homes,
  ];
  return {
    nodes: pictures,
    people: [...homes].map(([client, home]) =>
      personPicture(experiment, scene, client, home, elapsedMs),
    ),
    wires: wires.map(([from, to]) => wirePicture(experiment, scene, from, to)),
    messages: messagePictures(experiment, scene, elapsedMs, marked),
    lines: Math.max(scene.lines, ...pictures.map(({ lines }) => lines.length)),
  };
}

function wirePicture(experiment: Experiment, scene: Scene, from: string, to: string): WirePicture {
  const isCut = experiment.wires.isCut(from, to) || experiment.wires.isCut(to, from);
  const distance = scene.showsDistances && experiment.wires.distance(from, to);
  return {
    from,
    to,
    isCut,
    label: distance === undefined ? "" : `${distance} ms`,
    name: `Wire between ${placeName(from)} and ${placeName(to)}, ${isCut ? "cut. Mend it" : "whole. Cut it"}`,
  };
}

function personPicture(
  experiment: Experiment,
  { keys }: Scene,
  client: string,
  home: NodeId,
  elapsedMs: number,
): PersonPicture {
  const call = experiment.calls.findLast(
    (each) => each.client === client && keys.includes(each.key),
  );
  const order = experiment.orders.findLast((each) => each.client === client);
  const isOrder = order !== undefined && order.beganMs >= (call?.beganMs ?? 0);
  const { text: said, isWaiting } = isOrder ? orderOf(order) : speechOf(call, elapsedMs);
  const heard = experiment.followers.get(client)?.keys.join("");
  const text = [heard && `knows ${heard}`, said].filter(Boolean).join(", ");
  const person = nameOf(client);
  const name = `${person}, ${text || "silent"}. Let ${person} read or write`;
  return { id: client, title: person, home, text, isWaiting, name };
}

function nodePicture(
  experiment: Experiment,
  scene: Scene,
  id: NodeId,
  marked: ReadonlySet<string>,
): Omit<NodePicture, "isKeeper"> {
  const stored = experiment.scenario.stored(id);
  const rows = scene.keys.flatMap((key) => stored.filter((row) => row.key === key));
  const own = new Set(
    rows.flatMap(({ hintFor, versions }) =>
      hintFor.length > 0 ? [] : versions.map(({ operation }) => operation),
    ),
  );
  const lines = rows.flatMap(({ key, versions, hintFor, intent, isDecision }) => {
    const siblings = versions
      // A node that has its own copy keeps the same again for others. That would be one line too many.
      .filter(({ operation }) => hintFor.length === 0 || !own.has(operation))
      .map((version): Line => {
        // A delete is a version as well, until all replicas have it.
        if (version.isDeleted) {
          // Whoever takes the last item out of a set has deleted nothing.
          const text = experiment.kindOf(key) === "set" ? "empty" : "deleted";
          return { text: scene.show?.(key, text) ?? text, isMarked: false, hintFor };
        }
        const value = experiment.valueOf(version);
        const text = scene.show?.(key, value) ?? value;
        const isMarked = marked.has(`${key}\n${version.json === undefined ? value : ""}`);
        if (isDecision) return { text: `${text} ✓`, isMarked, hintFor, sign: "decision" };
        return { text, isMarked, hintFor };
      });
    if (intent?.operation !== undefined) {
      const value = experiment.scenario.valueOf(intent.operation) ?? "";
      const text = `${scene.show?.(key, value) ?? value}?`;
      siblings.push({ text, isMarked: marked.has(`${key}\n${value}`), hintFor, sign: "intent" });
    }
    if (scene.joinsSiblings !== true || siblings.length < 2) return siblings;
    return [{ ...siblings[0]!, text: siblings.map(({ text }) => text).join(" | ") }];
  });
  if (scene.showsKeys) {
    const keys = experiment.keysOn(id);
    const isNew = experiment.heldBefore.get(id)?.length === 0;
    lines.splice(0, lines.length);
    if (keys.length > 0) lines.push({ text: keys.join(""), isMarked: isNew, hintFor: [] });
  }
  return {
    id,
    state: stateOf(experiment, id),
    lines,
    remark: remarkOf(experiment, scene, id),
    ...(scene.showsOpinions && { heard: heardOf(experiment, id) }),
  };
}

/** Who hears a machine, and for how long it has been silent. */
function heardOf(experiment: Experiment, id: NodeId): NonNullable<NodePicture["heard"]> {
  const ended = experiment.timeline.findLast(({ act }) => "node" in act && act.node === id);
  const isUp = stateOf(experiment, id) === "up" || ended === undefined;
  const label = isUp ? "heard by" : `for ${ms(experiment.elapsedMs - ended.atMs)}`;
  const opinions = opinionsOf(experiment, id).map((opinion): HeardBy => {
    const isIndirect = opinion.state === "alive" && experiment.wires.isCut(id, opinion.by);
    return isIndirect ? { ...opinion, state: "indirect" } : opinion;
  });
  return { label, opinions };
}

/** The most important thing to say about a machine besides what it holds. */
function remarkOf(experiment: Experiment, scene: Scene, id: NodeId): string {
  return (
    STATE_REMARKS[stateOf(experiment, id)] ||
    ailmentOf(experiment, id) ||
    (scene.showsRing && `ring ${ringOf(experiment, id)?.epoch}`) ||
    rumourOf(experiment, id) ||
    cellOf(experiment, id)
  );
}

function cellOf(experiment: Experiment, id: NodeId): string {
  if (!experiment.settings.hasCells) return "";
  return ringOf(experiment, id)?.owners.find((owner) => owner.id === id)?.cell ?? "";
}

function orderOf(order: Order): { text: string; isWaiting: boolean } {
  const end = endOf(order);
  if (end === "open") return { text: `adds ${order.node}`, isWaiting: true };
  return { text: end === "done" ? "“done”" : end, isWaiting: false };
}

function ringOf(experiment: Experiment, id: NodeId) {
  return experiment.scenario.machine(id).storageNode?.ring?.record;
}

function stateOf(experiment: Experiment, id: NodeId): NodeState {
  const { isPaused, isRunning } = experiment.scenario.machine(id);
  if (isPaused) return "asleep";
  if (isRunning) return "up";
  return experiment.burnt.has(id) ? "burnt" : "off";
}

/** Commits take 2 ms on a healthy disk. */
const SLOW_COMMIT_MS = 50;

function ailmentOf(experiment: Experiment, id: NodeId): string {
  const { disk, clock } = experiment.scenario.machine(id);
  if (disk.commitMs > SLOW_COMMIT_MS) return "slow disk";
  if (clock.offsetMs === 0) return "";
  return `clock ${clock.offsetMs > 0 ? "+" : "−"}${Math.abs(clock.offsetMs) / 1_000} s`;
}

/** What most other machines think of one, if that is nothing good. */
function rumourOf(experiment: Experiment, id: NodeId): string {
  const opinions = opinionsOf(experiment, id);
  // A single voice counts little: across a cut everybody is silent.
  const most = (state: string): boolean =>
    2 * opinions.filter((each) => each.state === state).length > opinions.length;
  return most("dead") ? "dead?" : most("suspected") ? "silent?" : "";
}

/**
 * The writes of the last step that wrote anything, as "key\nvalue". If a client wrote a key more than once, only its
 * last write counts. Of a key with a data type, the value is empty: what it shows comes from many writes.
 */
function markedWrites(experiment: Experiment): Set<string> {
  const puts = experiment.calls.filter(({ kind }) => kind !== "get" && kind !== "delete");
  const lastMs = puts.at(-1)?.beganMs ?? 0;
  const step = experiment.timeline.findLast(
    ({ atMs, act }) => act.type === "step" && atMs <= lastMs,
  );
  const sinceMs = step?.atMs ?? lastMs;
  const last = new Map<string, string>();
  for (const { client, key, value = "", other, beganMs } of puts) {
    if (beganMs < sinceMs) continue;
    last.set(`${client}\n${key}`, `${key}\n${value}`);
    if (other) last.set(`${client}\n${other.key}`, `${other.key}\n${other.value}`);
  }
  return new Set(last.values());
}

/** A message that comes to a cut wire stops before the gap. */
const GAP = 0.4;

function messagePictures(
  experiment: Experiment,
  scene: Scene,
  elapsedMs: number,
  marked: ReadonlySet<string>,
): MessagePicture[] {
  return experiment.observed.messages.flatMap((message) => {
    const { carrier, key, number, from, to, operations } = message;
    if (!isShown(experiment, scene, message) || carrier.state !== "underWay") return [];
    const sentMs = experiment.elapsedAt(carrier.sentMs);
    const dueMs = experiment.elapsedAt(carrier.dueMs);
    const part = dueMs > sentMs ? Math.max(0, (elapsedMs - sentMs) / (dueMs - sentMs)) : 1;
    const isStuck =
      (experiment.wires.isCut(from, to) || experiment.isCaught(message)) && part >= GAP;
    const isMarked = operations.some((operation) =>
      marked.has(`${key}\n${experiment.scenario.valueOf(operation) ?? ""}`),
    );
    if ((part > 1 && !isStuck) || (isStuck && !hasWire(experiment, from, to))) return [];
    return [{ number, from, to, part: isStuck ? GAP : part, isMarked, isStuck }];
  });
}

/** Whether a wire is drawn between two places. A client has one to the machine that it asks now, and no other. */
function hasWire({ homes }: Experiment, from: string, to: string): boolean {
  return (homes.get(from) ?? to) === to && (homes.get(to) ?? from) === from;
}

/** What a client says: what it was told last, or that it waits. */
export function speechOf(
  call: ShownCall | undefined,
  elapsedMs: number,
): { text: string; isWaiting: boolean } {
  if (call === undefined) return { text: "", isWaiting: false };
  if (call.told === undefined) {
    return {
      text: `waits ${Math.max(0, Math.round(elapsedMs - call.beganMs))} ms`,
      isWaiting: true,
    };
  }
  return { text: answerOf(call), isWaiting: false };
}

function answerOf({ told }: ShownCall): string {
  if (told === undefined) return "";
  if (told.outcome === "ok" && "values" in told) {
    return told.values.length === 0 ? "reads nothing" : `reads “${told.values.join("” and “")}”`;
  }
  switch (told.outcome) {
    case "ok":
      return "“ok”";
    case "inDoubt":
      return "in doubt";
    default:
      return "refused";
  }
}
