import type { Violation } from "../checkers/violation.ts";
import { checkRegisters, type KeyedOperation } from "./register.ts";

const CHECKER = "linearizable";

/** Every call that clients made on the keys of a linearizable bucket, and what is wrong with the answers. */
export class RegisterHistory {
  readonly #calls: KeyedOperation[] = [];
  /** The value of each version of each key. */
  readonly #versions = new Map<string, string>();
  readonly #faults: Violation[] = [];
  /** For writes in doubt: the time after which they must have no effect. */
  readonly #overMs = new Map<KeyedOperation, number>();

  /** Calls that certainly did nothing are not among them. */
  get calls(): readonly KeyedOperation[] {
    return this.#calls;
  }

  add(call: KeyedOperation): void {
    this.#calls.push(call);
  }

  /** Notes that a write in doubt has had its effect by this time, or never has one. */
  noteOver(call: KeyedOperation, overMs: number): void {
    if (!this.#overMs.has(call)) this.#overMs.set(call, overMs);
  }

  /** Notes an answer that is wrong by itself. */
  blame(key: string, detail: string): void {
    this.#faults.push({ checker: CHECKER, key, detail });
  }

  /** To be called for each answer with a version. A version belongs to one value for ever. */
  noteVersion(key: string, version: number, value: string): void {
    const name = `${key} ${version}`;
    const other = this.#versions.get(name);
    if (other !== undefined && other !== value) {
      this.blame(
        key,
        `its version ${version} is ${other} for one client, and ${value} for another`,
      );
    }
    this.#versions.set(name, value);
  }

  /**
   * Number of answered calls during which another client wrote or deleted the same key, and was answered, too. A write
   * in doubt never ends, so it would overlap every later call.
   */
  get overlapping(): number {
    const writes = new Map<string, KeyedOperation[]>();
    for (const call of this.#calls) {
      if (call.input.type === "read" || call.output === undefined) continue;
      const others = writes.get(call.key);
      if (others === undefined) writes.set(call.key, [call]);
      else others.push(call);
    }
    const meets = (a: KeyedOperation, b: KeyedOperation): boolean =>
      a.client !== b.client && a.startMs < b.endMs && b.startMs < a.endMs;
    return this.#calls.filter(
      (call) =>
        call.output !== undefined && writes.get(call.key)?.some((write) => meets(call, write)),
    ).length;
  }

  /** Checks whether some order of the calls explains every answer. */
  judge(): Violation[] {
    const faults = [...this.#faults];
    // No two puts have the same value. So a put whose value was read has had its effect.
    const read = new Set(this.#calls.map(({ output }) => output || undefined));
    const calls = this.#calls.map((call) => {
      const endMs = this.#overMs.get(call);
      const wasRead = call.input.type !== "read" && read.has(call.input.value);
      return endMs !== undefined && wasRead ? { ...call, endMs } : call;
    });
    for (const [key, fault] of checkRegisters(calls)) {
      const detail =
        fault.type === "unknown"
          ? `no order of its calls was found in ${fault.steps} steps`
          : `no order of its calls explains every answer. ${fault.longest.length} of them fit, and then this one does not: ${wordsOf(fault.stuck as KeyedOperation)}`;
      faults.push({ checker: CHECKER, key, detail });
    }
    return faults;
  }
}

/**
 * A history for another checker: one JSON object a line. Times are whole microseconds. `answer` is null if the client
 * never learnt it, and `end` is null if the call may still have its effect.
 */
export function historyToText(calls: readonly KeyedOperation[]): string {
  const lines = calls.map(({ client, key, input, output, startMs, endMs }) => {
    const { type: operation, ...args } = input;
    const end = endMs === Number.POSITIVE_INFINITY ? null : Math.ceil(endMs * 1_000);
    const times = { begin: Math.floor(startMs * 1_000), end };
    return JSON.stringify({ client, key, operation, ...args, answer: output ?? null, ...times });
  });
  return lines.map((line) => `${line}\n`).join("");
}

function wordsOf({ client, input, output, startMs, endMs }: KeyedOperation): string {
  const call = input.type === "read" ? "read" : JSON.stringify(input);
  return `${client} ${call} -> ${JSON.stringify(output)}, from ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms`;
}
