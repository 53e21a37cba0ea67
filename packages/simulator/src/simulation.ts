import type { Recorder } from "./recording/recorder.ts";
import { SimulatedRun } from "./simulated-run.ts";
import type { SimulationOptions, SimulationReport } from "./simulation-report.ts";
import { copyWithinLimits, throughWire } from "./world/through-wire.ts";
import { Unhandled } from "./world/unhandled.ts";
import { World } from "./world/world.ts";

/**
 * Runs one seed: founds a cluster, puts it under load and faults at the same time, heals it, and judges the result. A
 * recorder looks on.
 */
export async function simulate(
  options: SimulationOptions,
  recorder?: Recorder,
): Promise<SimulationReport> {
  // A share of the seeds sends every frame through the real codec.
  const copy = options.seed % 4 === 0 ? throughWire : copyWithinLimits;
  const world = new World(options.seed, { copy, ...recorder?.options });
  const unhandled = new Unhandled(world.log);
  try {
    const run = new SimulatedRun(
      world,
      options.disasters ? { ...options, regions: true } : options,
    );
    recorder?.watch({ world, cluster: run.cluster, history: run.history });
    await run.prepare();
    await run.play();
    await run.heal();
    const violations = await run.judge(unhandled);
    const goesOn = options.disasters && violations.length === 0;
    return run.report(goesOn ? await run.playDisaster(unhandled) : violations);
  } finally {
    unhandled.close();
  }
}
