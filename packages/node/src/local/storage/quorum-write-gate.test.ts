import { PromisedWrite } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import {
  QuorumWriteGate,
  type RowCommand,
  type RowCommit,
  type RowWrite,
} from "./quorum-write-gate.ts";

const bucket = { n: 3, mode: "siblings" } as const;
const versions = new Uint8Array();

/** The first byte of a row is its partition. */
function mergeIn(partition: number): RowCommand {
  return { type: "merge", epoch: 1, rowKey: Uint8Array.of(partition), bucket, versions };
}

const DROP_HINT: RowCommand = { type: "dropHint", rowKey: Uint8Array.of(1), versions };

function gateBeforeShard() {
  const passed: string[] = [];
  const gate = new QuorumWriteGate({
    partitionOf: (rowKey) => rowKey[0]!,
    write: ({ type }, listener) => {
      passed.push(type);
      listener.onCommitted({ type: "committed" }, { type: "accepted" });
    },
  });
  const pass = (command: RowCommand): RowWrite => {
    const write = new PromisedWrite<RowCommit>();
    gate.pass(command, write);
    return write;
  };
  return { gate, pass, passed };
}

test("a held write reaches its shard when the wait has ended, also if that has failed", async () => {
  const { gate, pass, passed } = gateBeforeShard();
  gate.hold(Promise.reject(new Error("no majority")));
  const held = pass(mergeIn(1));
  pass(DROP_HINT);
  expect(passed).toEqual(["dropHint"]);
  expect(await held.committed).toEqual({ type: "committed" });
  expect(passed).toEqual(["dropHint", "merge"]);
});

test("only writes that count for a quorum are refused, and only for a while", async () => {
  const { gate, pass, passed } = gateBeforeShard();
  gate.refuse("not yet");
  expect(await pass(mergeIn(1)).staged).toMatchObject({ type: "refused", detail: "not yet" });
  pass(DROP_HINT);
  gate.stopRefusing();
  pass(mergeIn(1));
  expect(passed).toEqual(["dropHint", "merge"]);
});

test("a commit says that the ring may be old until the ring is trusted in its partition", async () => {
  const { gate, pass } = gateBeforeShard();
  const marks = (): Promise<boolean[]> =>
    Promise.all(
      [1, 2, 3].map(async (each) => (await pass(mergeIn(each)).committed).ringMayBeOld === true),
    );
  gate.distrustRing([1, 2]);
  expect(await marks()).toEqual([true, true, false]);
  gate.trustRingIn(1);
  expect(await marks()).toEqual([false, true, false]);
  gate.trustRing();
  expect(await marks()).toEqual([false, false, false]);
});
