import { TransientMap } from "@coterie/core";
import type { Answer, Question } from "./protocol.ts";

/** Questions to a shard's thread that wait for their answers. */
export class Questions {
  readonly #send: (question: Question | Question[]) => void;
  readonly #waiting = new TransientMap<number, (result: Answer["result"] | undefined) => void>();
  readonly #gathered: Question[] = [];
  #id = 0;

  constructor(send: (question: Question | Question[]) => void) {
    this.#send = send;
  }

  /** Resolves with undefined if the thread ends before it answers. */
  ask(ask: Question["ask"]): Promise<Answer["result"] | undefined> {
    const id = this.#id++;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      if (ask.type === "ask" && (ask.kind === "range" || ask.kind === "index"))
        this.#gather({ id, ask });
      else this.#send({ id, ask });
    });
  }

  /** Range reads and scans of indexes are frequent, so those of one turn share a message, and so do their answers. */
  #gather(question: Question): void {
    if (this.#gathered.push(question) > 1) return;
    setImmediate(() => this.#send(this.#gathered.splice(0)));
  }

  answer({ id, result }: Answer): void {
    this.#waiting.get(id)!(result);
    this.#waiting.delete(id);
  }

  /** The thread has ended, so there are no answers any more. */
  abandon(): void {
    for (const id of this.#waiting.keys()) {
      this.#waiting.get(id)!(undefined);
      this.#waiting.delete(id);
    }
  }
}
