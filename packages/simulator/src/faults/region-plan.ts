import { below, pick, type SeededRandom, shuffle } from "@coterie/core";
import type { Layout } from "../cluster/layout.ts";
import type { FaultKind } from "./fault.ts";
import type { Plan } from "./fault-schedule.ts";
import { OWNERS_MIN } from "./ring-order.ts";

/** The first region has the bootstrap node, and never leaves. It sorts first, so nodes that own nothing use it. */
const REGIONS = ["eu", "jp", "us"];
/** During the longest cut, each side declares the other dead. */
const CUTS_MS = [100, 400, 1_500, 1_500, 5_000, 30_000];

/** What a run with `disasters` may lose in its last act. */
export const DISASTER_KINDS = ["zoneLoss", "regionLoss", "regionAndNodeLoss"] as const;

/** Why runs with these options cannot have regions. Undefined if they can. */
export function whyNoRegions({ nodes }: { readonly nodes: number }): string | undefined {
  if (nodes >= OWNERS_MIN) return undefined;
  return `each region holds ${OWNERS_MIN} copies: --regions needs --nodes ${OWNERS_MIN} or more`;
}

/** If the ring changes, some nodes or whole regions own nothing at first. */
export function drawLayout(random: SeededRandom, nodesMax: number, hasSpares: boolean): Layout {
  const upTo = (most: number): number => OWNERS_MIN + below(random, most - OWNERS_MIN + 1);
  const regions: Record<string, number> = {};
  const spares: Record<string, number> = {};
  for (const [i, name] of REGIONS.slice(0, pick(random, [2, 2, 3])).entries()) {
    // Later regions tend to be small, because the cost of a run grows with the square of its nodes.
    const nodes = upTo(i === 0 ? nodesMax : upTo(nodesMax));
    const firstOwners = i > 0 && below(random, 3) === 0 ? 0 : upTo(nodes);
    regions[name] = hasSpares ? firstOwners : nodes;
    spares[name] = nodes - regions[name];
  }
  return { regions, spares, zones: pick(random, [[""], ["a", "b", "c"]]) };
}

/** Plans cuts between regions, one after the other. They count as `partition` or `oneWay`, and need that kind. */
export function* planCuts(
  random: SeededRandom,
  regions: readonly string[],
  faults: readonly FaultKind[],
): Plan {
  const kinds = faults.filter((kind) => kind === "partition" || kind === "oneWay");
  if (regions.length === 0 || kinds.length === 0) return;
  const gapMsMax = 2_000 * 2 ** below(random, 5);
  for (let healedMs = 0; ;) {
    const [from, ...others] = shuffle(random, [...regions]);
    // Of three regions, one may still reach both others.
    const to = others.slice(below(random, others.length));
    const isOneWay = pick(random, kinds) === "oneWay";
    const forMs = pick(random, CUTS_MS);
    const atMs = healedMs + 1 + below(random, gapMsMax);
    healedMs = atMs + forMs;
    yield { atMs, fault: { kind: "regionCut", from: from!, to, isOneWay, forMs } };
  }
}
