import { below, pick } from "@coterie/core";
import { LinearizableLoad } from "./linearizable-load.ts";
import type { SdkProcess, SdkProcessOptions } from "./sdk-process.ts";
import type { OptionalWorkload } from "./workload.ts";

const FROZEN_MS_MAX = 800;

/** Three processes share a linearizable bucket. They make most of the calls of a run. */
export const linearizable: OptionalWorkload = {
  help: "also use a linearizable bucket, and check each of its answers",
  stream: 11 * 2 ** 49,
  endsWithFaults: true,
  async begin(harness, { options, mayCrash }) {
    const { world, cluster, random } = harness;
    const { regions } = world.geography;
    const onReply: SdkProcessOptions["onReply"] = (node, body) => {
      const isOfKey = body.case === "get" || body.case === "put" || body.case === "delete";
      if (!isOfKey || body.value.version !== undefined) return;
      load.history.blame("accounts", `${node} answered a ${body.case} as for an ordinary bucket`);
    };
    const processes: SdkProcess[] = [];
    for (const [i, name] of ["app1", "app2", "app3"].entries())
      processes.push(
        await harness.startProcess(name, { region: regions[i] ?? regions[0], onReply }),
      );
    const home = regions.length > 0 ? pick(random, [...cluster.ring.regions, "all"]) : undefined;
    await harness.createBucket("accounts", "linearizable", {}, home);
    const freeze = (): void => {
      if (below(random, 4) > 0) return;
      const frozen = pick(random, cluster.nodes);
      frozen.pause();
      harness.run(world.sleep(below(random, FROZEN_MS_MAX)).then(() => frozen.resume()));
    };
    const load = new LinearizableLoad({
      stores: processes.map(({ store }) => store),
      log: world.log,
      random,
      monotonicMs: () => world.time.monotonicMs(),
      timers: world.time,
      timeoutMs: 1_000,
      beforeAborted: mayCrash ? freeze : undefined,
    });
    if (options.sdk) harness.disturb(processes[0]!);
    const { history } = load;
    return {
      work: (operations) => load.work(operations),
      async judge() {
        await harness.until(load.readAll());
        harness.violations.push(...history.judge());
      },
      report: () => ({
        linearizable: {
          calls: load.tally,
          overlapping: history.overlapping,
          history: history.calls,
        },
      }),
    };
  },
};
