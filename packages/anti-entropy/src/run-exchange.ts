import type { NodeId } from "@coterie/core";
import type {
  ExchangeEffect,
  Item,
  KeyDifference,
  MerkleExchange,
  Suspect,
  TreeId,
} from "@coterie/merkle-tree";
import type { ComparePorts, PeerAnswer, Unavailable } from "./compare-ports.ts";

/** Leaves in which one side has no rows. */
interface MissingLeaves {
  readonly where: "here" | "there";
  readonly from: number;
  readonly to: number;
}

/** The result of an exchange: the suspects of a comparison, or the differences that a recheck found. */
export interface ExchangeFindings {
  readonly type: "found";
  readonly suspects: readonly Suspect[];
  readonly missing: readonly MissingLeaves[];
  readonly differences: readonly KeyDifference[];
  /** Leaves that differ, and have too many rows for one list at either side. See `compareSlices`. */
  readonly large: ReadonlySet<number>;
  /** Whether the peer may lack rows of the partition. */
  readonly recovering: boolean;
}

/** Carries out an exchange, one request at a time. */
export async function runExchange(
  ports: ComparePorts,
  peer: NodeId,
  of: TreeId,
  exchange: MerkleExchange,
): Promise<ExchangeFindings | Unavailable> {
  const suspects: Suspect[] = [];
  const missing: MissingLeaves[] = [];
  const differences: KeyDifference[] = [];
  const large = new Set<number>();
  let recovering = false;
  const todo: ExchangeEffect[] = exchange.start();
  for (let effect = todo.shift(); effect !== undefined; effect = todo.shift()) {
    switch (effect.type) {
      case "send": {
        const answer = await ports.ask(peer, of, effect.request);
        if (answer.type === "unavailable") return answer;
        recovering ||= answer.recovering;
        noteLarge(answer, large);
        todo.push(...exchange.receive(answer.reply));
        break;
      }
      case "scan": {
        const items = await ownItems(ports, of, effect.leaf, large);
        if (items === undefined) return { type: "unavailable", reason: NOT_READ };
        todo.push(...exchange.scanned(effect.leaf, items));
        break;
      }
      case "missing":
        missing.push(effect);
        break;
      case "differences":
        if (!large.has(effect.leaf)) differences.push(...effect.differences);
        break;
      case "compared":
        suspects.push(...effect.suspects);
        break;
      case "failed":
        return { type: "unavailable", reason: effect.reason };
      case "rebuild":
      case "rechecked":
        // Nothing to do. The shard itself compares its rows with its leaves when it returns them, and the tree here is
        // a copy from before newer writes.
        break;
    }
  }
  return { type: "found", suspects, missing, differences, large, recovering };
}

function noteLarge({ reply, tooLarge }: PeerAnswer, large: Set<number>): void {
  if (tooLarge && reply.type === "items") for (const { leaf } of reply.leaves) large.add(leaf);
}

/** This node's rows of a leaf. If they are more than one slice, it adds the leaf to `large` instead. */
async function ownItems(
  ports: ComparePorts,
  of: TreeId,
  leaf: number,
  large: Set<number>,
): Promise<readonly Item[] | undefined> {
  const slices = ports.slices?.();
  if (slices === undefined) return ports.items(of, leaf);
  if (large.has(leaf)) return [];
  const slice = await slices.read(of, leaf, {});
  if (slice?.next === undefined) return slice?.items;
  large.add(leaf);
  return [];
}

export const NOT_READ = "this node is still adding up the rows of the partition";
