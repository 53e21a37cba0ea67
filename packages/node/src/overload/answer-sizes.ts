import type { GetResponse } from "@coterie/wire";

/** The mean is over about this many answers. */
const ANSWERS = 16;

/**
 * How large the answers to gets are at present. Nobody knows it before a key is read. So the gate counts what the last
 * answers had, and a node that reads large values takes fewer gets at a time.
 */
export class AnswerSizes {
  #bytes = 0;

  get expected(): number {
    return this.#bytes;
  }

  /** Notes the size of an answer if it has values, and returns it. */
  readonly note = <T extends { readonly $typeName: string }>(answer: T): T => {
    if ("siblings" in answer) {
      const { siblings } = answer as unknown as GetResponse;
      const bytes = siblings.reduce((sum, { value }) => sum + value.length, 0);
      this.#bytes += (bytes - this.#bytes) / ANSWERS;
    }
    return answer;
  };
}
