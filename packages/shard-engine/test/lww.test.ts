import { describe, expect, test } from "vitest";
import type { ShardEngine } from "../src/shard-engine.ts";
import { ahead, merge, mintOf, operationId, put, ROW, readRow, start, values } from "./fixture.ts";

function expectRefusal(engine: ShardEngine, ...command: Parameters<typeof mintOf>) {
  const staged = engine.stage(mintOf(...command));
  engine.commit();
  return expect(staged.type === "refused" ? staged.reason : staged.type);
}

describe("a last write wins by timestamps", () => {
  const lww = { mode: "lww" } as const;

  test("a put is stamped above the local row, though this node's clock is behind", () => {
    const slow = start();
    const fast = start({ self: "b" });
    fast.time.jumpWallMs(5_000);
    const theirs = put(fast.engine, "theirs", lww);
    merge(slow.engine, theirs.versions, ROW, "lww");
    const ours = put(slow.engine, "ours", lww);
    expect(ours.timestamp.wallMs).toBeGreaterThanOrEqual(theirs.timestamp.wallMs);
    expect(values(ours.versions)).toEqual(["ours"]);
    expect(values(put(fast.engine, "last", lww).versions)).toEqual(["last"]);
  });

  test("a put is stamped above the request's context, so one client's later write wins through any node", () => {
    const fast = start({ self: "b" });
    fast.time.jumpWallMs(5_000);
    const { engine } = start();
    const first = put(fast.engine, "first", lww);
    const second = put(engine, "second", {
      ...lww,
      encodedContext: first.encodedContext,
      contextTimestamp: first.timestamp,
    });
    const staged = merge(fast.engine, second.versions, ROW, "lww");
    expect(staged.type === "merged" && values(staged.versions)).toEqual(["second"]);
  });

  test("a timestamp too far ahead of this node's clock is refused at minting", () => {
    const { engine, time } = start({ maxDriftMs: 1_000 });
    const now = { wallMs: time.nowMs(), logical: 0 };
    expectRefusal(engine, "x", { ...lww, contextTimestamp: ahead(now, 1_001) }).toBe("drift");
    expectRefusal(engine, "x", { ...lww, contextTimestamp: ahead(now, 900) }).toBe("minted");
  });

  test("a merge with a timestamp from far ahead is taken, written over, and does not drag this node's clock along", () => {
    const { engine, time } = start();
    const astray = start({ self: "b" });
    astray.time.jumpWallMs(86_400_000);
    merge(engine, put(astray.engine, "from tomorrow", lww).versions, ROW, "lww");
    expect(values(readRow(engine).versions)).toEqual(["from tomorrow"]);
    const today = put(engine, "today", lww);
    const staged = merge(astray.engine, today.versions, ROW, "lww");
    expect(staged.type === "merged" && values(staged.versions)).toEqual(["today"]);
    const elsewhere = put(engine, "x", {
      ...lww,
      rowKey: Uint8Array.from(ROW.with(ROW.length - 1, 7)),
    });
    expect(elsewhere.timestamp.wallMs).toBe(time.nowMs());
  });

  test("a node whose own clock ran ahead and was put right writes on at once", () => {
    const { engine, time } = start();
    time.jumpWallMs(7_200_000);
    put(engine, "from the future", lww);
    time.jumpWallMs(-7_200_000);
    expect(values(put(engine, "now", lww).versions)).toEqual(["now"]);
    const other = { ...lww, rowKey: Uint8Array.from(ROW.with(ROW.length - 1, 7)) };
    expect(put(engine, "elsewhere", other).timestamp.wallMs).toBe(time.nowMs());
  });

  test("an acknowledged write rises above a version from the future, but not over a later write", () => {
    const { engine, time } = start();
    const astray = start({ self: "b" });
    astray.time.jumpWallMs(86_400_000);
    const theirs = put(astray.engine, "from tomorrow", lww);
    const fields = { ...lww, operationId: operationId() };
    put(engine, "today", fields);
    const restamp = { above: theirs.timestamp, isAcknowledged: true };
    const again = { ...fields, retry: true, restamp };
    const risen = put(engine, "today", again);
    const staged = merge(astray.engine, risen.versions, ROW, "lww");
    expect(staged.type === "merged" && values(staged.versions)).toEqual(["today"]);
    expect(put(engine, "today", again)).toMatchObject({
      timestamp: risen.timestamp,
      wasStoredBefore: true,
    });

    time.advance(1_000);
    put(engine, "later", lww);
    const above = put(astray.engine, "from tomorrow again", lww).timestamp;
    const late = { ...again, restamp: { above, isAcknowledged: true } };
    expect(put(engine, "today", late)).toMatchObject({ superseded: true });
    expect(values(readRow(engine).versions)).toEqual(["later"]);
  });

  test("only a write whose client still waits replaces the version that has won over it elsewhere", () => {
    for (const isAcknowledged of [true, false]) {
      const { engine } = start();
      const astray = start({ self: "b" });
      astray.time.jumpWallMs(86_400_000);
      const { versions, timestamp } = put(astray.engine, "from tomorrow", lww);
      const fields = { ...lww, operationId: operationId() };
      const { timestamp: contextTimestamp } = put(engine, "today", fields);
      merge(engine, versions, ROW, "lww");
      put(engine, "today", {
        ...fields,
        retry: true,
        contextTimestamp,
        restamp: { above: timestamp, isAcknowledged },
      });
      expect(values(readRow(engine).versions)).toEqual([
        isAcknowledged ? "from tomorrow" : "today",
      ]);
    }
  });

  test("an attempt that comes late is stamped with the time at which its operation began", () => {
    const stalled = start();
    const { engine, time } = start({ self: "b" });
    const begunAtMs = time.nowMs();
    time.advance(400);
    stalled.time.advance(900);
    put(engine, "first", { ...lww, begunAtMs, retry: true });
    const second = put(engine, "second", { ...lww, begunAtMs: begunAtMs + 500 });
    const late = put(stalled.engine, "first", { ...lww, begunAtMs });
    expect(late.timestamp).toEqual({ wallMs: begunAtMs, logical: 0 });
    const staged = merge(stalled.engine, second.versions, ROW, "lww");
    expect(staged.type === "merged" && values(staged.versions)).toEqual(["second"]);
  });

  test("an attempt that comes late changes nothing in a row that was written after its operation began", () => {
    const { engine, time } = start();
    const begunAtMs = time.nowMs();
    time.advance(900);
    put(engine, "second", { ...lww, begunAtMs: begunAtMs + 500 });
    const late = put(engine, "first", { ...lww, begunAtMs });
    expect(late).toMatchObject({ wasStoredBefore: true, superseded: true });
    expect(values(late.versions)).toEqual(["second"]);
  });

  test("an attempt that comes at once wins over a row that another clock stamped somewhat later", () => {
    const { engine, time } = start();
    const fast = start({ self: "b" });
    fast.time.jumpWallMs(5_000);
    merge(engine, put(fast.engine, "theirs", lww).versions, ROW, "lww");
    expect(values(put(engine, "ours", { ...lww, begunAtMs: time.nowMs() }).versions)).toEqual([
      "ours",
    ]);
  });

  test("an operation is not minted again over a version whose writer had seen it", () => {
    const { engine } = start();
    const operationId = "ab".repeat(16);
    const first = put(engine, "first", { ...lww, operationId, retry: true });
    const second = put(engine, "second", { ...lww, encodedContext: first.encodedContext });
    const stalled = start({ self: "b" });
    merge(stalled.engine, second.versions, ROW, "lww");
    const late = put(stalled.engine, "first", { ...lww, operationId });
    expect(late).toMatchObject({ wasStoredBefore: true, superseded: true });
    expect(values(late.versions)).toEqual(["second"]);
  });

  test("siblings are stamped too, above what was merged, and no drift refuses them", () => {
    const astray = start({ self: "b" });
    astray.time.jumpWallMs(86_400_000);
    const { engine } = start();
    const first = put(engine, "1");
    merge(engine, put(astray.engine, "from tomorrow").versions);
    expect(put(engine, "2").timestamp.logical).toBe(first.timestamp.logical + 1);
  });
});
