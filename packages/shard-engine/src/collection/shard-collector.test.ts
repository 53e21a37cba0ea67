import { causalityOf, decodeCausality, FIRST_ERA } from "@coterie/versions";
import { describe, expect, test } from "vitest";
import {
  BUCKET,
  candidates,
  collect,
  count,
  deleted,
  PARTITION,
  ROUND,
  sweep,
  write,
} from "../../test/collection-fixture.ts";
import {
  encodedClock,
  merge,
  mint,
  mintOf,
  type Opened,
  put,
  ROW,
  readRow,
  restart,
  start,
} from "../../test/fixture.ts";
import type { ShardEngine } from "../shard-engine.ts";

describe("a shard in a collection round", () => {
  test("offers a row if all its siblings are deleted or expired", () => {
    const { engine } = start();
    put(engine, "milk");
    expect(candidates(engine)).toEqual([]);
    const { encodedContext: context } = put(engine, "bread");
    put(engine, "", { tombstone: true, encodedContext: context });
    expect(candidates(engine)).toEqual([]);
    put(engine, "", { tombstone: true, encodedContext: contextOf(engine) });
    const causality = causalityOf(readRow(engine).versions!);
    expect(candidates(engine)).toMatchObject([{ rowKey: ROW, causality, folded: undefined }]);
  });

  test("deletes rows that have not changed since the vote, and updates the leaves", () => {
    const { engine } = start();
    count(engine);
    deleted(engine);
    const rows = candidates(engine);
    expect(sweep(engine)).toEqual({ type: "accepted" });
    expect(engine.stats().rows).toBe(1);
    expect(collect(engine, rows)).toEqual({ type: "collected", deleted: 1, folded: 0, kept: 0 });
    expect(readRow(engine).versions).toBe(undefined);
    expect(engine.stats()).toMatchObject({ rows: 0, eras: [[PARTITION, 1, 1]] });
  });

  test("keeps a row that was written between the vote and the end", () => {
    const { engine } = start();
    deleted(engine);
    const rows = candidates(engine);
    sweep(engine);
    put(engine, "again");
    expect(collect(engine, rows)).toMatchObject({ deleted: 0, kept: 1 });
  });

  test("ends only the round whose sweep it has answered", () => {
    const { engine } = start();
    deleted(engine);
    const rows = candidates(engine);
    expect(collect(engine, rows)).toMatchObject({ type: "refused", reason: "wrongEra" });
    sweep(engine);
    sweep(engine, 2, "00000000000000bb");
    expect(collect(engine, rows)).toMatchObject({ type: "refused", reason: "wrongEra" });
    expect(sweep(engine, 2)).toMatchObject({ type: "refused", reason: "wrongEra" });
    expect(collect(engine, rows, "00000000000000bb")).toMatchObject({ deleted: 1 });
  });

  test("refuses a sweep while it keeps a hint of the partition or recovers it", () => {
    const { engine } = start();
    const { versions } = put(engine, "milk");
    const hint = { epoch: 1, rowKey: ROW, bucket: BUCKET, versions, intendedFor: "b" };
    write(engine, { type: "keepHint", ...hint });
    expect(sweep(engine)).toMatchObject({ type: "refused", reason: "hints" });
    write(engine, { type: "dropHint", rowKey: ROW, versions });
    write(engine, { type: "setRecovering", partition: PARTITION, recovering: true });
    expect(sweep(engine)).toMatchObject({ type: "refused", reason: "recovering" });
  });

  test("refuses the sweep of a round in which another process voted, because its rows may be an older copy", () => {
    const opened = start();
    const vote = { type: "vote", epoch: 1, partition: PARTITION, rows: [] } as const;
    const voted = opened.engine.ask("collection", vote);
    opened.engine.commit();
    const actor = voted.type === "vote" ? voted.actor : undefined;
    const { engine } = restart(opened);
    const where = { epoch: 1, partition: PARTITION, roundId: ROUND, roundNumber: 1, lastClosed: 0 };
    const swept = write(engine, { type: "sweep", ...where, actorAtVote: actor });
    expect(swept).toMatchObject({ type: "refused", reason: "recovering" });
    const now = { ...where, actorAtVote: engine.stats().actor };
    expect(write(engine, { type: "sweep", ...now })).toEqual({ type: "accepted" });
  });

  test("keeps a hint that is older than its last sweep, and then does not close the round of that sweep", () => {
    const { engine } = start();
    const late = deleted(engine);
    const rows = candidates(engine);
    sweep(engine, 2);
    const hint = {
      type: "keepHint",
      epoch: 1,
      rowKey: ROW,
      bucket: BUCKET,
      intendedFor: "b",
    } as const;
    expect(write(engine, { ...hint, versions: late })).toEqual({ type: "accepted" });
    expect(collect(engine, rows)).toMatchObject({ type: "refused", reason: "wrongEra" });
    expect(sweep(engine, 2)).toMatchObject({ type: "refused", reason: "wrongEra" });
    expect(sweep(engine, 3)).toMatchObject({ type: "refused", reason: "hints" });
  });

  test("keeps no hint that is older than the last closed round", () => {
    const { engine } = start();
    const late = deleted(engine);
    const rows = candidates(engine);
    sweep(engine);
    collect(engine, rows);
    const hint = {
      epoch: 1,
      rowKey: ROW,
      bucket: BUCKET,
      versions: late,
      intendedFor: "b",
    } as const;
    expect(write(engine, { type: "keepHint", ...hint })).toMatchObject({ reason: "wrongEra" });
    const era = { swept: 1, lastClosed: 1 };
    expect(write(engine, { type: "keepHint", ...hint, era })).toEqual({ type: "accepted" });
    engine.stage({ type: "putMeta", key: "x", value: undefined });
    engine.commit();
    const kept = engine.ask("hints", { from: undefined, limit: 1 });
    expect(kept.type === "hints" && kept.hints[0]?.era).toEqual(era);
  });

  test("refuses versions from before the sweep once the round is closed, also in the same transaction", () => {
    const { engine } = start();
    const late = deleted(engine);
    const rows = candidates(engine);
    sweep(engine);
    expect(merge(engine, late)).toMatchObject({ type: "merged" });
    const where = { epoch: 1, partition: PARTITION };
    engine.stage({ type: "delete", ...where, roundId: ROUND, rows });
    const copy = { type: "merge", epoch: 1, rowKey: ROW, bucket: BUCKET, versions: late } as const;
    expect(engine.stage(copy)).toMatchObject({ type: "refused", reason: "wrongEra" });
    engine.commit();
    expect(readRow(engine).versions).toBe(undefined);
    expect(engine.stage({ ...copy, era: FIRST_ERA })).toMatchObject({ reason: "wrongEra" });
    expect(engine.stage(mintOf("late", { era: FIRST_ERA }))).toMatchObject({ reason: "wrongEra" });
    const era = { swept: 1, lastClosed: 1 };
    expect(engine.stage({ ...copy, era })).toMatchObject({ type: "merged" });
    engine.commit();
  });

  test("mints and answers under the era that it has", () => {
    const { engine } = start();
    expect(put(engine, "milk").era).toBe(undefined);
    sweep(engine);
    const era = { swept: 1, lastClosed: 0 };
    expect(mint(engine, "bread", { era }).era).toEqual(era);
    engine.commit();
    expect(readRow(engine).era).toMatchObject(era);
  });

  test("knows its eras after a restart, and loses those of a failed commit", () => {
    const opened: Opened = start();
    deleted(opened.engine);
    const rows = candidates(opened.engine);
    sweep(opened.engine);
    opened.store.failNextCommit("io");
    collect(opened.engine, rows);
    expect(opened.engine.stats().eras).toEqual([[PARTITION, 1, 0]]);
    const again = restart(opened);
    expect(again.engine.stats().eras).toEqual([[PARTITION, 1, 0]]);
    // Before the crash, a copy of a write that is lost here may have left with the era of this round.
    expect(collect(again.engine, rows)).toMatchObject({ type: "refused", reason: "recovering" });
    sweep(again.engine, 2);
    expect(collect(again.engine, rows)).toMatchObject({ deleted: 1 });
    expect(restart(again).engine.stats().eras).toEqual([[PARTITION, 2, 2]]);
  });

  test("that has missed a collection round discards its rows and hints before it accepts anything", () => {
    const { engine } = start();
    count(engine);
    const { versions } = put(engine, "old");
    const hint = { epoch: 1, rowKey: ROW, bucket: BUCKET, versions, intendedFor: "b" };
    write(engine, { type: "keepHint", ...hint });
    const other = start({ self: "b" });
    const fresh = put(other.engine, "new").versions;
    const era = { swept: 3, lastClosed: 3 };
    const copy = { type: "merge", epoch: 1, rowKey: ROW, bucket: BUCKET, versions: fresh } as const;
    expect(write(engine, { ...copy, era })).toMatchObject({
      type: "merged",
      recovering: true,
      era,
    });
    expect(readRow(engine)).toMatchObject({ versions: fresh, recovering: true });
    expect(engine.stats()).toMatchObject({ hints: 0, rows: 1, eras: [[PARTITION, 3, 3]] });
    expect(
      write(engine, { type: "adoptEra", partition: PARTITION, swept: 3, lastClosed: 3 }),
    ).toEqual({
      type: "accepted",
    });
    expect(readRow(engine).versions).toEqual(fresh);
  });

  test("tells when the next version expires", () => {
    const { engine, time } = start();
    put(engine, "milk", { expiresAtMs: time.nowMs() + 5_000 });
    const where = { epoch: 1, partition: PARTITION, from: undefined, limit: 100 };
    const question = { type: "candidates", ...where, living: undefined } as const;
    expect(engine.ask("collection", question)).toMatchObject({
      rows: [],
      expiryMs: time.nowMs() + 5_000,
    });
  });

  test("shortens clocks by the deleted dots of actors that mint no more, and keeps live versions", () => {
    let opened = start();
    let context = put(opened.engine, "0").encodedContext;
    for (let i = 1; i <= 12; i++) {
      opened = restart(opened);
      context = put(opened.engine, `${i}`, { encodedContext: context }).encodedContext;
    }
    const { engine } = opened;
    const before = readRow(engine).versions!;
    expect(decodeCausality(causalityOf(before)).context.entries.length).toBe(13);
    const rows = candidates(engine, [engine.stats().actor!]);
    expect(rows).toHaveLength(1);
    sweep(engine);
    expect(collect(engine, rows)).toMatchObject({ deleted: 0, folded: 1, kept: 0 });
    const after = readRow(engine).versions!;
    const folded = decodeCausality(causalityOf(after));
    // The living actor, and the one that counts folds.
    expect(folded.context.entries.length).toBe(2);
    expect(folded.dots).toEqual(decodeCausality(causalityOf(before)).dots);
    const era = { swept: 1, lastClosed: 1 };
    put(engine, "13", { encodedContext: context, era });
    expect(readRow(engine).versions).not.toEqual(after);
  });

  test("keeps a hot key's clock short over 1,000 restarts of the process that writes it", {
    timeout: 60_000,
  }, () => {
    let opened = start();
    let context = put(opened.engine, "0").encodedContext;
    let longest = 0;
    for (let i = 1; i <= 1_000; i++) {
      opened = restart(opened);
      const { engine } = opened;
      const era = { swept: 1_000, lastClosed: 0 };
      context = put(engine, `${i}`, {
        encodedContext: i % 2 === 0 ? context : new Uint8Array(),
        era,
      }).encodedContext;
      if (i % 20 === 0) {
        put(engine, "all", { encodedContext: contextOf(engine), era });
        const rows = candidates(engine, [engine.stats().actor!]);
        sweep(engine, i, i.toString(16).padStart(16, "0"), i - 20);
        collect(engine, rows, i.toString(16).padStart(16, "0"));
        context = contextOf(engine);
      }
      longest = Math.max(longest, runsOf(engine));
    }
    expect(longest).toBeLessThan(30);
    expect(runsOf(opened.engine)).toBeLessThan(3);
  });

  test("folds the clock of a deleted key during its grace period", () => {
    let opened = start();
    put(opened.engine, "0");
    for (let i = 0; i < 12; i++) {
      opened = restart(opened);
      put(opened.engine, "", { encodedContext: contextOf(opened.engine), tombstone: true });
    }
    const { engine } = opened;
    const where = { epoch: 1, partition: PARTITION, from: undefined, limit: 100 };
    const found = engine.ask("collection", {
      type: "candidates",
      ...where,
      living: [],
      notesGraceMs: 1e6,
    });
    engine.commit();
    sweep(engine);
    collect(engine, found.type === "candidates" ? found.rows : []);
    expect(runsOf(engine)).toBe(2);
    expect(candidates(engine, [])).toMatchObject([{ folded: undefined }]);
  });
});

function contextOf(engine: ShardEngine): Uint8Array {
  return encodedClock(decodeCausality(causalityOf(readRow(engine).versions!)).context);
}

function runsOf(engine: ShardEngine): number {
  return decodeCausality(causalityOf(readRow(engine).versions!)).context.intervals().length;
}

describe("a shard that removes expired values", () => {
  const bucket = { n: 3, mode: "lww" } as const;
  const removal = { type: "removeExpiredValues", partition: PARTITION } as const;

  test("keeps the value of a row that has changed since the vote", () => {
    const { engine, time } = start();
    put(engine, "milk", { bucket, expiresAtMs: time.nowMs() });
    const rows = candidates(engine);
    put(engine, "eggs", { bucket, expiresAtMs: time.nowMs() });
    write(engine, { ...removal, rows });
    expect(candidates(engine)).toMatchObject([{ hasValue: true }]);
  });

  test("tells a touch that has read the value before that the key is gone", () => {
    const { engine, time } = start();
    const { versions: value } = put(engine, "milk", { bucket, expiresAtMs: time.nowMs() });
    const rows = candidates(engine);
    write(engine, { ...removal, rows });
    const touch = { bucket, value, isTouch: true, expiresAtMs: time.nowMs() + 1_000 } as const;
    expect(put(engine, "", touch)).toMatchObject({ superseded: true });
    expect(candidates(engine)).toEqual([{ ...rows[0], hasValue: false }]);
  });
});
