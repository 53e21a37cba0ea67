// Counts the frames and commits that a busy SDK causes for each request. They cost more than the requests themselves.
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import type { Message } from "../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../src/scenario/scenario.ts";

/** For one request, on average. */
export interface Costs {
  readonly frames: number;
  readonly commits: number;
  /** In virtual time. */
  readonly latencyMs: number;
}

export interface CostOptions extends ScenarioOptions {
  readonly nodes: number;
  /** How many requests each lane makes while they are counted. */
  readonly rounds: number;
  /** See `ProcessorSpeed`. */
  readonly slowdown: number;
}

const LANES_PER_NODE = 64 / 3;
const WARM_UP_ROUNDS = 4;
/** A node with a core of its own, and one that shares its core with four other nodes. */
export const SLOWDOWN = { spare: 1, congested: 5 };

export async function requestCosts(options: CostOptions): Promise<Record<"put" | "get", Costs>> {
  const { rounds, slowdown, ...layout } = options;
  const frames = new Set<object>();
  let commits = 0;
  const onMessage = ({ carrier }: Message): void => void frames.add(carrier);
  const bucket = { mode: "lww" } as const;
  const scenario = await Scenario.begin({ partitions: 256, bucket, onMessage, ...layout });
  const { world, cluster } = scenario;
  for (const { disk } of cluster.nodes) {
    const begin = disk.begin.bind(disk);
    disk.begin = (random) => {
      commits++;
      return begin(random);
    };
  }
  for (const node of cluster.nodes) node.useProcessor({ slowdown });
  const storeOptions = { timeoutMs: 5_000 };
  const app = { name: "app", world, cluster, random: world.random, storeOptions };
  const story = (await SdkProcess.start(app)).store.bucket<number>("story", { merge: "lww" });
  const load = async (lanes: number, length: number, operation: "put" | "get"): Promise<void> => {
    const lane = async (_: unknown, index: number): Promise<void> => {
      for (let i = 0; i < length; i++)
        await (operation === "put" ? story.put(`${index} ${i}`, i) : story.get(`${index} ${i}`));
    };
    await world.until(Promise.all(Array.from({ length: lanes }, lane)), 120_000);
  };
  const measure = async (operation: "put" | "get"): Promise<Costs> => {
    const lanes = Math.round(LANES_PER_NODE * options.nodes);
    // The SDK learns how fast each node answers when it has nothing else to do.
    await load(1, 5 * options.nodes, operation);
    await load(lanes, WARM_UP_ROUNDS, operation);
    frames.clear();
    commits = 0;
    const beganMs = world.time.monotonicMs();
    await load(lanes, rounds, operation);
    const requests = lanes * rounds;
    return {
      frames: frames.size / requests,
      commits: commits / requests,
      latencyMs: (world.time.monotonicMs() - beganMs) / rounds,
    };
  };
  try {
    return { put: await measure("put"), get: await measure("get") };
  } finally {
    scenario.close();
  }
}
