import { encodeUtf8 } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { encodeRingRecord, stableRing } from "@coterie/hash-ring/internal";
import { describe, expect, test, vi } from "vitest";
import { merge, put, ROW, readRow, restart, ringOf, start, values } from "../../test/fixture.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import { StorageError } from "../store/ordered-store.ts";
import { decodeMeta, encodeMeta } from "./meta-space.ts";
import { EPOCH_OF_SKIP } from "./recovery-marks.ts";

describe("the metadata of a shard", () => {
  test("a store that was written as another shard is refused", () => {
    const { store } = start({ shards: 2 });
    expect(() => start({ store: store.reopen() })).toThrow(
      "the store is shard 0 of 2; it cannot be opened as 0 of 1",
    );
  });

  test("a store keeps the format of release 0.1.0 until a ring of a higher feature level is installed", () => {
    const opened = start();
    const { engine, store } = opened;
    const format = (): number => {
      const reading = store.begin();
      const layout = decodeMeta(reading.get("meta", encodeUtf8("layout"))!)!;
      reading.rollback();
      return layout[0]!;
    };
    const owners = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));
    const install = (epoch: number, featureLevel: number): void => {
      const record = encodeRingRecord(stableRing({ epoch, partitions: 16, owners, featureLevel }));
      engine.stage({ type: "installRing", self: "a", record });
      engine.commit();
    };
    install(2, 1);
    expect(format()).toBe(2);
    install(3, 2);
    expect(format()).toBe(3);
    expect(restart(opened).engine.stats().epoch).toBe(3);
  });

  test("the store's layout changes when feature level 3 is durable, or later if the disk is full", () => {
    const opened = start();
    const { engine, store } = opened;
    const owners = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));
    const install = (featureLevel: number): [string, boolean] => {
      const ring = stableRing({ epoch: featureLevel, partitions: 16, owners, featureLevel });
      engine.stage({ type: "installRing", self: "a", record: encodeRingRecord(ring) });
      return [engine.commit().type, store.isLayoutUpgraded];
    };
    expect(install(2)).toEqual(["committed", false]);
    store.failNextCommit("full");
    expect(install(3)).toEqual(["failed", false]);
    vi.spyOn(store, "upgradeLayout").mockImplementationOnce(() => {
      throw new StorageError("full", "no space");
    });
    expect(install(3)).toEqual(["committed", false]);
    expect(restart(opened).store.isLayoutUpgraded).toBe(true);
  });

  test("a store of a later release is refused with the advice to start that one", () => {
    const { store } = start();
    const writing = store.begin();
    writing.put("meta", encodeUtf8("layout"), encodeMeta(Uint8Array.of(13, 0, 1)));
    writing.commit();
    expect(() => start({ store: store.reopen() })).toThrow(
      "the store has format 13, and this version reads formats 2 to 12: it was written by a newer version, start the release that ran here last",
    );
  });

  test("a damaged ring record is refused at the start, not guessed at", () => {
    const { store } = start();
    store.flipBit(
      "meta",
      Uint8Array.from("ring", (c) => c.charCodeAt(0)),
      100,
    );
    expect(() => start({ store: store.reopen() })).toThrow(/damaged \("ring"\)/);
  });

  test("meta data is listed by prefix, survives a restart and can be deleted", () => {
    const opened = start();
    const { engine } = opened;
    engine.stage({ type: "putMeta", key: "bucket/a", value: Uint8Array.of(1) });
    engine.stage({ type: "putMeta", key: "bucket/b", value: Uint8Array.of(2) });
    engine.stage({ type: "putMeta", key: "birth", value: Uint8Array.of(3) });
    engine.commit();
    engine.stage({ type: "putMeta", key: "bucket/a", value: undefined });
    engine.commit();
    const again = restart(opened).engine;
    expect(again.ask("meta", "bucket/")).toEqual({
      type: "meta",
      entries: [{ key: "bucket/b", value: Uint8Array.of(2) }],
    });
    expect(again.ask("meta", "")).toMatchObject({
      entries: [{ key: "birth" }, { key: "bucket/b" }],
    });
  });
});

describe("recovering partitions", () => {
  test("are durable, go on taking writes, and say so in every reply", () => {
    const opened = start();
    const partition = partitionOfRow(ROW, 16);
    opened.engine.stage({ type: "setRecovering", partition, recovering: true });
    opened.engine.commit();
    opened.store.crash();
    const { engine } = restart(opened);
    expect(engine.stats().recoveringPartitions).toEqual([partition]);
    const minted = put(engine, "x");
    expect(minted.recovering).toBe(true);
    expect(merge(engine, minted.versions)).toMatchObject({ type: "merged", recovering: true });
    expect(readRow(engine)).toMatchObject({ recovering: true });
    expect(values(readRow(engine).versions)).toEqual(["x"]);
    const scan = engine.scan({ epoch: 1, partition, from: undefined, limit: 9, want: "versions" });
    expect(scan).toMatchObject({ recovering: true });
    engine.commit();
    engine.stage({ type: "setRecovering", partition, recovering: false });
    engine.commit();
    expect(readRow(engine).recovering).toBe(false);
  });

  test("count as skipped only while nothing of them was lost, before or after the skip", () => {
    const opened = start();
    const lose = { type: "setRecovering", recovering: true } as const;
    const skip = { ...lose, isSkipped: true } as const;
    for (const [partition, marks] of [[skip], [skip, lose], [lose, skip]].entries())
      for (const mark of marks) opened.engine.stage({ ...mark, partition });
    opened.engine.commit();
    expect(restart(opened).engine.stats().recoveryEpochs).toEqual([EPOCH_OF_SKIP, 0, 0]);
  });

  test("that were marked all at once recover one by one", () => {
    const opened = start({ ring: null, shard: 1, shards: 4 });
    opened.engine.stage({ type: "setRecovering", partition: "all", recovering: true });
    opened.engine.stage({ type: "installRing", self: "a", record: ringOf(1, ["a", "b", "c"]) });
    opened.engine.commit();
    expect(opened.engine.stats().recoveringPartitions).toEqual([1, 5, 9, 13]);
    opened.engine.stage({ type: "setRecovering", partition: 5, recovering: false });
    opened.engine.commit();
    const { engine } = restart(opened, { shard: 1, shards: 4 });
    expect(engine.stats().recoveringPartitions).toEqual([1, 9, 13]);
    engine.stage({ type: "setRecovering", partition: "all", recovering: false });
    engine.commit();
    expect(restart(opened, { shard: 1, shards: 4 }).engine.stats().recoveringPartitions).toEqual(
      [],
    );
  });

  test("are all partitions if a node is an owner but has copied nothing", () => {
    const owners = (ids: string) => [...ids].map((id) => ({ id, weight: 1, zone: "" }));
    const joining: RingRecord = {
      ...stableRing({ epoch: 2, partitions: 16, owners: owners("bcd") }),
      phase: "joining",
      next: owners("abcd"),
      change: {
        id: "0123456789abcdef",
        kind: "join",
        nodes: ["a"],
        acceptLoss: false,
        aborting: false,
        paused: false,
      },
    };
    const recoveringAfter = (...records: RingRecord[]): number => {
      const { engine } = start({ ring: ringOf(1, ["b", "c", "d"]) });
      for (const record of records) {
        engine.stage({ type: "installRing", self: "a", record: encodeRingRecord(record) });
        engine.commit();
      }
      return engine.stats().recoveringPartitions.length;
    };
    const switched: RingRecord = { ...joining, epoch: 3, phase: "switched" };
    const stable = stableRing({ epoch: 4, partitions: 16, owners: owners("abcd") });
    expect(recoveringAfter(joining, switched, stable)).toBe(0);
    expect(recoveringAfter(joining, stable)).toBe(0);
    expect(recoveringAfter(switched)).toBe(16);
    expect(recoveringAfter(stable)).toBe(16);
  });

  test("do not change when the commit fails", () => {
    const { engine, store } = start();
    store.failNextCommit("io");
    engine.stage({ type: "setRecovering", partition: "all", recovering: true });
    engine.commit();
    expect(engine.stats().recoveringPartitions).toEqual([]);
  });

  test("are not taken for recovered when they were marked again since the recovery began", () => {
    const { engine } = start();
    const set = (recovering: boolean, mark?: number) => {
      const command = { type: "setRecovering", partition: 5, recovering } as const;
      const staged = engine.stage(mark === undefined ? command : { ...command, mark });
      engine.commit();
      return staged;
    };
    set(true);
    const { recoveryMark: begun } = engine.stats();
    set(true);
    expect(set(false, begun)).toMatchObject({ type: "refused", reason: "invalid" });
    expect(engine.stats().recoveringPartitions).toEqual([5]);
    expect(set(false, engine.stats().recoveryMark)).toEqual({ type: "accepted" });
    expect(engine.stats().recoveringPartitions).toEqual([]);
  });

  test("damage that is written over in the very batch that would end a recovery is not forgotten", () => {
    const { engine, store } = start();
    const partition = partitionOfRow(ROW, 16);
    const { versions } = put(engine, "x");
    engine.stage({ type: "setRecovering", partition, recovering: true });
    engine.commit();
    const { recoveryMark: mark } = engine.stats();
    store.flipBit("rows", ROW, 8 * 30);
    const bucket = { n: 3, mode: "siblings" } as const;
    engine.stage({ type: "merge", epoch: 1, rowKey: ROW, bucket, versions });
    engine.stage({ type: "setRecovering", partition, recovering: false, mark });
    engine.commit();
    expect(engine.stats().recoveringPartitions).toEqual([partition]);
  });

  describe("keep the epoch in which they may end", () => {
    type Opened = ReturnType<typeof start>;
    const mark = ({ engine }: Opened, partition: number | "all"): void => {
      engine.stage({ type: "setRecovering", partition, recovering: true });
      engine.commit();
    };
    const setEpoch = ({ engine }: Opened, epoch: number, mark = engine.stats().recoveryMark) => {
      engine.stage({ type: "setRecoveryEpoch", epoch, mark });
      engine.commit();
    };
    const epochs = ({ engine }: Pick<Opened, "engine">): Record<number, number> => {
      const { recoveringPartitions, recoveryEpochs } = engine.stats();
      return Object.fromEntries(recoveringPartitions.map((each, i) => [each, recoveryEpochs[i]!]));
    };

    test("over a restart, and a later loss takes a later one", () => {
      const opened = start();
      mark(opened, 5);
      expect(epochs(opened)).toEqual({ 5: 0 });
      setEpoch(opened, 8);
      mark(opened, 6);
      setEpoch(opened, 9);
      expect(epochs(opened)).toEqual({ 5: 8, 6: 9 });
      mark(opened, 5);
      expect(epochs(restart(opened))).toEqual({ 5: 0, 6: 9 });
    });

    test("but not one that was chosen before the loss", () => {
      const opened = start();
      mark(opened, 5);
      const { recoveryMark } = opened.engine.stats();
      mark(opened, 6);
      setEpoch(opened, 8, recoveryMark);
      expect(epochs(opened)).toEqual({ 5: 8, 6: 0 });
    });

    test("also if all partitions were marked at once and recover one by one", () => {
      const opened = start({ shard: 1, shards: 4 });
      mark(opened, "all");
      setEpoch(opened, 8);
      mark(opened, 9);
      expect(epochs(opened)).toEqual({ 1: 8, 5: 8, 9: 0, 13: 8 });
      opened.engine.stage({ type: "setRecovering", partition: 5, recovering: false });
      opened.engine.commit();
      expect(epochs(opened)).toEqual({ 1: 8, 9: 0, 13: 8 });
      expect(epochs(restart(opened, { shard: 1, shards: 4 }))).toEqual({ 1: 8, 9: 0, 13: 8 });
      setEpoch(opened, 12);
      expect(epochs(opened)).toEqual({ 1: 8, 9: 12, 13: 8 });
    });

    test("also if all partitions and single ones are marked at once", () => {
      const opened = start({ shard: 1, shards: 4 });
      mark(opened, "all");
      mark(opened, 9);
      setEpoch(opened, 8);
      expect(epochs(opened)).toEqual({ 1: 8, 5: 8, 9: 8, 13: 8 });
    });
  });
});
