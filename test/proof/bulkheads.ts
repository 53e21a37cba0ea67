// The proof `bulkheads`. Three nodes on one core get puts from 32 clients on another: in turns half of their capacity,
// and twice their capacity. Quiet loads go on beside them. docs/internals/benchmarks.md has the goals.
import { median } from "./report/median.ts";
import { textTable, thousands } from "./report/text-table.ts";
import { coresToText, withSlowNodes } from "./speed/cores.ts";
import type { Outcome } from "./speed/load.ts";
import {
  CROWD_PUTS,
  mean,
  offer,
  prepareCrowd,
  proveWithCrowd,
  slowCapacityOf,
  whyClientsLimit,
} from "./speed/offered-load.ts";
import { rest } from "./speed/turns.ts";

const QUIET = ["quiet bucket of the busy clients", "quiet client in the busy bucket"];
/** The rate of each quiet load, as a share of the capacity. It is half of what each busy client can get. */
const QUIET_SHARE = 1 / 64;
const QUIET_KEYS = 200;
/**
 * So many of the busy clients also call the quiet bucket, in a process of their own. In that of the crowd, their calls
 * would wait for the garbage and the refusals of all other clients, for up to 800 ms.
 */
const MIXED_CLIENTS = 4;
const MULTIPLE = { calm: 0.5, over: 2 };
/** In lengths of a turn. */
const LENGTH = 4;
const RATIO_MAX = 3;
/** Beside more busy processes, the nodes are so slow that the p99 of a turn scatters widely. */
const RIVALS = 2;

await proveWithCrowd(async (run, store) => {
  const [mixedClients, quietClient] = [store.newLoad(), store.newLoad()];
  const seconds = LENGTH * run.pace.seconds;
  const [rows, notes, missed]: [string[][], string[], string[]] = [[], [], []];
  for (const [name, asked] of Object.entries(CROWD_PUTS)) {
    const work = await prepareCrowd(run, store, asked);
    const quietKeys = { bucket: `quiet-${work.mode}`, keys: QUIET_KEYS };
    await run.fill([store], { ...work, ...quietKeys });
    const alone = { ...work, crowd: 1 };
    const mixed = { ...work, crowd: MIXED_CLIENTS };
    const others = { ...work, crowd: work.crowd! - MIXED_CLIENTS };
    // The code of these processes must be warm too.
    await quietClient.run({ ...alone, clients: 16, seconds: 2 * run.pace.seconds });
    await mixedClients.run({ ...mixed, clients: 16, seconds: 2 * run.pace.seconds });
    let capacity = await withSlowNodes(() => slowCapacityOf(run, store, work), RIVALS);

    /** Resolves to the outcomes of the `QUIET` loads. */
    const turnAt = async (multiple: number): Promise<Outcome[]> => {
      const beside = { ...quietKeys, perSecond: QUIET_SHARE * capacity };
      const perClient = (multiple * capacity) / work.crowd!;
      const [most, few, quiet] = await Promise.all([
        offer(store.load, others, others.crowd * perClient, seconds),
        offer(mixedClients, { ...mixed, beside }, mixed.crowd * perClient, seconds),
        offer(quietClient, alone, beside.perSecond, seconds),
      ]);
      const succeeded = mean(most.course.succeeded) + mean(few.course.succeeded);
      const inDoubt = most.course.inDoubt + few.course.inDoubt;
      const loadCores = most.loadCores + few.loadCores + quiet.loadCores;
      const limit = whyClientsLimit({ ...most, loadCores });
      const figures = `${thousands(succeeded)} a second succeeded, and ${inDoubt} ended in doubt`;
      const title = `${name} at ${multiple} times the capacity of ${thousands(capacity)}`;
      notes.push(`- ${title}: ${[figures, limit].filter(Boolean).join("; ")}`);
      await rest(store, { ...work, seconds });
      return [few.beside!, quiet];
    };
    // The code that holds calls back is cold until the first overload, in the nodes and in the clients.
    await withSlowNodes(() => turnAt(MULTIPLE.over), RIVALS);
    notes.pop();
    const turns: Record<keyof typeof MULTIPLE, Outcome[]>[] = [];
    while (turns.length < run.pace.turns)
      await withSlowNodes(async () => {
        // A shared machine changes its speed, and the latency at half of the capacity depends much on that half.
        capacity = (await run.turn(store, work, LENGTH / 2)).perSecond;
        turns.push({ calm: await turnAt(MULTIPLE.calm), over: await turnAt(MULTIPLE.over) });
      }, RIVALS);

    for (const [index, quiet] of QUIET.entries()) {
      const title = `${name}, ${quiet}`;
      const own = turns.map(({ calm, over }) => ({ calm: calm[index]!, over: over[index]! }));
      const latencies = (["calm", "over"] as const).map((load) =>
        (["p50", "p99"] as const)
          .map((at) => thousands(median(own.map((turn) => turn[load][at]))))
          .join(" / "),
      );
      const ratio = median(own.map(({ calm, over }) => over.p99 / calm.p99));
      const failing = own
        .flatMap(({ calm, over }) => [calm, over])
        .filter(({ errors }) => errors > 0);
      const failed = failing.reduce((sum, { errors }) => sum + errors, 0);
      rows.push([title, ...latencies, ratio.toFixed(1), `${failed}`]);
      if (!(ratio <= RATIO_MAX)) missed.push(`${title}: the p99 grows ${ratio.toFixed(1)} times`);
      if (failed > 0) missed.push(`${title}: ${failed} calls failed: ${failing[0]!.firstError}`);
    }
  }
  const head = [
    "",
    "p50 / p99 ms at half",
    "at twice the capacity",
    `ratio of the p99 (≤ ${RATIO_MAX})`,
    "failed (0)",
  ];
  console.log([textTable(head, rows), coresToText(), notes.join("\n")].join("\n\n"));
  return missed;
});
