// One process that generates load. `runBench` starts it and sends it messages that say what to do.
import process from "node:process";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CoterieError } from "@coterie/client";
import { fraction, SeededRandom, systemClock, systemTimers } from "@coterie/core";
import { KeySpace } from "../keys/key-space.ts";
import { operationAt, WORKLOADS } from "../workload.ts";
import { noFailures } from "./failures.ts";
import { learnRecords, loadConcurrency, loadRecords } from "./load-phase.ts";
import type { LoadTarget } from "./load-target.ts";
import { closedLoop, openLoop } from "./loops.ts";
import { Measurement } from "./measurement.ts";
import type { FromLoad, LoadReport, ToLoad } from "./messages.ts";
import { openTarget } from "./open-target.ts";
import { Values } from "./values.ts";

const PROGRESS_MS = 1_000;
/** No process inserts more keys in a second. */
const INSERTS_A_SECOND = 100_000;

type Prepare = Extract<ToLoad, { type: "prepare" }>;

function tell(message: FromLoad): void {
  process.send?.(message);
}

async function prepare({ plan, process: index, isNew }: Prepare): Promise<() => Promise<void>> {
  const { records, processes, seed, skew, seconds } = plan;
  const workload = WORKLOADS[plan.workload];
  const random = new SeededRandom(seed + index);
  const { target } = await openTarget(plan);
  const values = new Values(plan.fields * plan.fieldBytes);
  const distribution = plan.distribution ?? workload.distribution;
  const share = { records, process: index, processes };
  // Another run on the same bucket inserts other keys.
  const insertsFrom = Math.floor(Date.now() / 1000) * INSERTS_A_SECOND;
  const keys = new KeySpace({ ...share, distribution, skew, insertsFrom });
  const startMs = performance.now();
  const failures = noFailures();
  const loaded = plan.load
    ? await loadRecords({
        target,
        values,
        share,
        isNew,
        failures,
        concurrency: loadConcurrency(plan),
        onProgress: (count) => tell({ type: "loading", records: count }),
      })
    : 0;
  const loadSeconds = (performance.now() - startMs) / 1000;
  if (plan.learn) await learnRecords(target, records, loadConcurrency(plan));
  const targets = [target];
  const clients = shareOf(plan.clients ?? processes, index, processes);
  while (targets.length < clients) targets.push((await openTarget(plan, target)).target);
  const total = (count: "readsBeforeWrites" | "conflicts"): number =>
    targets.reduce((sum, each) => sum + each[count], 0);
  tell({ type: "prepared", records: loaded, seconds: loadSeconds, failures });

  const operate = async (
    measurement: Measurement,
    intendedMs: number,
    client: LoadTarget,
  ): Promise<void> => {
    const kind = operationAt(workload, fraction(random));
    let isEmpty = false;
    try {
      if (kind === "insert") {
        const key = keys.insert();
        await client.insert(key, values.next());
        keys.acknowledge(key);
      } else {
        const key = keys.existing(random);
        if (kind !== "update") isEmpty = (await client.read(key)) === 0;
        if (kind !== "read") await client.update(key, values.next());
      }
      measurement.succeeded(kind, intendedMs, performance.now(), isEmpty);
    } catch (error) {
      measurement.failedWith(error, intendedMs);
      // The SDK may refuse at once. A client that asks again at once would keep this process from reading answers.
      await nextTurn();
    }
  };

  return async () => {
    const fromMs = performance.now() + plan.warmupSeconds * 1000;
    const untilMs = fromMs + seconds * 1000;
    const measurement = new Measurement(fromMs, untilMs);
    let cpu = process.cpuUsage();
    let [readsBefore, conflictsBefore] = [0, 0];
    let rssBytesMax = 0;
    setTimeout(() => {
      cpu = process.cpuUsage();
      readsBefore = total("readsBeforeWrites");
      conflictsBefore = total("conflicts");
      tell({ type: "measuring" });
    }, fromMs - performance.now());
    const cpuUs = new Promise<number>((resolve) => {
      setTimeout(() => {
        const { user, system } = process.cpuUsage(cpu);
        tell({ type: "measured" });
        resolve(user + system);
      }, untilMs - performance.now());
    });
    const progress = setInterval(() => {
      rssBytesMax = Math.max(rssBytesMax, process.memoryUsage.rss());
      tell({
        type: "progress",
        operations: measurement.operations,
        errors: measurement.failed,
      });
    }, PROGRESS_MS);
    const loop = {
      clock: systemClock,
      timers: systemTimers,
      untilMs,
      clients: targets.length,
      operate: (intendedMs: number, client: number) =>
        operate(measurement, intendedMs, targets[client]!),
    };
    if (plan.loop.type === "closed") {
      await closedLoop(loop, Math.max(1, shareOf(plan.loop.concurrency, index, processes)));
    } else {
      await openLoop(loop, plan.loop.perSecond / processes);
    }
    clearInterval(progress);
    for (const each of targets) each.close();
    tell({
      type: "done",
      report: {
        operations: measurement.operations,
        failures: measurement.failures,
        latencies: Object.fromEntries(
          [...measurement.latencies].map(([kind, latencies]) => [kind, latencies.encode()]),
        ),
        readsBeforeWrites: total("readsBeforeWrites") - readsBefore,
        conflicts: total("conflicts") - conflictsBefore,
        readsWithoutValue: measurement.readsWithoutValue,
        cpuUs: await cpuUs,
        rssBytesMax,
      } satisfies LoadReport,
    });
  };
}

/** The share of one part, if `total` is split as evenly as possible. */
function shareOf(total: number, index: number, parts: number): number {
  return Math.floor(total / parts) + (index < total % parts ? 1 : 0);
}

let run: (() => Promise<void>) | undefined;
process.on("message", (message: ToLoad) => {
  const work =
    message.type === "run"
      ? run!()
      : prepare(message).then((prepared) => {
          run = prepared;
        });
  work.catch((error: unknown) => {
    const message = error instanceof Error ? error.message : String(error);
    tell({ type: "failed", message, ...(error instanceof CoterieError && { code: error.code }) });
  });
});
// The process that started this one is gone.
process.on("disconnect", () => process.exit());
