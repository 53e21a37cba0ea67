import type { RingRecord } from "@coterie/hash-ring";
import { encodeRingRecord, stableRing } from "@coterie/hash-ring/internal";
import { decodeVersions, FIRST_ERA } from "@coterie/versions";
import { describe, expect, test } from "vitest";
import {
  BUCKET,
  candidates,
  collect,
  deleted,
  PARTITION,
  sweep,
  write,
} from "../../test/collection-fixture.ts";
import { put, ROW, readRow, start } from "../../test/fixture.ts";
import type { ShardEngine } from "../shard-engine.ts";

const COPY = { type: "merge", epoch: 1, rowKey: ROW, bucket: BUCKET } as const;
const CLOSED = { type: "adoptEra", partition: PARTITION, swept: 6, lastClosed: 4 } as const;

describe("a shard that is told of a closed round", () => {
  test("keeps its rows if it has answered the sweep, and refuses older versions", () => {
    const { engine } = start();
    const late = deleted(engine);
    const rows = candidates(engine);
    sweep(engine, 4);
    const other = start({ self: "b" });
    const { versions } = put(other.engine, "new");
    const era = { swept: 4, lastClosed: 4 };
    const taken = write(engine, { ...COPY, versions, era });
    expect(taken).toMatchObject({ type: "merged", recovering: false });
    expect(engine.stats().eras).toEqual([[PARTITION, 4, 4]]);
    expect(write(engine, { ...COPY, versions: late, era: FIRST_ERA })).toMatchObject({
      reason: "wrongEra",
    });
    const values = decodeVersions(readRow(engine).versions!).siblings.map(({ value }) => value);
    expect(values.map((value) => new TextDecoder().decode(value)).sort()).toEqual(["", "new"]);
    // The round itself can still be closed here.
    expect(collect(engine, rows)).toMatchObject({ type: "collected", kept: 1 });
  });

  test("discards its rows and recovers if it has missed the sweep, also if it only hears of the round", () => {
    const { engine } = start();
    put(engine, "old");
    write(engine, CLOSED);
    expect(engine.stats().eras).toEqual([[PARTITION, 4, 4]]);
    expect(readRow(engine)).toMatchObject({ versions: undefined, recovering: true });
  });
});

describe("a shard that gains a partition", () => {
  const gained = { ...CLOSED, gainedIn: 2 };
  const installs = (engine: ShardEngine, ring: Partial<RingRecord>): void => {
    const [a, b, c] = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));
    const stable = stableRing({ epoch: 2, partitions: 16, owners: [b!, c!] });
    const order = { id: "0123456789abcdef", kind: "join", nodes: ["a"] } as const;
    const change = { ...order, acceptLoss: false, aborting: false, paused: false };
    const record: RingRecord = { ...stable, phase: "joining", next: [a!, b!, c!], change, ...ring };
    write(engine, { type: "installRing", self: "a", record: encodeRingRecord(record) });
  };

  test("takes over the sweeps of the owner that it copies", () => {
    const { engine } = start();
    installs(engine, {});
    expect(write(engine, gained)).toEqual({ type: "accepted" });
    expect(engine.stats().eras).toEqual([[PARTITION, 6, 4]]);
    // From another owner, which knows fewer rounds.
    write(engine, { ...gained, swept: 3, lastClosed: 3 });
    expect(engine.stats().eras).toEqual([[PARTITION, 6, 4]]);
  });

  test("recovers only if it had rows before, because it copies everything anyway", () => {
    const newcomer = start().engine;
    installs(newcomer, {});
    write(newcomer, gained);
    expect(newcomer.stats().recoveringPartitions).toEqual([]);
    const { engine } = start();
    put(engine, "old");
    installs(engine, {});
    write(engine, gained);
    expect(engine.stats()).toMatchObject({ recoveringPartitions: [PARTITION], rows: 0 });
  });

  test.each([
    ["another epoch", { epoch: 3 }],
    ["another phase", { phase: "switched" as const }],
  ])("takes nothing over under %s", (_, ring) => {
    const { engine } = start();
    installs(engine, ring);
    expect(write(engine, gained)).toMatchObject({ reason: "epoch" });
    expect(engine.stats().eras).toEqual([]);
  });
});
