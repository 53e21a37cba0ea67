import { IntervalClock } from "@coterie/vector-clock";
import { EMPTY_VERSIONS, mergeVersions, type VersionSet } from "@coterie/versions";
import type { ChangedRow, KindClash } from "../src/apply-changes.ts";
import type { Change, CoveredEntries } from "../src/change.ts";
import { encodeEntry, type Kind, type Path } from "../src/entry.ts";
import { jsonOf } from "../src/json-of.ts";
import { FoundEntries, type Removal, removedEntries } from "../src/removed-entries.ts";
import { countText } from "../src/tally.ts";
import { applyBothWays } from "./both-ways.ts";

const UNSEEN: CoveredEntries = { context: IntervalClock.EMPTY, follows: [] };
let operations = 0;

/** Writes as `applyChanges` takes them. */
export function write(kind: Kind, value: unknown, path: Path = []): Change {
  const text = kind === "flag" ? "" : JSON.stringify(value);
  return { type: "write", entry: encodeEntry({ kind, path, text }) };
}

/** One replica of one key, which a test tells what to do. */
export class Replica {
  set: VersionSet = EMPTY_VERSIONS;
  readonly #actor: string;
  #counter = 0;
  #lastOwnCounter: number | undefined;
  /** The totals of its one series of tallies, by path. */
  readonly #totals = new Map<string, number>();

  constructor(number: number) {
    this.#actor = `${number}`.repeat(16);
  }

  get value(): unknown {
    const text = jsonOf(this.set);
    return text === undefined ? undefined : JSON.parse(text);
  }

  change(
    changes: readonly Change[],
    { wallMs = 1, seen = UNSEEN, operation = ++operations } = {},
  ): ChangedRow | KindClash {
    const result = applyBothWays(
      { set: this.set, lastOwnCounter: this.#lastOwnCounter },
      {
        changes,
        seen,
        operationId: `${operation}`.padStart(28, "0").padEnd(32, "0"),
        repeated: false,
        nextDot: () => ({ actor: this.#actor, counter: ++this.#counter }),
        timestampAbove: () => ({ wallMs, logical: 0 }),
      },
    );
    if (result.type === "clash") return result;
    this.set = result.set;
    this.#lastOwnCounter = this.#counter;
    return result;
  }

  add(element: unknown, path: Path = []): void {
    this.change([write("set", element, path)]);
  }

  increment(by: number, path: Path = []): void {
    const total = (this.#totals.get(path.join()) ?? 0) + by;
    this.#totals.set(path.join(), total);
    const tally = { series: this.#actor, number: this.#counter + 1, total };
    const text = countText({ type: "tally", tally });
    this.change([{ type: "write", entry: encodeEntry({ kind: "counter", path, text }) }]);
  }

  /** Finds what a removal takes in the row of `read`, and removes it here. */
  remove(removal: Removal, read: Replica = this): void {
    const notes = new FoundEntries(read.set).talliesNotedBy(removal);
    this.change([
      { type: "remove", removed: removedEntries(read.set, removal) },
      ...notes.map((note) => ({ type: "write", entry: encodeEntry(note) }) as const),
    ]);
  }

  removeElement(element: unknown, path: Path = [], read?: Replica): void {
    const entry = { kind: "set", path, text: JSON.stringify(element) } as const;
    this.remove({ type: "entry", entry }, read);
  }

  merge(...others: readonly Replica[]): this {
    for (const { set } of others) this.set = mergeVersions("types", this.set, set);
    return this;
  }
}
