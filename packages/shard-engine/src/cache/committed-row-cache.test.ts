import { COUNTERS } from "@coterie/caspaxos";
import { VirtualTime } from "@coterie/core/testing";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { mintOf, ROW, ringOf, start, values } from "../../test/fixture.ts";
import type { LinearizableRead } from "../commands/linearizable-commands.ts";
import type { ReadCommand, ReadResult, WriteCommand } from "../commands/shard-commands.ts";
import { promisedWrite } from "../commands/shard-listeners.ts";
import { LocalMailbox } from "../local/local-mailbox.ts";
import { promisedRow } from "../local/promised-reads.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import { CommittedRowCache } from "./committed-row-cache.ts";

const ROWS = [0, 1, 2, 3, 4, 5].map((key) => encodeRowKey("cached", Uint8Array.of(key)));

function open(bytesMax = 1 << 20) {
  const time = new VirtualTime();
  const { engine, store } = start({ time, ring: ringOf(1, ["a", "b", "c"], 2) });
  const shard = new LocalMailbox(engine, { timers: time, commitMs: () => 10 });
  const cache = new CommittedRowCache(shard, { bytesMax });
  const write = async (command: WriteCommand) => {
    const { staged, committed } = promisedWrite(cache, command);
    await time.run(20);
    return { staged: await staged, committed: await committed };
  };
  const read = async (fields: Partial<ReadCommand> = {}): Promise<ReadResult> => {
    const reading = promisedRow(cache, {
      epoch: 1,
      rowKey: ROW,
      bucket: { n: 3, mode: "siblings" },
      want: "versions",
      ...fields,
    });
    await time.run(20);
    return reading;
  };
  const hit = async (fields: Partial<ReadCommand> = {}): Promise<boolean> => {
    const { hits } = cache;
    await read(fields);
    return cache.hits > hits;
  };
  return { time, engine, store, shard, cache, write, read, hit };
}

describe("a cache of committed rows", () => {
  test("knows a row from the commit that wrote it", async () => {
    const { write, read, cache } = open();
    await read();
    await write(mintOf("x"));
    const result = await read();
    expect(cache.hits).toBe(1);
    expect(result.type === "row" && values(result.versions)).toEqual(["x"]);
  });

  test("says that a linearizable key is dormant only until it has a promise", async () => {
    const { time, write, cache } = open();
    const key = { rowKey: ROW, n: 3 };
    const vote = (step: "prepare" | "accept", epoch: number) => {
      const ballot = { counter: epoch * COUNTERS + 1, proposer: "a" };
      return write({ type: "linearizable", step, epoch, ballot, state: Uint8Array.of(1), ...key });
    };
    const readTwice = async (epoch: number): Promise<boolean[]> => {
      const reads: LinearizableRead[] = [];
      const onRead = (read: LinearizableRead): void => void reads.push(read);
      while (reads.length < 2) {
        const known = cache.readKeyFor({ epoch, want: "state", ...key }, { onRead });
        if (known !== undefined) onRead(known);
        await time.run(20);
      }
      return reads.map((read) => read.type === "key" && read.isDormant);
    };
    await vote("accept", 1);
    expect(await readTwice(1)).toEqual([false, false]);
    await write({ type: "installRing", self: "a", record: ringOf(2, ["a", "b", "c"], 2) });
    expect(await readTwice(2)).toEqual([true, true]);
    await vote("prepare", 2);
    expect(await readTwice(2)).toEqual([false, false]);
  });

  test("shows a row that a page has written, although another row of it was refused", async () => {
    const { staged: minted } = await open().write(mintOf("x"));
    if (minted.type !== "minted") throw new Error("the put was refused");
    const { write, read } = open();
    await read();
    const merge = { type: "merge", epoch: 1, bucket: { n: 3, mode: "siblings" } } as const;
    const writes = [
      { ...merge, rowKey: ROWS[0]!, versions: Uint8Array.of(255) },
      { ...merge, rowKey: ROW, versions: minted.versions },
    ];
    expect((await write({ type: "page", writes })).staged).toMatchObject({ reason: "invalid" });
    const result = await read();
    expect(result.type === "row" && values(result.versions)).toEqual(["x"]);
  });

  test("keeps a large row only after a read, and then follows its writes", async () => {
    const { write, read, hit } = open(4 << 20);
    await read({ rowKey: ROWS[0]! });
    await write(mintOf("x".repeat(70_000)));
    expect([await hit({ want: "causality" }), await hit()]).toEqual([true, false]);
    await write(mintOf("y"));
    expect(await hit()).toBe(true);
    const result = await read();
    expect(result.type === "row" && values(result.versions)).toContain("y");
  });

  test("knows a row, or that there is none, from the read that met it", async () => {
    const { read, hit } = open();
    await read();
    expect(await hit()).toBe(true);
    expect(await read()).toEqual({ type: "row", versions: undefined, recovering: false, epoch: 1 });
  });

  test("answers for causality from the versions it has", async () => {
    const { write, read, cache, shard, time } = open();
    await read();
    await write(mintOf("x"));
    const cached = await read({ want: "causality" });
    expect(cache.hits).toBe(1);
    const bucket = { n: 3, mode: "siblings" } as const;
    const asked = promisedRow(shard, { epoch: 1, rowKey: ROW, bucket, want: "causality" });
    await time.run(20);
    expect(cached).toEqual(await asked);
  });

  test("takes no row for another whose token differs in its last bit alone", async () => {
    const { write, read, cache } = open();
    const neighbour = ROW.slice();
    neighbour[7]! ^= 1;
    await read();
    await write(mintOf("x"));
    await write(mintOf("y", { rowKey: neighbour }));
    const results = [await read(), await read({ rowKey: neighbour })];
    const found = results.map((result) => result.type === "row" && values(result.versions));
    expect([cache.hits, found]).toEqual([2, [["x"], ["y"]]]);
  });

  test("does not have a write before it is durable, or if its commit failed", async () => {
    const { cache, time, store, read, write } = open();
    await read();
    await write(mintOf("x"));
    const { committed } = promisedWrite(cache, mintOf("y"));
    await time.run(5);
    const during = await read();
    expect(during.type === "row" && values(during.versions)).toEqual(["x"]);
    await time.run(20);
    await committed;
    store.failNextCommit("io");
    await write(mintOf("z"));
    const after = await read();
    expect(after.type === "row" && values(after.versions)).toEqual(["x", "y"]);
  });

  test("passes requests with another epoch or N, and reads of recovering rows, on to the shard", async () => {
    const { read, hit, write } = open();
    await read();
    expect(await hit({ epoch: 2 })).toBe(false);
    expect(await read({ epoch: 2 })).toMatchObject({ type: "refused", reason: "epoch", epoch: 1 });
    expect(await hit({ bucket: { n: 1, mode: "siblings" } })).toBe(false);
    await write({ type: "setRecovering", partition: "all", recovering: true });
    expect(await hit()).toBe(false);
    expect(await read()).toMatchObject({ recovering: true });
    await write(mintOf("x"));
    expect(await hit()).toBe(false);
  });

  test("takes no hint for a row", async () => {
    const { read, write } = open();
    await read();
    const bucket = { n: 1, mode: "siblings" } as const;
    let hints = 0;
    for (const rowKey of ROWS) {
      const { staged } = await write(mintOf("x", { rowKey, n: 1, asFallback: true }));
      if (staged.type === "minted") hints++;
      const found = await read({ rowKey, bucket });
      expect(found.type === "row" && found.versions).toBeFalsy();
    }
    expect(hints).toBeGreaterThan(0);
  });

  test("forgets everything under a new ring", async () => {
    const { read, hit, write } = open();
    await read();
    await write({ type: "installRing", self: "a", record: ringOf(2, ["b", "c"], 2) });
    expect(await hit()).toBe(false);
    expect(await read()).toMatchObject({ type: "refused", reason: "epoch", epoch: 2 });
    expect(await read({ epoch: 2 })).toMatchObject({ type: "refused", reason: "notPrimary" });
  });

  test("a write over a damaged row takes back what it said of the partition's other rows", async () => {
    const { read, write, hit, store } = open();
    const [one, other] = ROWS.filter((rowKey) => rowKey[0]! >= 128);
    await write(mintOf("1", { rowKey: one! }));
    await write(mintOf("2", { rowKey: other! }));
    await read({ rowKey: other! });
    expect(await hit({ rowKey: other! })).toBe(true);
    store.flipBit("rows", one!, 99);
    await write(mintOf("3", { rowKey: one! }));
    expect(await hit({ rowKey: other! })).toBe(false);
    expect(await read({ rowKey: other! })).toMatchObject({ recovering: true });
  });

  test("forgets what the shard has discarded because of a write, although it refused that write", async () => {
    const { read, write, hit } = open();
    const [one, other] = ROWS.filter((rowKey) => rowKey[0]! >= 128);
    await read();
    await write(mintOf("1", { rowKey: one! }));
    expect(await hit({ rowKey: one! })).toBe(true);
    const era = { swept: 5, lastClosed: 5 };
    const tooLarge = { rowKey: other!, era, value: new Uint8Array(2 << 20) };
    expect((await write(mintOf("", tooLarge))).staged).toMatchObject({ reason: "valueLimit" });
    expect(await read({ rowKey: one! })).toMatchObject({ versions: undefined, recovering: true });
  });

  test("a client that repeats its mistake does not empty the cache again and again", async () => {
    const { read, write, hit } = open();
    const [one, other] = ROWS.filter((rowKey) => rowKey[0]! >= 128);
    await read();
    const era = { swept: 5, lastClosed: 5 };
    const tooLarge = mintOf("", { rowKey: other!, era, value: new Uint8Array(2 << 20) });
    await write({ type: "adoptEra", partition: 1, swept: 5, lastClosed: 5 });
    await write({ type: "setRecovering", partition: 1, recovering: false });
    await write(tooLarge);
    await write(mintOf("1", { rowKey: one!, era }));
    expect(await hit({ rowKey: one! })).toBe(true);
    await write(tooLarge);
    expect(await hit({ rowKey: one! })).toBe(true);
  });

  test("keeps an era of a late epoch exactly", async () => {
    const { read, write, hit } = open();
    const [rowKey] = ROWS.filter((each) => each[0]! >= 128);
    const era = { swept: 2 ** 53 - 5, lastClosed: 2 ** 53 - 5 };
    await read();
    await write({ type: "adoptEra", partition: 1, ...era });
    await write({ type: "setRecovering", partition: 1, recovering: false });
    await write(mintOf("1", { rowKey: rowKey!, era }));
    expect(await hit({ rowKey: rowKey! })).toBe(true);
    expect(await read({ rowKey: rowKey! })).toMatchObject({ era });
  });

  test("keeps to its bytes, the rows last used", async () => {
    const { write, read, hit, cache } = open(1600);
    const rows = Array.from({ length: 30 }, (_, key) => encodeRowKey("cached", Uint8Array.of(key)));
    await read();
    for (const rowKey of rows) {
      await write(mintOf("v", { rowKey }));
      await read({ rowKey: rows[0]! });
    }
    expect(cache.bytes).toBeLessThanOrEqual(1600);
    expect(await hit({ rowKey: rows[0]! })).toBe(true);
    expect(await hit({ rowKey: rows[29]! })).toBe(true);
    expect(await hit({ rowKey: rows[1]! })).toBe(false);
  });

  test("knows the causality of many more large rows than it can keep whole", async () => {
    const { write, read, hit } = open(16_000);
    const rows = Array.from({ length: 20 }, (_, key) => encodeRowKey("large", Uint8Array.of(key)));
    const value = new Uint8Array(1_800);
    await read();
    for (const rowKey of rows) await write(mintOf("v", { rowKey, value }));
    const hits = async (want: ReadCommand["want"]): Promise<number> => {
      let count = 0;
      for (const rowKey of rows) if (await hit({ rowKey, want })) count++;
      return count;
    };
    expect(await hits("causality")).toBe(20);
    expect(await hits("versions")).toBeLessThan(10);
  });

  test("has no old causality of a row that was large, became small and was pushed out", async () => {
    const { write, read, shard, time } = open(16_000);
    await read();
    await write(mintOf("v", { mode: "lww", value: new Uint8Array(1_800) }));
    await write(mintOf("v", { mode: "lww" }));
    for (let key = 0; key < 250; key++) {
      await write(mintOf("v", { rowKey: encodeRowKey("cached", Uint8Array.of(key)) }));
    }
    const bucket = { n: 3, mode: "lww" } as const;
    const asked = promisedRow(shard, { epoch: 1, rowKey: ROW, bucket, want: "causality" });
    await time.run(20);
    expect(await read({ want: "causality", bucket })).toEqual(await asked);
  });

  test("always gives the same answers as the shard itself", async () => {
    const act = fc.record({
      want: fc.constantFrom("versions", "causality"),
      kind: fc.constantFrom(
        "mint",
        "mint",
        "mintLarge",
        "fail",
        "recover",
        "recovered",
        "ring",
        "damage",
        "wait",
      ),
      row: fc.nat(ROWS.length - 1),
    });
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 30 }), async (acts) => {
        const { cache, shard, time, engine, store } = open(2_000);
        for (const { kind, row, want } of acts) {
          const { epoch } = engine;
          if (kind === "mint") promisedWrite(cache, mintOf("v", { rowKey: ROWS[row]!, epoch }));
          if (kind === "mintLarge") {
            const value = new Uint8Array(600);
            promisedWrite(cache, mintOf("v", { rowKey: ROWS[row]!, epoch, value }));
          }
          if (kind === "fail") store.failNextCommit("io");
          if (kind === "recover" || kind === "recovered") {
            promisedWrite(cache, {
              type: "setRecovering",
              partition: "all",
              recovering: kind === "recover",
            });
          }
          if (kind === "ring") {
            const record = ringOf(epoch + 1, ["a", "b"], 2);
            promisedWrite(cache, { type: "installRing", self: "a", record });
          }
          if (kind === "wait") await time.run(25);
          const bucket = { n: 3, mode: "siblings" } as const;
          const asked = { epoch, rowKey: ROWS[row]!, bucket, want } as const;
          // Asked in one turn, at a time when no reply is on its way.
          await time.run(100);
          const both = Promise.all([promisedRow(cache, asked), promisedRow(shard, asked)]);
          await time.run(100);
          const [cached, real] = await both;
          expect(cached).toEqual(real);
        }
      }),
      { numRuns: 60 },
    );
  });
});
