// The proof `backup-memory`. A backup follows three large nodes, a program overwrites many keys, and `coterie undo`
// brings them back. Then the backup consolidates its log into a new base. The memory of each command must stay under a
// limit.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { eventually } from "../support/eventually.ts";
import { secondsOf } from "../support/moves.ts";
import { textTable, thousands } from "./report/text-table.ts";
import { FILLED } from "./speed/filled-shard.ts";
import { ROOT, Stores } from "./speed/stores.ts";
import { Follower, WatchedCommand } from "./speed/watched-command.ts";

const MEBIBYTES_MAX = 512;
const CLIENTS = 64;
/** One key in this many is overwritten. */
const SPOILED_SHARE = 10;
/** Longer than the time between the two times of a mark. */
const MARGIN_MS = 3_000;
const CONSOLIDATION_MS_MAX = 3_600_000;

const { values: flags } = parseArgs({
  options: {
    keys: { type: "string", default: "1000000,10000000" },
    filled: { type: "string", default: join(ROOT, ".coterie/filled") },
  },
});
const sizes = flags.keys.split(",").map(Number);
if (!sizes.every((keys) => Number.isInteger(keys) && keys >= SPOILED_SHARE)) {
  console.error(`--keys takes whole numbers from ${SPOILED_SHARE} on, with commas between them`);
  process.exit(2);
}
if (process.platform !== "linux") {
  console.error("this proof needs Linux: it reads the memory of processes in /proc");
  process.exit(2);
}

const table: string[][] = [];
const stores = new Stores(ROOT, flags.filled);
for (const keys of sizes) await measure(keys).finally(() => stores.close());
console.log(textTable(["keys", "step", "seconds", "peak MiB", `under ${MEBIBYTES_MAX}`], table));

async function measure(keys: number): Promise<void> {
  const { cluster } = await stores.filled(keys);
  const directory = join(cluster.directory, "backup");
  await using store = await cluster.connect();
  const bucket = store.bucket(FILLED.bucket, { encoding: "bytes", mode: FILLED.mode });
  // The first write creates the bucket for the rows that the nodes have.
  await bucket.put("first", new Uint8Array(1));
  const spoiled = Math.floor(keys / SPOILED_SHARE);
  const forEachSpoiled = async (work: (key: string) => Promise<unknown>): Promise<void> => {
    let next = 0;
    const client = async (): Promise<void> => {
      while (next < spoiled) await work(`user${SPOILED_SHARE * next++}`);
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
  };
  const note = (step: string, seconds: number, { peakMebibytes }: WatchedCommand): void => {
    const isMet = peakMebibytes < MEBIBYTES_MAX;
    const figures = [seconds, peakMebibytes].map((figure) => thousands(Math.round(figure)));
    table.push([thousands(keys), step, ...figures, isMet ? "met" : "missed"]);
    console.error(table.at(-1)!.join("  "));
    if (!isMet) process.exitCode = 1;
  };

  const follower = new Follower(cluster, directory);
  note("follower: base", await secondsOf(() => follower.catchUp()), follower);
  await sleep(MARGIN_MS);
  const from = new Date().toISOString();
  const spoil = async (): Promise<void> => {
    await forEachSpoiled((key) => bucket.put(key, new Uint8Array(FILLED.valueBytes - 1)));
    await follower.catchUp();
  };
  note(`follower: ${thousands(spoiled)} changes`, await secondsOf(spoil), follower);
  await sleep(MARGIN_MS);
  const window = ["--from", from, "--to", new Date().toISOString()];
  await follower.catchUp();
  const args = ["undo", directory, "--bucket", FILLED.bucket, ...window, "--yes"];
  const undo = new WatchedCommand(cluster, args);
  note(`undo of ${thousands(spoiled)} keys`, await secondsOf(() => undo.ended), undo);
  note("follower: that undo", await secondsOf(() => follower.catchUp()), follower);
  await follower.stop();

  // A base that is still being written has a longer name.
  const bases = (): string =>
    `${readdirSync(directory).filter((name) => /^base-\d+-\w+$/.test(name))}`;
  const before = bases();
  const restarted = new Follower(cluster, directory, "--keep-for", "10s");
  const consolidation = (): Promise<void> =>
    eventually(async () => {
      await restarted.nextLagMs();
      if (bases() === before) throw new Error("the backup has no new base");
    }, CONSOLIDATION_MS_MAX);
  note("follower: consolidation", await secondsOf(consolidation), restarted);
  await restarted.stop();

  await forEachSpoiled(async (key) => {
    const read = await bucket.get(key);
    if (read.kind !== "value" || read.value.length !== FILLED.valueBytes)
      throw new Error(`undo has not brought ${key} back`);
  });
}
