// @module-tag long
import { setTimeout as sleep } from "node:timers/promises";
import { CoterieError, type LinearizableBucket, type Store } from "@coterie/client";
import { encodeUtf8 } from "@coterie/core";
import { adminClient } from "@coterie/transport-grpc";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";

const ACCOUNTS = ["a", "b", "c", "d", "e", "f"];
const TELLERS = 6;
/** Before each kill, so many transfers and sums must have succeeded since the last one. */
const PROGRESS = { transfers: 20, sums: 3 };

let cluster: RealCluster;
let store: Store;
beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--repair-interval-s", "3"]);
  store = await cluster.connect();
});
afterAll(async () => {
  store.close();
  await cluster.stop();
});

/** The keys of which a replica has an intent or lists a commit. */
async function unfinished(keys: readonly string[]): Promise<string[]> {
  const client = adminClient(cluster.nodes[0]!.address);
  const left: string[] = [];
  for (const key of keys) {
    const explained = await client.explainKey({ bucket: "bank", key: encodeUtf8(key) });
    const replicas = explained.type === "failed" ? [] : explained.response.replicas;
    const clean = replicas.filter(
      ({ versions, intent, listedCommits }) => versions.length > 0 && !intent && !listedCommits,
    );
    if (clean.length < 3) left.push(key);
  }
  client.close();
  return left;
}

function sumOf(bank: LinearizableBucket<number>, keys: readonly string[]): Promise<number> {
  return bank.transact(async (tx) => {
    const amounts = await Promise.all(keys.map((key) => tx.get(key)));
    return amounts.reduce<number>((sum, amount) => sum + amount!, 0);
  });
}

test("the sum of all accounts stays while nodes are killed, and no intent is left", async () => {
  const bank = store.bucket<number>("bank", { mode: "linearizable" });
  const tallies = Array.from({ length: TELLERS }, (_, i) => `tally${i}`);
  const opening = bank.atomic();
  for (const key of ACCOUNTS) opening.put(key, 100);
  for (const key of tallies) opening.put(key, 0);
  await opening.commit();

  let isOver = false;
  const counts = { transfers: 0, inDoubt: 0 };
  const sums: number[] = [];
  const repeat = async (step: (turn: number) => Promise<unknown>): Promise<void> => {
    for (let turn = 0; !isOver; turn++) {
      await step(turn).catch(async (error: unknown) => {
        if (!(error instanceof CoterieError && error.retryable)) throw error;
        if (error.inDoubt) counts.inDoubt++;
        await sleep(50);
      });
    }
  };
  const tellers = tallies.map((tally, i) =>
    repeat(async (turn) => {
      const from = ACCOUNTS[(i + turn) % ACCOUNTS.length]!;
      const to = ACCOUNTS[(i + turn + 1 + (turn % 5)) % ACCOUNTS.length]!;
      await bank.transact(async (tx) => {
        const [has, gets, made] = await Promise.all([tx.get(from), tx.get(to), tx.get(tally)]);
        tx.put(from, has! - i - 1);
        tx.put(to, gets! + i + 1);
        tx.put(tally, made! + 1);
      });
      counts.transfers++;
    }),
  );
  const auditor = repeat(async () => sums.push(await sumOf(bank, ACCOUNTS)));
  const kills = async (): Promise<void> => {
    for (const [i, id] of ["n1", "n2", "n3"].entries()) {
      const before = { transfers: counts.transfers, sums: sums.length };
      await eventually(() => {
        expect(counts.transfers).toBeGreaterThan(before.transfers + PROGRESS.transfers);
        expect(sums.length).toBeGreaterThan(before.sums + PROGRESS.sums);
      });
      // The last kill takes all nodes, and the clients begin nothing new after it. So more is left for upkeep.
      const victims = i === 2 ? ["n1", "n2", "n3"] : [id];
      isOver = i === 2;
      await cluster.kill(...victims);
      await cluster.restart(...victims);
      await cluster.settled();
    }
  };
  await Promise.all([kills(), auditor, ...tellers]).finally(() => {
    isOver = true;
  });

  await eventually(async () => expect(await unfinished([...ACCOUNTS, ...tallies])).toEqual([]));
  expect(new Set([...sums, await sumOf(bank, ACCOUNTS)])).toEqual(new Set([600]));
  const made = await sumOf(bank, tallies);
  expect(made).toBeGreaterThanOrEqual(counts.transfers);
  expect(made).toBeLessThanOrEqual(counts.transfers + counts.inDoubt);
});
