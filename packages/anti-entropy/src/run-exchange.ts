import type { NodeId } from "@coterie/core";
import type {
  ExchangeEffect,
  Item,
  KeyDifference,
  MerkleExchange,
  Suspect,
} from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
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

/** Differences in fewer places of a tree than this are cheap to repair one by one. */
const SCATTERED_MIN = 16;

export const TOO_DIFFERENT: Unavailable = { type: "unavailable", reason: "too many leaves differ" };

/**
 * Carries out an exchange, one request at a time. It ends early with `TOO_DIFFERENT` if this node lacks rows in more
 * than `leavesMax` scattered leaves.
 */
export async function runExchange(
  ports: ComparePorts,
  peer: NodeId,
  of: TreeId,
  exchange: MerkleExchange,
  leavesMax = Number.POSITIVE_INFINITY,
): Promise<ExchangeFindings | Unavailable> {
  const suspects: Suspect[] = [];
  const missing: MissingLeaves[] = [];
  const differences: KeyDifference[] = [];
  const large = new Set<number>();
  let recovering = false;
  let places = 0;
  let leaves = 0;
  const todo: ExchangeEffect[] = exchange.start();
  for (let effect = todo.shift(); effect !== undefined; effect = todo.shift()) {
    const width = leavesBehind(effect);
    leaves += width;
    if (width > 0 && ++places >= SCATTERED_MIN && leaves > leavesMax) return TOO_DIFFERENT;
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

/** In how many leaves this node may lack rows, as far as this effect shows. */
function leavesBehind(effect: ExchangeEffect): number {
  if (effect.type === "scan") return 1;
  return effect.type === "missing" && effect.where === "here" ? effect.to - effect.from : 0;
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
