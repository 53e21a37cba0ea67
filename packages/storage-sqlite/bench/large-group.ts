// How long one large group keeps its shard from other requests. A shard on a real file gets the commands that a node
// sends it in a move, a repair, a collection and a discard. `tsx bench/large-group.ts [KEYS]`
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert, encodeUtf8, systemClock, systemRandom } from "@coterie/core";
import {
  encodeRingRecord,
  encodeRowKey,
  ShardEngine,
  stableRing,
  tokenOf,
  type WriteCommand,
} from "@coterie/shard-engine";
import { CachedStore } from "@coterie/shard-engine/local";
import { SqliteStore } from "../src/sqlite-store.ts";
import { putOf } from "../test/rows.ts";

const KEYS = Number(process.argv[2] ?? 1_000_000);
assert(Number.isInteger(KEYS) && KEYS > 0, "the argument is the number of keys");
/** The repair reads all keys. The move and the collection are measured on this many, to save time. */
const SAMPLE_KEYS = Math.ceil(KEYS / 10);
const PAGE_ROWS = 256;
const DAY_MS = 86_400_000;

const group = encodeUtf8("room");
const rowOf = (key: number): Uint8Array =>
  encodeRowKey("test", encodeUtf8(String(1e9 + key)), 0, group);
// With 1,024 partitions of 256 leaves, these are the first 10 bits of the token, and the next 8.
const partition = tokenOf(rowOf(0)).high >>> 22;
const leaf = (tokenOf(rowOf(0)).high >>> 14) & 0xff;
const where = { epoch: 2, partition };

const directory = mkdtempSync(join(tmpdir(), "coterie-large-group-"));
process.on("exit", () => rmSync(directory, { recursive: true }));
let laterMs = 0;
const openShard = (): ShardEngine =>
  ShardEngine.open(new CachedStore(SqliteStore.open(join(directory, "shard")), 8 << 20), {
    shard: 0,
    shards: 1,
    clock: { nowMs: () => systemClock.nowMs() + laterMs },
    random: systemRandom,
  });
let shard = openShard();
const stepsMs = new Map<string, number[]>();

/** Measures one transaction. */
function step<T>(name: string, work: () => T): T {
  const beganMs = performance.now();
  const result = work();
  assert(shard.commit().type === "committed", `${name} was not committed`);
  if (!stepsMs.has(name)) stepsMs.set(name, []);
  stepsMs.get(name)!.push(performance.now() - beganMs);
  return result;
}

function stage(command: WriteCommand): void {
  const staged = shard.stage(command);
  if (staged.type === "refused") throw new Error(staged.detail);
}

/** `page` returns its number of rows, and where the next one begins. */
function inPages(
  keys: number,
  page: (from: Uint8Array | undefined) => [number, Uint8Array | undefined],
): void {
  let [rows, next] = page(undefined);
  for (let more = 0; next !== undefined && rows < keys; rows += more) [more, next] = page(next);
  assert(rows >= keys, `the pages had ${rows} rows`);
}

function installRing(epoch: number, featureLevel: number): void {
  const owners = [{ id: "a", weight: 1, zone: "" }];
  const ring = stableRing({ epoch, partitions: 1_024, owners, featureLevel });
  stage({ type: "installRing", self: "a", record: encodeRingRecord(ring) });
  shard.commit();
}

// Rows in order are written faster without the commit log, which comes with level 3.
installRing(1, 2);
while (!shard.stats().counted) shard.scrub(PAGE_ROWS);
const put = putOf("any", "x".repeat(100), { rowKey: rowOf(0), expiresAtMs: Date.now() + DAY_MS });
const minted = shard.stage(put);
assert(minted.type === "minted", "the first put was refused");
const versions = Uint8Array.from(minted.versions);

let key = 0;
for (; key < KEYS - SAMPLE_KEYS; key++) {
  stage({ type: "merge", epoch: 1, rowKey: rowOf(key), bucket: put.bucket, versions });
  if (key % 2_000 === 0) shard.commit();
}
shard.commit();
shard.close();
shard = openShard();
installRing(2, 3);

while (key < KEYS) {
  const writes = Array.from({ length: Math.min(KEYS - key, PAGE_ROWS) }, () => {
    return { type: "merge", epoch: 2, rowKey: rowOf(key++), bucket: put.bucket, versions } as const;
  });
  step("move: store a page", () => stage({ type: "page", writes }));
}
inPages(SAMPLE_KEYS, (from) => {
  const page = step("move: read a page", () =>
    shard.scan({ ...where, from, limit: PAGE_ROWS, want: "versions" }),
  );
  assert(page.type === "rows", "the scan was refused");
  return [page.rows.length, page.next];
});
inPages(KEYS, (from) => {
  const slice = step("repair: read a slice", () =>
    shard.ask("merkle", {
      type: "items",
      epoch: 2,
      of: { partition, n: 1 },
      leaf,
      slice: { from },
    }),
  );
  assert(slice.type === "items", "the slice was refused");
  return [slice.items.length, slice.next];
});

laterMs = 2 * DAY_MS;
const round = { ...where, roundId: "00000000000000aa" };
stage({ type: "sweep", ...round, roundNumber: 1, lastClosed: 0 });
stage({ type: "close", ...round });
shard.commit();
inPages(SAMPLE_KEYS, (from) => {
  const found = step("collection: find", () =>
    shard.ask("collection", {
      type: "candidates",
      ...where,
      from,
      limit: 2 * PAGE_ROWS,
      living: undefined,
    }),
  );
  assert(found.type === "candidates", "the search was refused");
  const { rows, next } = found;
  step("collection: vote", () => shard.ask("collection", { type: "vote", ...where, rows }));
  step("collection: delete", () => stage({ type: "delete", ...round, rows }));
  return [rows.length, next];
});
assert(shard.stats().rows <= KEYS - SAMPLE_KEYS, "rows are left");

const missedRound = { type: "adoptEra", partition, swept: 5, lastClosed: 5 } as const;
while (step("discard", () => shard.stage(missedRound)).type === "collected");
assert(shard.stats().rows === 0, "rows were not discarded");
shard.close();

console.log("| step | count | median ms | p99 ms | longest ms |\n|---|--:|--:|--:|--:|");
for (const [name, all] of stepsMs) {
  all.sort((a, b) => a - b);
  const figures = [0.5, 0.99, 1].map((share) => all[Math.ceil(share * all.length) - 1]!.toFixed(1));
  console.log(`| ${name} | ${all.length} | ${figures.join(" | ")} |`);
}
console.log(`\nMemory at most: ${Math.round(process.resourceUsage().maxRSS / 1_024)} MiB`);
