import { encodeUtf8 } from "@coterie/core";
import { expect, test } from "vitest";
import { encodeRowKey, partitionOfRow } from "../src/row-format/row-key.ts";
import type { ShardEngine } from "../src/shard-engine.ts";
import { mint, mintOf, put, ROW, readRow, restart, start } from "./fixture.ts";

const ACCOUNT = encodeRowKey("accounts", Uint8Array.of(7));
const OTHERS = Array.from({ length: 200 }, (_, i) => encodeRowKey("carts", encodeUtf8(`${i}`)));
const HOUR_MS = 3_600_000;
const BUCKET = { n: 3, mode: "siblings" } as const;

/** A shard with a row, a linearizable key, a hint and a fact of the node. */
function filled() {
  const opened = start();
  const { engine } = opened;
  for (const rowKey of OTHERS) mint(engine, "other", { rowKey });
  const { versions } = put(engine, "milk");
  const ballot = { counter: 2 ** 40, proposer: "p" };
  engine.stageAll([
    { type: "linearizable", step: "accept", epoch: 1, rowKey: ACCOUNT, n: 3, ballot, state: ROW },
    { type: "keepHint", epoch: 1, rowKey: ROW, bucket: BUCKET, versions, intendedFor: "b" },
    { type: "putMeta", key: "fact", value: ROW },
  ]);
  engine.commit();
  expect(engine.stats()).toMatchObject({ linearizableKeys: 1, hints: 1 });
  return opened;
}

function verify(engine: ShardEngine): void {
  for (let step = 0; step < 100; step++) {
    const answer = engine.ask("verify", { begin: step === 0 });
    engine.commit();
    if (answer.type === "verified" && answer.share === 1) return;
  }
  throw new Error("the verification does not end");
}

test("a read of a lost row is refused, and then only the partitions of its gap recover, also after a crash", () => {
  const opened = filled();
  const { engine, store } = opened;
  store.syncOnCommit = false;
  store.loseKey("rows", ROW);
  expect(engine.read({ epoch: 1, rowKey: ROW, bucket: BUCKET, want: "versions" })).toMatchObject({
    reason: "storage",
  });
  engine.commit();
  const { recoveringPartitions, readFault, damageFound } = engine.stats();
  expect(recoveringPartitions).toContain(partitionOfRow(ROW, 16));
  expect(recoveringPartitions.length).toBeLessThan(3);
  expect({ readFault, damageFound }).toEqual({ readFault: undefined, damageFound: 1 });
  store.crash();
  expect(readRow(restart(opened).engine)).toMatchObject({ versions: undefined, recovering: true });
});

test("a gap stays closed to reads and writes while the disk refuses its mark", () => {
  const { engine, store } = filled();
  store.loseKey("rows", ROW);
  for (const _ of [1, 2]) {
    expect(engine.stage(mintOf("eggs"))).toMatchObject({ reason: "storage" });
    store.failNextCommit("full");
    engine.commit();
    expect(engine.stats().recoveringPartitions).toEqual([]);
  }
  engine.commit();
  expect(put(engine, "eggs").recovering).toBe(true);
});

test.each(["lost", "damaged"])(
  "a verification finds a %s linearizable key, whose partition then recovers",
  (how) => {
    const { engine, store } = filled();
    if (how === "lost") store.loseKey("linearizableKeys", ACCOUNT);
    else store.flipBit("linearizableKeys", ACCOUNT, 100);
    verify(engine);
    expect(engine.stats()).toMatchObject({ damageFound: 1, readFault: undefined });
    expect(engine.stats().recoveringPartitions).toContain(partitionOfRow(ACCOUNT, 16));
    expect(store.snapshot().spaces.linearizableKeys.size).toBe(0);
  },
);

test("a lost hint is no longer counted, whether a verification or a start finds the loss", () => {
  for (const restarts of [false, true]) {
    let opened = filled();
    opened.store.loseKey("hints", ROW);
    if (restarts) opened = restart(opened);
    else verify(opened.engine);
    expect(opened.engine.stats()).toMatchObject({
      hints: 0,
      hintBytes: 0,
      damageFound: 1,
      recoveringPartitions: [],
    });
  }
});

test("damaged metadata fails its reads without ending the shard, is reported, and stops the next start", () => {
  const opened = filled();
  const { engine, store, time } = opened;
  store.flipBit("meta", encodeUtf8("node/fact"), 70);
  expect(engine.ask("meta", "fact")).toMatchObject({ reason: "storage" });
  engine.commit();
  verify(engine);
  time.advance(HOUR_MS);
  expect(engine.stats().readFault).toMatch(/"node\/fact".*coterie quarantine/);
  expect(readRow(engine).recovering).toBe(false);
  expect(() => restart(opened)).toThrow("coterie quarantine");
});

test("a verification goes past a page that cannot be read, and comparisons name the reason", () => {
  const { engine, store } = filled();
  store.breakPage("rows", ROW, ROW);
  store.flipBit("hints", ROW, 100);
  verify(engine);
  expect(engine.stats()).toMatchObject({
    hints: 0,
    readFault: "a page of the disk cannot be read",
  });
  const of = { partition: partitionOfRow(ROW, 16), n: 3 };
  expect(engine.ask("merkle", { type: "leaves", epoch: 1, of })).toMatchObject({
    detail: "a page of the disk cannot be read",
  });
});

test("a row that has gone back to an older version lets its partition recover", () => {
  const { engine, store } = filled();
  const old = store.snapshot().spaces.rows.get(ROW)!;
  put(engine, "eggs");
  verify(engine);
  const transaction = store.begin();
  transaction.put("rows", ROW, old);
  transaction.commit();
  verify(engine);
  expect(engine.stats().recoveringPartitions).toEqual([partitionOfRow(ROW, 16)]);
});

test("the age of the last scrub grows over a restart, until a pass ends", () => {
  const opened = filled();
  verify(opened.engine);
  opened.engine.close();
  opened.time.advance(HOUR_MS);
  const { engine } = restart(opened);
  expect(engine.stats().scrubAgeMs).toBe(HOUR_MS);
  for (let step = 0; step < 20; step++) engine.scrub(256);
  expect(engine.stats().scrubAgeMs).toBe(0);
});
