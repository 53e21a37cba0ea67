// Damages one file of one real node in a seeded way, while only one other node has the last writes.
// packages/storage-sqlite/test/any-damage.test.ts does that to single shards, many more times.
// DAMAGE_SEEDS=FROM-TO chooses other seeds.
import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect, type Store } from "@coterie/client";
import { below, pick, SeededRandom } from "@coterie/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { damageBytes, damageFile } from "../../../packages/storage-sqlite/test/draw-damage.ts";
import { coterie } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";

const [FROM = 1, TO = 3] = process.env["DAMAGE_SEEDS"]?.split("-").map(Number) ?? [];
const IDS = ["n1", "n2", "n3"];
const KEYS = Array.from({ length: 60 }, (_, i) => `key ${i}`);
const STRICT = { strict: true } as const;
let cluster: RealCluster;
let lastToken: number;

const dataOf = (id: string) => cluster.node(id).dataDirectory;
const copyOf = (name: string) => join(cluster.directory, `copy of ${name}`);
const copy = (from: string, to: string): void => {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
};
const textOf = (age: string, i: number) => `${age} ${i}`.padEnd(i % 20 === 0 ? 9_000 : 300);
const valueIn = (read: object) => ("value" in read ? read.value : undefined);
const bucketsOf = (store: Store) => ({
  carts: store.bucket<string>("carts", { merge: "lww" }),
  accounts: store.bucket<string>("accounts", { mode: "linearizable" }),
});

async function via<T>(
  ids: string[],
  timeoutMs: number,
  work: (store: Store) => Promise<T>,
): Promise<T> {
  const addresses = ids.map((id) => cluster.node(id).address);
  const store = await connect(addresses, { timeoutMs, connectTimeoutMs: PATIENCE_MS });
  return work(store).finally(() => store.close());
}

async function tokenOf(store: Store, signal: AbortSignal): Promise<number> {
  const lock = await store.lock("job", { ttlMs: 1_000, signal });
  await lock.release();
  return lock.token;
}

async function write(store: Store, age: string): Promise<void> {
  const { carts, accounts } = bucketsOf(store);
  await Promise.all(
    KEYS.flatMap((key, i) => [
      age === "new" && i % 7 === 0
        ? carts.delete(key, STRICT)
        : carts.put(key, textOf(age, i), { ...STRICT, ttlMs: 864e5 }),
      carts.group("all").put(`${age} ${key}`, "entry", STRICT),
      accounts.put(key, textOf(age, i)),
    ]),
  );
  lastToken = await tokenOf(store, AbortSignal.timeout(PATIENCE_MS));
}

/** Reads everything. Names each wrong answer, and each failure that is not allowed. */
function wrongAnswers(ids: string[], failures: "allowed" | "wrong"): Promise<string[]> {
  const timeoutMs = failures === "allowed" ? 2_000 : PATIENCE_MS;
  return via(ids, timeoutMs, async (store) => {
    const { carts, accounts } = bucketsOf(store);
    const check = (what: string, isRight: Promise<boolean>) =>
      isRight.then(
        (right) => (right ? [] : [`${what} is wrong`]),
        (error) => (failures === "allowed" ? [] : [`${what}: ${error.message}`]),
      );
    const checks = KEYS.flatMap((key, i) => [
      check(
        key,
        carts
          .get(key, STRICT)
          .then((read) => valueIn(read) === (i % 7 === 0 ? undefined : textOf("new", i))),
      ),
      check(
        `linearizable ${key}`,
        accounts.get(key).then((read) => valueIn(read) === textOf("new", i)),
      ),
    ]);
    const page = carts.group("all").range({ ...STRICT, limit: 999 });
    checks.push(
      check(
        "the group",
        page.then(({ entries }) => entries.length === 2 * KEYS.length),
      ),
    );
    checks.push(
      check(
        "the lock",
        tokenOf(store, AbortSignal.timeout(timeoutMs)).then((token) => token > lastToken),
      ),
    );
    return (await Promise.all(checks)).flat();
  });
}

async function must(...args: string[]): Promise<void> {
  await eventually(async () => expect(await cluster.run(args)).toMatchObject({ code: 0 }));
}

beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--shards", "2"]);
  await via(IDS, PATIENCE_MS, (store) => write(store, "old"));
  await must("feed", "enable", "carts");
  await must("repair");
  await cluster.end("n2");
  copy(dataOf("n2"), copyOf("n2 before"));
  await cluster.restart("n2");
  await must("put", "dropped", "key", "value");
  await must("bucket", "drop", "dropped", "--yes");
  await cluster.end("n3");
  await via(["n1", "n2"], PATIENCE_MS, (store) => write(store, "new"));
  await cluster.kill("n1", "n2");
  for (const id of IDS) copy(dataOf(id), copyOf(id));
  await cluster.restart("n2");
  await cluster.end("n2");
  copy(dataOf("n2"), copyOf("n2 stopped"));
});
afterAll(() => cluster.stop());

/** Starts n2. If it names the command for a damaged file, this runs that first. */
async function startDamaged(): Promise<void> {
  const before = cluster.log("n2").length;
  if (
    await cluster.restart("n2").then(
      () => true,
      () => false,
    )
  )
    return;
  expect(cluster.log("n2").slice(before)).toContain("coterie quarantine");
  await quarantine();
}

async function quarantine(): Promise<void> {
  await cluster.kill("n2");
  const { code, stdout } = await coterie(["quarantine", dataOf("n2")]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("moved to")]);
  await cluster.restart("n2");
}

for (let seed = FROM; seed <= TO; seed++)
  test(`damage to one file gives no wrong answer, spreads to no node, and can be repaired (seed ${seed})`, {
    tags: seed === FROM ? [] : ["long"],
  }, async () => {
    const random = new SeededRandom(seed);
    await cluster.kill(...IDS);
    for (const id of IDS) copy(copyOf(id), dataOf(id));
    copy(copyOf(pick(random, ["n2", "n2 stopped"])), dataOf("n2"));
    const files = readdirSync(dataOf("n2"))
      .filter((name) => name.startsWith("shard"))
      .sort();
    const file = join(
      dataOf("n2"),
      pick(random, [...files, ...files.filter((name) => name.endsWith(".sqlite"))]),
    );
    const damage =
      below(random, 3) === 0
        ? damageFile(random, file, [copyOf("n2 before")])
        : damageBytes(random, file);

    await cluster.restart("n3");
    await startDamaged();
    expect(await wrongAnswers(["n2", "n3"], "allowed"), damage).toEqual([]);
    await cluster.restart("n1");
    await eventually(async () => {
      const { code, stderr } = await cluster.run(["repair", "--verify"]);
      if (stderr.includes("coterie quarantine")) await quarantine();
      expect(code, `${damage}: ${stderr}`).toBe(0);
    });
    await cluster.settled({ recovered: true });
    await cluster.kill("n1");
    const wrong = await wrongAnswers(["n2", "n3"], "wrong");
    const logs = ["n2", "n3"].map((id) => `${id}: ${cluster.log(id).slice(-3_000)}`);
    expect(wrong, [damage, ...logs].join("\n")).toEqual([]);
  });
