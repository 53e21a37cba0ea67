import type { Scenario } from "../../src/scenario/scenario.ts";

const SLICE_MS = 300_000;
/** Long enough for upkeep to look at each partition twice. */
const AWAKE_MS = 25_000;

/**
 * Lets a long time pass cheaply. The nodes are frozen, except at the end of every five minutes and of the whole
 * time.
 */
export async function doze(scenario: Scenario, ms: number): Promise<void> {
  const running = scenario.cluster.nodes.filter(({ isRunning }) => isRunning);
  for (let leftMs = ms; leftMs > 0; leftMs -= SLICE_MS) {
    const sliceMs = Math.min(leftMs, SLICE_MS);
    for (const machine of running) machine.pause();
    await scenario.run(Math.max(0, sliceMs - AWAKE_MS));
    for (const machine of running) machine.resume();
    await scenario.run(Math.min(sliceMs, AWAKE_MS));
  }
}
