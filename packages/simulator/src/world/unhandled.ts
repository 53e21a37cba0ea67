import type { EventLog } from "./event-log.ts";
import { watchRejections } from "./event-loop.ts";

/**
 * Collects promises of the simulated processes that reject without a handler, because each would end a real process.
 * Works for one run at a time.
 */
export class Unhandled {
  readonly close: () => void;
  readonly sentences: string[] = [];

  /** The log gets the stack separately, because it differs between installations. */
  constructor(log: EventLog) {
    this.close = watchRejections((reason) => {
      const sentence = "nobody handled a rejection, which ends a real process:";
      const stack = reason instanceof Error ? reason.stack : undefined;
      this.sentences.push(`${sentence} ${stack ?? reason}`);
      log.add("process", `${sentence} ${reason}`, undefined, stack);
    });
  }
}
