// Counts the messages that one idle consumer of a feed causes, on virtual time. The arguments are numbers of owners.
import { SdkProcess } from "../src/clients/sdk-process.ts";
import { Scenario } from "../src/scenario/scenario.ts";

const GOAL_PER_SECOND = 20;
/** Whole numbers of the SDK's waits and of the owners' waits fit into this time. */
const SECONDS = 150;
const KINDS = ["readFeed", "journal", "awaitChange"];

async function messagesPerSecond(nodes: number): Promise<number> {
  let messages = 0;
  const scenario = await Scenario.begin({
    nodes,
    timeoutMs: 5_000,
    onMessage: ({ kind }) => {
      if (KINDS.includes(kind)) messages++;
    },
  });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const prices = store.bucket<number>("prices", { merge: "lww" });
  await world.until(prices.enableFeed(), 60_000);
  const cursor = await world.until(prices.feedCursor(), 60_000);
  const untilEntry = async (): Promise<void> => {
    for await (const { entries } of prices.feed({ cursor })) if (entries.length > 0) return;
  };
  const delivered = untilEntry();
  // By then the first waits at the owners are about to end, so their replies count too.
  await scenario.run(35_000);
  messages = 0;
  await scenario.run(SECONDS * 1_000);
  const rate = messages / SECONDS;
  // A consumer that had stopped listening would be cheap too.
  await world.until(Promise.all([prices.put("tea", 3), delivered]), 1_000);
  scenario.close();
  return rate;
}

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [3, 10, 30, 100];
for (const owners of sizes) {
  const rate = await messagesPerSecond(owners);
  console.log(`${owners} owners: ${rate.toFixed(1)} messages a second (goal: ${GOAL_PER_SECOND})`);
  if (rate > GOAL_PER_SECOND) process.exitCode = 1;
}
