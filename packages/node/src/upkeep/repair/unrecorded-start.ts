import type { CoreWith } from "../../cluster/core/core.ts";

const WHY =
  "this node first started while the bootstrap node of its cluster was away: it takes writes when it reaches a majority of the owners that had started before";

export type UnrecordedStartParts = CoreWith<"store" | "installedRing">;

/**
 * A first owner may start while the bootstrap node cannot be asked. If it then lost its disk before anybody has a
 * record of that start, the bootstrap node would let it start without data, as if for the first time, and it would
 * answer "not found" for what it had confirmed. So it confirms no write before there is a record: the ring register
 * names its acceptor, or the first epoch is over. The bootstrap node looks for both (see `AdmissionService`).
 */
export class UnrecordedStart {
  readonly #parts: UnrecordedStartParts;
  #refuses = false;

  constructor(parts: UnrecordedStartParts) {
    this.#parts = parts;
  }

  /** Called at each start, before the first write is confirmed. An owner with a grant is not recovering. */
  async check(): Promise<void> {
    const { store } = this.#parts;
    if (this.#isRecorded) return;
    this.#refuses = true;
    store.writeGate.refuse(WHY);
    if ((await store.recoveringPartitions()).length === 0) this.#endRefusal();
  }

  /** Called when a newer state of the ring register is in force here. */
  onRing(): void {
    if (this.#refuses && this.#isRecorded) this.#endRefusal();
  }

  #endRefusal(): void {
    this.#refuses = false;
    this.#parts.store.writeGate.stopRefusing();
  }

  get #isRecorded(): boolean {
    const { self, installedRing } = this.#parts;
    const { record, acceptors } = installedRing.state!.value;
    const isFirstOwner = record.epoch === 1 && record.owners.some(({ id }) => id === self);
    return !isFirstOwner || acceptors.has(self);
  }
}
