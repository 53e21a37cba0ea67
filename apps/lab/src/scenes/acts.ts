import type { NodeId } from "@coterie/core";
import type { Act } from "../world/act.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";
import { isCalm } from "../world/opinions.ts";
import { type Beat, NOTICED_MS } from "../world/player.ts";

interface WriteOptions {
  readonly w?: number;
  readonly strict?: boolean;
  readonly isBlind?: boolean;
}

interface ReadOptions {
  readonly r?: number;
  readonly strict?: boolean;
  readonly isMonotonic?: boolean;
}

/** A put with the default W of the scene. */
export function put(
  client: string,
  key: string,
  value: string,
  { w = 0, strict = false, isBlind = false }: WriteOptions = {},
): Act {
  return { type: "put", client, key, value, w, strict, isBlind };
}

export function get(
  client: string,
  key: string,
  { r = 0, strict = false, isMonotonic = false }: ReadOptions = {},
): Act {
  return { type: "get", client, key, r, strict, isMonotonic };
}

/** Cuts every wire between the two groups. */
export function part(some: readonly NodeId[], others: readonly NodeId[]): Act[] {
  return some.flatMap((from) => others.map((to): Act => ({ type: "cut", from, to })));
}

/** Cuts the first machine that keeps a key, and one that does not, off from the three others. */
export function cutInTwo(key: string): Beat {
  return {
    acts: (experiment) => {
      const [a, b, c] = experiment.primaries(key) as [string, string, string];
      const [d, e] = othersOf(experiment, key) as [string, string];
      return part([a, d], [b, c, e]);
    },
    restMs: NOTICED_MS,
  };
}

/** After the wires were mended: the machines need some seconds until all of them hear one another again. */
export const untilCalm: Beat = { acts: () => [], until: isCalm, restMs: 100 };

/** Mends all wires, and waits until something has come of it and all is calm. */
export function mendUntil(until: (experiment: Experiment) => boolean, restMs = 100): Beat[] {
  return [{ acts: () => [{ type: "heal" }], until, restMs }, untilCalm];
}

/** Nodes that are not among the primaries of a key. */
export function othersOf(experiment: Experiment, key: string): NodeId[] {
  const primaries = experiment.primaries(key);
  return experiment.nodes.filter((id) => !primaries.includes(id));
}

export function lastCall(experiment: Experiment, of: Partial<ShownCall>): ShownCall | undefined {
  const wanted = Object.entries(of) as [keyof ShownCall, unknown][];
  return experiment.calls.findLast((call) => wanted.every(([name, value]) => call[name] === value));
}

export function tookMs({ beganMs, endMs }: ShownCall): number {
  return endMs! - beganMs;
}

/** The moment to look at again: a call that has ended, and some time after it. */
export function during(
  { beganMs, endMs }: ShownCall,
  afterMs = 0,
): { fromMs: number; toMs: number } {
  return { fromMs: beganMs, toMs: endMs! + afterMs };
}

/** Whether no operator waits. */
export function areOrdersAnswered({ orders }: Experiment): boolean {
  return orders.every(({ endMs }) => endMs !== undefined);
}

/** The values of a key on a node's disk, without hints for other nodes. */
export function valuesAt(experiment: Experiment, node: NodeId, key: string): string[] {
  return experiment
    .held(node, key)
    .filter(({ hintFor }) => hintFor.length === 0)
    .flatMap(({ versions }) => versions)
    .filter(({ isDeleted }) => !isDeleted)
    .map((version) => experiment.valueOf(version));
}

/** Whether all machines that keep a key have the same of it. */
export function isEqualEverywhere(experiment: Experiment, key: string): boolean {
  const own = experiment
    .primaries(key)
    .map((id) => experiment.held(id, key).find(({ hintFor }) => hintFor.length === 0)?.checksum);
  return new Set(own).size === 1;
}

export function holdersOf(experiment: Experiment, key: string, value: string): NodeId[] {
  return experiment.nodes.filter((node) => valuesAt(experiment, node, key).includes(value));
}

/** Whether a node still keeps the note that a key was deleted. */
export function hasTombstone(experiment: Experiment, node: NodeId, key: string): boolean {
  return experiment.held(node, key).some(({ versions }) => versions.some((each) => each.isDeleted));
}

/**
 * Machines ask whoever has answered them fastest, so they have to know one another before a scene begins. For that,
 * clients read another key that the same machines keep, in the same order. The drawing does not show it.
 */
export function getAcquainted(
  clients: readonly string[],
  key: string,
  times = 4,
  restMs = 100,
): Beat[] {
  const acts: Beat["acts"] = (experiment) => {
    const keepers = experiment.primaries(key).join();
    let number = 1;
    while (experiment.primaries(`${key} ${number}`).join() !== keepers) number++;
    return clients.map((client) => get(client, `${key} ${number}`));
  };
  return Array.from({ length: times }, () => ({ acts, restMs }));
}
