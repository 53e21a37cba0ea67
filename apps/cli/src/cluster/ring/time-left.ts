import type { RingChangeState } from "@coterie/wire";

/** The estimate follows the speed of this time. */
const WINDOW_MS = 15_000;

/** Estimates how long a ring change still copies, from the states that were seen of it. */
export class TimeLeft {
  #seen: { readonly atMs: number; readonly copied: number }[] = [];
  #id = "";

  see({ id, copied }: RingChangeState, atMs: number): void {
    // After a step back, such as a source that has to be read again, the speed is measured anew.
    if (id !== this.#id || copied < (this.#seen.at(-1)?.copied ?? 0)) this.#seen = [];
    this.#id = id;
    this.#seen.push({ atMs, copied });
    while (this.#seen.length > 2 && atMs - this.#seen[1]!.atMs >= WINDOW_MS) this.#seen.shift();
  }

  /** Undefined if nothing is copied at present, or nothing was copied while this looked. */
  secondsLeft({ phase, paused, aborting, copied, toCopy }: RingChangeState): number | undefined {
    if (phase !== "joining" || paused || aborting || copied >= toCopy) return undefined;
    const first = this.#seen[0];
    const last = this.#seen.at(-1);
    if (first === undefined || last === undefined || last.copied === first.copied) return undefined;
    const perMs = (last.copied - first.copied) / (last.atMs - first.atMs);
    return Math.ceil((toCopy - copied) / perMs / 1_000);
  }
}

/** Returns `, about 2 min left`, or nothing. */
export function leftInWords(seconds: number | undefined): string {
  if (seconds === undefined) return "";
  if (seconds < 100) return `, about ${seconds} s left`;
  if (seconds < 6_000) return `, about ${Math.round(seconds / 60)} min left`;
  return `, about ${Math.round(seconds / 3_600)} h left`;
}
