import { join } from "node:path";
import { MessageChannel } from "node:worker_threads";
import { systemClock, systemRandom } from "@coterie/core";
import { partitionOfRow, promisedWrite, ShardEngine } from "@coterie/shard-engine";
import { CachedStore } from "@coterie/shard-engine/local";
import { expect, onTestFinished, test, vi } from "vitest";
import { PageReader } from "../src/prefetch/page-reader.ts";
import { Prefetcher } from "../src/prefetch/prefetcher.ts";
import { SqliteStore } from "../src/sqlite-store.ts";
import { ShardLoop } from "../src/thread/shard-loop.ts";
import { WorkerMailbox } from "../src/thread/worker-mailbox.ts";
import { installRing, put, putOf, read, rowOf } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const partitionOf = (key: string) => partitionOfRow(rowOf(key), 16);
const keysIn = (partition: number) =>
  Array.from({ length: 200 }, (_, i) => `k${i}`).filter((key) => partitionOf(key) === partition);
const [COLD, NEIGHBOUR, UNWRITTEN] = keysIn(0) as [string, string, string];
const WARM = keysIn(1)[0]!;

/** A shard that takes its disk for slow. Its loop runs in this thread, so that the test can hold pages back. */
async function slowShard() {
  const { port1, port2 } = new MessageChannel();
  const store = SqliteStore.open(join(temporaryDirectory(), "slow.sqlite"), {
    durability: "normal",
  });
  store.allowPrefetching();
  vi.spyOn(Prefetcher.prototype, "isOn", "get").mockReturnValue(true);
  const cached = new CachedStore(store, 1 << 20);
  const engine = ShardEngine.open(cached, {
    shard: 0,
    shards: 1,
    clock: systemClock,
    random: systemRandom,
  });
  new ShardLoop(port2, store, engine, (rowKey) => cached.has(rowKey)).run();
  port1.on("close", () => port1.dispatchEvent(new Event("exit")));
  const shard: WorkerMailbox = Reflect.construct(WorkerMailbox, [port1, {}, expect.unreachable]);
  await installRing([shard]);
  for (const key of [COLD, NEIGHBOUR, WARM]) await put(shard, key, "old");
  store.drainLog();
  cached.forget();
  for (const key of [NEIGHBOUR, WARM]) await read(shard, key);
  let release = (_?: Error) => {};
  const held = new Promise((resolve) => (release = resolve));
  const { get } = PageReader.prototype;
  vi.spyOn(PageReader.prototype, "get").mockImplementation(async function (
    this: PageReader,
    ...args
  ) {
    if (await held) throw await held;
    return get.apply(this, args);
  });
  onTestFinished(async () => {
    release();
    await shard.close();
    vi.restoreAllMocks();
  });
  const ended: string[] = [];
  const note = <T>(name: string, call: Promise<T>) => call.finally(() => ended.push(name));
  return { shard, store, release, ended, note };
}

test.each([undefined, new Error("EIO")])(
  "cold commands delay neither warm reads nor commits, and are right after %s",
  async (fault) => {
    const { shard, release, ended, note } = await slowShard();
    const get = note("get", read(shard, COLD));
    const scan = note(
      "scan",
      shard.scan({ epoch: 1, partition: 0, from: undefined, limit: 2, want: "versions" }),
    );
    const write = note("put", put(shard, UNWRITTEN, "new"));
    for (let i = 0; i < 3; i++) await put(shard, WARM, `warm ${i}`);
    expect((await read(shard, NEIGHBOUR)).values).toEqual(["old"]);
    expect(ended).toEqual([]);
    release(fault);
    await write;
    expect((await get).values).toEqual(["old"]);
    expect(await scan).toMatchObject({ rows: { length: 2 } });
    expect((await read(shard, UNWRITTEN)).values).toEqual(["new"]);
  },
);

test("a cold write is passed by no write to its partition, no question and no new ring", async () => {
  const { shard, release, ended, note } = await slowShard();
  const calls = [
    note("cold", put(shard, COLD, "new")),
    note("neighbour", put(shard, NEIGHBOUR, "new")),
    note("question", shard.stats()),
    note("ring", installRing([shard], 2)),
    note("after the ring", promisedWrite(shard, putOf(WARM, "new")).committed),
  ];
  for (let i = 0; i < 3; i++) await read(shard, WARM);
  expect(ended).toEqual([]);
  release();
  await Promise.all(calls);
});

test("closing waits for cold reads", async () => {
  const { shard, release } = await slowShard();
  const [cold, warm] = [read(shard, COLD), read(shard, WARM)];
  const closed = shard.close();
  await warm;
  release();
  expect((await cold).values).toEqual(["old"]);
  await closed;
});

test("writes wait when the mover is far behind, and reads go on", async () => {
  const { shard, store, release, ended, note } = await slowShard();
  const fields = { bucket: { n: 1, mode: "lww" } } as const;
  const write = () => put(shard, WARM, "x".repeat(1_500), fields);
  for (let turn = 0; turn < 100 && store.roomInLog === undefined; turn++) {
    await Promise.all(Array.from({ length: 100 }, write));
  }
  const last = note("put", write());
  for (let i = 0; i < 3; i++) await read(shard, NEIGHBOUR);
  expect(ended).toEqual([]);
  release();
  await last;
});
