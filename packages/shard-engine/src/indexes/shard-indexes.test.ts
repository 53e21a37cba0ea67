import {
  ByteReader,
  below,
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  pick,
  SeededRandom,
  toHex,
} from "@coterie/core";
import { encodeRingRecord, FEATURE_LEVEL, stableRing } from "@coterie/hash-ring/internal";
import { describe, expect, test } from "vitest";
import { write } from "../../test/collection-fixture.ts";
import { merge, mintOf, type Opened, put, restart, ringOf, start } from "../../test/fixture.ts";
import type { IndexDefinition, IndexScan } from "../commands/index-commands.ts";
import { rowsOnDisk } from "../disk-contents.ts";
import { INDEX, listMeta, putMeta } from "../meta/meta-space.ts";
import { copyMeta } from "../offline-store.ts";
import { encodeRowKey, parseRowKey, partitionOfRow } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";
import { MemoryStore } from "../store/memory-store.ts";
import { PART_BYTES_MAX } from "./entry-format.ts";
import { rowOfPosition } from "./positions.ts";
import { JsonFields, type TermBounds, termRangeOf } from "./terms.ts";

const PARTITIONS = [...Array(16).keys()];
const indexOn = (...fields: string[]): IndexDefinition => ({
  bucket: "orders",
  generation: 0,
  linearizable: false,
  fields,
});
const [BY_AGE, BY_TAG] = [indexOn("age"), indexOn("tags", "name")];
const LONG = "x".repeat(PART_BYTES_MAX);
const rowOf = (key: number | string) => encodeRowKey("orders", encodeUtf8(String(key)));

function ring(epoch: number, ids = "abc", featureLevel: number = FEATURE_LEVEL): Uint8Array {
  const owners = [...ids].map((id) => ({ id, weight: 1, zone: "" }));
  return encodeRingRecord(stableRing({ epoch, partitions: 16, owners, featureLevel }));
}

function putJson(
  engine: ShardEngine,
  key: number | string,
  value: unknown,
  context: Uint8Array = new Uint8Array(),
) {
  return put(engine, JSON.stringify(value), {
    rowKey: rowOf(key),
    encoding: "json",
    encodedContext: context,
  });
}

function setIndexes(engine: ShardEngine, ...indexes: IndexDefinition[]): void {
  write(engine, { type: "setIndexes", indexes });
}

/** Builds and deletes until nothing is left to do. */
function maintain(engine: ShardEngine): void {
  for (let step = 0; step < 20; step++) {
    write(engine, { type: "buildIndexes", rowsMax: 100 });
    write(engine, { type: "removeEntries", entriesMax: 100 });
  }
}

function verify(engine: ShardEngine): void {
  for (let step = 0; ; step++) {
    const answer = engine.ask("verify", { begin: step === 0 });
    engine.commit();
    if (answer.type === "verified" && answer.share === 1) return;
  }
}

/** A shard with the keys 0, 1, 2, … whose ages are their numbers. */
function filled(keys: number, ...indexes: IndexDefinition[]): Opened {
  const shard = start({ ring: ring(1) });
  setIndexes(shard.engine, ...indexes);
  for (let key = 0; key < keys; key++) putJson(shard.engine, key, { age: key });
  return shard;
}

function scan(
  engine: ShardEngine,
  fields: Partial<IndexScan> = {},
  bounds: TermBounds = { equals: [] },
) {
  const usual = {
    epoch: engine.epoch,
    index: BY_AGE,
    n: 3,
    partitions: PARTITIONS,
    reverse: false,
    limit: 10_000,
  };
  const answer = engine.ask("index", { ...usual, ...termRangeOf(bounds), ...fields });
  engine.commit();
  if (answer.type === "refused") throw new Error(answer.detail);
  const positions: Uint8Array[] = [];
  for (const reader = new ByteReader(answer.positions); reader.remaining > 0;)
    positions.push(reader.block());
  const keys = positions.map((position) => decodeUtf8(parseRowKey(rowOfPosition(position)).key));
  return { ...answer, positions, keys };
}

function storedEntries(store: MemoryStore): Uint8Array[] {
  return store
    .snapshot()
    .spaces.indexEntries!.range(new Uint8Array(), undefined, Infinity)
    .map(({ key }) => key);
}

/** The positions that the rows on the disk call for. */
function expectedPositions(
  store: MemoryStore,
  { fields }: IndexDefinition,
  partitions: number[],
): string[] {
  const positions = rowsOnDisk(store.snapshot())
    .filter(
      ({ rowKey, bucket }) =>
        bucket === "orders" && partitions.includes(partitionOfRow(rowKey, 16)),
    )
    .flatMap(({ rowKey, versions }) =>
      versions!.siblings
        .filter(({ encoding }) => encoding === "json")
        .flatMap(({ value }) => new JsonFields(value).terms(fields))
        .map(encodeUtf8)
        .map((term) => `${toHex(term)}00${toHex(rowKey)}`),
    );
  return [...new Set(positions)].sort();
}

for (const seed of [1, 2, 3, 4])
  test(`every answer has exactly the entries of the rows, whatever happens (seed ${seed})`, {
    tags: seed === 1 ? [] : ["long"],
  }, () => {
    const random = new SeededRandom(seed);
    let shard = start({ ring: ring(1) });
    const other = start({ self: "b", ring: ring(1) }).engine;
    const contexts = new Map<string, Uint8Array>();
    const name = () => pick(random, ["a", "é", "2030-03-01", LONG, `${LONG}y`, null]);
    const value = () =>
      JSON.stringify({ age: below(random, 5), tags: [name(), name()], name: name() });
    let answered = 0;
    for (let step = 0; step < 400; step++) {
      const { engine, store } = shard;
      const key = encodeUtf8(String(below(random, 12)));
      const rowKey = encodeRowKey(
        pick(random, ["orders", "orders", "others"]),
        key,
        0,
        below(random, 4) ? undefined : key,
      );
      const mint = (fields: object) => {
        const context = (below(random, 4) > 0 && contexts.get(toHex(rowKey))) || new Uint8Array();
        const staged = write(
          engine,
          mintOf(value(), { rowKey, encodedContext: context, encoding: "json", ...fields }),
        );
        if (staged.type === "minted") contexts.set(toHex(rowKey), staged.encodedContext);
      };
      if (below(random, 8) === 0) store.failNextCommit("full");
      pick(random, [
        ...Array(5).fill(() => mint({})),
        () => mint({ tombstone: true, value: new Uint8Array() }),
        () => mint({ encoding: "utf8" }),
        () => merge(engine, put(other, value(), { rowKey, encoding: "json" }).versions, rowKey),
        () => write(engine, { type: "dropRow", epoch: 1, rowKey, n: 3, ofDroppedBucket: true }),
        () =>
          below(random, 3) ||
          setIndexes(engine, ...[BY_AGE, BY_TAG].filter(() => below(random, 4) > 0)),
        ...Array(3).fill(() =>
          write(engine, { type: "buildIndexes", rowsMax: 1 + below(random, 20) }),
        ),
        () => write(engine, { type: "removeEntries", entriesMax: 20 }),
        ...Array(4).fill(() => engine.scrub(1 + below(random, 60))),
      ])();
      if (step % 130 === 129) {
        write(engine, { type: "putMeta", key: "takes the failure", value: new Uint8Array() });
        expect(engine.stats().damageFound).toBe(0);
        shard = restart(shard);
      }
      for (const index of [BY_AGE, BY_TAG]) {
        const { positions, unanswered } = scan(shard.engine, { index });
        const partitions = PARTITIONS.filter(
          (each) => !unanswered.some(({ partition }) => partition === each),
        );
        expect(positions.map(toHex)).toEqual(expectedPositions(store, index, partitions));
        answered += Number(partitions.length === 16 && positions.length > 0);
      }
    }
    expect(answered).toBeGreaterThan(100);
    const { engine, store } = shard;
    maintain(engine);
    verify(engine);
    const { indexes = [], damageFound } = engine.stats();
    expect(damageFound).toBe(0);
    expect(indexes.reduce((sum, { entries }) => sum + entries, 0)).toBe(
      storedEntries(store).length,
    );
    setIndexes(engine);
    maintain(engine);
    expect([storedEntries(store), engine.stats().indexes]).toEqual([[], undefined]);
  });

describe("a scan", () => {
  const { engine } = filled(600, BY_AGE);

  test.each([false, true])(
    "goes through a range in pages, for some partitions (reverse: %s)",
    (reverse) => {
      const partitions = [1, 2, 7];
      let range = termRangeOf({ equals: [], from: 10, to: 590 });
      const keys: string[] = [];
      for (;;) {
        const page = scan(engine, { ...range, partitions, reverse, limit: 7 });
        keys.push(...page.keys);
        if (page.bound === undefined) break;
        expect(page.keys).toHaveLength(7);
        range = reverse
          ? { ...range, to: page.bound }
          : { ...range, from: Uint8Array.of(...page.bound, 0) };
      }
      const ages = [...Array(590).keys()]
        .slice(10)
        .filter((age) => partitions.includes(partitionOfRow(rowOf(age), 16)));
      expect(keys).toEqual((reverse ? ages.reverse() : ages).map(String));
    },
  );

  test("has long texts in order, wherever they differ and whatever its bounds are", () => {
    const random = new SeededRandom(1);
    const ends = ["", "", " ", "a", "é", "😀"];
    const text = () => LONG.slice(below(random, 3)) + pick(random, ends) + pick(random, ends);
    const { engine, store } = filled(0, BY_TAG);
    for (let key = 0; key < 25; key++)
      putJson(engine, key, { tags: [text(), text()], name: text() });
    const all = expectedPositions(store, BY_TAG, PARTITIONS);
    for (let run = 0; run < 80; run++) {
      const [equal, from, to, prefix] = [2, 2, 2, 5].map((odds) =>
        below(random, odds) ? undefined : text(),
      );
      let range = termRangeOf({ equals: equal ? [equal] : [], from, to, prefix });
      const [first, end] = [toHex(range.from), toHex(range.to)];
      const reverse = run % 2 === 1;
      const found: string[] = [];
      for (;;) {
        const { positions, bound } = scan(engine, { index: BY_TAG, ...range, reverse, limit: 7 });
        found.push(...positions.map(toHex));
        if (bound === undefined) break;
        range = reverse ? { ...range, to: bound } : { ...range, from: Uint8Array.of(...bound, 0) };
      }
      expect(reverse ? found.reverse() : found).toEqual(
        all.filter((each) => first <= each && each < end),
      );
    }
  });

  test("says that it cannot sort very many texts that begin alike, and still finds each", () => {
    const index = indexOn("tags");
    const { engine } = filled(0, index);
    putJson(engine, "before", { tags: "a" });
    for (let key = 0; key < 41; key++)
      putJson(engine, key, { tags: Array.from({ length: 250 }, (_, i) => `${LONG}${key}-${i}`) });
    const { keys, bound } = scan(engine, { index });
    expect(keys).toEqual(["before"]);
    expect(scan(engine, { index, from: Uint8Array.of(...bound!, 0) }).tooManyAlike).toBe(true);
    expect(scan(engine, { index }, { equals: [`${LONG}7-7`] }).keys).toEqual(["7"]);
  });

  test.each([false, true])(
    "reads expired entries only once, and sees what is written among them (reverse: %s)",
    (reverse) => {
      const { engine } = filled(0, BY_AGE);
      const expiresAtMs = 4e12;
      const ages = JSON.stringify({ age: [...Array(5_000).keys()] });
      put(engine, ages, { rowKey: rowOf("brief"), encoding: "json", expiresAtMs });
      const later = { reverse, expiredByMs: expiresAtMs };
      expect(scan(engine, later)).toMatchObject({ keys: [], bound: expect.anything() });
      expect(scan(engine, later)).toMatchObject({ keys: [], bound: undefined });
      putJson(engine, "new", { age: 2_500.5 });
      expect(scan(engine, later)).toMatchObject({ keys: ["new"], bound: undefined });
      expect(scan(engine, { reverse, expiredByMs: expiresAtMs - 1, limit: 1 }).keys).toEqual([
        "brief",
      ]);
    },
  );

  test("that ends with its last entry has no bound", () => {
    expect(scan(engine, { limit: 1 }, { equals: [5] })).toMatchObject({
      keys: ["5"],
      bound: undefined,
    });
  });

  test("ends early, with a bound, among many entries of other partitions", () => {
    const shard = filled(0, indexOn("tags"));
    putJson(shard.engine, "long", { tags: [...Array(5_000).keys()] });
    const partitions = [(partitionOfRow(rowOf("long"), 16) + 1) % 16];
    const { keys, bound } = scan(shard.engine, { index: indexOn("tags"), partitions });
    expect(keys).toEqual([]);
    expect(compareBytes(bound!, termRangeOf({ equals: [4_000] }).from)).toBeGreaterThan(0);
  });

  test("says for which partitions it cannot answer, and why", () => {
    const { engine } = filled(50, BY_AGE);
    write(engine, { type: "setRecovering", partition: 3, recovering: true });
    const { unanswered, positions } = scan(engine);
    expect(unanswered).toEqual([{ partition: 3, why: "recovering" }]);
    expect(positions.map((each) => partitionOfRow(rowOfPosition(each), 16))).not.toContain(3);
    expect(scan(engine, { index: BY_TAG, partitions: [1] }).unanswered).toEqual([
      { partition: 1, why: "building" },
    ]);
    write(engine, { type: "installRing", self: "a", record: ring(2, "bcd") });
    expect(scan(engine, { partitions: [1] }).unanswered).toEqual([
      { partition: 1, why: "notPrimary" },
    ]);
    expect(() => scan(engine, { epoch: 1 })).toThrow("epoch 1");
  });
});

describe("building", () => {
  test("is not needed for a bucket without rows, however many rows others have", () => {
    const { engine } = filled(200);
    setIndexes(engine, { ...BY_AGE, bucket: "new" }, BY_AGE);
    expect(engine.stats().indexes).toMatchObject([{ builtShare: 1 }, { builtShare: 0 }]);
  });

  test("is done at once for a small bucket, whose first writes may come before its index", () => {
    const { engine } = filled(2);
    for (let key = 0; key < 200; key++)
      put(engine, "x", { rowKey: encodeRowKey("large", Uint8Array.of(key)) });
    put(engine, '{"age":9}', {
      rowKey: encodeRowKey("orders", encodeUtf8("k"), 0, encodeUtf8("g")),
      encoding: "json",
    });
    write(engine, { type: "dropRow", epoch: 1, rowKey: rowOf(0), n: 3, ofDroppedBucket: true });
    setIndexes(engine, BY_AGE);
    expect(scan(engine)).toMatchObject({ keys: ["1", "k"], unanswered: [] });
  });

  test("reads all rows if the shard has not seen the bucket begin", () => {
    const shard = filled(2);
    shard.engine.close();
    const { engine } = restart(shard);
    putJson(engine, 2, { age: 2 });
    setIndexes(engine, BY_AGE);
    expect(scan(engine).unanswered).toHaveLength(16);
    maintain(engine);
    expect(scan(engine).keys).toEqual(["0", "1", "2"]);
  });

  test("goes on after a restart where it was", () => {
    const shard = filled(200);
    setIndexes(shard.engine, BY_AGE);
    write(shard.engine, { type: "buildIndexes", rowsMax: 100 });
    const { engine } = restart(shard);
    expect(engine.stats().indexes![0]!.builtShare).toBeCloseTo(0.5, 0.5);
    write(engine, { type: "buildIndexes", rowsMax: 100 });
    expect(scan(engine).keys).toHaveLength(200);
    expect(engine.stats().indexes).toMatchObject([{ builtShare: 1, entries: 200 }]);
  });

  test.each([20, 200])(
    "lets the partition of a damaged row recover, because the row gets no entry (%i rows)",
    (rows) => {
      const shard = filled(rows);
      shard.store.flipBit("rows", rowOf(7), 200);
      setIndexes(shard.engine, BY_AGE);
      maintain(shard.engine);
      const partition = partitionOfRow(rowOf(7), 16);
      expect(scan(restart(shard).engine).unanswered).toEqual([{ partition, why: "recovering" }]);
    },
  );

  test("is refused while the store has no table for entries", () => {
    const { engine } = start({ ring: ringOf(1, ["a"]) });
    expect(write(engine, { type: "setIndexes", indexes: [BY_AGE] })).toMatchObject({
      type: "refused",
    });
  });

  test("a store that takes the place of a damaged one has no indexes", () => {
    const store = new MemoryStore();
    copyMeta(filled(5, BY_AGE).store, store);
    expect(start({ store }).engine.stats().indexes).toBeUndefined();
  });
});

describe("a stored index of the first format", () => {
  const savedOn = (store: MemoryStore): { format?: number; isDropped: boolean }[] => {
    const transaction = store.begin();
    const saved = listMeta(transaction, INDEX).map(({ value }) => JSON.parse(decodeUtf8(value)));
    transaction.rollback();
    return saved;
  };

  /** Such an index is stored without a format. */
  function opened(): Opened {
    const shard = filled(200, BY_AGE);
    shard.engine.close();
    const { store } = restart(shard);
    const { format: _, ...saved } = savedOn(store)[0]!;
    const transaction = store.begin();
    putMeta(transaction, `${INDEX}1`, encodeUtf8(JSON.stringify(saved)));
    transaction.commit();
    return restart(shard);
  }

  test("answers nothing, and is built anew from the rows", () => {
    const { engine, store } = opened();
    expect(scan(engine).unanswered).toHaveLength(16);
    putJson(engine, 200, { age: 200 });
    setIndexes(engine, BY_AGE);
    expect(scan(engine).unanswered).toHaveLength(16);
    maintain(engine);
    expect(scan(engine).keys).toEqual([...Array(201).keys()].map(String));
    expect(storedEntries(store)).toHaveLength(201);
    expect(savedOn(store)).toMatchObject([{ format: 2, isDropped: false }]);
  });

  test("is stored as dropped by the first write that succeeds, so that no release trusts it again", () => {
    const { engine, store } = opened();
    store.failNextCommit("full");
    write(engine, mintOf("{}", { rowKey: rowOf(200), encoding: "json" }));
    putJson(engine, 200, { age: 200 });
    expect(savedOn(store)).toMatchObject([{ isDropped: true }]);
  });
});

describe("an index of feature level 9, in which values with several lists have no entries", () => {
  const index = indexOn("items.sku", "items.n");
  const order = (n: number) => ({
    items: [
      { sku: "a", n },
      { sku: "b", n },
    ],
  });
  const found = (engine: ShardEngine): number => scan(engine, { index }).keys.length;

  function atLevel9(): Opened {
    const shard = start({ ring: ring(1, "abc", 9) });
    setIndexes(shard.engine, index);
    for (let key = 0; key < 40; key++) putJson(shard.engine, key, order(key));
    putJson(shard.engine, "plain", { items: { sku: "a", n: 1 } });
    maintain(shard.engine);
    return shard;
  }

  test("stays as release 0.9.0 stores it, until the level is raised", () => {
    const { engine, store } = atLevel9();
    verify(engine);
    expect([found(engine), engine.stats().damageFound]).toEqual([1, 0]);
    const saved = listMeta(store.begin(), INDEX).map(({ value }) => JSON.parse(decodeUtf8(value)));
    expect(saved).toHaveLength(1);
    expect(saved[0]).not.toHaveProperty("completeTo");
  });

  test("then gets them beside writes, failed commits, restarts and the scrub, and answers meanwhile", () => {
    let shard = atLevel9();
    write(shard.engine, { type: "installRing", self: "a", record: ring(2) });
    expect(scan(shard.engine, { index, withSize: true }).unanswered).toHaveLength(16);
    for (let step = 0; shard.engine.stats().indexes![0]!.builtShare < 1; step++) {
      const { engine, store } = shard;
      if (step % 3 === 0) store.failNextCommit("full");
      write(engine, { type: "buildIndexes", rowsMax: 5 });
      const value = JSON.stringify(order(100 + step));
      write(engine, mintOf(value, { epoch: 2, rowKey: rowOf(step), encoding: "json" }));
      verify(engine);
      expect(scan(engine, { index }).unanswered).toEqual([]);
      expect(engine.stats().damageFound).toBe(0);
      if (step % 2 === 0) shard = restart(shard);
    }
    const { engine, store } = restart(shard);
    expect(scan(engine, { index, withSize: true }).unanswered).toEqual([]);
    expect(scan(engine, { index }).positions.map(toHex)).toEqual(
      expectedPositions(store, index, PARTITIONS),
    );
    expect(found(engine)).toBeGreaterThan(81);
  });
});

test("the size of a bucket includes its entries, also after a restart", () => {
  const bytesOf = ({ engine }: Opened): number => {
    const answer = engine.ask("bucketCounts", undefined);
    return answer.type === "bucketCounts"
      ? answer.counts.reduce((sum, { bytes }) => sum + bytes, 0)
      : 0;
  };
  const shard = filled(10, BY_AGE);
  const entryBytes = storedEntries(shard.store).reduce((sum, { length }) => sum + length, 0);
  shard.engine.close();
  expect(bytesOf(restart(shard)) - bytesOf(filled(10))).toBe(entryBytes);
});

describe("a damaged index answers nothing, and is built again", () => {
  function expectRebuilt(shard: Opened): void {
    expect(shard.engine.stats().damageFound).toBeGreaterThan(0);
    const { engine } = restart(shard);
    expect(scan(engine).unanswered).toHaveLength(16);
    maintain(engine);
    expect(scan(engine).positions.map(toHex)).toEqual(
      expectedPositions(shard.store, BY_AGE, PARTITIONS),
    );
    expect(engine.stats().recoveringPartitions).toEqual([]);
    expect(storedEntries(shard.store)).toHaveLength(20);
  }

  test("if a scan meets a lost entry", () => {
    const shard = filled(20, BY_AGE);
    shard.store.loseKey("indexEntries", storedEntries(shard.store)[7]!);
    expect(() => scan(shard.engine)).toThrow("lost keys");
    expectRebuilt(shard);
  });

  test("if the row that has the rest of a long text is damaged", () => {
    const { engine, store } = filled(0, BY_AGE);
    for (const key of "ab") putJson(engine, key, { age: LONG + key });
    store.flipBit("rows", rowOf("a"), 200);
    expect(scan(engine).unanswered).toHaveLength(16);
    maintain(engine);
    expect(scan(engine).keys).toEqual(["b"]);
  });

  test("if the scrub finds that its entries are whole but old", () => {
    const shard = filled(19, BY_AGE);
    const { encodedContext: context } = putJson(shard.engine, "last", { age: 1 });
    const { indexEntries } = shard.store.snapshot().spaces;
    putJson(shard.engine, "last", { age: 2 }, context);
    const now = shard.store.snapshot();
    shard.store.restore({ ...now, spaces: { ...now.spaces, indexEntries: indexEntries! } });
    const restarted = restart(shard);
    verify(restarted.engine);
    expectRebuilt(restarted);
  });

  test("also if the disk does not take the note of it", () => {
    const shard = filled(20, BY_AGE);
    shard.store.flipKeyBit("indexEntries", storedEntries(shard.store)[7]!, 100);
    shard.store.failNextCommit("full");
    verify(shard.engine);
    expect(scan(shard.engine).unanswered).toHaveLength(16);
    expectRebuilt(shard);
  });

  test("and other indexes go on", () => {
    const shard = filled(20, BY_AGE, indexOn("age", "age"));
    shard.store.loseKey("indexEntries", storedEntries(shard.store)[7]!);
    verify(shard.engine);
    expect(shard.engine.stats().indexes).toMatchObject([
      { builtShare: 1 },
      { fields: ["age"], builtShare: 0 },
    ]);
  });
});
