import { below, fraction, pick, type SeededRandom } from "@coterie/core";
import type { World } from "../world/world.ts";
import type { SimulatedClient } from "./simulated-client.ts";

export interface WorkloadOptions {
  readonly world: World;
  readonly clients: readonly SimulatedClient[];
  /** Number of calls of all clients together. */
  readonly operations: number;
  /** Clients delete at least as often as they put. */
  readonly deletes?: boolean;
  readonly keysMax: number;
  /** The longest pause of a client between two calls. Default: random and short. */
  readonly thinkMs?: number | undefined;
}

/**
 * Many clients use few keys, so that they meet. They read, write what is based on a read, write blindly, delete, and
 * sometimes write with the context of another key. The number of keys, the share of strict calls and the pace are drawn
 * for each run.
 */
export async function runWorkload({
  world,
  clients,
  operations,
  deletes = false,
  keysMax,
  ...pace
}: WorkloadOptions): Promise<void> {
  const random = world.random.fork();
  let left = operations;
  const keys = Array.from({ length: 1 + below(random, keysMax) }, (_, i) => `k${i}`);
  const hasRegions = world.geography.regions.length > 0;
  // Over long links a ring change takes seconds, and the calls must outlast it.
  const drawnMs = hasRegions
    ? clients.length * pick(random, [10, 50, 100, 100])
    : 5 * 2 ** below(random, 5);
  const thinkMs = pace.thinkMs ?? drawnMs;
  const blindShare = fraction(random) / 2;
  const strictShare = fraction(random);
  const monotonicShare = fraction(random) / 2;
  const eachShare = hasRegions ? fraction(random) * 0.6 : 0;
  const work = async (client: SimulatedClient, own: SeededRandom): Promise<void> => {
    while (left-- > 0) {
      await world.sleep(below(own, thinkMs));
      // Squared, so that some keys are used more than others.
      const key = keys[Math.floor(fraction(own) ** 2 * keys.length)]!;
      const strict = fraction(own) < strictShare;
      const isEach = eachShare > 0 && fraction(own) < eachShare;
      const quorum = { strict, ...(isEach && { regions: "each" as const }) };
      const drawn = fraction(own);
      if (drawn < 0.4) {
        await client.get(key, { ...quorum, monotonic: fraction(own) < monotonicShare });
      } else if (drawn < 0.41) {
        await client.put(key, { ...quorum, contextOf: pick(own, keys) });
      } else if (drawn < (deletes ? 0.65 : 0.88)) {
        await client.put(key, { ...quorum, blind: fraction(own) < blindShare });
      } else {
        await client.delete(key, quorum);
      }
    }
  };
  await Promise.all(clients.map((client) => work(client, random.fork())));
}
