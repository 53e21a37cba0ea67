// The shipped code of transactions, with its steps in every order. `test/mutations/transactions.ts` takes each
// rule of `steps.ts` away, and one of these searches then fails.
import { expect, it } from "vitest";
import { explore } from "../../../explore/transactions/explorer.ts";
import type { Call, Setting } from "../../../explore/transactions/setting.ts";

const COMMIT = { commit: { a: "swap", b: "put" } } as const;
const DELETE = { commit: { a: "delete", b: "put" } } as const;
const CHECK = { commit: { a: "swap", b: "check" } } as const;

it.each<[string, Setting]>([
  ["a put of a checked key", { calls: [CHECK, { put: "b" }], faults: 1 }],
  ["that put after an undecided attempt", { calls: [CHECK, { put: "b" }], undecided: [1] }],
  ["that put and a get of the first key", { calls: [CHECK, { put: "b" }, { read: ["a"] }] }],
  [
    "that put and a get of another written key",
    { calls: [{ commit: { a: "swap", b: "check", c: "put" } }, { put: "b" }, { read: ["c"] }] },
  ],
  ["that put and its own repeat", { calls: [CHECK, { put: "b" }, { repeat: 1 }], undecided: [3] }],
  ["a commit that checks the same key", { calls: [CHECK, { commit: { c: "swap", b: "check" } }] }],
  ["a write skew", { calls: [CHECK, { commit: { b: "swap", a: "check" } }] }],
  [
    "a write skew after an undecided attempt",
    { calls: [CHECK, { commit: { b: "swap", a: "check" } }], undecided: [2] },
  ],
  ["a put of the first key", { calls: [COMMIT, { put: "a" }], faults: 1 }],
  ["a put of another key", { calls: [COMMIT, { put: "b" }], faults: 1 }],
  ["a get", { calls: [{ read: ["b"] }, COMMIT], faults: 1 }],
  ["a transaction that only reads", { calls: [{ read: ["a", "b"] }, COMMIT] }],
  ["a commit that crosses it", { calls: [COMMIT, { commit: { b: "swap", a: "check" } }] }],
  ["a commit with the same first key", { calls: [COMMIT, { commit: { a: "put", c: "put" } }] }],
  ["its own repeat", { calls: [{ commit: { a: "swap", b: "swap" } }, { repeat: 1 }] }],
  [
    "a repeat that finds a key taken, and the delete of that key",
    { calls: [{ commit: { a: "swap", b: "create" } }, { repeat: 1 }, { commit: { b: "delete" } }] },
  ],
  ["upkeep", { calls: [COMMIT, { cleanUp: "a" }, { cleanUp: "b" }], faults: 1 }],
  ["the drop of its first key", { calls: [DELETE], faults: 2, drops: true }],
  ["a reader who outlasts that drop", { calls: [{ read: ["b"] }, DELETE], drops: true }],
])("a commit stays whole in every order with %s", async (_, setting) => {
  const { states, violation } = await explore(setting);
  expect(violation).toBeUndefined();
  expect(states).toBeGreaterThan(20);
});

const SWAP = { put: "a", isExact: true } as const;
const SINGLE = { commit: { a: "swap" } } as const;
const MOVED = [{ repeat: 1 }, { burst: "a" }] as const;

it.each<[string, Setting]>([
  ["a put that moves twice", { calls: [SWAP, ...MOVED, { repeat: 1 }, { put: "a" }], faults: 2 }],
  ["a repeated put without a version", { calls: [{ put: "a" }, ...MOVED], faults: 1 }],
  ["a moved commit of one key", { calls: [SINGLE, ...MOVED], faults: 2 }],
  ["a moved commit of two keys", { calls: [COMMIT, ...MOVED] }],
  [
    "a repeated commit without a version",
    { calls: [{ commit: { a: "put" } }, ...MOVED], faults: 1 },
  ],
  [
    "a commit whose step moves",
    { calls: [{ commit: { a: "put", b: "put" } }, { burst: "a" }, { cleanUp: "a" }], faults: 1 },
  ],
])("on a hot key, %s takes effect once, and its client hears the truth", async (_, setting) => {
  const { states, violation } = await explore(setting);
  expect(violation).toBeUndefined();
  expect(states).toBeGreaterThan(10);
});

const BLIND = { commit: { a: "put", b: "put" } } as const;

it.each<[string, Call[]]>([
  ["a put that its key cannot tell of", [{ put: "a" }, ...MOVED]],
  ["a commit that its keys cannot tell of", [BLIND, { repeat: 1 }]],
  ["a commit whose store has gone on to its first key", [BLIND, { put: "a", givesUp: 1 }]],
  ["a commit whose store has gone on to another key", [COMMIT, { put: "b", givesUp: 1 }]],
  ["a repeated commit whose store has gone on", [COMMIT, { repeat: 1 }, { put: "b", givesUp: 1 }]],
])("%s is void, although it names no version", async (_, calls) => {
  const { states, violation } = await explore({ calls, hasFloors: true });
  expect(violation).toBeUndefined();
  expect(states).toBeGreaterThan(5);
});

it.each([SWAP, SINGLE])(
  "only on a hot key, a moved %j may take effect although its first call is refused",
  async (call) => {
    const beside = (rival: Call) =>
      explore({ calls: [call, { repeat: 1 }, rival], believesFirstRefusal: true });
    expect((await beside({ put: "a" })).violation).toBeUndefined();
    expect((await beside({ burst: "a" })).violation?.at(-1)).toBe("1 is refused, and took effect");
  },
);
