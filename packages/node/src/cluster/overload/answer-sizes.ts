import type { GetRangeResponse, GetResponse } from "@coterie/wire";
import { weighPage } from "@coterie/wire";
import { KEY_SLOTS } from "./key-slot.ts";

/** The mean is over about this many answers. */
const ANSWERS = 16;
/** From this size on, a key is counted by itself. So a hot large key does not make the gets of others look large. */
const LARGE_BYTES = 32 * 1024;
/** For this time, a page tells the size of its group. */
const KNOWN_MS = 10_000;
/** Cheap pages halve the expected rows of their group in this time. The last pages of many counts come in a row. */
const HALF_LIFE_MS = 500;

/**
 * How large the answers to gets are at present. Nobody knows it before a key is read. So the gate counts what the last
 * answers had, and a node that reads large values takes fewer gets at a time.
 */
export class AnswerSizes {
  #bytes = 0;
  readonly #largeBytes = new Uint32Array(KEY_SLOTS);
  readonly #rows = new Float32Array(KEY_SLOTS);
  readonly #answeredMs = new Float64Array(KEY_SLOTS).fill(Number.NEGATIVE_INFINITY);
  readonly #guessedRows = new Uint32Array(KEY_SLOTS);

  /** The rows that the next page of a group will pass over. */
  expectedRows(keySlot: number): number {
    return Math.max(this.#rows[keySlot]!, this.#guessedRows[keySlot]!);
  }

  /** If the size of the group is unknown, its further pages count as full until one is answered. */
  beginPage(keySlot: number, limit: number, monotonicMs: number): void {
    if (monotonicMs - this.#answeredMs[keySlot]! >= KNOWN_MS) this.#guessedRows[keySlot] = limit;
  }

  expected(keySlot: number): number {
    return this.#largeBytes[keySlot] || Math.round(this.#bytes);
  }

  /** Notes the size of an answer if it has values, and returns it. */
  note<T extends { readonly $typeName: string }>(
    keySlot: number,
    answer: T,
    monotonicMs: number,
  ): T {
    if ("siblings" in answer) {
      const { siblings } = answer as unknown as GetResponse;
      const bytes = siblings.reduce((sum, { value }) => sum + value.length, 0);
      if (this.#largeBytes[keySlot] === 0) this.#bytes += (bytes - this.#bytes) / ANSWERS;
      this.#largeBytes[keySlot] = bytes < LARGE_BYTES ? 0 : bytes;
    } else if ("entries" in answer) {
      const page = answer as unknown as GetRangeResponse;
      this.#largeBytes[keySlot] = weighPage(page);
      const kept = 2 ** ((this.#answeredMs[keySlot]! - monotonicMs) / HALF_LIFE_MS);
      this.#rows[keySlot] = Math.max(page.lookedAt ?? 0, kept * this.#rows[keySlot]!);
      this.#guessedRows[keySlot] = 0;
      this.#answeredMs[keySlot] = monotonicMs;
    }
    return answer;
  }
}
