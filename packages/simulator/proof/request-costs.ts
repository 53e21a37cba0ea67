// Counts what a request and an idle node cost, on virtual time. The arguments are numbers of nodes, beside three.
import { Scenario } from "../src/scenario/scenario.ts";
import { requestCosts, SLOWDOWN } from "../test/many-nodes/request-costs.ts";

/** Frames and commits for each request, against those among three nodes. */
const GOAL = 1.3;
const IDLE_SECONDS = 60;

async function idleFrames(nodes: number): Promise<number> {
  const frames = new Set<object>();
  const scenario = await Scenario.begin({ nodes, onMessage: ({ carrier }) => frames.add(carrier) });
  await scenario.run(20_000);
  frames.clear();
  await scenario.run(IDLE_SECONDS * 1_000);
  scenario.close();
  return frames.size / nodes / IDLE_SECONDS;
}

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [30];
for (const [state, slowdown] of Object.entries(SLOWDOWN)) {
  const three = await requestCosts({ nodes: 3, rounds: 100, slowdown });
  for (const nodes of sizes) {
    const many = await requestCosts({ nodes, rounds: 20, slowdown });
    for (const [operation, count] of [
      ["put", "frames"],
      ["put", "commits"],
      ["get", "frames"],
    ] as const) {
      const [own, base] = [many[operation][count], three[operation][count]];
      console.log(
        `${nodes} nodes, ${state}: ${own.toFixed(3)} ${count} for a ${operation}, ${(own / base).toFixed(2)} times the ${base.toFixed(3)} of three (goal: ${GOAL})`,
      );
      if (own / base > GOAL) process.exitCode = 1;
    }
  }
}
for (const nodes of [3, ...sizes])
  console.log(
    `${nodes} idle nodes: each sends ${(await idleFrames(nodes)).toFixed(1)} frames a second`,
  );
