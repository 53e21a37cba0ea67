import { bytesEqual, encodeUtf8 } from "@coterie/core";
import { encodeExchangeRequest, LeafSpace } from "@coterie/merkle-tree";
import { describe, expect, test } from "vitest";
import { rowsOnDisk } from "../src/disk-contents.ts";
import { leafShape } from "../src/leaves/merkle-leaves.ts";
import { encodeRowKey, partitionOfRow, tokenOf } from "../src/row-format/row-key.ts";
import { COMMITTED, mintOf, put, ROW, readRow, restart, start, values } from "./fixture.ts";
import { readAll, rootsOf, rootsOfRows } from "./leaves.ts";

const PARTITIONS = 16;
const PARTITION = partitionOfRow(ROW, PARTITIONS);

/** A shard whose rows were counted, with one row of each of these keys. */
function filled(keys = [1]) {
  const opened = start();
  readAll(opened.engine);
  for (const key of keys)
    put(opened.engine, "1", { rowKey: encodeRowKey("carts", Uint8Array.of(key)) });
  return opened;
}

function scrubAll(engine: ReturnType<typeof start>["engine"]): void {
  for (let step = 0; step < 20; step++) engine.scrub(10);
}

const scanOf = (partition: number) =>
  ({ epoch: 1, partition, from: undefined, limit: 99, want: "versions" }) as const;

describe("a row whose key was damaged on the disk", () => {
  test.each([
    ["token", 3],
    ["first bits, which say the partition", 7],
    ["bucket", 8 * 10],
    ["key", 8 * 14 + 1],
  ])("lets its partition recover, and is deleted (a bit of the %s)", (_, bit) => {
    const opened = filled();
    const { engine, store } = opened;
    store.flipKeyBit("rows", ROW, bit);
    scrubAll(engine);
    expect(readRow(engine)).toMatchObject({ versions: undefined, recovering: true });
    expect(engine.stats()).toMatchObject({ rows: 0, suspectRows: 0 });
    expect(engine.stats().recoveringPartitions).toContain(PARTITION);
    expect(store.snapshot().spaces.rows.size).toBe(0);
    expect(rootsOf(engine)).toEqual(rootsOfRows(engine));
    expect(readRow(restart(opened).engine).recovering).toBe(true);
  });

  test("is not given to other nodes, which learn that something is missing", () => {
    const { engine, store } = filled();
    store.flipKeyBit("rows", ROW, 8 * 14);
    expect(engine.scan(scanOf(PARTITION))).toMatchObject({
      rows: [],
      suspects: 1,
      recovering: true,
    });
    engine.commit();
    expect(rowsOnDisk(store.snapshot())).toEqual([]);
  });

  test("lets its partition recover, and is not looked for at once again, if no search finds it", () => {
    const { engine, store } = filled([1, 2, 3]);
    const damaged = store.flipKeyBit("rows", ROW, 8 * 14)!;
    const begin = store.begin.bind(store);
    store.begin = () => {
      const transaction = begin();
      const { get, delete: remove } = transaction;
      const isDamaged = (key: Uint8Array) => bytesEqual(key, damaged);
      transaction.get = (space, key) =>
        isDamaged(key) ? undefined : get.call(transaction, space, key);
      transaction.delete = (space, key) =>
        isDamaged(key) ? undefined : remove.call(transaction, space, key);
      return transaction;
    };
    engine.scrub(1000);
    expect(store.snapshot().spaces.rows.size).toBe(3);
    expect(engine.stats()).toMatchObject({ counted: true, suspectRows: 0 });
    expect(engine.stats().recoveringPartitions).toContain(PARTITION);
  });

  test("is deleted later if the disk takes no writes when it is found", () => {
    const { engine, store } = filled();
    store.flipKeyBit("rows", ROW, 8 * 14);
    store.failNextCommit("full");
    engine.scrub(1000);
    expect(engine.stats()).toMatchObject({ suspectRows: 1, recoveringPartitions: [] });
    engine.scrub(1000);
    expect(engine.stats()).toMatchObject({ suspectRows: 0 });
    expect(readRow(engine).recovering).toBe(true);
  });
});

test.each([
  ["the scrub", false],
  ["a comparison with another replica, and then the scrub,", true],
])(
  "a row that the disk has lost without a trace lets its partition recover when %s meets it",
  (_, isCompared) => {
    const opened = filled([1, 2]);
    const behindItsBack = opened.store.begin();
    behindItsBack.delete("rows", ROW);
    behindItsBack.commit();
    if (isCompared) {
      const leaf = new LeafSpace(PARTITIONS, leafShape(PARTITIONS).leaves).leafOf(tokenOf(ROW));
      const of = { partition: PARTITION, n: 3 };
      const asked = opened.engine.ask("merkle", { type: "items", epoch: 1, of, leaf });
      expect(asked).toMatchObject({ items: [] });
      opened.engine.commit();
    }
    scrubAll(opened.engine);
    expect(opened.engine.stats().recoveringPartitions).toEqual([PARTITION]);
    expect(readRow(restart(opened).engine).recovering).toBe(true);
  },
);

test("a replica with a damaged row does not count as whole when another one compares itself with it", () => {
  const { engine, store } = filled([1, 2]);
  const leaf = new LeafSpace(PARTITIONS, leafShape(PARTITIONS).leaves).leafOf(tokenOf(ROW));
  const request = encodeExchangeRequest({
    type: "list",
    shape: leafShape(PARTITIONS),
    sequence: 1,
    leaves: [leaf],
    after: undefined,
  });
  const ask = () => {
    const of = { partition: PARTITION, n: 3 };
    const answer = engine.ask("merkle", { type: "exchange", epoch: 1, of, request });
    engine.commit();
    return answer;
  };
  expect(ask()).toMatchObject({ type: "reply", recovering: false });
  store.flipBit("rows", ROW, 99);
  expect(ask()).toMatchObject({ type: "reply", recovering: true });
  readAll(engine);
  expect(ask()).toMatchObject({ type: "reply", recovering: true });
});

describe("a page that the disk cannot return", () => {
  const broken = () => {
    const opened = filled(Array.from({ length: 40 }, (_, key) => key));
    opened.store.breakPage("rows", ROW, ROW);
    return opened;
  };

  test("does not keep the scrub from verifying and storing the sums of other partitions", () => {
    const { engine, store, time } = broken();
    const before = engine.stats().scrubbedPartitions;
    time.advance(100_000);
    scrubAll(engine);
    expect(engine.stats().scrubbedPartitions - before).toBeGreaterThanOrEqual(PARTITIONS - 1);
    const entries = store.snapshot().spaces.meta.range(encodeUtf8("leaves/"), undefined, 99);
    expect(entries.length).toBeGreaterThanOrEqual(PARTITIONS - 1);
  });

  test("leaves only the sums of its own partition unknown after a crash", () => {
    const { engine, store, time } = restart(broken());
    scrubAll(engine);
    // The rows before it may be on the same page.
    const unknown = rootsOf(engine).flatMap((root, partition) => (root ? [] : [partition]));
    expect([[PARTITION], [PARTITION - 1, PARTITION]]).toContainEqual(unknown);
    expect(engine.scrub(10)).toBeGreaterThan(100);
    store.mendPages();
    time.advance(61_000);
    readAll(engine);
  });

  test("lets its partition recover, unless it is an error of the moment", () => {
    const { engine } = broken();
    scrubAll(engine);
    expect(engine.stats().recoveringPartitions).toContain(PARTITION);
    const other = filled();
    other.store.breakPage("rows", ROW, ROW, "io");
    scrubAll(other.engine);
    expect(other.engine.stats().recoveringPartitions).toEqual([]);
  });

  test("fails only those writes of a batch that need it", () => {
    const { engine, store } = broken();
    const other = (key: number) =>
      mintOf("2", { rowKey: encodeRowKey("carts", Uint8Array.of(key)) });
    const batch = [other(2), mintOf("2"), other(3), mintOf("2")];
    expect(engine.stageAll(batch).map(({ type }) => type)).toEqual([
      "minted",
      "refused",
      "minted",
      "refused",
    ]);
    expect(engine.commit()).toEqual(COMMITTED);
    store.mendPages();
    expect(values(readRow(engine, other(3).rowKey).versions)).toEqual(["1", "2"]);
    expect(values(readRow(engine).versions)).toEqual(["1"]);
  });

  test("is reported until it can be read, which is tried every minute", () => {
    const { engine, store, time } = broken();
    const faultsOf = (minutes: number) =>
      Array.from({ length: minutes }, () => {
        time.advance(61_000);
        scrubAll(engine);
        return engine.stats().readFault;
      });
    expect(new Set(faultsOf(5))).toEqual(new Set(["a page of the disk cannot be read"]));
    store.mendPages();
    expect(faultsOf(3).at(-1)).toBeUndefined();
  });
});
