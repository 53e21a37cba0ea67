// The proof `large-store`. Three owners are filled, a fourth joins, one loses its disk, and the cluster is backed up.
// Then every key is read. `--gigabytes` is what each of the four owners holds in the end, on average.
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { join, rowsAt, secondsOf, succeed, wipeAndRecover } from "../support/moves.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { textTable, thousands } from "./report/text-table.ts";

const CLIENTS = 32;

const { values: flags } = parseArgs({
  options: {
    gigabytes: { type: "string", default: "3" },
    "value-bytes": { type: "string", default: "32000" },
  },
});
const valueBytes = Number(flags["value-bytes"]);
const keys = Math.ceil(((4 / 3) * Number(flags.gigabytes) * 1e9) / valueBytes);
if (!(keys > 0 && Number.isInteger(valueBytes) && valueBytes >= 4 && valueBytes <= 1e6)) {
  console.error("--gigabytes takes a number above 0, and --value-bytes one from 4 to 1000000");
  process.exit(2);
}
const noise = randomBytes(16 << 20);
const table: string[][] = [];

console.log(`${thousands(keys)} keys with values of ${thousands(valueBytes)} bytes`);
const cluster = await RealCluster.start(4, [], 3);
const ids = cluster.nodes.map(({ id }) => id);
try {
  await cluster.settled({ recovered: true });
  await using store = await cluster.connect();
  const bucket = store.bucket("large", { encoding: "bytes", merge: "lww" });
  note("load", await forEachKey((key) => bucket.put(`key${key}`, valueFor(key))), keys);
  note("join of n4", await join(cluster, "n4"), await rowsAt(cluster, "n4"));
  note("recovery of n3", await wipeAndRecover(cluster, "n3"), await rowsAt(cluster, "n3"));
  const backUp = () => succeed(cluster, "backup", "--whole-cluster", `${cluster.directory}/backup`);
  note("backup", await secondsOf(backUp), keys);

  // The copies are counted first, because a read would repair a missing one.
  let copies = 0;
  for (const id of ids) copies += await rowsAt(cluster, id);
  let wrong = 0;
  const verify = async (key: number): Promise<void> => {
    const read = await bucket.get(`key${key}`, { r: 3 });
    if (read.kind !== "value" || !valueFor(key).equals(read.value)) wrong++;
  };
  note("verify", await forEachKey(verify), keys);
  console.log(
    textTable(["", "seconds", "rows/s", "MB/s", ...ids.map((id) => `peak MiB of ${id}`)], table),
  );
  console.log(
    `${wrong} keys are wrong or missing. The nodes have ${copies} of ${3 * keys} copies.`,
  );
  if (wrong > 0 || copies !== 3 * keys) process.exitCode = 1;
} finally {
  await cluster.stop();
}

/** No two keys have the same value, and no value can be compressed. */
function valueFor(key: number): Buffer {
  const start = (key * 1_000_003) % (noise.length - valueBytes);
  const value = Buffer.from(noise.subarray(start, start + valueBytes));
  value.writeUInt32BE(key);
  return value;
}

function forEachKey(work: (key: number) => Promise<unknown>): Promise<number> {
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < keys) await work(next++);
  };
  return secondsOf(() => Promise.all(Array.from({ length: CLIENTS }, client)));
}

function note(step: string, seconds: number, rows: number): void {
  const figures = [
    seconds,
    rows / seconds,
    (rows * valueBytes) / 1e6 / seconds,
    ...ids.map(takePeak),
  ];
  table.push([step, ...figures.map((figure) => thousands(Math.round(figure)))]);
  console.error(table.at(-1)!.join("  "));
}

/** The most memory that the node had since the last call, in MiB. Only Linux tells it. */
function takePeak(id: string): number {
  const folder = `/proc/${cluster.process(id).pid}`;
  const kibibytes = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`${folder}/status`, "utf8"))?.[1]);
  writeFileSync(`${folder}/clear_refs`, "5");
  return kibibytes / 1_024;
}
