// The proof `top`. The noise of a cluster's throughput is larger than the cost of counting requests. So this measures
// the counting alone, and compares it with the CPU that three nodes take for a get, their cheapest request.
import { PLAN_DEFAULTS, runBench } from "@coterie/bench";
import { encodeUtf8, fraction, SeededRandom, systemClock } from "@coterie/core";
import { encodeRowKey } from "@coterie/shard-engine";
import { create, GetRequestSchema } from "@coterie/wire";
import { TrafficCounter } from "../../packages/node/src/local/observation/traffic-counter.ts";
import { RealCluster } from "../support/real-cluster.ts";

const RECORDS = 10_000;
const PASSES = 100;

const cluster = await RealCluster.start(3);
try {
  for (const distribution of ["uniform", "zipfian"] as const) {
    const { cpuUsPerOperation } = await runBench({
      ...PLAN_DEFAULTS,
      addresses: cluster.nodes.map(({ address }) => address),
      workload: "get",
      distribution,
      records: RECORDS,
      load: distribution === "uniform",
      seconds: 4,
    });
    const getUs = cpuUsPerOperation.allNodes!;
    console.log(`\n${distribution}\n${(await cluster.run(["top"])).stdout}`);
    for (const group of [undefined, encodeUtf8("room")]) {
      const us = countingUs(distribution === "zipfian", group);
      console.log(
        `counting a key${group ? " in a group" : ""}: ${us.toFixed(3)} µs, ${((100 * us) / getUs).toFixed(2)} % of a get (${getUs} µs)`,
      );
    }
  }
} finally {
  await cluster.stop();
}

function countingUs(isSkewed: boolean, group: Uint8Array | undefined): number {
  const random = new SeededRandom(1);
  const rows = Array.from({ length: RECORDS }, () => {
    const key = isSkewed ? RECORDS ** fraction(random) : RECORDS * fraction(random);
    return encodeRowKey("bench", encodeUtf8(`user${Math.floor(key)}`), 0, group);
  });
  const get = create(GetRequestSchema, group && { groupedKey: { group } });
  const traffic = new TrafficCounter(systemClock, () => 1024);
  const before = process.cpuUsage();
  for (let pass = 0; pass < PASSES; pass++) for (const rowKey of rows) traffic.count(get, rowKey);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / (PASSES * RECORDS);
}
