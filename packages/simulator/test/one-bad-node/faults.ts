import { latencyMs } from "../../src/cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../../src/cluster/simulated-machine.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";

/** Makes the node bad, lets the time pass, and makes the node healthy again. */
type Fault = (scenario: Scenario, node: SimulatedMachine, forMs: number) => Promise<void>;
type Action = (node: SimulatedMachine, scenario: Scenario) => unknown;

const between =
  (begin: Action, end: Action): Fault =>
  async (scenario, node, forMs) => {
    begin(node, scenario);
    await scenario.run(forMs);
    await end(node, scenario);
  };

const delayPeers =
  (byMs: number): Action =>
  (node, { cluster, world }) => {
    const delayMs = () => byMs + latencyMs(world.random);
    for (const { address } of cluster.nodes.filter((each) => each !== node)) {
      world.network.delay(node.address, address, delayMs);
      world.network.delay(address, node.address, delayMs);
    }
  };

const restart: Action = ({ id }, scenario) => scenario.start(id);
const frozen = between(
  (node) => node.pause(),
  (node) => node.resume(),
);

export const FAULTS: Readonly<Record<string, Fault>> = {
  none: (scenario, _, forMs) => scenario.run(forMs),
  killed: between((node) => node.crash(), restart),
  unplugged: between((node) => node.crash(true), restart),
  frozen,
  limping: async (scenario, node, forMs) => {
    for (let ms = 0; ms < forMs; ms += 200) {
      await frozen(scenario, node, 180);
      await scenario.run(20);
    }
  },
  "slow-disk": between(
    ({ disk }) => (disk.commitMs = 1_000),
    ({ disk }) => disk.heal(),
  ),
  "slow-links": between(delayPeers(300), delayPeers(0)),
  isolated: between(
    ({ id }, scenario) => scenario.isolate(id),
    (_, scenario) => scenario.heal(),
  ),
};
