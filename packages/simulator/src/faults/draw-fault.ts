// Draws the details of one fault. The first of `nodes` has founded the cluster: it is never wiped or given up.

import { below, fraction, type NodeId, pick, type Random, shuffle } from "@coterie/core";
import type {
  Fault,
  Harm,
  HarmKind,
  IdentityFault,
  IdentityFaultKind,
  MachineFault,
  MachineFaultKind,
} from "./fault.ts";
import type { RingFault, RingFaultKind } from "./ring-fault.ts";

type Nodes = readonly NodeId[];

const HOUR_MS = 3_600_000;

export function drawHarm(random: Random, kind: HarmKind, nodes: Nodes, clients: number): Harm {
  const [node, other = node] = shuffle(random, [...nodes]) as [NodeId, NodeId?];
  // Mostly short, sometimes seconds.
  const duration = (): number => 20 * 2 ** below(random, 9);
  // In a third of the cases two or more nodes, which sometimes are just the primaries of a key.
  const some = (): Nodes =>
    below(random, 3) > 0
      ? [node]
      : shuffle(random, [...nodes]).slice(0, 2 + below(random, nodes.length - 1));
  const forMs = duration();
  switch (kind) {
    case "crash":
      return {
        kind,
        node,
        power: below(random, 4) === 0,
        atCall: 1 + below(random, 12),
        awaits: below(random, 3) === 0 ? 0 : below(random, 12),
        downMs: forMs,
      };
    case "pause":
      return { kind, node, forMs };
    case "partition": {
      const all = shuffle(random, [...nodes]);
      const cut = 1 + below(random, all.length - 1);
      return { kind, some: all.slice(0, cut), others: all.slice(cut), forMs };
    }
    case "oneWay":
      return { kind, from: node, to: other, forMs };
    case "reset":
    case "hang":
      return { kind, from: node, to: other };
    case "slowNetwork":
      return { kind, node, delayMs: 20 + below(random, 600), forMs };
    case "slowDisk":
      return { kind, node, commitMs: 50 + below(random, 500), forMs };
    case "diskError":
      return { kind, nodes: some() };
    case "diskFull":
      return { kind, nodes: some(), forMs };
    case "clockJump":
      return { kind, node, byMs: below(random, 60_000) - 30_000 };
    case "clockDrift":
      return { kind, node, rate: 0.9 + fraction(random) / 5 };
    case "wipe":
      return {
        kind,
        node: pick(random, nodes.slice(1)),
        downMs: forMs,
        againMs: duration(),
      };
    case "restore":
      return { kind, node, ageMs: duration(), downMs: forMs, againMs: duration() };
    case "rot":
      return {
        kind,
        node,
        rows: Array.from({ length: 1 + below(random, 4) }, () => below(random, 1_000)),
      };
    case "clientVanish":
      return { kind, client: below(random, clients) };
  }
}

export function drawMachineFault(
  random: Random,
  kind: MachineFaultKind,
  nodes: Nodes,
): MachineFault {
  const node = pick(random, nodes);
  switch (kind) {
    case "syncError":
      return {
        kind,
        node,
        comesBack: below(random, 3) > 0,
        crashMs: below(random, 3) > 0 ? below(random, 20) : undefined,
        downMs: 20 * 2 ** below(random, 7),
      };
    case "clockLeap":
      return {
        kind,
        nodes: below(random, 2) === 0 ? [node] : nodes,
        byMs: (below(random, 3) === 0 ? -1 : 1) * (HOUR_MS / 2 + below(random, 3 * HOUR_MS)),
        forMs: 4_000 * 2 ** below(random, 3),
      };
  }
}

export function drawRingFault(
  random: Random,
  kind: Exclude<RingFaultKind, "ringForce">,
  nodes: Nodes,
): RingFault {
  const shuffled = shuffle(random, [...nodes]);
  const at = pick(random, nodes);
  switch (kind) {
    case "ringMove":
      return { kind, nodes: shuffled.slice(0, 1 + below(random, 2)), at };
    case "ringRivals": {
      const rival = pick(random, nodes);
      return { kind, nodes: [shuffled[0]!, shuffled.at(-1)!], at: [at, rival] };
    }
    case "ringWeight":
      return { kind, node: shuffled[0]!, weight: 1 + below(random, 3), at };
    case "ringPause":
      return { kind, at, forMs: 50 * 2 ** below(random, 7) };
    case "ringAbort":
      return { kind, at };
    case "ringReplace":
    case "ringRemove":
      return {
        kind,
        node: pick(random, nodes.slice(1)),
        at,
        wiped: below(random, 2) === 0,
        againMs: 500 * 2 ** below(random, 6),
      };
  }
}

/** A majority of the owners stops for so long that the ring is forced. `replaces`: one of them is replaced. */
export function drawForce(random: Random, all: Nodes, replaces: boolean): RingFault {
  const nodes = shuffle(random, [...all]);
  const power = below(random, 2) === 0;
  return { kind: "ringForce", nodes, power, downMs: 100 * 2 ** below(random, 6), replaces };
}

export function drawIdentityFault(
  random: Random,
  kind: IdentityFaultKind,
  nodes: Nodes,
): IdentityFault {
  const downMs = 20 * 2 ** below(random, 7);
  const node = kind === "refound" ? nodes[0]! : pick(random, nodes);
  const later = 50 * 2 ** below(random, 7);
  // Shorter or longer than a copy waits for its original.
  const awayMs = pick(random, [0, later, 6_000 + later]);
  return kind === "refound"
    ? { kind, node, downMs, againMs: later }
    : { kind, node, downMs, awayMs, forMs: 7_000 + later };
}

/** Such a refusal speaks for one attempt only. Another node may have carried out the write, or may still do so. */
export function drawRefusal(random: Random, nodes: Nodes): Fault {
  return { kind: "refusal", node: pick(random, nodes), forMs: 50 * 2 ** below(random, 5) };
}

export function drawUpgradeStep(random: Random, nodes: Nodes): Fault {
  const node = pick(random, nodes);
  if (below(random, 3) === 0) return { kind: "finalize", at: node };
  const isNew = below(random, 8) > 0;
  return { kind: "release", node, isNew, downMs: 20 * 2 ** below(random, 7) };
}
