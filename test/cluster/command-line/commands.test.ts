import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { PARTITIONS, RealCluster } from "../../support/real-cluster.ts";

let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await MemoryCluster.start();
});

afterAll(() => cluster.stop());

/** Returns the only line of JSON that a command prints. */
async function json(...args: string[]) {
  const { code, stdout, stderr } = await cluster.run([...args, "--json"]);
  expect(stderr).toBe("");
  expect(code).toBe(0);
  expect(stdout.endsWith("\n")).toBe(true);
  expect(stdout.trimEnd()).not.toContain("\n");
  return JSON.parse(stdout);
}

const receipt = {
  epoch: 1,
  coordinator: expect.stringMatching(/^n[123]$/),
  acknowledged: expect.any(Array),
  primaries: 2,
  required: 2,
  intersects: true,
};

test("put answers with a context and a receipt; get with the values, a context and a receipt", async () => {
  const written = await json("put", "carts", "alice", "milk");
  expect(written).toEqual({ context: expect.stringMatching(/^[\w-]+$/), receipt });
  const read = await json("get", "carts", "alice");
  expect(read).toEqual({ values: ["milk"], context: expect.stringMatching(/^[\w-]+$/), receipt });
});

test("a value comes back as it went in: text as a string, JSON as JSON, other bytes as base64", async () => {
  const bytes = Uint8Array.from([0xff, 0x00, 0xfe]);
  await json("put", "kinds", "json", '{"a":[1,true]}', "--json-value");
  const put = await cluster.run(["put", "kinds", "bytes", "-"], { stdin: bytes });
  expect(put.code).toBe(0);
  await cluster.run(["put", "kinds", "text", "-"], { stdin: "two\nlines" });
  expect((await json("get", "kinds", "json")).values).toEqual([{ a: [1, true] }]);
  expect((await json("get", "kinds", "bytes")).values).toEqual([{ base64: "/wD+" }]);
  expect((await json("get", "kinds", "text")).values).toEqual(["two\nlines"]);
  expect((await cluster.run(["get", "kinds", "text"])).stdout).toBe("two\nlines");
});

test("siblings do not pass for a value in a pipe, and the command that settles them works when pasted", async () => {
  await json("put", "carts", "bob", "milk");
  await json("put", "carts", "bob", "eggs");
  const shown = await cluster.run(["get", "carts", "bob"]);
  expect(shown).toMatchObject({ code: 4, stdout: "" });
  expect(await cluster.run(["watch", "carts", "bob"])).toMatchObject({ code: 4, stdout: "" });
  expect(shown.stderr).toMatch(/^\[1\] (milk|eggs) .*\n\[2\] (milk|eggs) /);
  const [, context] = /put carts bob VALUE --context (\S+)/.exec(shown.stderr) ?? [];
  await json("put", "carts", "bob", "both", "--context", context!);
  expect((await json("get", "carts", "bob")).values).toEqual(["both"]);
});

test("put stores a number as a number, and what looks like an id as text", async () => {
  await using store = await cluster.connect();
  const quota = store.bucket("quota", { mode: "lww" });
  await quota.get("acme");
  const cases = {
    "5": 5,
    "0.5": 0.5,
    "1.10": "1.10",
    true: true,
    "007": "007",
    "1e5": "1e5",
    "12345678901234567891": "12345678901234567891",
  };
  for (const [text, value] of Object.entries(cases)) {
    await json("put", "quota", "acme", text);
    expect(await quota.get("acme")).toHaveProperty("value", value);
    expect((await cluster.run(["get", "quota", "acme"])).stdout).toBe(text);
  }
  await json("put", "quota", "acme", "5", "--text-value");
  expect(await quota.get("acme")).toHaveProperty("value", "5");
});

test("put and touch name the time at which a value expires", async () => {
  await using store = await cluster.connect();
  const offers = store.bucket("offers", { mode: "lww" });
  await offers.get("tea");
  await json("put", "offers", "tea", "cheap", "--expires-at", "2090-01-01T01:00:00+01:00");
  expect(await offers.get("tea")).toHaveProperty("expiresAtMs", Date.UTC(2090, 0));
  await json("touch", "offers", "tea", "--expires-at", "2091-01-01T00:00:00Z");
  expect(await offers.get("tea")).toHaveProperty("expiresAtMs", Date.UTC(2091, 0));
  const withoutZone = await cluster.run(["touch", "offers", "tea", "--expires-at", "2092-01-01"]);
  expect(withoutZone).toMatchObject({ code: 2, stderr: expect.stringContaining("with its zone") });
});

test("put stores a JSON object only if it is told as what, and refuses an endless input", async () => {
  const put = ["put", "kinds", "object", '{"a":1}'];
  expect(await cluster.run(put)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--json-value"),
  });
  await json(...put, "--text-value");
  expect((await json("get", "kinds", "object")).values).toEqual(['{"a":1}']);
  const { stderr } = await cluster.run(["put", "kinds", "k", "-"], {
    stdin: new Uint8Array(9 << 20),
  });
  expect(stderr).toContain("the input has more than");
});

test("delete removes what it has seen; the key is then not found, with exit code 3", async () => {
  await json("put", "carts", "carol", "milk");
  await json("delete", "carts", "carol");
  const gone = await cluster.run(["get", "carts", "carol", "--json"]);
  expect(gone.code).toBe(3);
  expect(JSON.parse(gone.stdout)).toMatchObject({ values: [] });
  expect(JSON.parse(gone.stderr)).toMatchObject({ error: { code: "not_found" } });
  expect((await cluster.run(["delete", "carts", "carol"])).code).toBe(3);
});

test("delete with a context leaves a write that it has not seen", async () => {
  const { context } = await json("put", "carts", "dave", "old");
  await json("put", "carts", "dave", "unseen");
  await json("delete", "carts", "dave", "--context", context);
  expect((await json("get", "carts", "dave")).values).toEqual(["unseen"]);
});

test("the level of a request decides how many replicas stand behind it", async () => {
  const all = await json("put", "carts", "erin", "milk", "--level", "all");
  expect(all.receipt).toMatchObject({ required: 3, primaries: 3 });
  const one = await json("get", "carts", "erin", "--r", "1");
  expect(one.receipt).toMatchObject({ required: 1, intersects: false });
});

test("buckets are created once, listed and shown", async () => {
  const definition = { name: "metrics", n: 3, r: 1, w: 2, rMin: 1, wMin: 2, mode: "lww" };
  const numbers = ["--n", "3", "--r", "1", "--r-min", "1", "--mode", "lww"];
  const create = ["bucket", "create", "metrics", ...numbers];
  expect(await json(...create)).toEqual({ bucket: definition, existed: false });
  expect(await json(...create)).toEqual({ bucket: definition, existed: true });
  const shown = { ...definition, size: expect.objectContaining({ keys: 0, bytes: 0 }) };
  expect(await json("bucket", "show", "metrics")).toEqual({ bucket: shown });
  expect((await json("bucket", "list")).buckets).toContainEqual(shown);
  await json("put", "metrics", "cpu", "1");
  await json("put", "metrics", "cpu", "2");
  expect((await json("get", "metrics", "cpu")).values).toEqual([2]);
});

test("a bucket's definition is known at every node", async () => {
  const at = (id: string) => ["--cluster", cluster.node(id).address];
  await json("bucket", "create", "wide", "--w", "3", ...at("n1"));
  for (const id of ["n1", "n2", "n3"]) {
    expect((await json("bucket", "show", "wide", ...at(id))).bucket.w).toBe(3);
  }
});

test("`status` shows the id, address and state of every node, and `ring` shows how much each one owns", async () => {
  const { nodes } = await json("status");
  expect(nodes.map(({ id }: { id: string }) => id)).toEqual(["n1", "n2", "n3"]);
  for (const { id, address } of cluster.nodes) {
    expect(nodes).toContainEqual(expect.objectContaining({ id, address, state: "alive" }));
  }
  const ring = await json("ring", "--n", "1");
  expect(ring).toMatchObject({ epoch: 1, partitions: PARTITIONS, n: 1 });
  const share = ring.owners.reduce((sum: number, owner: { share: number }) => sum + owner.share, 0);
  expect(share).toBeCloseTo(1);
});

test("`members` shows the state and the latency of each node, and `watch` prints lines if there is no terminal", async () => {
  const { members, answeredBy } = await json("members");
  expect(members.map(({ id }: { id: string }) => id)).toEqual(["n1", "n2", "n3"]);
  for (const { id, address } of cluster.nodes) {
    const isSelf = id === answeredBy;
    expect(members).toContainEqual({
      id,
      address,
      state: "alive",
      incarnation: expect.any(Number),
      version: expect.stringMatching(/^\d/),
      phi: expect.any(Number),
      latencyMs: expect.any(Number),
      latencyP95Ms: expect.any(Number),
      circuit: isSelf ? "" : "closed",
      localHealth: expect.any(Number),
      degraded: expect.any(String),
      uptimeMs: expect.any(Number),
    });
  }
  const watched = await cluster.run(["watch", "--count", "1"]);
  expect(watched.stdout).toMatch(/^n1 alive.*n2 alive.*n3 alive.* hints kept, .*\n$/);
});

test("watch with a bucket and a key prints the value, and then its change", async () => {
  const key = ["visits", "home", "--group", "shop"];
  await json("incr", ...key);
  expect(await json("watch", ...key, "--count", "1")).toMatchObject({ values: [1] });
  let hasEnded = false;
  const watching = cluster.run(["watch", ...key, "--count", "2"]).finally(() => {
    hasEnded = true;
  });
  // The test cannot see when the first read is done, so it goes on counting.
  for (let i = 0; i < 500 && !hasEnded; i++) await json("incr", ...key);
  const { code, stdout } = await watching;
  expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringMatching(/^\d+\n\d+\n$/) });
  const [first, second] = stdout.split("\n").map(Number);
  expect(second).toBeGreaterThan(first!);
});

test("explain tells a key's place and what each replica holds", async () => {
  await json("put", "carts", "frank", "milk", "--level", "all");
  const explained = await json("explain", "carts", "frank");
  expect(explained).toMatchObject({
    key: "frank",
    token: expect.stringMatching(/^[0-9a-f]{16}$/),
    bucket: { name: "carts", n: 3 },
  });
  expect([...explained.preferenceList].sort()).toEqual(["n1", "n2", "n3"]);
  for (const replica of explained.replicas) {
    expect(replica.versions).toEqual([
      expect.objectContaining({ encoding: "text", valueBytes: 4, tombstone: false }),
    ]);
  }
});

test("commands that read a key before they write it can be strict in a bucket with quick reads", async () => {
  await json("bucket", "create", "quick", "--r", "1", "--w", "3");
  await json("put", "quick", "alice", "1");
  await json("delete", "quick", "alice", "--strict");
  await json("bucket", "create", "quick-sets", "--mode", "types", "--r", "1", "--w", "3");
  await json("add", "quick-sets", "alice", "milk");
  await json("remove", "quick-sets", "alice", "milk", "--strict");
  const folder = await mkdtemp(join(tmpdir(), "coterie-quick-"));
  try {
    const file = join(folder, "people.ndjson");
    await writeFile(file, '{"id":"bob"}\n');
    const words = ["import", "quick", file, "--key", "id", "--strict"];
    expect(await json(...words)).toMatchObject({ written: 1, failed: 0 });
    expect(await json(...words, "--replace")).toMatchObject({ unchanged: 1, failed: 0 });
  } finally {
    await rm(folder, { recursive: true });
  }
});

test("strict calls that name no number are met in buckets with quick reads or quick writes", async () => {
  await json("bucket", "create", "quick-reads", "--r", "1", "--w", "3");
  await json("bucket", "create", "quick-writes", "--r", "3", "--w", "1");
  await using store = await cluster.connect();
  const strict = true;
  for (const [name, r, w] of [
    ["quick-reads", 2, 3],
    ["quick-writes", 3, 2],
  ] as const) {
    const bucket = store.bucket<string>(name, { merge: (a) => a });
    expect((await bucket.put("alice", "1", { strict })).receipt.required).toBe(w);
    await bucket.update("bob", () => "2", { strict });
    expect((await bucket.get("bob", { strict })).receipt.required).toBe(r);
    expect(await bucket.clear({ strict })).toBe(2);
  }
});

test("the command that lists the next page of keys reads as many replicas as the one before", async () => {
  const names = ["a", "b", "c"];
  for (const name of names) await json("put", "pages", name, "1");
  const first = await cluster.run(["keys", "pages", "--limit", "2", "--level", "all", "--strict"]);
  const [, next = ""] = /^ {2}coterie (keys pages .*)$/m.exec(first.stderr) ?? [];
  expect(next).toMatch(/--level all --strict/);
  const second = await cluster.run(next.split(" "));
  expect(`${first.stdout}${second.stdout}`.trim().split("\n")).toEqual(names);
});

test("without --json people get words, without colours where there is no terminal", async () => {
  const shown = await Promise.all(
    [["status"], ["ring"], ["explain", "carts", "frank"], ["bucket", "list"]].map((args) =>
      cluster.run(args),
    ),
  );
  for (const { code, stdout } of shown) {
    expect(code).toBe(0);
    expect(stdout).not.toContain("\u001b");
  }
  expect(shown[0]!.stdout).toMatch(/n2 +alive +127\.0\.0\.1/);
});

test("a node's data is copied while it runs, and restore makes a data directory of the copy", async () => {
  const real = await RealCluster.start(1);
  onTestFinished(() => real.stop());
  const backup = `${real.directory}/backup`;
  const restored = `${real.directory}/restored`;
  const made = await json("backup", "--one-node", backup, "--cluster", real.addresses);
  expect(made).toMatchObject({ directory: backup, shards: 1 });
  expect((await real.run(["backup", "--one-node", backup])).code).toBe(2);
  expect((await real.run(["backup", "--one-node", `${backup}-2`])).stdout).toContain("on node n1");
  const copy = await real.run(["restore", backup, restored, "--json"]);
  expect(JSON.parse(copy.stdout)).toEqual({ directory: restored });
});
