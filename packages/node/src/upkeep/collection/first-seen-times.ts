/**
 * Remembers when this node first saw a deleted row whose own time lies in the future. The grace period of such a row
 * counts from then. A row is known by a number, and is forgotten if it is not seen again for a period or two. There is
 * room for `max` rows in each period.
 */
export class FirstSeenTimes {
  readonly #periodMs: number;
  readonly #max: number;
  /** What was seen in this period, and in the last one, with the time when it was first seen. */
  #current = new Map<number, number>();
  #before: ReadonlyMap<number, number> = new Map();
  #beganMs = Number.NEGATIVE_INFINITY;

  constructor(periodMs: number, max: number) {
    this.#periodMs = periodMs;
    this.#max = max;
  }

  /** When this row was first seen: now, if it is new. Undefined if it is new and there is no room. */
  see(rowId: number, monotonicMs: number): number | undefined {
    if (monotonicMs - this.#beganMs >= this.#periodMs) {
      this.#before = this.#current;
      this.#current = new Map();
      this.#beganMs = monotonicMs;
    }
    const known = this.#current.get(rowId) ?? this.#before.get(rowId);
    if (this.#current.size >= this.#max) return known;
    const firstMs = known ?? monotonicMs;
    this.#current.set(rowId, firstMs);
    return firstMs;
  }
}
