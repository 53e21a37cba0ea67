import { type Clock, encodeUtf8, type Token, xxh64 } from "@coterie/core";

/** One thing that happened. */
export interface LoggedEvent {
  /** Virtual milliseconds since the start of the run. */
  readonly atMs: number;
  /** A node, a client, or a part of the world such as "network". */
  readonly who: string;
  readonly what: string;
  /** The key that it happened to. Undefined if it is not about one key. */
  readonly key: string | undefined;
  /**
   * Details that differ between installations, such as a stack. They are for people, and not part of lines and digest.
   */
  readonly aside?: string;
}

/** Number of lines that are hashed at a time. */
const CHUNK = 256;

/** The events of a run, in order. Two runs of one seed have the same digest. */
export class EventLog {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #events: LoggedEvent[] = [];

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  add(who: string, what: string, key?: string, aside?: string): void {
    const event = { atMs: this.#clock.monotonicMs(), who, what, key };
    this.#events.push(aside === undefined ? event : { ...event, aside });
  }

  get events(): readonly LoggedEvent[] {
    return this.#events;
  }

  /** The log as lines of text, byte for byte the same for the same seed. */
  lines(): string[] {
    return this.#events.map(lineOf);
  }

  /** A hash of all lines, as 16 hexadecimal digits. */
  digest(): string {
    let digest = "";
    for (let at = 0; at < this.#events.length; at += CHUNK) {
      const lines = this.#events.slice(at, at + CHUNK).map(lineOf);
      digest = digestText(xxh64(encodeUtf8(`${digest}\n${lines.join("\n")}`)));
    }
    return digest;
  }
}

/** One event as a line: time, who, the key if there is one, and what happened. */
export function lineOf({ atMs, who, what, key }: LoggedEvent): string {
  return `${atMs.toFixed(3).padStart(12)}  ${who.padEnd(7)}  ${key === undefined ? "" : `${key}: `}${what}`;
}

/** A hash as 16 hexadecimal digits. */
export function digestText({ high, low }: Token): string {
  return [high, low].map((word) => word.toString(16).padStart(8, "0")).join("");
}
