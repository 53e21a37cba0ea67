import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import {
  encodeRowKey,
  MemoryStore,
  partitionOfRow,
  ShardEngine,
  stableRing,
} from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeVersions } from "@coterie/versions";
import { expect, test, vi } from "vitest";
import { TOUCHED } from "../../../test/touched-value.ts";
import { NodeStore } from "./node-store.ts";

const PARTITIONS = 16;

/** A node with two shards, each of which keeps a hint. */
async function keeper() {
  const time = new VirtualTime();
  const delays = { syncMs: 0 };
  const disks = [new MemoryStore(), new MemoryStore()];
  const mailboxes = disks.map((disk, shard) => {
    const random = new SeededRandom(shard);
    const engine = ShardEngine.open(disk, { shard, shards: 2, clock: time, random });
    return new LocalMailbox(engine, { timers: time, commitMs: () => delays.syncMs });
  });
  const writeFor = vi.spyOn(mailboxes[0]!, "writeFor");
  const store = new NodeStore(mailboxes);
  const owners = [{ id: "a", weight: 1, zone: "" }];
  const settled = async <T>(promise: Promise<T>): Promise<T> => {
    await time.run(100);
    return promise;
  };
  await settled(store.installRing("a", stableRing({ epoch: 1, partitions: PARTITIONS, owners })));
  const rows = [0, 1].map((shard) => {
    for (let key = 0; ; key++) {
      const rowKey = encodeRowKey("carts", Uint8Array.of(key));
      if (partitionOfRow(rowKey, PARTITIONS) % 2 === shard) return rowKey;
    }
  });
  const versions = encodeVersions({ context: IntervalClock.EMPTY, siblings: [] });
  const bucket = { n: 1, mode: "siblings" } as const;
  const hint = { type: "keepHint", epoch: 1, bucket, versions, intendedFor: "b" } as const;
  for (const rowKey of rows) await settled(store.write({ ...hint, rowKey }).committed);
  return { time, delays, writeFor, disks, mailboxes, rows, store, settled };
}

test("hints of one shard are read although the disk cannot return those of another", async () => {
  const { disks, rows, store, settled } = await keeper();
  disks[0]!.breakPage("hints", rows[0]!, rows[0]!);
  const { hints, next } = await settled(store.hints.list(undefined, 9));
  expect(hints).toEqual([]);
  expect((await settled(store.hints.list(next, 9))).hints).toMatchObject([{ rowKey: rows[1] }]);
});

test("a damaged hint can be dropped, also if its key now names another shard", async () => {
  const { disks, rows, store, settled } = await keeper();
  disks[0]!.flipKeyBit("hints", rows[0]!, 4);
  const { damaged } = await settled(store.hints.list(undefined, 9));
  expect(damaged).toHaveLength(1);
  expect(partitionOfRow(damaged[0]!.rowKey, PARTITIONS) % 2).toBe(1);
  store.hints.dropDamaged(damaged[0]!);
  await settled(Promise.resolve());
  expect(await settled(store.hints.list(undefined, 9))).toMatchObject({ hints: [], damaged: [] });
});

test("a page wakes those who wait for any of its rows, and is marked while the ring may be old", async () => {
  const { store, settled } = await keeper();
  const rows = Array.from({ length: 200 }, (_, key) =>
    encodeRowKey("carts", Uint8Array.of(key)),
  ).filter((rowKey) => partitionOfRow(rowKey, PARTITIONS) === 0);
  const woken = new Set<string>();
  store.commits.listen(rows.at(-1)!, "key", () => woken.add("watch"));
  const feed = { name: "carts", generation: 0, n: 1, firstEpoch: 1, keepMs: 1 };
  store.commits.listenToBucket(feed, () => woken.add("feed"));
  await settled(Promise.resolve());
  woken.clear();
  store.writeGate.distrustRing([0]);
  const merge = {
    type: "merge",
    epoch: 1,
    bucket: { n: 1, mode: "lww" },
    versions: TOUCHED,
  } as const;
  const { committed } = store.write({
    type: "page",
    writes: rows.map((rowKey) => ({ ...merge, rowKey })),
  });
  expect(await settled(committed)).toEqual({ type: "committed", ringMayBeOld: true });
  expect([...woken].sort()).toEqual(["feed", "watch"]);
});

test("a listener hears of a write that was under way when it came, although a later write has passed that one", async () => {
  const { writeFor, mailboxes, store, settled } = await keeper();
  const rows = Array.from({ length: 200 }, (_, key) => encodeRowKey("carts", Uint8Array.of(key)));
  const [cold, warm] = [0, 2].map((partition) =>
    rows.find((rowKey) => partitionOfRow(rowKey, PARTITIONS) === partition),
  );
  // The first write waits for its pages. The shard lets the writes to other partitions pass it.
  const shard = mailboxes[0]!;
  let fetchPages = (): void => {};
  writeFor.mockImplementationOnce((command, listener) => {
    fetchPages = () => shard.writeFor(command, listener);
  });
  const bucket = { n: 1, mode: "lww" } as const;
  const [first, second] = [cold!, warm!].map((rowKey) =>
    store.write({ type: "merge", epoch: 1, bucket, versions: TOUCHED, rowKey }),
  );
  const woken = new Set<string>();
  store.commits.listen(cold!, "key", () => woken.add("watch"));
  const feed = { name: "carts", generation: 0, n: 1, firstEpoch: 1, keepMs: 1 };
  store.commits.listenToBucket(feed, () => woken.add("feed"));
  await settled(second!.committed);
  woken.clear();
  fetchPages();
  expect(await settled(first!.committed)).toEqual({ type: "committed" });
  expect([...woken].sort()).toEqual(["feed", "watch"]);
});

test("a write that waits at the gate is not timed as a commit", async () => {
  const { time, rows, store, settled } = await keeper();
  const watch = vi.fn();
  store.followWork(time, { began: watch, answered: () => {}, ended: () => {} });
  let release = () => {};
  store.writeGate.hold(new Promise((resolve) => (release = resolve)));
  const versions = encodeVersions({ context: IntervalClock.EMPTY, siblings: [] });
  const bucket = { n: 1, mode: "siblings" } as const;
  const write = store.write({ type: "merge", epoch: 1, rowKey: rows[0]!, bucket, versions });
  expect(watch).not.toHaveBeenCalled();
  release();
  await settled(write.committed);
  expect(watch).toHaveBeenCalledOnce();
});

test("a listener hears of its write when it is staged, and again when it is durable and its watchers know", async () => {
  const { rows, store, settled } = await keeper();
  const heard: string[] = [];
  const bucket = { n: 1, mode: "lww" } as const;
  store.commits.listen(rows[0]!, "key", () => heard.push("watch"));
  for (const epoch of [1, 7]) {
    store.writeFor(
      { type: "merge", epoch, rowKey: rows[0]!, bucket, versions: TOUCHED },
      {
        onStaged: ({ type }) => heard.push(`${epoch} ${type}`),
        onCommitted: ({ type }, staged) => heard.push(`${epoch} ${staged.type} ${type}`),
      },
    );
  }
  await settled(Promise.resolve());
  expect(heard.filter((it) => it !== "watch")).toEqual([
    "1 merged",
    "7 refused",
    "7 refused failed",
    "1 merged committed",
  ]);
  expect(heard.at(-2)).toBe("watch");
});

test("a listener may ask for the next read at once", async () => {
  const { rows, store, settled } = await keeper();
  const read = {
    epoch: 1,
    rowKey: rows[0]!,
    bucket: { n: 1, mode: "lww" },
    want: "versions",
  } as const;
  let reads = 0;
  const listener = { onRead: (): void => void (++reads < 3 && store.readFor(read, listener)) };
  expect(store.readFor(read, listener)).toBeUndefined();
  await settled(Promise.resolve());
  expect(reads).toBe(3);
});

test("the wait for a shard is told without its syncs, also those of writes that nobody follows", async () => {
  const { time, delays, writeFor, mailboxes, rows, store } = await keeper();
  const waits: number[] = [];
  store.followWork(time, { began: () => {}, answered: (ms) => waits.push(ms), ended: () => {} });
  const row = { epoch: 1, rowKey: rows[0]!, bucket: { n: 1, mode: "lww" } } as const;
  delays.syncMs = 500;
  void store.putMeta("fact", Uint8Array.of(1));
  await time.run(10);
  void store.read({ ...row, want: "versions" });
  store.write({ ...row, type: "merge", versions: TOUCHED });
  await time.run(2_000);
  expect(waits).toEqual([0, 0]);
  writeFor.mockImplementationOnce((command, listener) => {
    time.after(80, () => mailboxes[0]!.writeFor(command, listener));
  });
  store.write({ ...row, type: "merge", versions: TOUCHED });
  await time.run(2_000);
  expect(waits).toEqual([0, 0, 80]);
});
