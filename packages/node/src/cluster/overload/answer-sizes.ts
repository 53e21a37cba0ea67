import type { GetRangeResponse, GetResponse } from "@coterie/wire";
import { weighPage } from "@coterie/wire";
import { KEY_SLOTS } from "./key-slot.ts";

/** The mean is over about this many answers. */
const ANSWERS = 16;
/** From this size on, a key is counted by itself. So a hot large key does not make the gets of others look large. */
const LARGE_BYTES = 32 * 1024;

/**
 * How large the answers to gets are at present. Nobody knows it before a key is read. So the gate counts what the last
 * answers had, and a node that reads large values takes fewer gets at a time.
 */
export class AnswerSizes {
  #bytes = 0;
  readonly #largeBytes = new Uint32Array(KEY_SLOTS);
  readonly #rows = new Uint32Array(KEY_SLOTS);

  /** The rows that the next page of a group will pass over. */
  expectedRows(keySlot: number): number {
    return this.#rows[keySlot]!;
  }

  expected(keySlot: number): number {
    return this.#largeBytes[keySlot] || Math.round(this.#bytes);
  }

  /** Notes the size of an answer if it has values, and returns it. */
  note<T extends { readonly $typeName: string }>(keySlot: number, answer: T): T {
    if ("siblings" in answer) {
      const { siblings } = answer as unknown as GetResponse;
      const bytes = siblings.reduce((sum, { value }) => sum + value.length, 0);
      if (this.#largeBytes[keySlot] === 0) this.#bytes += (bytes - this.#bytes) / ANSWERS;
      this.#largeBytes[keySlot] = bytes < LARGE_BYTES ? 0 : bytes;
    } else if ("entries" in answer) {
      const page = answer as unknown as GetRangeResponse;
      this.#largeBytes[keySlot] = weighPage(page);
      // One cheap page does not hide the costly ones of its group.
      this.#rows[keySlot] = Math.max(page.lookedAt ?? 0, this.expectedRows(keySlot) / 2);
    }
    return answer;
  }
}
