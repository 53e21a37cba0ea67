import { commonEra, type Era, FIRST_ERA, type RoundNumber } from "@coterie/versions";

/**
 * Decides which replies of a read may be merged. A replica that has collected deleted keys knows nothing of them any
 * more. Merged with an older reply, its answer would look as if it had missed the old version, and the read would bring
 * back what was deleted. Pure.
 */
export class ReadEra {
  #era: Era | undefined;
  #lastClosed: RoundNumber;

  /** `lastClosed`: the last closed collection round that the reader knows of. Older replies do not count. */
  constructor(lastClosed = 0) {
    this.#lastClosed = lastClosed;
  }

  /** The last closed collection round that any reply has named. */
  get lastClosed(): number {
    return this.#lastClosed;
  }

  /** The era of the replies that were merged. Undefined if there are none, or if nothing was ever collected. */
  get era(): Era | undefined {
    return this.#era === undefined || this.#era.swept === 0 ? undefined : this.#era;
  }

  /**
   * Says whether a reply may be merged with the earlier ones. `outdated`: this reply is from before a collection round
   * that the earlier ones know. `outdatesOthers`: the earlier replies are too old, so the read has to start again.
   */
  add(era: Era = FIRST_ERA): "fits" | "outdated" | "outdatesOthers" {
    if (era.swept < this.#lastClosed) return "outdated";
    this.#lastClosed = Math.max(this.#lastClosed, era.lastClosed);
    const common = this.#era === undefined ? era : commonEra(this.#era, era);
    if (common.swept < this.#lastClosed) return "outdatesOthers";
    this.#era = common;
    return "fits";
  }
}
