import { CodecError } from "@coterie/core";
import { expect, test } from "vitest";
import { restart, start } from "../test/fixture.ts";
import { getMeta, putMeta } from "./meta/meta-space.ts";
import { leaveCluster, markAllRecovering } from "./offline-store.ts";
import { MemoryStore } from "./store/memory-store.ts";

const FIRST_START = "node/node/birth";

/** A store with this record of the first start. */
function storeOf(firstStart: Uint8Array): MemoryStore {
  const store = new MemoryStore();
  const transaction = store.begin();
  putMeta(transaction, FIRST_START, firstStart);
  transaction.commit();
  return store;
}

test("a copy that leaves its cluster gets a new record of the first start", () => {
  const store = storeOf(Uint8Array.of(1, 2));
  leaveCluster(store, (firstStart) => Uint8Array.of(...firstStart, 3));
  expect(getMeta(store.begin(), FIRST_START)).toEqual(Uint8Array.of(1, 2, 3));
});

test("a copy whose record of the first start cannot be read is refused with a sentence", () => {
  const leave = () =>
    leaveCluster(storeOf(Uint8Array.of(2)), () => {
      throw new CodecError("a record of the first start of format 2");
    });
  expect(leave).toThrow(expect.objectContaining({ kind: "foreign" }));
  expect(leave).toThrow("(a record of the first start of format 2): use the newest release");
});

test("a restored copy waits for a new epoch in all partitions, also in one that was recovering when it was made", () => {
  const opened = start();
  const { engine, store } = opened;
  engine.stage({ type: "setRecovering", partition: 3, recovering: true });
  engine.commit();
  engine.stage({ type: "setRecoveryEpoch", epoch: 12, mark: engine.stats().recoveryMark });
  engine.commit();
  expect(engine.stats().recoveryEpochs).toEqual([12]);
  markAllRecovering(store.reopen());
  const { recoveringPartitions, recoveryEpochs } = restart(opened).engine.stats();
  expect(recoveringPartitions).toHaveLength(16);
  expect(new Set(recoveryEpochs)).toEqual(new Set([0]));
});
