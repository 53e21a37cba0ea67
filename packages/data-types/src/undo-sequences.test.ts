// Undos with any windows, among writes of clients, against a model. The model sees a key as parts: its value, its
// increments, its items or its fields. Each write has a value of its own.
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  type KeyToUndo,
  live,
  mergeVersions,
  mint,
  UndoDots,
  type Undone,
  type UndoRun,
  undoValues,
  type VersionSet,
} from "@coterie/versions";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Replica, write } from "../test/replica.ts";
import { undoEntries } from "./undo-entries.ts";

type Parts = Record<string, unknown>;

/** A key of one kind. `time` counts the steps, and `choice` is a small random number. */
interface Key {
  readonly set: VersionSet;
  readonly parts: Parts;
  write(time: number, choice: number): void;
  remove(time: number, choice: number): void;
  undo(key: KeyToUndo, run: UndoRun): Undone;
  merge(set: VersionSet): void;
}

class ValueKey implements Key {
  set: VersionSet = EMPTY_VERSIONS;
  readonly #mode: "siblings" | "lww";

  constructor(mode: "siblings" | "lww") {
    this.#mode = mode;
  }

  get parts(): Parts {
    const values = live(this.set, 0).map(({ value }) => decodeUtf8(value));
    return values.length > 0 ? { value: values.join() } : {};
  }

  write(time: number, _choice: number, tombstone = false): void {
    const request = {
      dot: { actor: "a".repeat(16), counter: time },
      timestamp: { wallMs: time, logical: 0 },
      requestContext: this.set.context,
      follows: [],
      operationId: `${time}`.padStart(32, "0"),
      repeated: false,
      tombstone,
      encoding: "utf8",
      expiresAtMs: undefined,
      value: encodeUtf8(tombstone ? "" : `${time}`),
    } as const;
    this.set = mint(this.#mode, { set: this.set, lastOwnCounter: undefined }, request).set;
  }

  remove(time: number): void {
    this.write(time, 0, true);
  }

  undo(key: KeyToUndo, run: UndoRun): Undone {
    return undoValues(this.#mode, key, run);
  }

  merge(set: VersionSet): void {
    this.set = mergeVersions(this.#mode, this.set, set);
  }
}

class TypedKey implements Key {
  readonly #nodes = [new Replica(1), new Replica(2)] as const;
  readonly #kind: "counter" | "set" | "map";
  readonly undo = undoEntries;

  constructor(kind: "counter" | "set" | "map") {
    this.#kind = kind;
  }

  get set(): VersionSet {
    return this.#nodes[0].set;
  }

  get parts(): Parts {
    const { value } = this.#nodes[0];
    if (value === undefined) return {};
    const {
      n = 0,
      s = [],
      ...registers
    } = (this.#kind === "map" ? value : { [this.#kind === "set" ? "s" : "n"]: value }) as {
      n?: number;
      s?: number[];
    };
    // Each increment is another power of two.
    const bits = [...n.toString(2)].reverse().flatMap((bit, at) => (bit === "0" ? [] : [at]));
    return { ...registers, ...Object.fromEntries([...bits, ...s].map((each) => [each, true])) };
  }

  write(time: number, choice: number): void {
    const node = this.#nodes[choice % 2]!.merge(...this.#nodes);
    const isMap = this.#kind === "map";
    if (isMap && choice > 3)
      node.change([write("register", time, [`r${choice}`])], { wallMs: time });
    else if (isMap ? choice > 1 : this.#kind === "set") node.add(time, isMap ? ["s"] : []);
    else node.increment(2 ** time, isMap ? ["n"] : []);
    this.#nodes[0].merge(node);
  }

  remove(_time: number, choice: number): void {
    const [node] = this.#nodes;
    const item = this.#kind === "set" ? Object.keys(this.parts)[choice] : undefined;
    const field = this.#kind === "map" ? ["n", "s", "r4", "r5"].slice(choice, choice + 1) : [];
    if (item === undefined) node.remove({ type: "all", path: field });
    else node.removeElement(Number(item));
  }

  merge(set: VersionSet): void {
    this.#nodes[0].set = mergeVersions("types", this.set, set);
  }
}

const KINDS: Record<string, () => Key> = {
  siblings: () => new ValueKey("siblings"),
  lww: () => new ValueKey("lww"),
  counter: () => new TypedKey("counter"),
  set: () => new TypedKey("set"),
  map: () => new TypedKey("map"),
};

const ACTS = [
  "write",
  "write",
  "remove",
  "undo",
  "undo",
  "undo the last step",
  "repeat an undo",
] as const;
const STEPS = fc.array(fc.tuple(fc.constantFrom(...ACTS), fc.nat(5), fc.nat(99), fc.nat(99)), {
  minLength: 8,
  maxLength: 20,
  size: "max",
});

test.each(Object.keys(KINDS))(
  "%s: an undo puts back each part that is as its window has left it, or says that it cannot",
  async (kind) => {
    const property = fc.property(STEPS, (steps) => {
      const key = KINDS[kind]!();
      const states = [{ set: key.set, parts: key.parts }];
      const windows: [number, number][] = [];
      /** When a client has last replaced or removed something. Then the undo may leave more alone than the model. */
      let replacedAt = 0;
      for (const [act, choice, a, b] of steps) {
        const time = states.length;
        const now = states[time - 1]!;
        if (act === "write" || act === "remove") {
          key[act](time, choice);
          const { parts } = key;
          if (
            act === "remove" ||
            Object.keys(now.parts).some((name) => parts[name] !== now.parts[name])
          )
            replacedAt = time;
        } else {
          const last = act === "undo the last step" && [Math.max(0, time - 2), time - 1];
          const repeated = act === "repeat an undo" && windows[a % windows.length];
          const [from = 0, to = 0] = last || repeated || [a % time, b % time].sort((x, y) => x - y);
          windows.push([from, to]);
          const [before, after] = [states[from]!, states[to]!];
          const dots = new UndoDots(`${time}`.padStart(9, "0"));
          const { set, isChangedAgain } = key.undo(
            { before: before.set, after: after.set, now: now.set },
            { nowMs: time, endMs: to, dots },
          );
          if (set !== undefined) key.merge(decodeVersions(encodeVersions(set)));
          const { parts } = key;
          let isAnyLeft = false;
          for (const name of Object.keys({
            ...before.parts,
            ...after.parts,
            ...now.parts,
            ...parts,
          })) {
            const [first, left, present] = [before, after, now].map((state) => state.parts[name]);
            const isDue = first !== left && present === left;
            const mayStay = isChangedAgain && replacedAt > to;
            const allowed = isDue ? [first, ...(mayStay ? [present] : [])] : [present];
            expect(allowed, `${name} at step ${time}`).toContain(parts[name]);
            isAnyLeft ||= first !== left && parts[name] !== first;
          }
          if (isAnyLeft || replacedAt <= to) expect(isChangedAgain, `step ${time}`).toBe(isAnyLeft);
        }
        states.push({ set: key.set, parts: key.parts });
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  },
);
