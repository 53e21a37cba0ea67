// Disk space on three real processes. --drop, --ttl and --erase choose parts; without a flag, all of them run.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Store } from "@coterie/client";
import { coterie } from "../support/coterie-process.ts";
import { bytesIn, filesWith } from "../support/data-directory.ts";
import { RealCluster } from "../support/real-cluster.ts";

const WAIT_MS = 600_000;
const IDS = ["n1", "n2", "n3"];
const LWW = { encoding: "bytes", merge: "lww" } as const;

function claim(holds: boolean, sentence: string): void {
  console.log(`${holds ? "ok    " : "MISSED"} ${sentence}`);
  if (!holds) process.exitCode = 1;
}

async function onCluster(
  options: string[],
  work: (cluster: RealCluster, store: Store) => Promise<void>,
): Promise<void> {
  const cluster = await RealCluster.start(3, options);
  try {
    const store = await cluster.connect();
    await work(cluster, store).finally(() => store.close());
  } finally {
    await cluster.stop();
  }
}

function megabytes({ nodes }: RealCluster): number[] {
  return nodes.map(({ dataDirectory }) => Math.round(bytesIn(dataDirectory) / 1e6));
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return Math.round((performance.now() - beganMs) / 10) / 100;
}

async function until(
  cluster: RealCluster,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  for (let waitedMs = 0; !(await isDone()); waitedMs += 500) {
    if (waitedMs > WAIT_MS) throw new Error("the nodes did not get there in time");
    if (waitedMs % 10_000 === 0) console.error(`${megabytes(cluster).join(", ")} MB`);
    await sleep(500);
  }
}

async function load(
  count: number,
  lanes: number,
  put: (i: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      while (next < count) await put(next++);
    }),
  );
}

/** Begins puts at a fixed rate while `work` runs, whether or not earlier ones have ended. Returns their p99. */
async function p99During(
  perSecond: number,
  put: (i: number) => Promise<unknown>,
  work: () => Promise<unknown>,
): Promise<number> {
  const latencies: Promise<number>[] = [];
  const beganMs = performance.now();
  const timer = setInterval(() => {
    const nowMs = performance.now();
    while (latencies.length < ((nowMs - beganMs) * perSecond) / 1_000) {
      latencies.push(
        put(latencies.length).then(
          () => performance.now() - nowMs,
          () => Infinity,
        ),
      );
    }
  }, 10);
  await work().finally(() => clearInterval(timer));
  const sorted = (await Promise.all(latencies)).sort((a, b) => a - b);
  if (sorted.includes(Infinity)) claim(false, "every put succeeds");
  return Math.round(10 * sorted[Math.floor(0.99 * sorted.length)]!) / 10;
}

async function sizeOf(
  cluster: RealCluster,
  name: string,
): Promise<{ keys: number; bytes: number; whyEstimated?: string }> {
  return JSON.parse((await cluster.run(["bucket", "show", name, "--json"])).stdout).bucket.size;
}

async function drop(cluster: RealCluster, store: Store): Promise<void> {
  const [large, other] = [store.bucket("large", LWW), store.bucket("other", LWW)];
  const value = randomBytes(100_000);
  const loaded = await secondsOf(() =>
    load(10_000, 16, (i) => large.put(`k${i}`, value, { w: 3 })),
  );
  const peaks = megabytes(cluster);
  const size = await sizeOf(cluster, "large");
  claim(
    size.keys === 10_000,
    `${size.keys} keys and ${size.bytes} bytes are written in ${loaded} s`,
  );
  const isSmall = (node: number): boolean => megabytes(cluster)[node]! < peaks[node]! / 10;
  const put = (i: number) => other.put(`k${i % 1_000}`, value.subarray(0, 100));

  // With n3 down, each put waits for both nodes that delete.
  await cluster.kill("n3");
  await load(5_000, 32, put);
  const before = await p99During(100, put, () => sleep(15_000));
  const seconds = await secondsOf(async () => {
    const env = { COTERIE_CLUSTER: cluster.addresses };
    const { code, stderr } = await coterie(["bucket", "drop", "large", "--yes"], { env });
    if (code !== 0) throw new Error(stderr);
  });
  claim(seconds < 1, `with n3 down, bucket drop returns after ${seconds} s`);
  const freed = await secondsOf(async () => {
    const during = await p99During(100, put, () => until(cluster, () => isSmall(0) && isSmall(1)));
    claim(
      during <= 2 * before,
      `the p99 of other puts is ${before} ms before, and ${during} ms meanwhile`,
    );
  });
  console.log(`n1 and n2 are below a tenth of their peak after ${freed} s`);
  await cluster.restart("n3");
  const late = await secondsOf(() => until(cluster, () => isSmall(2)));
  claim(
    [0, 1, 2].every(isSmall),
    `${late} s after n3 is back: from ${peaks.join(", ")} MB to ${megabytes(cluster).join(", ")} MB`,
  );
}

async function ttl(cluster: RealCluster, store: Store): Promise<void> {
  const sessions = store.bucket("sessions", LWW);
  const value = randomBytes(10_000);
  const sizes: number[] = [];
  await p99During(
    200,
    (i) => sessions.put(`k${i}`, value, { ttlMs: 3_000 }),
    async () => {
      while (sizes.length < 12) {
        await sleep(5_000);
        sizes.push(Math.max(...megabytes(cluster)));
      }
    },
  );
  // The last third writes 40 MB.
  const growth = Math.max(...sizes.slice(8)) - Math.max(...sizes.slice(0, 8));
  claim(
    growth < 8,
    `with 2 MB/s that expire, the size levels off: ${sizes.join(" ")} MB, every 5 s`,
  );
}

/** Collects a backlog, as each pass does under the default settings, and erases it. */
async function erase(cluster: RealCluster, store: Store): Promise<void> {
  const count = 100_000;
  const people = store.bucket("people", LWW);
  const value = Buffer.alloc(100, "MARKER");
  const loaded = await secondsOf(() =>
    load(count, 256, async (i) => {
      const key = `MARKER${i}`;
      if (i % 100 !== 0) return people.put(key, value, { ttlMs: 1_000, w: 3 });
      await people.put(key, Buffer.alloc(20_000, value));
      return people.delete(key, { w: 3 });
    }),
  );
  console.log(`${count} keys are written in ${loaded} s, and expire or are deleted`);
  await cluster.end(...IDS);
  cluster.options = collecting(0);
  await cluster.restart(...IDS);
  const collected = await secondsOf(() =>
    until(cluster, async () => {
      const size = await sizeOf(cluster, "people");
      return size.bytes === 0 && size.whyEstimated === undefined;
    }),
  );
  const perSecond = Math.round(count / collected);
  claim(perSecond > 2_000, `they are collected in ${collected} s: ${perSecond} keys/s`);
  await cluster.end(...IDS);
  const before = filesWith("MARKER", cluster.directory).length;
  for (const { dataDirectory } of cluster.nodes)
    console.log((await coterie(["compact", dataDirectory])).stdout.trim());
  const after = filesWith("MARKER", cluster.directory).length;
  claim(after === 0, `the marker is in ${before} files before compact, and in ${after} afterwards`);
}

function collecting(graceMs: number): string[] {
  return ["--collect-grace-ms", String(graceMs), "--collect-interval-ms", "2000"];
}

const isWanted = (flag: string): boolean =>
  process.argv.length === 2 || process.argv.includes(flag);
if (isWanted("--drop")) await onCluster([], drop);
// With few partitions, a pass is as short as the other times here.
if (isWanted("--ttl")) await onCluster([...collecting(3_000), "--partitions", "64"], ttl);
if (isWanted("--erase")) await onCluster([], erase);
