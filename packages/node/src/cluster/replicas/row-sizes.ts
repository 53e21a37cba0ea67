/** Assumed until rows were seen. */
const ROW_BYTES_AT_FIRST = 16 << 10;

/** Remembers how large the last rows were, to tell how many of the next ones to ask for. */
export class RowSizes {
  #meanBytes: number;

  constructor(meanBytes: number = ROW_BYTES_AT_FIRST) {
    this.#meanBytes = meanBytes;
  }

  get meanBytes(): number {
    return this.#meanBytes;
  }

  note(bytes: number, rows: number): void {
    if (rows > 0) this.#meanBytes = Math.max(1, bytes / rows);
  }

  /** How many rows have about `bytes` together: at least one, and at most `max`. */
  rowsIn(bytes: number, max: number): number {
    return Math.max(1, Math.min(max, Math.floor(bytes / this.#meanBytes)));
  }
}
