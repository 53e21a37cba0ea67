// The cases of the proof `wires` that concern operators: copies over a long link, and advice while a node is cut off.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { inLanes } from "@coterie/core";
import { type Case, NODES, type Result, runProgram, type Setup, summaryOf } from "./cases.ts";

const LONG = { megabitsPerSecond: 50, roundTripMs: 80 };
const ROWS = { count: 6_000, bytes: 10_000 };
const PERCENT_MIN = 50;
const COPY_MS_MAX = 120_000;

export const OPERATOR_CASES: Readonly<Record<string, Case>> = {
  hints: copyCase("hints fill", 3, async (setup) => {
    await setup.cluster.end("n3");
    await fill(setup, 3);
    return () => setup.cluster.restart("n3");
  }),

  recovery: copyCase("the recovery of a disk fills", 3, async (setup) => {
    await fill(setup, 3);
    await setup.cluster.end("n3");
    rmSync(setup.cluster.node("n3").dataDirectory, { recursive: true });
    return () => setup.cluster.restart("n3");
  }),

  join: copyCase("a join fills", 2, async (setup) => {
    await fill(setup, 2);
    return async () => {
      const join = await setup.cluster.run(["ring", "join", "n3", "--weight", "100", "--no-wait"]);
      assert.equal(join.code, 0, join.stderr);
    };
  }),

  "tired-operator": {
    title: "orders to give nodes up that succeed, while each node in turn is cut off",
    async measure({ wires, cluster }) {
      const run = (at: string, ...words: string[]) =>
        wires.coterie("client", [...words, "--cluster", at]);
      const wrong: string[] = [];
      let orders = 0;
      for (const cut of NODES) {
        const others = NODES.filter((id) => id !== cut);
        const [own, ...theirs] = [cut, ...others].map((id) => cluster.node(id).address);
        await wires.link([cut], others, { loss: 1 });
        await sleep(32_000);
        assert.equal((await run(theirs.join(), "put", "carts", cut, "milk", "--strict")).code, 0);
        for (const at of [[own, ...theirs].join(), own!, theirs[0]!]) {
          for (const asked of [["status"], ["ring", "status"]]) {
            const { stdout } = await run(at, ...asked);
            if (/^(Next|Start)\b/m.test(stdout) || !stdout.includes("The nodes disagree"))
              wrong.push(`${asked.join(" ")} at ${at}: ${stdout}`);
          }
        }
        // Whatever they say, the operator tries the commands that earlier releases advised.
        for (const [at, ...order] of [
          [own!, "force", ...others, "--yes"],
          [own!, "remove", ...others, "--accept-loss"],
          [theirs.join(), "remove", cut, "--accept-loss"],
        ]) {
          const { code, stderr } = await run(at!, "ring", ...order);
          if (code === 0) orders++;
          if (!stderr.includes("Nothing was changed")) wrong.push(`${order.join(" ")}: ${stderr}`);
        }
        await wires.link([cut], others);
        await cluster.settled();
      }
      for (const key of NODES) {
        const { stdout, stderr } = await run(cluster.addresses, "get", "carts", key, "--r", "3");
        if (!stdout.includes("milk")) wrong.push(`${key} is lost: ${stderr}`);
      }
      const details = wrong.join("\n") || "each status names the split, and all writes are there";
      return { figure: `${orders}`, goal: "0", isMet: orders + wrong.length === 0, details };
    },
  },
};

/** `prepare` leaves n3 without the rows, and returns what makes them cross the link. A client writes meanwhile. */
function copyCase(
  what: string,
  owners: number,
  prepare: (setup: Setup) => Promise<() => Promise<void>>,
): Case {
  return {
    title: `share of a long link that ${what} (${LONG.megabitsPerSecond} Mbit/s, ${LONG.roundTripMs} ms)`,
    founding: { partitions: 1_024, owners },
    // A way that grows longer later counts as a fault for a minute or two.
    layOut: (wires) => wires.link(["n3"], ["n1", "n2"], LONG),
    async measure(setup): Promise<Result> {
      await setup.wires.link(["n3"], ["n1", "n2"], { roundTripMs: LONG.roundTripMs });
      const begin = await prepare(setup);
      const traffic = await setup.wires.link(["n3"], ["n1", "n2"], LONG);
      await begin();
      const endMs = performance.now() + COPY_MS_MAX;
      const untilCrossed = async (share: number): Promise<number> => {
        while ((await traffic()).backBytes < share * ROWS.count * ROWS.bytes) {
          assert(performance.now() < endMs, `less than ${share} of the rows have crossed`);
          await sleep(100);
        }
        return performance.now();
      };
      const fromMs = await untilCrossed(0.02);
      const load = runProgram(setup, "putSteadily", { perSecond: 20, seconds: 12 });
      const seconds = ((await untilCrossed(0.92)) - fromMs) / 1_000;
      const megabits = (0.9 * ROWS.count * ROWS.bytes) / 125_000;
      const percent = Math.round((100 * megabits) / seconds / LONG.megabitsPerSecond);
      const calls = await load;
      return {
        figure: `${percent} %`,
        goal: `at least ${PERCENT_MIN} %`,
        isMet: percent >= PERCENT_MIN && calls.every(({ error }) => error === undefined),
        details: `${seconds.toFixed(1)} s; of a client's puts, ${summaryOf(calls)}`,
      };
    },
  };
}

async function fill({ cluster }: Setup, n: number): Promise<void> {
  const store = await cluster.connect();
  const files = store.bucket("files", { mode: "lww", encoding: "bytes", definition: { n } });
  const keys = Array.from({ length: ROWS.count }, (_, i) => `row-${i}`);
  await inLanes(
    keys,
    () => 64,
    async (key) => void (await files.put(key, randomBytes(ROWS.bytes))),
  );
  await store.close();
}
