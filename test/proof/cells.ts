// The proof `cells`. Two clusters of 0.5.0 are upgraded under a checked load of three SDKs: those of this build,
// of 0.6.0 and of 0.5.0. One grows node by node, loses nodes and shrinks again. The other is regrouped. An argument,
// `grow` or `regroup`, runs only one of them.

import assert from "node:assert/strict";
import { connect, type Store } from "@coterie/client";
import { CheckedLoad } from "../releases/checked-load.ts";
import { releasedBuild } from "../releases/released-build.ts";
import { program } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";

const OPTIONS = [
  ...["--partitions", "128"],
  ...["--collect-grace-ms", "5000", "--collect-interval-ms", "5000"],
];
/** Keys that are written before the first change, and listed after each. */
const KEYS = 2_000;
const TIMEOUT_MS = 30_000;

const released = await releasedBuild("40537d5");
const SDKS = {
  present: connect,
  "0.6.0": (await releasedBuild("492fe111")).client.connect,
  "0.5.0": released.client.connect,
};

/** A cluster of the release under load. Each step of its operator is printed, and followed by checks. */
class Trial {
  readonly cluster: RealCluster;
  readonly #stores: Store[] = [];
  #load: CheckedLoad | undefined;

  constructor(cluster: RealCluster) {
    this.cluster = cluster;
  }

  async beginLoad(): Promise<void> {
    for (const open of Object.values(SDKS))
      this.#stores.push(await open(this.cluster.addresses, { timeoutMs: TIMEOUT_MS }));
    const entries = Array.from({ length: KEYS }, (_, i) => ({
      key: `${i}`,
      value: "x".repeat(500),
      strict: true,
    }));
    await this.#stores[0]!.bucket<string>("before", { merge: "lww" }).putMany(entries);
    this.#load = await CheckedLoad.begin(this.cluster, this.#stores, ["strict"], 4);
    await this.#load.addTransactions();
    await this.check("the release serves");
  }

  async upgrade(): Promise<void> {
    this.cluster.programOf = () => program;
    for (const { id } of this.cluster.nodes) {
      await this.cluster.end(id);
      await this.cluster.restart(id);
      await this.cluster.settled({ recovered: true });
    }
    const early = await this.cluster.run(["ring", "regroup"]);
    assert.match(early.stderr, /upgrade finalize/);
    await eventually(() => this.run("upgrade finalize"));
    await this.check("upgraded");
  }

  /** Returns what the command has printed. Throws unless it succeeds. */
  async run(line: string, by?: string): Promise<string> {
    const args = [...line.split(" "), "--timeout-ms", `${TIMEOUT_MS}`];
    const { code, stdout, stderr } = await this.cluster.run(args, by ? { program: by } : {});
    assert.equal(code, 0, `${line}: ${stderr}`);
    if (!line.includes("--json")) console.error(`$ coterie ${line}\n${stdout}${stderr}`);
    return stdout + (line.includes("--json") ? "" : stderr);
  }

  async cells(): Promise<string[][]> {
    const owners: { id: string; cell?: string }[] = JSON.parse(
      await this.run("ring --json"),
    ).owners;
    const names = [...new Set(owners.map(({ cell }) => cell))];
    return names.map((name) => owners.filter(({ cell }) => cell === name).map(({ id }) => id));
  }

  /** Runs a command, after which the cells must have these sizes. */
  async step(line: string, sizes: readonly number[]): Promise<void> {
    await this.run(line);
    assert.deepEqual((await this.cells()).map(({ length }) => length).sort(), sizes, line);
    await this.check(line);
  }

  /** The load goes on, all SDKs list all earlier keys, and the released command line understands the cluster. */
  async check(what: string): Promise<void> {
    const load = this.#load!;
    await load.goesOn(100);
    for (const [i, store] of this.#stores.entries()) {
      const keys = new Set<unknown>();
      for await (const key of store.bucket("before", { merge: "lww" }).keys({ strict: true }))
        keys.add(key);
      const sdk = Object.keys(SDKS)[i];
      if (keys.size !== KEYS) load.misses.push(`${what}: the ${sdk} SDK lists ${keys.size} keys`);
    }
    for (const line of ["ring status", "ring", "status"])
      await this.run(`${line} --json`, released.program);
    const cells = (await this.cells()).map((ids) => ids.join(" ")).join(" / ");
    console.log(
      `| ${what} | ${cells} | ${load.calls} | ${load.failures.length} | ${load.misses.length} |`,
    );
  }

  /** Reads everything once more. Throws if a call has failed, or a read has missed an acknowledged write. */
  async end(): Promise<void> {
    const load = this.#load;
    await load?.stop();
    for (const store of this.#stores) await store[Symbol.asyncDispose]();
    await this.cluster.stop();
    assert.deepEqual(
      { failures: load?.failures, misses: load?.misses },
      { failures: [], misses: [] },
    );
  }
}

async function grow(trial: Trial): Promise<void> {
  await trial.step("ring join n4", [1, 3]);
  await trial.step("ring join n5", [2, 3]);
  await trial.step("ring join n6", [3, 3]);
  await trial.cluster.kill("n2", "n5");
  await trial.check("a node of each cell is killed");
  await trial.cluster.restart("n2", "n5");
  await trial.cluster.settled();
  assert.match(await trial.run("ring join n7 --plan"), /Cell c3 is incomplete.*2 more nodes/);
  await trial.step("ring join n7", [1, 3, 3]);
  await trial.cluster.kill("n2");
  await eventually(() => trial.run("ring remove n2 --plan"));
  await trial.check("n2 is killed");
  await trial.step("ring remove n2", [1, 2, 3]);
  assert.match(await trial.run("status"), /Cells c1, c3 are incomplete.*ring regroup/);
  await trial.step("ring leave n7", [2, 3]);
  await trial.step("ring leave n6", [2, 2]);
  await trial.step("ring leave n5", [1, 2]);
}

async function regroup(trial: Trial): Promise<void> {
  assert.match(await trial.run("ring join n7 --plan"), /ring regroup/);
  await trial.step("ring join n7", [7]);
  assert.match(await trial.run("ring regroup --plan"), /cell c2: .*more disk/s);
  const beginSlowly = async (): Promise<void> => {
    await trial.run("ring regroup --throttle 5KB --no-wait");
    await eventually(async () =>
      assert.ok(JSON.parse(await trial.run("ring status --json")).copied > 0),
    );
    await trial.step("ring pause", [7]);
    assert.match(await trial.run("ring status", released.program), /regroup.*paused/);
  };
  await beginSlowly();
  await trial.run("ring abort");
  await trial.step("ring status --follow", [7]);
  await beginSlowly();
  await trial.cluster.kill("n3");
  await trial.cluster.restart("n3");
  await trial.run("ring throttle auto");
  await trial.run("ring resume");
  await trial.step("ring status --follow", [3, 4]);
  await trial.step("ring regroup --cell all", [7]);
}

const STORIES = [
  { story: grow, nodes: 7, owners: 3 },
  { story: regroup, nodes: 7, owners: 6 },
];
for (const { story, nodes, owners } of STORIES) {
  if ((process.argv[2] ?? story.name) !== story.name) continue;
  console.log(`\n| ${story.name} | cells | calls so far | failed | wrong |\n|---|---|--:|--:|--:|`);
  const trial = new Trial(await RealCluster.start(nodes, OPTIONS, owners, () => released.program));
  try {
    await trial.beginLoad();
    await trial.upgrade();
    await story(trial);
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  } finally {
    await trial.end();
  }
  if (!process.exitCode)
    console.log("\nNo call has failed, and every acknowledged write was read back.");
}
