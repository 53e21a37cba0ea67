import { encodeRingRecord, stableRing } from "@coterie/hash-ring/internal";
import { expect, test } from "vitest";
import type { ShardEngine } from "../src/shard-engine.ts";
import { merge, type Opened, put, ROW, readRow, start, values } from "./fixture.ts";

const HOUR_MS = 3_600_000;
const LWW = { mode: "lww" } as const;

/** Three replicas whose clocks agree. The first two have a version that is stamped an hour ahead. */
function stampedAhead(): [Opened, Opened, Opened] {
  const owners = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));
  const ring = encodeRingRecord(stableRing({ epoch: 1, partitions: 16, owners }));
  const astray = start({ ring });
  astray.time.jumpWallMs(HOUR_MS);
  const { versions } = put(astray.engine, "future", LWW);
  const a = start({ ring });
  const [b, c] = ["b", "c"].map((self) => start({ ring, self, time: a.time })) as [Opened, Opened];
  for (const { engine } of [a, b]) merge(engine, versions, ROW, "lww");
  return [a, b, c];
}

/** Merges as a hint or a comparison of replicas does. Returns the row. */
function repair(engine: ShardEngine, versions: Uint8Array): Uint8Array {
  const bucket = { n: 3, ...LWW };
  engine.stage({ type: "merge", epoch: 1, rowKey: ROW, bucket, versions, mayRestamp: true });
  engine.commit();
  return readRow(engine).versions!;
}

test("a write that had not seen the version from the future wins, whichever is sent to the other", () => {
  const [a, b, c] = stampedAhead();
  const today = put(c.engine, "today", LWW);
  expect(values(repair(a.engine, today.versions))).toEqual(["today"]);
  expect(values(repair(c.engine, readRow(b.engine).versions!))).toEqual(["today"]);
});

test("replicas that have each minted a write again agree after one exchange, and mint no more", () => {
  const [a, b, c] = stampedAhead();
  const { versions } = put(c.engine, "today", LWW);
  const [ofA, ofB] = [repair(a.engine, versions), repair(b.engine, versions)];
  const merged = repair(a.engine, ofB);
  expect(repair(b.engine, ofA)).toEqual(merged);
  expect(repair(a.engine, versions)).toEqual(merged);
});

test("a later write with a lower timestamp is kept when earlier ones come back from a replica that missed it", () => {
  const [a, b, c] = stampedAhead();
  for (const value of ["first", "second"]) {
    a.time.advance(10);
    repair(b.engine, put(c.engine, value, LWW).versions);
  }
  a.time.advance(10);
  put(a.engine, "last", LWW);
  expect(values(repair(a.engine, readRow(b.engine).versions!))).toEqual(["last"]);
});

test("a hint that arrives after time has caught up stays below what was written since", () => {
  const [a, b, c] = stampedAhead();
  const dated = put(a.engine, "dated", LWW);
  merge(b.engine, dated.versions, ROW, "lww");
  a.time.advance(10);
  const hint = put(c.engine, "hinted", LWW);
  a.time.advance(2 * HOUR_MS);
  const last = put(a.engine, "last", LWW);
  a.time.advance(10);
  expect(values(repair(b.engine, hint.versions))).toEqual(["hinted"]);
  merge(b.engine, last.versions, ROW, "lww");
  expect(values(readRow(b.engine).versions)).toEqual(["last"]);
});

test("an attempt that arrives late does not replace a later write above a timestamp from the future", () => {
  const [a] = stampedAhead();
  const begunAtMs = a.time.nowMs();
  a.time.advance(1_000);
  put(a.engine, "later", LWW);
  const late = put(a.engine, "late", { ...LWW, begunAtMs, retry: true });
  expect(late.superseded).toBe(true);
  expect(values(late.versions)).toEqual(["later"]);
});
