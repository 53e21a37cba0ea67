// Each node reports whether it is at its capacity. `coterie status` and the console say it of the cluster.
import { nodesInWords } from "@coterie/core";
import type { NodeStatus } from "@coterie/wire";
import { durationToText } from "../../shared/output/table.ts";

/** Nobody should add nodes because of a shorter time at the capacity. */
const BURST_MS = 30_000;
/** Of the things that are busy. The JSON has that of each node. */
const NAMED_MAX = 3;

/** Sentences that say who is at its capacity, and what to do. Undefined if all nodes have room. */
export function capacityInWords(nodes: readonly NodeStatus[]): string | undefined {
  const full = nodes.flatMap(({ id, atCapacity }) => (atCapacity ? [{ id, ...atCapacity }] : []));
  if (full.length === 0) return undefined;
  const owners = nodes.filter(({ owner }) => owner);
  const answering = owners.filter(({ uptimeMs }) => uptimeMs > 0);
  const isCluster = answering.every(({ atCapacity }) => atCapacity !== undefined);
  const who = isCluster ? "The cluster" : nodesInWords(full.map(({ id }) => id));
  const been = isCluster || full.length === 1 ? "has been at its" : "have been at their";
  const longestMs = Math.max(...full.map(({ forMs }) => forMs));
  const time = durationToText(longestMs);
  const bucket = commonest(full.map(({ busiestBucket }) => busiestBucket).filter(Boolean));
  const busy = [...new Set(full.flatMap((each) => each.busy ?? []))].slice(0, NAMED_MAX);
  return [
    `${who} ${been} capacity for ${time}: calls wait, and may fail as OVERLOADED.`,
    ...(busy.length === 0 ? [] : [`They wait for ${new Intl.ListFormat("en").format(busy)}.`]),
    ...(bucket === undefined ? [] : [`The busiest bucket is "${bucket}".`]),
    answering.length < owners.length
      ? "Make fewer calls until all nodes answer again."
      : longestMs < BURST_MS
        ? "A burst, such as an import, does that. Look again in a minute."
        : isCluster
          ? "Make fewer calls, or add nodes."
          : "If `coterie top` shows a hot key, spread its calls. Otherwise make fewer calls, or add nodes.",
  ].join(" ");
}

function commonest(names: readonly string[]): string | undefined {
  const countOf = (name: string): number => names.filter((each) => each === name).length;
  return names.toSorted((a, b) => countOf(b) - countOf(a))[0];
}
