import { inLanes, type NodeId, shuffle, sleep, type Token } from "@coterie/core";
import { MerkleExchange, type Suspect } from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
import type { ComparePorts } from "./compare-ports.ts";
import { repairTree } from "./repair-tree.ts";
import { NOT_READ, runExchange } from "./run-exchange.ts";

/** A tree, and the peer with which it is compared. */
export interface Comparison extends TreeId {
  readonly peer: NodeId;
}

/** The result of one comparison. */
export interface Compared {
  readonly comparison: Comparison;
  /** Why the replicas may still differ, as a sentence. Undefined if they are equal now. */
  readonly failure: string | undefined;
  /** Whether they differed for longer than a write takes. */
  readonly differed: boolean;
  readonly pulled: number;
  readonly pushed: number;
}

export interface CompareOptions {
  /**
   * Time between a comparison and the second look at its differences, in milliseconds. Must be longer than a write
   * needs to reach all replicas.
   */
  readonly settleMs: number;
  /** Only copies rows that this replica lacks. */
  readonly pullOnly?: boolean;
  /** Number of trees that are compared at the same time. Default 1. More pay on a long link. */
  readonly lanes?: number;
  readonly isStopped: () => boolean;
  readonly onCompared: (compared: Compared) => void;
}

/**
 * Compares trees with other replicas, waits once for writes in flight, compares the differences again, and repairs
 * those that remain, in both directions. Peers are compared one after the other, so that the rows from one are not
 * fetched again from the next.
 */
export async function compareReplicas(
  ports: ComparePorts,
  comparisons: readonly Comparison[],
  { settleMs, pullOnly = false, lanes = 1, isStopped, onCompared }: CompareOptions,
): Promise<void> {
  const suspected: { comparison: Comparison; suspects: readonly Suspect[] }[] = [];
  const fail = (comparison: Comparison, failure: string): void =>
    onCompared({ comparison, failure, differed: false, pulled: 0, pushed: 0 });
  const agree = (comparison: Comparison): void =>
    onCompared({ comparison, failure: undefined, differed: false, pulled: 0, pushed: 0 });

  for (const [peer, trees] of byPeer(comparisons)) {
    if (isStopped()) return;
    const differing = await compareRoots(ports, peer, trees, fail, agree);
    await inLanes(
      differing,
      () => lanes,
      async (comparison) => {
        if (isStopped()) return;
        const tree = await ports.tree(comparison);
        if (tree === undefined) {
          fail(comparison, NOT_READ);
          return;
        }
        const found = await runExchange(ports, peer, comparison, MerkleExchange.compare(tree));
        if (found.type === "unavailable") fail(comparison, found.reason);
        else if (found.suspects.length === 0) agree(comparison);
        else suspected.push({ comparison, suspects: found.suspects });
      },
    );
  }
  if (suspected.length === 0 || isStopped()) return;
  await sleep(ports.timers, settleMs);
  // Other replicas may be repairing the same one. In the same order, each of them would send it the same rows.
  await inLanes(
    ports.random === undefined ? suspected : shuffle(ports.random, suspected),
    () => lanes,
    async ({ comparison, suspects }) => {
      if (isStopped()) return;
      const beganMs = ports.clock.monotonicMs();
      onCompared(await recheck(ports, comparison, suspects, pullOnly));
      // At most half of the time goes into repair. The rest is for clients, if there are any.
      if (!ports.isQuiet?.()) await sleep(ports.timers, ports.clock.monotonicMs() - beganMs);
    },
  );
}

async function compareRoots(
  ports: ComparePorts,
  peer: NodeId,
  trees: readonly Comparison[],
  fail: (comparison: Comparison, failure: string) => void,
  agree: (comparison: Comparison) => void,
): Promise<readonly Comparison[]> {
  const roots = await ports.roots(trees);
  const read: Comparison[] = [];
  const known: Token[] = [];
  for (const [at, comparison] of trees.entries()) {
    const root = roots[at];
    if (root === undefined) fail(comparison, NOT_READ);
    else {
      read.push(comparison);
      known.push(root);
    }
  }
  if (read.length === 0) return [];
  const answer = await ports.askRoots(peer, read, known);
  if (answer.type === "unavailable") {
    for (const comparison of read) fail(comparison, answer.reason);
    return [];
  }
  const differing = new Set(answer.indices);
  for (const [at, comparison] of read.entries()) if (!differing.has(at)) agree(comparison);
  return read.filter((_, at) => differing.has(at));
}

async function recheck(
  ports: ComparePorts,
  comparison: Comparison,
  suspects: readonly Suspect[],
  pullOnly: boolean,
): Promise<Compared> {
  const failed = (failure: string): Compared => ({
    comparison,
    failure,
    differed: true,
    pulled: 0,
    pushed: 0,
  });
  const { peer } = comparison;
  const tree = await ports.tree(comparison);
  if (tree === undefined) return failed(NOT_READ);
  const exchange = MerkleExchange.recheck(tree, suspects);
  const found = await runExchange(ports, peer, comparison, exchange);
  if (found.type === "unavailable") return failed(found.reason);
  const { differed, pulled, pushed, failure } = await repairTree(
    ports,
    peer,
    comparison,
    found,
    pullOnly,
  );
  return { comparison, differed, pulled, pushed, failure };
}

function byPeer(comparisons: readonly Comparison[]): Map<NodeId, Comparison[]> {
  const groups = new Map<NodeId, Comparison[]>();
  for (const comparison of comparisons) {
    const group = groups.get(comparison.peer);
    if (group === undefined) groups.set(comparison.peer, [comparison]);
    else group.push(comparison);
  }
  return groups;
}
