import { bytesEqual, type NodeId, nodeIdsIn, type RowKey } from "@coterie/core";
import { type DropHintCommand, partitionOfRow, type ShardMailbox } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { causalityOf, clockWithout, decodeCausality, subsumes } from "@coterie/versions";

/** What a primary holds of a key now. `versions` is undefined if it has no row. */
export interface Held {
  readonly node: NodeId;
  readonly versions: Uint8Array | undefined;
}

export interface HintWatchParts {
  /** Number of partitions of the hash space. */
  readonly partitions: number;
  /** The most bytes that the hints of a shard may take. */
  readonly bytesMax: number;
  /**
   * Looks at each primary of a key that `node` knows of. Gives undefined for one that cannot be asked, and no primaries
   * for a key of another bucket.
   */
  readonly lookAtPrimaries: (
    key: string,
    node: NodeId,
    rowKey: RowKey,
  ) => readonly Promise<Held | undefined>[];
  /** Whether the node is leaving the ring, and so may hand its hints to owners that stay: to one for each primary. */
  readonly mayHandOver: (node: NodeId) => boolean;
  readonly regionOf?: (node: NodeId) => string | undefined;
}

/** More than a stored hint takes besides its key and its versions. */
const HEADER_BYTES = 128;

/** What one write has added to a hint. */
interface Addition {
  readonly versions: Uint8Array;
  /** See `HintWatch.checkShard`. */
  readonly sweep: number;
}

/**
 * Watches hints from outside, and checks three rules:
 * 1. Hints take no more space than the limit.
 * 2. When a hint is dropped, every primary of its key has durably all that the hint had. Only a shard whose hint space
 *    is half full removes one that its node wants to keep, and then only other regions may lack it. A primary may
 *    leave out the dots of replaced versions that a round has folded there.
 * 3. A node that stops being an owner has no hints.
 *
 * Nodes that ever lost their disk are left out, because they may have confirmed the data before they lost it.
 */
export class HintWatch {
  readonly #parts: HintWatchParts;
  /** For each key, the nodes that have kept hints of it, and what the present hint of each consists of. */
  readonly #hints = new Map<string, Map<NodeId, readonly Addition[]>>();
  /** The most by which the open batch of each shard has made its hints grow. */
  readonly #growth = new WeakMap<ShardMailbox, { batches: number; bytes: number }>();
  /** Nodes that ever lost their disk. */
  readonly #lost = new Set<NodeId>();
  /** Keys of which a node had kept hints when it lost its disk. */
  readonly #lostKeys = new Set<string>();
  /** For each node and key, the dots that rounds have folded there. */
  readonly #folded = new Map<string, IntervalClock>();
  /** Sentences about hints that were dropped too early, or whose node left too early. */
  readonly droppedEarly: string[] = [];
  /** Sentences about nodes whose hints took too much space. */
  readonly unbounded: string[] = [];

  constructor(parts: HintWatchParts) {
    this.#parts = parts;
  }

  /**
   * Checks the space that the hints of a shard take. Returns the last sweep of the row's partition that the shard has
   * answered. It answers none while it has hints, and discards its hints when it learns of a later sweep. So a hint is
   * delivered under the sweep under which it came, or not at all.
   */
  async checkShard(rowKey: RowKey, mailbox: ShardMailbox): Promise<number> {
    const { partitions, bytesMax } = this.#parts;
    const { eras, hintBytes } = await mailbox.stats();
    if (hintBytes > bytesMax) {
      this.unbounded.push(`hints take ${hintBytes} bytes of a shard that has ${bytesMax}`);
    }
    const partition = partitionOfRow(rowKey, partitions);
    return eras.find(([each]) => each === partition)?.[1] ?? 0;
  }

  /** A write or a drop of a hint is staged. Returns whether more than half of the space was taken before it. */
  async staged(
    mailbox: ShardMailbox,
    rowKey: RowKey,
    added: Uint8Array | undefined,
  ): Promise<boolean> {
    const { batches, hintBytes } = await mailbox.stats();
    const last = this.#growth.get(mailbox);
    const grown = last?.batches === batches ? last.bytes : 0;
    const bytes = grown + HEADER_BYTES + (added === undefined ? 0 : rowKey.length + added.length);
    this.#growth.set(mailbox, { batches, bytes });
    return hintBytes + grown > this.#parts.bytesMax / 2;
  }

  /** A hint, or an addition to it, is durable. `sweep` is what `checkShard` returned when the write came. */
  kept(node: NodeId, key: string, versions: Uint8Array, sweep: number): void {
    this.#replace(node, key, [...this.#additions(node, key), { versions, sweep }]);
  }

  /** A round has shortened the causality of a row. */
  folded(node: NodeId, key: string, before: Uint8Array, after: Uint8Array): void {
    const dots = clockWithout(decodeCausality(before).context, decodeCausality(after).context);
    this.#folded.set(`${node} ${key}`, this.#folded.get(`${node} ${key}`)?.join(dots) ?? dots);
  }

  /** The node's disk is lost, and its hints with it. */
  lose(node: NodeId): void {
    this.#lost.add(node);
    for (const [key, hints] of this.#hints) if (hints.delete(node)) this.#lostKeys.add(key);
  }

  /** A stable ring is in force at a node that owns nothing under it. The node may be stopped now. */
  async left(node: NodeId, mailbox: ShardMailbox): Promise<void> {
    const { hints } = await mailbox.stats();
    if (hints === 0 || this.#lost.has(node)) return;
    this.droppedEarly.push(`${node} is no owner any more, and still keeps ${hints} hints`);
  }

  /** A drop is durable. The shard says whether it removed the hint, because a hint that has grown stays. */
  async dropped(
    node: NodeId,
    key: string,
    { rowKey, stillFor = "" }: DropHintCommand,
    mailbox: ShardMailbox,
    wasHalfFull: boolean,
  ): Promise<void> {
    const { lookAtPrimaries, mayHandOver, regionOf } = this.#parts;
    const additions = this.#additions(node, key);
    const [present, sweep] = await Promise.all([
      mailbox.ask("hints", { from: rowKey, limit: 1 }),
      this.checkShard(rowKey, mailbox),
    ]);
    if (present.type === "refused" || present.hints.some((hint) => bytesEqual(hint.rowKey, rowKey)))
      return;
    // What came while the shard was asked belongs to the next hint.
    this.#replace(node, key, this.#additions(node, key).slice(additions.length));
    const delivered = additions.filter((each) => each.sweep === sweep);
    const givenUp = nodeIdsIn(stillFor).filter(
      (id) => wasHalfFull && regionOf?.(id) !== regionOf?.(node),
    );
    let heirs = mayHandOver(node) ? this.#heirs(node, key, delivered) : 0;
    for (const asked of lookAtPrimaries(key, node, rowKey)) {
      void asked.then((held) => {
        if (held === undefined || this.#lost.has(held.node) || givenUp.includes(held.node)) return;
        const folded = this.#folded.get(`${held.node} ${key}`);
        if (delivered.every(({ versions }) => isHeld(versions, held.versions, folded))) return;
        // One of the heirs keeps the hint for this primary.
        if (heirs-- > 0) return;
        this.droppedEarly.push(`${node} dropped a hint of ${key} that ${held.node} does not have`);
      });
    }
  }

  #additions(node: NodeId, key: string): readonly Addition[] {
    return this.#hints.get(key)?.get(node) ?? [];
  }

  #replace(node: NodeId, key: string, additions: readonly Addition[]): void {
    const hints = this.#hints.get(key) ?? new Map<NodeId, readonly Addition[]>();
    this.#hints.set(key, hints.set(node, additions));
  }

  /**
   * The number of other nodes that keep a hint with all of these versions. No limit if a node has lost a hint of this
   * key with its disk, because it may have been one of them.
   */
  #heirs(node: NodeId, key: string, delivered: readonly Addition[]): number {
    if (this.#lostKeys.has(key)) return Number.POSITIVE_INFINITY;
    const others = [...(this.#hints.get(key) ?? [])].filter(([id]) => id !== node);
    return others.filter(([, theirs]) =>
      delivered.every(({ versions }) => theirs.some((each) => isHeld(versions, each.versions))),
    ).length;
  }
}

function isHeld(kept: Uint8Array, held: Uint8Array | undefined, folded?: IntervalClock): boolean {
  if (held === undefined) return false;
  const [mine, theirs] = [causalityOf(held), causalityOf(kept)];
  if (bytesEqual(mine, theirs)) return true;
  const { context, dots } = decodeCausality(theirs);
  const needed = folded ? clockWithout(context, folded).join(IntervalClock.of(dots)) : context;
  return subsumes(decodeCausality(mine), { context: needed, dots });
}
