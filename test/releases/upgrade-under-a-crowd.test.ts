// @module-tag long
import { connect, type Store } from "@coterie/client";
import { expect, test } from "vitest";
import { program } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { succeed } from "../support/moves.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { CheckedLoad } from "./checked-load.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";

const CLIENTS = 32;
const OPTIONS = { timeoutMs: 15_000 };

/** Writes one linearizable key without a pause, and reads each write back. Resolves to what went wrong. */
async function countUp(store: Store, key: string, stop: AbortSignal): Promise<string[]> {
  const counts = store.bucket<number>("counts", { mode: "linearizable" });
  const wrong: string[] = [];
  for (let count = 0; !stop.aborted; count++) {
    try {
      await counts.put(key, count);
      const read = await counts.get(key);
      const value = read.kind === "value" ? read.value : undefined;
      if (value !== count) wrong.push(`${key}: ${value} instead of ${count}`);
    } catch (error) {
      wrong.push(`${key}: ${error}`);
    }
  }
  return wrong;
}

test("a cluster of the last release is upgraded under a crowd of both SDKs: no call fails, nothing is lost", async ({
  skip,
}) => {
  if (withoutRelease !== undefined) skip(withoutRelease);
  const released = await releasedBuild();
  const cluster = await RealCluster.start(3, [], 3, () => released.program);
  const stores: Store[] = [];
  const stop = new AbortController();
  try {
    while (stores.length < CLIENTS) {
      const open = stores.length % 2 === 0 ? connect : released.client.connect;
      stores.push(await open(cluster.addresses, OPTIONS));
    }
    const load = CheckedLoad.begin(stores, ["strict", "sloppy"], CLIENTS);
    const counting = stores.map((store, at) => countUp(store, `client ${at}`, stop.signal));
    await load.goesOn(2_000);
    cluster.programOf = () => program;
    for (const { id } of cluster.nodes) {
      await cluster.end(id);
      await load.goesOn(500);
      await cluster.restart(id);
      await cluster.settled({ recovered: true });
      await load.goesOn(2_000);
    }
    await eventually(() => succeed(cluster, "upgrade", "finalize", "--cluster", cluster.addresses));
    await load.goesOn(2_000);
    stop.abort();
    const wrong = (await Promise.all(counting)).flat();
    await load.stop();
    expect([...wrong, ...load.failures, ...load.misses]).toEqual([]);
  } finally {
    stop.abort();
    for (const store of stores) store.close();
    await cluster.stop();
  }
});
