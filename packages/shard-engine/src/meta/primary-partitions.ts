import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";

const UNKNOWN = 0;
const PRIMARY = 1;
const FOREIGN = 2;

/**
 * The partitions of which a node is a primary under one ring. Every command asks for them, and comparing node ids is
 * slow.
 */
export class PrimaryPartitions {
  readonly #self: NodeId;
  readonly #ring: RingView;
  /** For each N, one byte for each partition. */
  readonly #byN = new Map<number, Uint8Array>();
  #lastN = 0;
  #last: Uint8Array = new Uint8Array(0);

  constructor(self: NodeId, ring: RingView) {
    this.#self = self;
    this.#ring = ring;
  }

  /** Whether this node is a primary of the partition, as `RingView.isPrimary` says. */
  has(partition: number, n: number): boolean {
    if (this.#lastN !== n) this.#switchTo(n);
    const known = this.#last[partition]!;
    if (known !== UNKNOWN) return known === PRIMARY;
    const isPrimary = this.#ring.isPrimary(this.#self, partition, n);
    this.#last[partition] = isPrimary ? PRIMARY : FOREIGN;
    return isPrimary;
  }

  #switchTo(n: number): void {
    let known = this.#byN.get(n);
    if (known === undefined) {
      known = new Uint8Array(this.#ring.record.partitions);
      this.#byN.set(n, known);
    }
    this.#lastN = n;
    this.#last = known;
  }
}
