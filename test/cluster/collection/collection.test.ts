import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { command } from "../../support/coterie-process.ts";
import { filesWith } from "../../support/data-directory.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { RealCluster } from "../../support/real-cluster.ts";

let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { collection: { graceMs: 0, intervalMs: 200 } });
});

afterAll(() => cluster.stop());

const run = (...args: string[]) => command([...args, "--cluster", cluster.nodes[0]!.address]);

/** A write that must succeed. Otherwise there is nothing to collect. */
async function write(...args: string[]): Promise<void> {
  expect(await run(...args)).toMatchObject({ code: 0 });
}

interface Explained {
  readonly preferenceList: readonly string[];
  readonly replicas: readonly {
    /** Undefined if the node did not answer. */
    readonly rowBytes?: number;
    readonly keptBecause?: string;
  }[];
}

async function explain(key: string): Promise<Explained> {
  const { stdout } = await run("explain", "carts", key, "--json");
  return JSON.parse(stdout) as Explained;
}

/** Resolves when all three nodes report that they have no row of the key. */
async function collected(key: string): Promise<void> {
  await eventually(async () => {
    const { replicas } = await explain(key);
    expect(replicas.map(({ rowBytes }) => rowBytes)).toEqual([0, 0, 0]);
  });
}

test("a deleted key disappears from every node and stays away, and a node that is down is named", async () => {
  await write("put", "carts", "alice", "milk");
  await write("delete", "carts", "alice");
  await collected("alice");
  const { stdout } = await run("get", "carts", "alice", "--json");
  expect(stdout).not.toContain("milk");

  // The first node of the preference list leads the rounds. It must not be the node that is killed.
  const keys = ["bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan"];
  const leaders = await Promise.all(
    keys.map(async (key) => (await explain(key)).preferenceList[0]),
  );
  const bob = keys.find((_, at) => leaders[at] !== "n3")!;
  await write("put", "carts", bob, "eggs");
  await cluster.kill("n3");
  await write("delete", "carts", bob);
  await eventually(async () => {
    const { replicas } = await explain(bob);
    expect(replicas.some(({ rowBytes = 0 }) => rowBytes > 0)).toBe(true);
    expect(replicas.map(({ keptBecause }) => keptBecause).join()).toMatch(/n3/);
  });
  await cluster.restart("n3");
  await collected(bob);
});

test("a put with a time to live is gone after it, and its row is collected", async () => {
  await write("put", "carts", "zoe", "bread", "--ttl", "300ms");
  await collected("zoe");
});

test("an expired value leaves only a small row while a node is down", async () => {
  await cluster.kill("n3");
  await write("put", "carts", "yves", "bread ".repeat(10_000), "--ttl", "300ms");
  await eventually(async () => {
    const { replicas } = await explain("yves");
    expect(replicas.filter(({ rowBytes = 0 }) => rowBytes > 0 && rowBytes < 100)).toHaveLength(2);
  });
  await cluster.restart("n3");
  await collected("yves");
});

test("after delete, collection and compact, no file has a trace of a value", async () => {
  const often = ["--collect-grace-ms", "0", "--collect-interval-ms", "200"];
  const cluster = await RealCluster.start(3, often);
  onTestFinished(() => cluster.stop());
  const run = (...args: string[]) => cluster.run(args);
  const write = async (...args: string[]) => expect(await run(...args)).toMatchObject({ code: 0 });
  const large = "MARKER ".repeat(5_000);
  await write("bucket", "create", "accounts", "--mode", "linearizable");
  for (const bucket of ["carts", "accounts"]) {
    await write("put", bucket, "kept", "milk");
    await write("put", bucket, "large", large);
    await write("delete", bucket, "large");
  }
  await write("put", "carts", "MARKER-key", "MARKER", "--ttl", "1s");
  await eventually(async () => {
    expect((await run("bucket", "show", "carts")).stdout).toMatch(
      /^1 key, \d+ B before replication$/m,
    );
    expect((await run("bucket", "show", "accounts")).stdout).toMatch(
      /^1 key and 1 tombstone, \d+ B before replication$/m,
    );
    expect((await run("bucket", "list")).stdout).toMatch(/^carts .* 1 +\d+ B$/m);
  });
  const refused = await command(["compact", cluster.node("n1").dataDirectory]);
  expect(refused.stderr).toMatch(/is in use by process \d+: stop it first/);

  await cluster.kill("n1");
  await cluster.end("n2", "n3");
  expect(filesWith("MARKER", cluster.directory)).not.toEqual([]);
  for (const { dataDirectory } of cluster.nodes) {
    expect(await command(["compact", dataDirectory])).toMatchObject({ code: 0 });
  }
  expect(filesWith("MARKER", cluster.directory)).toEqual([]);
  await cluster.restart("n1", "n2", "n3");
  await cluster.settled({ recovered: true });
  for (const bucket of ["carts", "accounts"]) {
    expect((await run("get", bucket, "kept")).stdout).toContain("milk");
  }
});
