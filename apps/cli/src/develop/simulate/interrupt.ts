import process from "node:process";

/** Ctrl-C as a wish to end early and to see what there is. */
export class Interrupt {
  readonly asked: Promise<void>;
  #isAsked = false;
  readonly #onSignal: () => void;

  constructor() {
    let ask = (): void => {};
    this.asked = new Promise((resolve) => {
      ask = resolve;
    });
    this.#onSignal = () => {
      this.#isAsked = true;
      ask();
    };
    process.on("SIGINT", this.#onSignal);
  }

  get isAsked(): boolean {
    return this.#isAsked;
  }

  /**
   * Lets the next Ctrl-C end this process, unless there was one: a single Ctrl-C may arrive several times, and the
   * result is still to be printed.
   */
  leave(): void {
    if (!this.#isAsked) process.off("SIGINT", this.#onSignal);
  }
}
