import { COUNTERS } from "@coterie/caspaxos";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { encodeRingRecord, stableRing } from "@coterie/hash-ring/internal";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Opened, restart, ringOf, start } from "../../test/fixture.ts";
import type { WriteLinearizableCommand } from "../commands/linearizable-commands.ts";
import { encodeRowKey, partitionOfRow } from "../row-format/row-key.ts";
import { decodeLinearizableRow, encodeLinearizableRow } from "./linearizable-row-codec.ts";

const ROW = encodeRowKey("accounts", Uint8Array.of(7));
const PARTITION = partitionOfRow(ROW, 16);
const NOTHING = new Uint8Array();
const state = (value: string): Uint8Array => new TextEncoder().encode(value);

/** "2.7p": counter 7 of epoch 2, by the proposer p. */
function ballot(name: string): WriteLinearizableCommand["ballot"] {
  const [epoch, counter] = name.split(".").map((each) => Number.parseInt(each, 10));
  return { counter: epoch! * COUNTERS + counter!, proposer: name.at(-1)! };
}

function write(
  opened: Opened,
  step: WriteLinearizableCommand["step"],
  name: string,
  value = "",
  epoch = 1,
) {
  const { engine } = opened;
  const command = {
    type: "linearizable",
    step,
    epoch,
    rowKey: ROW,
    n: 3,
    ballot: ballot(name),
  } as const;
  const staged = engine.stage({ ...command, state: state(value) });
  expect(engine.commit()).toEqual({ type: "committed" });
  if (staged.type === "refused") return staged.reason;
  if (staged.type !== "voted") return staged.type;
  const { reply } = staged;
  if (reply.type !== "promise") return reply.type;
  return `promise, holds ${reply.accepted && new TextDecoder().decode(reply.accepted.state)}`;
}

function read({ engine }: Opened, epoch = 1) {
  const result = engine.readLinearizableKey({ epoch, rowKey: ROW, n: 3, want: "state" });
  engine.commit();
  if (result.type === "refused") return result.reason;
  return result.accepted && new TextDecoder().decode(result.accepted.state);
}

function install({ engine }: Opened, record: Uint8Array): void {
  engine.stage({ type: "installRing", self: "a", record });
  engine.commit();
}

test("a key that was damaged on the disk is told to nobody, and can be deleted. Then its partition recovers", () => {
  const opened = start();
  const { engine, store } = opened;
  write(opened, "accept", "1.2p", "x");
  store.flipKeyBit("linearizableKeys", ROW, 8 * 12);
  const scan = {
    epoch: 1,
    partition: PARTITION,
    from: undefined,
    limit: 9,
    want: "state",
  } as const;
  expect(engine.ask("scanLinearizableKeys", scan)).toMatchObject({ reason: "storage" });
  engine.commit();
  const clear = { type: "clearLinearizableKeys", epoch: 1, partition: PARTITION } as const;
  engine.stage({ ...clear, which: "damaged" });
  engine.commit();
  expect(engine.stats().recoveringPartitions).toContain(PARTITION);
  expect(engine.stats().linearizableKeys).toBe(0);
  expect(read(opened)).toBe("recovering");
});

describe("a replica of a linearizable key", () => {
  test("promises, accepts, and refuses what is older, also after a restart", () => {
    const first = start();
    expect(write(first, "prepare", "1.2p")).toBe("promise, holds undefined");
    const second = restart(first);
    expect(write(second, "accept", "1.1p", "old")).toBe("outvoted");
    expect(write(second, "accept", "1.2p", "x")).toBe("accepted");
    expect(read(second)).toBe("x");
    expect(write(restart(second), "prepare", "1.1q")).toBe("outvoted");
    expect(write(second, "prepare", "1.3q")).toBe("promise, holds x");
  });

  test("has promised a proposer its next ballot when it accepts one", () => {
    const opened = start();
    write(opened, "accept", "1.2p", "x");
    expect(write(opened, "prepare", "1.2q")).toBe("outvoted");
    expect(write(opened, "accept", "1.3p", "y")).toBe("accepted");
  });

  test("confirms a repeated proposal, although it promises more by now", () => {
    const opened = start();
    write(opened, "accept", "1.2p", "x");
    write(opened, "prepare", "1.9q");
    expect(write(opened, "accept", "1.2p", "x")).toBe("accepted");
    expect(write(opened, "accept", "1.3p", "y")).toBe("outvoted");
  });

  test("votes under its own ring only, and takes no ballot of an older epoch for a new one", () => {
    const opened = start();
    write(opened, "accept", "1.900p", "x");
    install(opened, ringOf(2, ["a", "b", "c"]));
    expect(write(opened, "accept", "1.901p", "y")).toBe("epoch");
    expect(read(opened)).toBe("epoch");
    expect(write(opened, "prepare", "2.1q", "", 2)).toBe("promise, holds x");
  });

  test("refuses keys that it is no primary of", () => {
    const opened = start({ self: "z" });
    expect(write(opened, "prepare", "1.1p")).toBe("notPrimary");
  });

  test("takes a copy that is newer, unless its promise of this epoch excludes it", () => {
    const opened = start();
    write(opened, "prepare", "1.5p");
    expect(write(opened, "copy", "1.4q", "x")).toBe("accepted");
    expect(read(opened)).toBeUndefined();
    write(opened, "copy", "1.5q", "y");
    expect(read(opened)).toBe("y");
    write(opened, "copy", "1.1q", "older");
    expect(read(opened)).toBe("y");
  });
});

describe("a replica that may have forgotten votes", () => {
  const lose = (opened: Opened): void => {
    opened.engine.stage({ type: "setRecovering", partition: PARTITION, recovering: true });
    opened.engine.commit();
  };
  const comeBackIn = ({ engine }: Opened, epoch: number): void => {
    engine.stage({ type: "setRecoveryEpoch", epoch, mark: engine.stats().recoveryMark });
    engine.commit();
  };

  test("says nothing until an epoch comes that was asked for after the loss, and then only accepts", () => {
    const opened = start();
    write(opened, "accept", "1.1p", "x");
    lose(opened);
    expect(write(opened, "accept", "1.2p", "y")).toBe("recovering");
    comeBackIn(opened, 2);
    expect(write(opened, "accept", "1.2p", "y")).toBe("recovering");
    install(opened, ringOf(2, ["a", "b", "c"]));
    expect(write(opened, "accept", "2.1p", "z", 2)).toBe("accepted");
    expect(write(opened, "prepare", "2.2p", "", 2)).toBe("recovering");
    expect(read(opened, 2)).toBe("recovering");
  });

  test("throws away what no other replica has, unless it was accepted since", () => {
    const opened = start();
    const old = encodeRowKey("accounts", Uint8Array.of(7));
    write(opened, "accept", "1.1p", "from an old copy of the disk");
    lose(opened);
    comeBackIn(opened, 2);
    install(opened, ringOf(2, ["a", "b", "c"]));
    const held = () => opened.store.snapshot().spaces.linearizableKeys.get(old);
    write(opened, "forget", "1.1p", "", 2);
    expect(held()).toBeUndefined();
    write(opened, "accept", "2.1p", "new", 2);
    write(opened, "forget", "1.1p", "", 2);
    write(opened, "forget", "2.1p", "", 2);
    expect(held()).toBeDefined();
  });

  test("is one with a damaged key: its next write deletes the key, and the partition recovers", () => {
    const opened = start();
    write(opened, "accept", "1.1p", "x");
    opened.store.flipBit("linearizableKeys", ROW, 99);
    expect(read(opened)).toBe("storage");
    expect(write(opened, "accept", "1.2p", "y")).toBe("storage");
    expect(opened.engine.stats().recoveringPartitions).toEqual([PARTITION]);
    expect(write(opened, "accept", "1.2p", "y")).toBe("recovering");
  });
});

describe("a node that gains a partition again", () => {
  const owners = (ids: string) => [...ids].map((id) => ({ id, weight: 1, zone: "" }));
  const linearizable = [{ name: "accounts", n: 3 }];
  const ring = (epoch: number, ids: string) =>
    stableRing({ epoch, partitions: 16, owners: owners(ids), featureLevel: 2, linearizable });
  const joining = (epoch: number): RingRecord => ({
    ...ring(epoch, "bcd"),
    phase: "joining",
    next: owners("abc"),
    change: {
      ...{ id: "0123456789abcdef", kind: "join", nodes: ["a"] },
      ...{ acceptLoss: false, aborting: false, paused: false },
    },
  });

  test("begins without what it had before, and keeps what it accepts from then on", () => {
    const opened = start({ ring: encodeRingRecord(ring(1, "abc")) });
    write(opened, "accept", "1.1p", "x");
    install(opened, encodeRingRecord(ring(2, "bcd")));
    install(opened, encodeRingRecord(joining(3)));
    const held = () => opened.store.snapshot().spaces.linearizableKeys.get(ROW);
    expect(held()).toBeUndefined();
    write(opened, "accept", "3.1p", "y", 3);
    install(opened, encodeRingRecord(joining(4)));
    expect(held()).toBeDefined();
  });
});

test("a damaged key stays where the node gains the partition for one N and has it for another, and is recovered", () => {
  const owners = (ids: string) => [...ids].map((id) => ({ id, weight: 1, zone: "" }));
  const buckets = [3, 4].map((n) => ({ name: `accounts${n}`, n }));
  const ring = { partitions: 16, owners: owners("abcd"), featureLevel: 2, linearizable: buckets };
  const leaving: RingRecord = {
    ...stableRing({ ...ring, epoch: 2 }),
    phase: "joining",
    next: owners("abc"),
    change: {
      ...{ id: "0123456789abcdef", kind: "leave", nodes: ["d"] },
      ...{ acceptLoss: false, aborting: false, paused: false },
    },
  };
  const rowKey = Array.from({ length: 99 }, (_, i) =>
    encodeRowKey("accounts4", Uint8Array.of(i)),
  ).find((each) => new RingView(leaving).gainers(partitionOfRow(each, 16), 3).includes("a"))!;
  const opened = start({ ring: encodeRingRecord(stableRing({ ...ring, epoch: 1 })) });
  const command = { type: "linearizable", step: "accept", epoch: 1, rowKey, n: 4 } as const;
  opened.engine.stage({ ...command, ballot: ballot("1.1p"), state: state("x") });
  opened.engine.commit();
  opened.store.flipBit("linearizableKeys", rowKey, 40);
  install(opened, encodeRingRecord(leaving));
  expect(opened.store.snapshot().spaces.linearizableKeys.get(rowKey)).toBeDefined();
});

describe("the stored form of a linearizable key", () => {
  const anyBallot = fc.record({
    counter: fc.maxSafeNat().filter((counter) => counter < 2 ** 53 - 2),
    proposer: fc.stringMatching(/^[a-z0-9.]{1,20}$/),
  });

  test("comes back whole, with the promise that an acceptance implies", async () => {
    await fc.assert(
      fc.property(anyBallot, fc.uint8Array(), (accepted, bytes) => {
        const promised = { ...accepted, counter: accepted.counter + 1 };
        const held = { promised, accepted: { ballot: accepted, state: bytes } };
        const stored = encodeLinearizableRow(ROW, 3, held).slice();
        expect(decodeLinearizableRow(ROW, stored)).toEqual({ n: 3, ...held });
        const higher = {
          ...held,
          promised: { ...promised, proposer: `${promised.proposer}z` },
        };
        expect(decodeLinearizableRow(ROW, encodeLinearizableRow(ROW, 3, higher).slice())).toEqual({
          n: 3,
          ...higher,
        });
      }),
      { numRuns: 200 },
    );
  });

  test("is recognised as damaged after any change", () => {
    const stored = encodeLinearizableRow(ROW, 3, {
      promised: ballot("1.1p"),
      accepted: undefined,
    }).slice();
    for (const at of stored.keys()) {
      expect(decodeLinearizableRow(ROW, stored.with(at, stored[at]! ^ 1))).toBeUndefined();
    }
    expect(decodeLinearizableRow(ROW, NOTHING)).toBeUndefined();
  });
});
