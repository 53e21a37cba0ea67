import type { Violation } from "../checkers/violation.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import { History } from "../history/history.ts";
import type { World } from "../world/world.ts";
import { inEachRegion } from "./first-region.ts";
import { SimulatedClient, type SimulatedClientOptions } from "./simulated-client.ts";

const TRIES_MAX = 20;
const TRY_MS = 30_000;

/** Call this when everything has healed. Every node must take a write, and every other must return it. */
export async function writeEverywhere(
  world: World,
  cluster: SimulatedCluster,
  options: Pick<SimulatedClientOptions, "bucket" | "timeoutMs" | "nodesMs">,
): Promise<Violation[]> {
  const addresses = cluster.nodes.map(({ clientAddress }) => clientAddress);
  const client = new SimulatedClient({
    ...options,
    name: "last",
    world,
    history: new History(),
    nodes: addresses,
    committersOf: () => Number.POSITIVE_INFINITY,
  });
  const violations: Violation[] = [];
  for (const [i, { id, clientAddress: via }] of cluster.nodes.entries()) {
    const key = `at-${id}`;
    const put = await lastOf(world, () =>
      client.put(key, { strict: true, via, ...inEachRegion(world) }),
    );
    const reader = cluster.nodes[(i + 1) % cluster.nodes.length]!;
    const get = await lastOf(world, () =>
      client.get(key, { strict: true, via: reader.clientAddress }),
    );
    const wrong =
      put.outcome !== "ok"
        ? `${id} takes no write, though all has healed: ${put.reason ?? put.outcome}`
        : !get.returned.includes(put.operationId) &&
          `${reader.id} does not return what ${id} has taken: ${get.reason ?? get.outcome}`;
    if (wrong) violations.push({ checker: "availability", key, detail: wrong });
  }
  client.close();
  return violations;
}

/** Repeats a call until it succeeds. */
async function lastOf<T extends { readonly outcome: string }>(
  world: World,
  call: () => Promise<T>,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    const record = await world.until(call(), TRY_MS);
    if (record.outcome === "ok" || tries === TRIES_MAX) return record;
    await world.run(500);
  }
}
