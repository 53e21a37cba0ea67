import { below, pick, SeededRandom } from "@coterie/core";
import { MerkleIndex } from "@coterie/merkle-tree";
import { Versioned } from "@coterie/vector-clock";
import { expect, onTestFinished, test, vi } from "vitest";
import { sync } from "./sync.ts";
import { syncHandler } from "./sync-handler.ts";
import { decodeMessage, encodeMessage } from "./sync-messages.ts";
import type { SyncStore } from "./sync-store.ts";

const mapOf = <T>(fields: Record<string, T>): Map<string, T> => new Map(Object.entries(fields));
const many = (count: number, value = "1"): Map<string, string> =>
  new Map(Array.from({ length: count }, (_, i) => [`key ${i}`, value]));
const merge = (a: number, b: number): number => Math.max(a, b);

/** A transport to `store` that notes the size of each message. `before` runs ahead of each request. */
function transport<T>(store: SyncStore<T>, before: (type: string) => void = () => {}) {
  const handler = syncHandler(store);
  const sizes: number[] = [];
  const send = async (request: Uint8Array): Promise<Uint8Array> => {
    before(decodeMessage(request, "a request").type);
    const reply = await handler(request);
    sizes.push(request.length, reply.length);
    return reply;
  };
  return { send, sizes };
}

test("both sides get the keys that they lack, and the merge of those that differ", async () => {
  const [here, there] = [
    mapOf({ a: 1, both: 1, low: 1, high: 9 }),
    mapOf({ b: 2, both: 1, low: 5, high: 5 }),
  ];
  expect(await sync(here, there, { merge })).toEqual({ pulled: 2, pushed: 2, skipped: 0 });
  expect(here).toEqual(mapOf({ a: 1, b: 2, both: 1, low: 5, high: 9 }));
  expect(there).toEqual(here);
});

test("without merge, conflicts stay and are named, and all other keys are copied", async () => {
  const [here, there] = [mapOf({ a: 1, c: 1 }), mapOf({ b: 2, c: 2 })];
  await expect(sync(here, there)).rejects.toThrow('different values for "c"');
  expect([here, there]).toEqual([mapOf({ a: 1, b: 2, c: 1 }), mapOf({ a: 1, b: 2, c: 2 })]);
});

test("a mirror takes values and deletes, also from a read-only store, which refuses other syncs", async () => {
  const [here, there] = [mapOf({ gone: 1, c: 9 }), mapOf({ b: 2, c: 2 })];
  const readOnly = syncHandler(there, { readOnly: true });
  await expect(sync(mapOf({ a: 1 }), readOnly)).rejects.toThrow("read-only");
  expect(await sync(here, readOnly, { mirror: true })).toEqual({
    pulled: 3,
    pushed: 0,
    skipped: 0,
  });
  expect([here, there]).toEqual([mapOf({ b: 2, c: 2 }), mapOf({ b: 2, c: 2 })]);
});

test("with versioned values, a delete reaches the other side and concurrent writes are both kept", async () => {
  const first = new Versioned<string>().write("old");
  const here = mapOf({ gone: first.delete().toJSON(), both: first.write("mine").toJSON() });
  const there = mapOf({ gone: first.toJSON(), both: first.write("theirs").toJSON() });
  await sync(here, there, { merge: (a, b) => Versioned.fromJSON(a).merge(b).toJSON() });
  expect(there).toEqual(here);
  expect([...there.values()].map((json) => Versioned.fromJSON(json).values.sort())).toEqual([
    [],
    ["mine", "theirs"],
  ]);
});

test("any key and any JSON arrives as it was, and the two sides share no object", async () => {
  const values = [
    [null],
    "",
    0,
    false,
    [[]],
    JSON.parse('{"__proto__":1}'),
    "\ud800",
    { a: { b: 1 } },
  ];
  const keys = ["", "__proto__", "😀", "\ufeff", "a\0b", "f", "g", "h"];
  const here = new Map(keys.map((key, at) => [key, values[at]]));
  const [there, third] = [new Map(), new Map()];
  await sync(here, there);
  await sync(third, there);
  expect(third).toEqual(here);
  expect(there.get("h")).not.toBe(here.get("h"));
});

test("a store may answer null for an absent key, so null is refused as a value", async () => {
  const withNulls = (rows: Map<string, number>): SyncStore<number> => ({
    get: async (key) => rows.get(key) ?? null,
    set: (key, value) => rows.set(key, value),
    entries: () => rows,
  });
  const [here, there] = [mapOf({ a: 1 }), mapOf({ b: 2 })];
  expect(await sync(withNulls(here), withNulls(there))).toEqual({
    pulled: 1,
    pushed: 1,
    skipped: 0,
  });
  await expect(sync(mapOf({ k: null }), new Map())).rejects.toThrow('"k" is null');
});

test("the order of fields is no difference, and equal stores take one round trip", async () => {
  const { send, sizes } = transport(mapOf({ k: { a: 1, b: 2 } }));
  expect(await sync(mapOf({ k: { b: 2, a: 1 } }), send)).toEqual({
    pulled: 0,
    pushed: 0,
    skipped: 0,
  });
  expect(sizes).toHaveLength(2);
});

test("one new key among 10,000 takes less than 1 KB, and a handler sees the store as it is at each sync", async () => {
  const [here, there] = [many(10_000), many(10_000)];
  const { send, sizes } = transport(there);
  await sync(here, send);
  there.set("new", "2");
  expect((await sync(here, send)).pulled).toBe(1);
  expect(sizes.reduce((a, b) => a + b)).toBeLessThan(1000);
});

test.each([
  [3_000, 1],
  [30, 100_000],
])("%i values of %i characters travel in small messages, both ways", async (count, length) => {
  const [full, there, third] = [many(count, "x".repeat(length)), new Map(), new Map()];
  const { send, sizes } = transport(there);
  await sync(full, send);
  await sync(third, send);
  expect(third).toEqual(full);
  expect(Math.max(...sizes)).toBeLessThan(400_000);
});

test("a store with an index of its own is not read as a whole", async () => {
  const indexed = (rows: Map<string, string>): SyncStore<string> & { index: MerkleIndex } => {
    const index = new MerkleIndex(rows);
    return {
      index,
      get: async (key) => rows.get(key),
      set: async (key, value) => [rows.set(key, value), index.set(key, value)],
    };
  };
  const [here, there] = [indexed(mapOf({ a: "1" })), indexed(mapOf({ b: "2" }))];
  expect(await sync(here, there)).toMatchObject({ pulled: 1, pushed: 1 });
  expect(here.index.root).toBe(there.index.root);
});

test("a remote write during the sync is not overwritten", async () => {
  const [here, there] = [mapOf({ k: 2 }), mapOf({ k: 1 })];
  const { send } = transport(there, (type) => type === "set" && there.set("k", 3));
  expect(await sync(here, send, { merge })).toEqual({ pulled: 0, pushed: 0, skipped: 1 });
  expect(there.get("k")).toBe(3);
});

test("with writes on both sides, and lost or repeated requests, nothing is lost and the next sync ends equal", async () => {
  const union = (a: number[], b: number[]): number[] =>
    [...new Set([...a, ...b])].sort((x, y) => x - y);
  for (let seed = 1; seed <= 100; seed++) {
    const random = new SeededRandom(seed);
    const [here, there, all] = [1, 2, 3].map(() => new Map<string, number[]>());
    let count = 0;
    const write = (): void => {
      const [key, item] = [`k${below(random, 6)}`, count++];
      for (const map of [pick(random, [here!, there!]), all!])
        map.set(key, [...(map.get(key) ?? []), item]);
    };
    const handler = syncHandler(there!);
    const lossy = async (request: Uint8Array): Promise<Uint8Array> => {
      write();
      if (below(random, 4) === 0) await handler(request);
      write();
      const reply = await handler(request);
      if (below(random, 12) === 0) throw new Error("lost");
      write();
      return reply;
    };
    const overlapping = [1, 2, 3].map(() => sync(here!, lossy, { merge: union }));
    for (const result of await Promise.allSettled(overlapping))
      if (result.status === "rejected") expect(result.reason.message).toBe("lost");
    await sync(here!, handler, { merge: union });
    expect([here, there], `seed ${seed}`).toEqual([all, all]);
  }
});

test.each([
  ["nothing", undefined],
  ["text", "hello"],
  ["no bytes", new Uint8Array(0)],
  ["a reply", encodeMessage({ type: "skipped", body: [] })],
  ["a comparison without a body", encodeMessage({ type: "compare", body: new Uint8Array(0) })],
  ["too many keys", encodeMessage({ type: "get", body: Array(257).fill("k") })],
  [
    "a good write and one with a number as its key",
    encodeMessage({
      type: "set",
      body: [
        ["a", "", 1],
        [7, "", 1],
      ] as never,
    }),
  ],
  ["a write without a value", encodeMessage({ type: "set", body: [["a", ""]] as never })],
  [
    "a write that is cut short",
    encodeMessage({ type: "set", body: [["a", "", 1]] }).subarray(0, -1),
  ],
  [
    "a value that is nested too deeply",
    encodeMessage({
      type: "set",
      body: [
        ["a", "", 1],
        ["b", "", JSON.parse("[".repeat(1_500) + "]".repeat(1_500))],
      ],
    }),
  ],
])("the handler refuses %s, and changes nothing", async (_, request) => {
  const store = new Map();
  const reply = await syncHandler(store)(request as never);
  expect(decodeMessage(reply, "a reply").type).toBe("refused");
  expect(store.size).toBe(0);
});

test("errors name their cause", async () => {
  const page = new TextEncoder().encode("<html>404");
  await expect(sync(new Map(), () => page)).rejects.toThrow('begins with "<html>404"');
  await expect(sync(new Map(), mapOf({ k: { at: new Date() } }))).rejects.toThrow(
    'the value of "k" must be JSON, but at is a Date',
  );
  await expect(sync(new Map([[1, 1]]) as never, new Map())).rejects.toThrow(
    "a key must be a string",
  );
  await expect(sync({ a: 1 } as never, new Map())).rejects.toThrow("must be a Map");
  await expect(sync(new Map(), "http://peer" as never)).rejects.toThrow(
    "a function that sends a request",
  );
  await expect(sync(new Map(), new Map(), { mirror: "yes" as never })).rejects.toThrow(
    "true or false",
  );
  await expect(sync(new Map(), new Map(), { mirror: true, merge })).rejects.toThrow(
    "no use for merge",
  );
  for (const [result, cause] of [
    [undefined, "no value"],
    [Promise.resolve(1), "is a Promise"],
  ] as const)
    await expect(
      sync(mapOf({ k: 1 }), mapOf({ k: 2 }), { merge: () => result as never }),
    ).rejects.toThrow(cause);
});

test("an unknown option warns and names the likely one", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await sync(new Map(), syncHandler(new Map(), { readonly: true } as never), {
    resolve: merge,
  } as never);
  expect(warn.mock.calls.map(([text]) => /mean "(\w+)"/.exec(String(text))?.[1])).toEqual([
    "readOnly",
    "merge",
  ]);
});

test("a merge that expects a list is refused before it loses a value", async () => {
  const ofList = (lists: string[]) => [...new Set(lists.flat())];
  const [here, there] = [mapOf({ k: ["a"] }), mapOf({ k: ["c"] })];
  await expect(sync(here, there, { merge: ofList })).rejects.toThrow("two values, and no list");
  expect(there.get("k")).toEqual(["c"]);
});

test("a mirror deletes nothing because of a get that has forgotten to return", async () => {
  const [here, there] = [mapOf({ a: 1 }), mapOf({ a: 5 })];
  const careless = { get: () => undefined, set: () => {}, entries: () => there.entries() };
  await expect(sync(here, careless, { mirror: true })).rejects.toThrow("get() returns no value");
  expect(here.get("a")).toBe(1);
});
