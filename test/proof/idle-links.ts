// The proof `idle-links`: what a node pays for links that carry no requests. CPU is counted by the kernel.
// tsx test/proof/idle-links.ts [--quick] [--only messages|nodes|clients]
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect, type Store } from "@coterie/client";
import { Scenario } from "@coterie/simulator";
import { cpuSeconds } from "../cluster/repair/cpu-time.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { textTable } from "./report/text-table.ts";

const { values: flags } = parseArgs({
  options: { quick: { type: "boolean" }, only: { type: "string" } },
});
/** The full time covers two heartbeats of an idle link and one ping of HTTP/2. */
const MEASURED_S = flags.quick ? 20 : 120;
const REST_MS = flags.quick ? 5_000 : 40_000;
const SIMULATED_S = 110;

/** Heartbeats and SWIM's messages that a node sends in a second. */
async function messagesOfNode(nodes: number): Promise<number> {
  let count = 0;
  const story = await Scenario.begin({
    nodes,
    partitions: 256,
    onMessage: ({ kind }) => {
      if (kind === "heartbeat" || kind === "swim") count++;
    },
  });
  await story.run(10_000);
  count = 0;
  await story.run(1_000 * SIMULATED_S);
  story.close();
  return count / nodes / SIMULATED_S;
}

/** The percentage of a core that a node uses on average. Each client has a connection to each node. */
async function cpuOfNode(nodes: number, clients: number): Promise<number> {
  const cluster = await RealCluster.start(nodes, ["--partitions", "1024"]);
  const stores: Store[] = [];
  try {
    while (stores.length < clients) stores.push(await connect(cluster.addresses.split(",")));
    console.error(`${nodes} nodes and ${clients} clients are at rest`);
    await sleep(REST_MS);
    const usedSeconds = (): number =>
      cluster.nodes.reduce((sum, { id }) => sum + cpuSeconds(cluster.process(id).pid!), 0);
    const before = usedSeconds();
    await sleep(1_000 * MEASURED_S);
    return (100 * (usedSeconds() - before)) / nodes / MEASURED_S;
  } finally {
    await Promise.all(stores.map((store) => store.close()));
    await cluster.stop();
  }
}

// Both real clusters rest at the same time, so that other work on the machine affects them alike.
const rows = [
  {
    name: "messages",
    title: "heartbeats and probes a second, by owners",
    few: 10,
    many: flags.quick ? 20 : 100,
    goal: 1.5,
    measure: async (few: number, many: number) =>
      [await messagesOfNode(few), await messagesOfNode(many)] as const,
  },
  {
    name: "nodes",
    title: "% of a core, by processes",
    few: 3,
    many: flags.quick ? 6 : 24,
    goal: 1.5,
    measure: (few: number, many: number) => Promise.all([cpuOfNode(few, 0), cpuOfNode(many, 0)]),
  },
  {
    name: "clients",
    title: "% of a core, by SDK connections",
    few: 0,
    many: flags.quick ? 200 : 1_000,
    goal: 2,
    measure: (few: number, many: number) => Promise.all([cpuOfNode(3, few), cpuOfNode(3, many)]),
  },
].filter(({ name }) => (flags.only ?? name) === name);
assert(rows.length > 0, "--only takes messages, nodes or clients");

const lines: string[][] = [];
for (const { title, few, many, goal, measure } of rows) {
  console.error(title);
  const [ofFew, ofMany] = await measure(few, many);
  const figures = [ofFew, ofMany, ofMany / ofFew, goal].map((figure) => figure.toFixed(2));
  lines.push([`${title}: ${few} and ${many}`, ...figures]);
}
console.log(textTable(["an idle node", "few", "many", "ratio", "goal"], lines));
