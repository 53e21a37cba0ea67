import { compareDots } from "@coterie/vector-clock/internal";
import type { Version } from "@coterie/versions";
import { compareTimestamps } from "@coterie/versions";
import type { Entry, Kind } from "./entry.ts";
import { Counter, countOf } from "./tally.ts";

/**
 * What the entries at one path say together. If clients have used a path for several kinds at the same time, all
 * readers see the same one: the counter, else the set, else the register, else the flag. A counter that was removed
 * leaves an entry, but readers see nothing of it.
 */
export class Contents {
  readonly #counter = new Counter();
  readonly #elements = new Set<string>();
  #register: { readonly version: Version; readonly text: string } | undefined;
  #isEnabled = false;

  add(version: Version, { kind, text }: Entry): void {
    switch (kind) {
      case "counter":
        this.#counter.add(countOf(text));
        break;
      case "set":
        this.#elements.add(text);
        break;
      case "register":
        if (this.#register === undefined || isLater(version, this.#register.version))
          this.#register = { version, text };
        break;
      case "flag":
        this.#isEnabled = true;
    }
  }

  /** What readers see. Undefined if they see nothing here. */
  get kind(): Kind | undefined {
    if (this.#counter.value !== undefined) return "counter";
    if (this.#elements.size > 0) return "set";
    if (this.#register !== undefined) return "register";
    return this.#isEnabled ? "flag" : undefined;
  }

  /** What readers see as JSON. A set is sorted by the texts of its elements. */
  get text(): string | undefined {
    switch (this.kind) {
      case "counter":
        return `${this.#counter.value}`;
      case "set":
        return `[${[...this.#elements].sort().join(",")}]`;
      case "register":
        return this.#register!.text;
      case "flag":
        return "true";
      default:
        return undefined;
    }
  }
}

/** Of two registers that were set at the same time, all readers see the same one. */
export function isLater(a: Version, b: Version): boolean {
  const order = compareTimestamps(a.timestamp, b.timestamp);
  return order !== 0 ? order > 0 : compareDots(a.dot, b.dot) > 0;
}
