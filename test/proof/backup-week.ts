// The proof `backup-week`: the space, time and memory of a continuous backup with many buckets and a week of moments.
// A real follower begins the backup. The week is then written at once, in the files that its merges would have left.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import {
  bytesOfFiles,
  type Chain,
  type Cluster,
  LOG_LIMITS,
  LogDirectory,
  readCursor,
  readKeys,
  type SavedKey,
} from "@coterie/backup";
import { mapConcurrently } from "@coterie/client/core";
import { compareBytes } from "@coterie/core";
import { localDirectory } from "../../apps/cli/src/backup/local-directory.ts";
import { withCluster } from "../../apps/cli/src/backup/remote-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { secondsOf } from "../support/moves.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { textTable, thousands } from "./report/text-table.ts";
import { Follower, WatchedCommand } from "./speed/watched-command.ts";

const KEYS = 10_000;
const MARK_MS = 3_000;
const WEEK_STEPS = (7 * 86_400_000) / MARK_MS;
/** The single steps of the last hour are still there beside their merged files. */
const LAST_STEPS = 3_600_000 / MARK_MS;
const MERGED_STEPS = LOG_LIMITS.mergedFiles ** 2;

const { values: flags } = parseArgs({ options: { buckets: { type: "string", default: "10000" } } });
const buckets = Number(flags.buckets);
if (!Number.isInteger(buckets) || buckets < 1 || process.platform !== "linux") {
  console.error("this proof needs Linux, and --buckets takes a whole number from 1 on");
  process.exit(2);
}

const table: string[][] = [];
const cluster = await RealCluster.start(1);
const log = new LogDirectory(localDirectory(join(cluster.directory, "live")));
await measure().finally(() => cluster.stop());
console.log(textTable(["what", "bytes", "seconds", "peak MiB"], table));

async function measure(): Promise<void> {
  const { path } = log.directory;
  const store = await cluster.connect();
  const carts = store.bucket("carts", { mode: "lww", definition: { n: 1 } });
  for await (const _ of mapConcurrently(Array(KEYS).keys(), 64, (key) => carts.put(`${key}`, key)));
  await store.close();
  await createBuckets(Array(buckets).keys());
  const follower = new Follower(cluster, path);
  await follower.catchUp();
  await createBuckets([buckets]);
  await follower.catchUp();
  await follower.catchUp();
  await follower.stop();
  await log.list();
  const chain = log.chains.at(-1)!;
  note(`base with ${thousands(buckets)} buckets`, chain[0].bytes, undefined, follower);
  note("step with a new bucket", chain.findLast(({ catalogs }) => catalogs.length > 0)!.bytes);
  note("step without changes", chain.at(-1)!.bytes);

  await followAndOpen("a few");
  await log.list();
  await writeWeek(log.chains.at(-1)!);
  await followAndOpen(thousands(WEEK_STEPS));

  const restarted = new Follower(cluster, path, "--keep-for", "1s");
  const consolidation = (): Promise<void> =>
    eventually(async () => {
      await restarted.nextLagMs();
      const bases = (await log.directory.list()).flatMap(
        (name) => /^base-(\d+)-/.exec(name)?.[1] ?? [],
      );
      if (!bases.some((step) => Number(step) > WEEK_STEPS - LAST_STEPS))
        throw new Error("the backup has no new base");
    }, 120_000);
  note("consolidate the week", undefined, await secondsOf(consolidation), restarted);
  await restarted.stop();
}

/** The same two commands before and after the week show what the moments cost. */
async function followAndOpen(moments: string): Promise<void> {
  const { path } = log.directory;
  const follower = new Follower(cluster, path, "--keep-for", "30d");
  const counts = async (): Promise<{ step: number; bytes: number }> => {
    await follower.catchUp();
    await follower.catchUp();
    await log.list();
    const io = /rchar: (\d+)\nwchar: (\d+)/.exec(readFileSync(`/proc/${follower.pid}/io`, "utf8"))!;
    return { step: log.lastStep, bytes: Number(io[1]) + Number(io[2]) };
  };
  const [before, after] = [await counts(), await counts()];
  await follower.stop();
  const bytes = (after.bytes - before.bytes) / (after.step - before.step);
  note(`follow after ${moments} moments: I/O of a step`, bytes, undefined, follower);
  const check = new WatchedCommand(cluster, ["restore", path, "--check"]);
  const seconds = await secondsOf(() => check.ended);
  note(`open ${moments} moments`, bytesOfFiles(log.files), seconds, check);
}

function createBuckets(numbers: Iterable<number>): Promise<void> {
  const create = async (admin: Cluster): Promise<void> => {
    const created = mapConcurrently(numbers, 128, (number) =>
      admin.write("createBucket", { bucket: { name: `customer-${number}`, n: 1 } }),
    );
    for await (const _ of created);
  };
  return withCluster({ cluster: cluster.addresses, timeoutMs: 60_000 }, create);
}

/** Each step writes one key of the base again. */
async function writeWeek(chain: Chain): Promise<void> {
  const end = chain.at(-1)!;
  const position = await readCursor(log.directory, end);
  const saved: SavedKey[] = [];
  for await (const batch of readKeys(log.directory, chain[0])) saved.push(...batch);
  const [lastStep, nowMs] = [end.last + WEEK_STEPS, Date.now()];
  const write = (first: number, count: number): Promise<unknown> => {
    const steps = Array.from({ length: count }, (_, at) => first + at);
    const marks = steps.map((step) => {
      const secondMs = nowMs - (lastStep - step) * MARK_MS;
      return { ...end.lastMark!, step, firstMs: secondMs - 10, secondMs };
    });
    const keys = steps
      .map((step) => ({ ...saved[step % saved.length]!, step }))
      .sort((a, b) => compareBytes(a.rowKey, b.rowKey));
    const header = {
      first,
      last: steps.at(-1)!,
      runs: end.runs,
      catalogs: [],
      gaps: [],
      largestBytes: 100,
    };
    return log.write({ header, position, marks, keys: [keys] });
  };
  for (let first = end.last + 1; first <= lastStep; first += MERGED_STEPS)
    await write(first, Math.min(MERGED_STEPS, lastStep - first + 1));
  for (let back = 0; back < LAST_STEPS; back++) await write(lastStep - back, 1);
}

function note(what: string, bytes?: number, seconds?: number, command?: WatchedCommand): void {
  const whole = (figure?: number): string =>
    figure === undefined ? "" : thousands(Math.round(figure));
  table.push([what, whole(bytes), seconds?.toFixed(1) ?? "", whole(command?.peakMebibytes)]);
  console.error(table.at(-1)!.join("  "));
}
