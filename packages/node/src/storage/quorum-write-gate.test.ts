import { expect, test } from "vitest";
import { QuorumWriteGate, type RowCommand } from "./quorum-write-gate.ts";

const bucket = { n: 3, mode: "siblings" } as const;
const versions = new Uint8Array();

/** The first byte of a row is its partition. */
function mergeIn(partition: number): RowCommand {
  return { type: "merge", epoch: 1, row: Uint8Array.of(partition), bucket, versions };
}

const DROP_HINT: RowCommand = { type: "dropHint", row: Uint8Array.of(1), versions };

function gateBeforeShard(): { gate: QuorumWriteGate; passed: string[] } {
  const passed: string[] = [];
  const gate = new QuorumWriteGate({
    partitionOf: (row) => row[0]!,
    write: ({ type }) => {
      passed.push(type);
      const staged = Promise.resolve({ type: "accepted" } as const);
      return { staged, committed: Promise.resolve({ type: "committed" }) };
    },
  });
  return { gate, passed };
}

test("a held write reaches its shard when the wait has ended, also if that has failed", async () => {
  const { gate, passed } = gateBeforeShard();
  gate.hold(Promise.reject(new Error("no majority")));
  const held = gate.pass(mergeIn(1));
  gate.pass(DROP_HINT);
  expect(passed).toEqual(["dropHint"]);
  expect(await held.committed).toEqual({ type: "committed" });
  expect(passed).toEqual(["dropHint", "merge"]);
});

test("only writes that count for a quorum are refused, and only for a while", async () => {
  const { gate, passed } = gateBeforeShard();
  gate.refuse("not yet");
  expect(await gate.pass(mergeIn(1)).staged).toMatchObject({ type: "refused", detail: "not yet" });
  gate.pass(DROP_HINT);
  gate.stopRefusing();
  gate.pass(mergeIn(1));
  expect(passed).toEqual(["dropHint", "merge"]);
});

test("a commit says that the ring may be old until the ring is trusted in its partition", async () => {
  const { gate } = gateBeforeShard();
  const marks = (): Promise<boolean[]> =>
    Promise.all(
      [1, 2, 3].map(
        async (each) => (await gate.pass(mergeIn(each)).committed).ringMayBeOld === true,
      ),
    );
  gate.distrustRing([1, 2]);
  expect(await marks()).toEqual([true, true, false]);
  gate.trustRingIn(1);
  expect(await marks()).toEqual([false, true, false]);
  gate.trustRing();
  expect(await marks()).toEqual([false, false, false]);
});
