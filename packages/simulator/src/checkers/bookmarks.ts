/** The writes of one key, by their values. No value is written twice. */
export class BookmarkedKey {
  /** Somebody has begun a write that may replace or remove these. */
  readonly mayBeGone = new Set<number>();
  /** Acknowledged after one attempt. Of other writes, a late copy may bring a value back. */
  readonly final = new Set<number>();
}

/** What the holders of a bookmark know of one key. It knows only values, and nothing of clocks. */
export class Known {
  readonly present = new Set<number>();
  readonly gone = new Set<number>();

  add(other: Known): void {
    for (const value of other.present) this.present.add(value);
    for (const value of other.gone) this.gone.add(value);
  }

  /** `final`: as it was when the call began. */
  noteGone(values: Iterable<number>, final: ReadonlySet<number>): void {
    for (const value of [...values]) {
      this.present.delete(value);
      if (final.has(value)) this.gone.add(value);
    }
  }

  /** Says how a read breaks the promise, and learns from it. */
  read(
    values: readonly number[],
    mayBeGone: (value: number) => boolean,
    final: ReadonlySet<number>,
  ): string | undefined {
    const absent = [...this.present].filter((value) => !values.includes(value));
    const missing = absent.find((value) => !mayBeGone(value));
    const back = values.find((value) => this.gone.has(value));
    this.noteGone(absent, final);
    for (const value of values) this.present.add(value);
    if (missing !== undefined) return `lacks ${missing}, which its bookmark has seen`;
    return back === undefined ? undefined : `has ${back}, which its bookmark has seen replaced`;
  }
}
