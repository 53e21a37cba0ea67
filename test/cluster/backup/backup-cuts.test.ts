import { join } from "node:path";
import type { LinearizableBucket, Store } from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const ACCOUNTS = Array.from({ length: 40 }, (_, at) => `a${at}`);
const directory = temporaryDirectory();

let cluster: MemoryCluster;
let store: Store;
let bank: LinearizableBucket<number>;
beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { partitions: 16 });
  store = await cluster.connect();
  bank = store.bucket<number>("bank", { mode: "linearizable" });
  for (const key of ACCOUNTS) await eventually(() => bank.put(key, 100));
});
afterAll(async () => {
  store.close();
  await cluster.stop();
  directory.remove();
});

/** Runs a command while tellers move money. A transfer that fails changes no sum. */
async function besideTransfers(...args: string[]): Promise<string> {
  let isOver = false;
  const teller = async (first: number): Promise<void> => {
    for (let turn = first; !isOver; turn += 3) {
      const [from, to] = [turn, 7 * turn + 1].map((at) => ACCOUNTS[at % ACCOUNTS.length]!);
      const transfer = bank.transact(async (tx) => {
        const [a, b] = await Promise.all([tx.get(from!), tx.get(to!)]);
        tx.put(from!, a! - 1 - (turn % 9));
        tx.put(to!, b! + 1 + (turn % 9));
      });
      await transfer.catch(() => {});
    }
  };
  const tellers = [0, 1, 2].map(teller);
  try {
    return await succeed(...args);
  } finally {
    isOver = true;
    await Promise.all(tellers);
  }
}

/** A node may be slow for a moment. An operator would then run the command again. */
function succeed(...args: string[]): Promise<string> {
  return eventually(async () => {
    const { code, stdout, stderr } = await cluster.run(args);
    expect(code, stderr).toBe(0);
    return stdout;
  });
}

function expectAllMoney(exported: string): void {
  const lines = exported.trim().split("\n");
  const amounts = lines.map((line) => (JSON.parse(line) as { values: [number] }).values[0]);
  expect(amounts).toHaveLength(ACCOUNTS.length);
  expect(amounts.reduce((sum, amount) => sum + amount)).toBe(100 * ACCOUNTS.length);
}

test("an export has no half of a transaction", async () => {
  expectAllMoney(await besideTransfers("export", "bank"));
});

test("an export from a backup has the values of each kind of bucket, as one from the cluster", async () => {
  const writes = [
    ["put", "carts", "k", "one"],
    ["put", "carts", "k", "two", "--group", "g"],
    ["put", "carts", "gone", "three"],
    ["delete", "carts", "gone"],
    ["incr", "likes", "k", "5"],
  ];
  for (const write of writes) await succeed(...write);
  const backup = join(directory.path, "kinds");
  await succeed("backup", backup);
  const linesOf = async (...args: string[]): Promise<string[]> =>
    (await succeed("export", ...args))
      .replace(/ontext":"[^"]*"/g, "")
      .trim()
      .split("\n")
      .sort();
  for (const what of [["carts"], ["carts", "--group", "g"], ["likes"], ["bank"]])
    expect(await linesOf(...what, "--backup", backup)).toEqual(await linesOf(...what));
  const refused = await cluster.run(["export", "carts", "--snapshot"]);
  expect(refused).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("leave out --snapshot"),
  });
});

test.each([
  ["all nodes run", 0],
  ["one node is down", 1],
])("a backup has no half of a transaction while %s", async (_, down) => {
  if (down > 0) await cluster.kill("n3");
  const backup = join(directory.path, `backup-${down}`);
  await besideTransfers("backup", backup);
  expectAllMoney(await succeed("export", "bank", "--backup", backup, "--snapshot"));
});

test("a backup without a majority fails, and has its cut when it is continued", async () => {
  await cluster.kill("n2");
  const backup = join(directory.path, "continued");
  const failed = await cluster.run(["backup", backup]);
  expect(failed).toMatchObject({ code: 4, stderr: expect.stringContaining("is not complete") });
  const checked = await cluster.run(["restore", backup, "--check", "--accept-loss"]);
  expect(checked.stderr).toContain("may have parts of transactions in bank");
  await cluster.restart("n2");
  await eventually(() => bank.get("a0"));
  await besideTransfers("backup", backup);
  expectAllMoney(await succeed("export", "bank", "--backup", backup, "--snapshot"));
});
