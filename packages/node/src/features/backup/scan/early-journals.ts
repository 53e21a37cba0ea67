import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { JournalProgress } from "@coterie/wire";

/**
 * The nodes whose journals began before a base. The journal of any other node begins with all its rows. So the base
 * needs nothing from such a node, and does not wait for it: its keys come as changes, and until then no mark vouches
 * for them.
 *
 * The base must even leave out a key that only such nodes know. It could be deleted and collected before their journals
 * begin, and would then stay in the backup for ever.
 */
export class EarlyJournals {
  readonly #nodes: ReadonlySet<NodeId>;

  /** `progress` is that of the first cursor. */
  constructor(progress: JournalProgress | undefined) {
    const early = progress?.nodes.filter(({ journals, isLate }) => journals.length > 0 && !isLate);
    this.#nodes = new Set(early?.map(({ id }) => id));
  }

  areAtAnyOf(nodes: readonly NodeId[]): boolean {
    return nodes.some((id) => this.#nodes.has(id));
  }

  /** The primaries of these keys, if none of them has such a journal. Otherwise empty. */
  latePrimaries(ring: RingView, partition: number, n: number): NodeId[] {
    const primaries = ring.readGroups(partition, n).flat();
    return this.areAtAnyOf(primaries) ? [] : primaries;
  }
}
