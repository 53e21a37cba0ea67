/**
 * Asks one question about a name at a time. Callers that come meanwhile share the next one, because the answer that is
 * on its way may miss what has happened since it was asked.
 */
export class SharedQuestions<Answer> {
  readonly #ask: (name: string) => Promise<Answer>;
  readonly #asked = new Map<string, Promise<Answer>>();
  readonly #next = new Map<string, Promise<Answer>>();

  constructor(ask: (name: string) => Promise<Answer>) {
    this.#ask = ask;
  }

  ask(name: string): Promise<Answer> {
    const next = this.#next.get(name);
    if (next !== undefined) return next;
    const asked = this.#asked.get(name);
    if (asked === undefined) return this.#start(name);
    const start = (): Promise<Answer> => {
      this.#next.delete(name);
      return this.#start(name);
    };
    const later = asked.then(start, start);
    this.#next.set(name, later);
    return later;
  }

  #start(name: string): Promise<Answer> {
    const asked = this.#ask(name).finally(() => this.#asked.delete(name));
    this.#asked.set(name, asked);
    return asked;
  }
}
