import { readdirSync } from "node:fs";
import { getPriority } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { promisedWrite } from "@coterie/shard-engine";
import { promisedRow } from "@coterie/shard-engine/local";
import { openShards } from "@coterie/storage-sqlite";
import { expect, test } from "vitest";
import { installRing, put, putOf, read, rowOf } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const TURNS = 6;
const ATTEMPTS_MAX = 50;

test("all commands that arrive while a batch waits for the disk form the next batch", async () => {
  const { mailboxes, close } = await openShards({
    directory: join(temporaryDirectory(), "gathered"),
    shards: 1,
  });
  const shard = mailboxes[0]!;
  await installRing(mailboxes);
  const filler = "x".repeat(1 << 20);
  let fewest = Number.POSITIVE_INFINITY;
  // The disk may be faster than this event loop. Then not all turns were within its wait, so the test tries again.
  for (let attempt = 0; attempt < ATTEMPTS_MAX && fewest > 1; attempt++) {
    const before = (await shard.stats()).batches;
    let waits = true;
    const large = promisedWrite(shard, putOf(`large ${attempt % 2}`, filler, { bucket: LWW }));
    const first = large.committed.then(() => {
      waits = false;
    });
    await large.staged;
    const small: Promise<unknown>[] = [];
    for (let i = 0; i < TURNS; i++) {
      small.push(put(shard, `small ${i}`, "v", { bucket: LWW }));
      await turn();
    }
    const within = waits;
    await Promise.all([first, ...small]);
    const batches = (await shard.stats()).batches - before - 1;
    if (within) fewest = Math.min(fewest, batches);
  }
  expect(fewest).toBe(1);
  await close();
});

test.runIf(process.platform === "linux" && getPriority() < 19)(
  "on Linux, the thread of a shard gives way to the event loop",
  async () => {
    const own = getPriority();
    const lower = () => readdirSync("/proc/self/task").filter((id) => getPriority(+id) > own);
    const before = lower().length;
    const { close } = await openShards({ directory: join(temporaryDirectory(), "a"), shards: 2 });
    expect(lower().length).toBeGreaterThanOrEqual(before + 2);
    expect(getPriority()).toBe(own);
    await close();
  },
);

const LWW = { n: 1, mode: "lww" } as const;

test("many large values that are read at once come in parts, each to its reader, beside writes of the same batch", async () => {
  const { mailboxes, close } = await openShards({
    directory: join(temporaryDirectory(), "parts"),
    shards: 1,
  });
  const shard = mailboxes[0]!;
  await installRing(mailboxes);
  const keys = Array.from({ length: 30 }, (_, i) => `${i}`);
  const textOf = (key: string): string => key.padStart(lengthOf(key), "x");
  for (const key of keys) await put(shard, key, textOf(key));
  const reads = keys.map((key) =>
    promisedRow(shard, {
      epoch: 1,
      rowKey: rowOf(key),
      bucket: { n: 1, mode: "siblings" },
      want: "versions",
    }),
  );
  const written = put(shard, "another", "v");
  const results = await Promise.all([...reads, ...keys.map((key) => read(shard, key))]);
  for (const [i, key] of keys.entries()) {
    expect(results[keys.length + i]).toMatchObject({ values: [textOf(key)] });
    const result = results[i]!;
    if (!("versions" in result) || result.versions === undefined) throw new Error("no row");
    expect(result.versions.buffer.byteLength).toBeLessThan(4 << 20);
  }
  await written;
  expect(await read(shard, "another")).toMatchObject({ values: ["v"] });
  await close();
});

/** Sizes from a few bytes to 400 KB. */
function lengthOf(key: string): number {
  return Number(key) % 3 === 0 ? 5 : 20_000 * (Number(key) % 20);
}
