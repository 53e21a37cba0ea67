// The proof `regions`: two regions of three real nodes, behind proxies that delay and cut the links between them.
// tsx test/proof/regions.ts [--only latency|cut|compression] [--cut-seconds 600]
import assert from "node:assert/strict";
import { randomBytes, randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect } from "@coterie/client";
import { inLanes } from "@coterie/core";
import { freePorts } from "@coterie/local-cluster";
import { RegionNetwork } from "../../apps/chaos/src/network/region-network.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { median } from "./report/median.ts";
import { textTable } from "./report/text-table.ts";

const ROUND_TRIP_MS = 80;
const TURNS = 5;
const CALLS = 200;
/** In each region during the cut: this many puts of new keys in a second, and as many gets. */
const CUT_RATE = 25;
const CATCH_UP_SECONDS_MAX = 600;

const { values: flags } = parseArgs({
  options: { only: { type: "string" }, "cut-seconds": { type: "string", default: "600" } },
});
const cutSeconds = Number(flags["cut-seconds"]);
assert(cutSeconds > 0 && cutSeconds <= 3_600, "--cut-seconds takes a number above 0, up to 3600");
assert(
  [undefined, "latency", "cut", "compression"].includes(flags.only),
  "--only takes latency, cut or compression",
);
const runs = (part: string): boolean => (flags.only ?? part) === part;

let started: RealCluster | undefined;
const targets = (await freePorts(6)).map((port, i) => {
  const id = `n${i + 1}`;
  return {
    id,
    port,
    region: i < 3 ? "eu" : "us",
    pid: (): number | undefined => started?.process(id).pid,
  };
});
const network = await RegionNetwork.open(targets);
const cluster = await RealCluster.startAt(
  targets.map(({ id, port, region }) => ({
    listen: `127.0.0.1:${port}`,
    advertise: network.proxies.addressOf(id),
    via: [],
    region,
  })),
);
// The proxies have taken the first connections for those of clients, because they knew no process ids yet.
started = cluster;
const ids = targets.map(({ id }) => id);
await cluster.end(...ids);
await cluster.restart(...ids);
await cluster.settled({ recovered: true });
const stores = await Promise.all(["n1", "n4"].map((id) => connect(cluster.node(id).address)));
const buckets = stores.map((store) => store.bucket("proof", { merge: "lww", encoding: "bytes" }));
const eu = buckets[0]!;
const small = randomBytes(100);
try {
  for (const bucket of buckets) await bucket.put("first", small, { regions: "each" });
  if (runs("latency")) {
    await latencies();
    await bytes();
  }
  if (runs("cut")) await cut();
  if (runs("compression")) await compression();
} finally {
  await Promise.all(stores.map((store) => store.close()));
  await cluster.stop();
  network.proxies.close();
}

function times(count: number, lanes: number, work: (i: number) => Promise<unknown>): Promise<void> {
  return inLanes([...Array(count).keys()], () => lanes, work);
}

/** The median and the p99 of calls that are made one at a time. */
async function timed(count: number, call: (key: string) => Promise<unknown>): Promise<number[]> {
  const all: number[] = [];
  await times(count, 1, async (i) => {
    const beganMs = performance.now();
    await call(`key ${i}`);
    all.push(performance.now() - beganMs);
  });
  return [median(all), all.sort((a, b) => a - b)[Math.ceil(0.99 * count) - 1]!];
}

async function latencies(): Promise<void> {
  console.error("warming up");
  await times(8_000, 32, (i) => eu.put(`key ${i}`, small).then(() => eu.get(`key ${i}`)));
  const near: number[][] = [];
  const far: number[][] = [];
  for (let turn = 0; turn < TURNS; turn++) {
    console.error(`turn ${turn + 1} of ${TURNS}`);
    for (const results of turn % 2 === 0 ? [near, far] : [far, near]) {
      network.setRoundTrip(results === far ? ROUND_TRIP_MS : 0);
      const puts = await timed(CALLS, (key) => eu.put(key, small));
      const each = await timed(CALLS / 20, (key) => eu.put(key, small, { regions: "each" }));
      results.push([...puts, ...(await timed(CALLS, (key) => eu.get(key))), each[0]!]);
    }
  }
  const rows = [
    "local put, median",
    "local put, p99",
    "local get, median",
    "local get, p99",
    "each put, median",
  ].map((name, i) => {
    const ratios = far.map(
      (turn, at) => turn[i]! / (name.startsWith("each") ? ROUND_TRIP_MS : near[at]![i]!),
    );
    const series = [near.map((turn) => turn[i]!), far.map((turn) => turn[i]!), ratios];
    return [name, ...series.map((values) => median(values).toFixed(2))];
  });
  console.log(
    textTable(["ms", "no delay", `${ROUND_TRIP_MS} ms`, "ratio (each: to the round trip)"], rows),
  );
}

async function bytes(): Promise<void> {
  network.setRoundTrip(ROUND_TRIP_MS);
  for (const size of [100, 1 << 10, 10 << 10]) {
    const before = network.bytes;
    await times(1_000, 16, (i) => eu.put(`${size} ${i}`, randomBytes(size)));
    await sleep(1_000);
    const ratio = (network.bytes - before) / (1_000 * size);
    console.log(
      `values of ${size} B: all traffic of the long links is ${ratio.toFixed(2)} times the bytes written`,
    );
  }
}

/** An order of about 1 KiB. Its ids and numbers are random, so only names and punctuation repeat. */
function order(): Buffer {
  const items = Array.from({ length: 10 }, () => ({
    product: randomBytes(6).toString("hex"),
    quantity: randomInt(1, 10),
    priceCents: randomInt(100_000),
    currency: "EUR",
    isGift: randomInt(2) === 0,
  }));
  return Buffer.from(
    JSON.stringify({ id: randomUUID(), customer: randomUUID(), placedAt: new Date(), items }),
  );
}

async function compression(): Promise<void> {
  network.setRoundTrip(ROUND_TRIP_MS);
  const bytesOfPut = async (lanes: number): Promise<number> => {
    const before = network.bytes;
    await times(1_000, lanes, () => eu.put(randomUUID(), order()));
    await sleep(1_000);
    return Math.round((network.bytes - before) / 1_000);
  };
  const plain = new Map<number, number>();
  for (const lanes of [1, 16]) plain.set(lanes, await bytesOfPut(lanes));
  cluster.options = ["--compress-between-regions"];
  await cluster.end(...ids);
  await cluster.restart(...ids);
  await cluster.settled({ recovered: true });
  const rows: string[][] = [];
  for (const [lanes, without] of plain) {
    const bytes = await bytesOfPut(lanes);
    rows.push([
      `${lanes} in flight`,
      `${without}`,
      `${bytes}`,
      (bytes / without).toFixed(2),
      "0.5",
    ]);
  }
  console.log(
    textTable(
      ["bytes on the long links for a put of JSON", "plain", "compressed", "ratio", "goal"],
      rows,
    ),
  );
}

async function cut(): Promise<void> {
  network.setRoundTrip(ROUND_TRIP_MS);
  const acknowledged: string[] = [];
  const calls: Promise<void>[] = [];
  let failed = 0;
  network.setCut(true);
  const beganMs = performance.now();
  for (let i = 0; i < cutSeconds * CUT_RATE; i++) {
    await sleep(Math.max(0, beganMs + (1_000 * i) / CUT_RATE - performance.now()));
    if (i % (60 * CUT_RATE) === 0) console.error(`cut for ${i / CUT_RATE} of ${cutSeconds} s`);
    for (const [side, bucket] of buckets.entries()) {
      const key = `cut ${side} ${i}`;
      const call = async (): Promise<void> => {
        await bucket.put(key, small, { strict: true });
        acknowledged.push(key);
        assert.equal((await bucket.get(key, { strict: true })).kind, "value");
      };
      calls.push(
        call().catch((error) => {
          if (++failed <= 20) console.log(`failed after ${i / CUT_RATE} s: ${error}`);
        }),
      );
    }
  }
  await Promise.all(calls);
  console.log((await cluster.run(["status"])).stdout);
  network.setCut(false);
  const seconds = await secondsUntilLevel();
  console.log((await cluster.run(["repair"])).stdout);
  let lost = 0;
  for (const bucket of buckets) {
    await inLanes(
      acknowledged,
      () => 64,
      async (key) => {
        if ((await bucket.get(key, { strict: true })).kind !== "value") lost++;
      },
    );
  }
  console.log(
    `a cut of ${cutSeconds} s: ${acknowledged.length} puts, ${failed} failed calls, ${lost} lost, level after ${seconds} s`,
  );
  if (failed + lost > 0 || seconds > 120) process.exitCode = 1;
}

/** Each key of the cut is written once, and every node is a primary of all. So equal counts mean equal replicas. */
async function secondsUntilLevel(): Promise<number> {
  const beganMs = performance.now();
  for (;;) {
    await sleep(1_000);
    const { stdout } = await cluster.run(["status", "--json"]);
    const nodes: { rows?: number; hints?: number }[] = JSON.parse(stdout || "{}").nodes ?? [{}];
    const seconds = Math.round((performance.now() - beganMs) / 1_000);
    if (nodes.every(({ rows, hints }) => hints === 0 && rows === nodes[0]!.rows)) return seconds;
    assert(seconds < CATCH_UP_SECONDS_MAX, `the replicas still differ: ${stdout}`);
  }
}
