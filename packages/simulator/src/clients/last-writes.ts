import { CoterieError } from "@coterie/client/core";
import { below, pick, shuffle } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { checkReceipts } from "../checkers/receipts.ts";
import { faultOfOrder } from "../checkers/write-order.ts";
import { History } from "../history/history.ts";
import { inEachRegion } from "./first-region.ts";
import { type Harness, QUORUMS } from "./harness.ts";
import { SimulatedClient } from "./simulated-client.ts";
import type { Workload } from "./workload.ts";

const LAST: Bucket = { name: "last", mode: "lww", ...QUORUMS };
const LAST_KEYS = ["l0", "l1", "l2"];
const ORDER_KEYS = ["o0", "o1"];
/** Time for nodes to learn from one another that their clocks are right again. */
const AGREED_MS = 15_000;
/** After this time, the last copy of a write has arrived or was refused. */
const ARRIVED_MS = 20;
const STRICT = { strict: true, blind: true } as const;

/**
 * A client that uses an `lww` bucket beside the other clients, while clocks are wrong. In the end, a client that has
 * seen nothing of a key must be able to overwrite and delete it.
 */
export const lastWrites: Workload = {
  stream: 7 * 2 ** 50,
  isDue: ({ clocksLeap }) => clocksLeap,
  endsWithFaults: true,
  isJudgedLate: true,
  async begin(harness) {
    const { world, cluster, random } = harness;
    await harness.createBucket(LAST.name, "lww");
    const history = new History();
    const client = clientOf(harness, { name: "last", bucket: LAST, history }, 0);
    harness.loop(async () => {
      await world.sleep(20 + below(random, 200));
      const key = pick(random, LAST_KEYS);
      const blind = below(random, 2) === 0;
      await client[below(random, 4) === 0 ? "delete" : "put"](key, { strict: false, blind });
    });
    return {
      async judge() {
        for (const { clock } of cluster.nodes) clock.offsetMs = 0;
        await world.run(AGREED_MS);
        for (const key of LAST_KEYS) await harness.until(overwrite(harness, client, key));
        harness.violations.push(...checkReceipts(history));
      },
    };
  },
};

/**
 * Clients that use an `lww` bucket beside the others, while all clocks are right. In the end, no write has won over one
 * that began after it had ended, whatever attempts arrived late.
 */
export const writeOrder: Workload = {
  stream: 9 * 2 ** 50,
  isDue: ({ areClocksRight }, seed) => areClocksRight && seed % 2 === 0,
  endsWithFaults: true,
  async begin(harness) {
    const { world, random } = harness;
    const bucket = { ...LAST, name: "order" };
    await harness.createBucket(bucket.name, "lww");
    const history = new History();
    const clients = ["order1", "order2"].map((name, i) =>
      clientOf(harness, { name, bucket, history }, i),
    );
    for (const client of clients) {
      harness.loop(async () => {
        await world.sleep(below(random, 100));
        const key = pick(random, ORDER_KEYS);
        const blind = below(random, 2) === 0;
        // Any one replica may answer the read that the next write is based on.
        if (!blind) await client.get(key, { strict: false, r: 1 });
        await client[below(random, 4) === 0 ? "delete" : "put"](key, { strict: false, blind });
      });
    }
    return {
      async judge() {
        for (const key of ORDER_KEYS) {
          const read = () => clients[0]!.get(key, { strict: true }).then(ifOk);
          const found = await harness.until(harness.insist(key, "it cannot be read", read));
          harness.blame(
            "write order",
            key,
            found && faultOfOrder(history.writesOf(key), found.returned),
          );
        }
        harness.violations.push(...checkReceipts(history));
      },
    };
  },
};

/**
 * One program puts a new key into an `lww` bucket, and another one then updates it with a sloppy call, through any one
 * node. Its function is never told that the key is absent.
 */
export const lwwUpdates: Workload = {
  stream: 151 * 2 ** 46,
  isDue: ({ areClocksRight }, seed) => areClocksRight && seed % 4 === 2,
  endsWithFaults: true,
  async begin(harness) {
    const { world, cluster, random } = harness;
    await harness.createBucket("updated", "lww");
    const open = async (name: string, options = {}) =>
      (await harness.startProcess(name, options)).store.bucket<number>("updated", { mode: "lww" });
    const writer = await open("creates");
    const strict = { strict: true, ...inEachRegion(world) };
    for (const { id, address } of shuffle(random, [...cluster.nodes]).slice(0, 3)) {
      const updater = await open(`updates-${id}`, { address, storeOptions: { discover: false } });
      harness.repeat(300, async () => {
        const key = `${id}-${harness.calls}`;
        const put = await harness.call("put", writer.put(key, 1, strict), key);
        if (put instanceof CoterieError) return;
        harness.promised.add(put.operationId);
        const add = (count?: number): number => {
          if (count === undefined)
            harness.blame("stale reads", key, "an update is told that it is absent");
          return (count ?? 0) + 1;
        };
        await harness.call("update", updater.update(key, add), key);
        harness.promised.delete(put.operationId);
      });
    }
    return { judge: async () => {} };
  },
};

function clientOf(
  harness: Harness,
  options: { name: string; bucket: Bucket; history: History },
  clockOfNode: number,
): SimulatedClient {
  const { world, cluster } = harness;
  const client = new SimulatedClient({
    ...options,
    world,
    nodes: cluster.nodes.map(({ clientAddress }) => clientAddress),
    timeoutMs: 1_000,
    nodesMs: () => cluster.nodes[clockOfNode]!.clock.nowMs(),
    // A write that a later one has replaced is on no disk.
    committersOf: () => Number.POSITIVE_INFINITY,
  });
  return harness.own(client);
}

/**
 * The disk of one primary is full during the put, and the delete goes to that primary. So it deletes a put that it
 * has missed. If ring changes have left only as many owners as a write needs, all disks have room.
 */
async function overwrite(harness: Harness, client: SimulatedClient, key: string): Promise<void> {
  const { world, cluster, random } = harness;
  const primaries = cluster.primaries(LAST, key);
  const late = cluster.node(pick(random, primaries));
  for (const kind of ["put", "delete"] as const) {
    late.disk.isFull = kind === "put" && primaries.length > LAST.w;
    const via = kind === "put" ? {} : { via: late.clientAddress };
    const write = () => client[kind](key, { ...STRICT, ...via, ...inEachRegion(world) }).then(ifOk);
    const written = await harness.insist(key, `it takes no ${kind}`, write, { tries: 8 });
    if (written === undefined) break;
    const get = () => client.get(key, { strict: true }).then(ifOk);
    const read = await harness.insist(key, "it cannot be read", get, { tries: 8 });
    const expected = kind === "put" ? written.operationId : "";
    const found = read?.returned.join(" ") ?? expected;
    if (found !== expected)
      harness.blame(
        "last writes",
        key,
        `after a ${kind} it reads as [${found}], not [${expected}]`,
      );
    await world.sleep(ARRIVED_MS);
  }
  late.disk.isFull = false;
}

function ifOk<Call extends { readonly outcome: string }>(call: Call): Call | false {
  return call.outcome === "ok" && call;
}
