// What teams can do with the fewest permissions.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { counter } from "@coterie/client";
import { encodeUtf8 } from "@coterie/core";
import { adminClient, GrpcDialer, kvClient } from "@coterie/transport-grpc";
import { create, NodeHelloSchema, ReplicaService } from "@coterie/wire";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { releasedBuild, withoutRelease } from "../../releases/released-build.ts";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { Teams } from "../../support/teams.ts";

const OWN_LEASES = "locks/shop-*,elections/shop-*,locks/consumer/orders/*";
const FORBIDDEN = { code: "FORBIDDEN" };
let cluster: RealCluster;
let teams: Teams;

beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--partitions", "16"]);
  teams = await Teams.begin(cluster, {
    shop: `--admin orders,shop-bank --read ${OWN_LEASES} --write ${OWN_LEASES}`,
    office: "--admin staff --read locks --write locks",
    display: "--read price-*,elections",
    late: "--read notes",
    voter: "--write votes,ballots",
    collector: "--write events-*",
    nightly: "--backup",
  });
});
afterAll(() => cluster.stop());

async function succeed(user: string, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await teams.run(user, ...words);
  expect(code, stderr).toBe(0);
  return stdout;
}

test("a reader may start before the writer, and then sees what is written", async () => {
  await using display = await teams.connect("display");
  await using admin = await teams.connect("admin");
  const prices = display.bucket("price-eu", { mode: "lww" });
  const exact = display.bucket("price-exact", { mode: "linearizable" });
  const sums = display.bucket("price-sums", { type: counter() });
  for (const bucket of [prices, exact]) {
    expect(await bucket.get("tea")).toMatchObject({ kind: "absent" });
    expect(await bucket.group("g").range()).toMatchObject({ entries: [] });
    expect(await bucket.keys().next()).toMatchObject({ done: true });
  }
  expect(await sums.get("tea")).toMatchObject({ value: 0 });
  expect(await display.election("importer").leader()).toBeUndefined();
  await expect(prices.put("tea", 1)).rejects.toThrow('no permission to write bucket "price-eu"');
  const watches = [prices.watch("tea"), exact.watch("tea")];
  for (const watch of watches) expect((await watch.next()).value).toMatchObject({ kind: "absent" });
  const changes = watches.map((watch) => watch.next());
  await admin.bucket("price-eu", { mode: "lww" }).put("tea", 350);
  await admin.bucket("price-exact", { mode: "linearizable" }).put("tea", 350);
  for (const change of changes) expect((await change).value).toMatchObject({ value: 350 });
  for (const watch of watches) await watch.return();
});

test("a reader that gets the permission to write creates the bucket in the mode that it has named", async () => {
  await using late = await teams.connect("late");
  const notes = late.bucket("notes", { mode: "lww" });
  await notes.get("k");
  await cluster.changeUser("set", "late", "--admin", "notes", ...teams.flagsOf("admin"));
  await notes.put("k", 1);
  expect(await late.buckets()).toMatchObject([{ name: "notes", mode: "lww" }]);
});

test("no first write spoils the bucket of the locks", async () => {
  for (const user of ["office", "admin"])
    expect((await teams.run(user, "put", "locks", "job", "1")).stderr).toContain("linearizable");
  await using office = await teams.connect("office");
  for (const options of [{ mode: "lww" }, { mode: "linearizable", definition: { n: 1 } }])
    await expect(
      office.bucket("locks", options as { mode: "lww" }).put("job", 1),
    ).rejects.toThrow();
  expect(await succeed("admin", "bucket", "list")).not.toContain("locks");
});

test("a team takes its own locks and leads its own elections, and no others", async () => {
  await using shop = await teams.connect("shop");
  await using rival = await teams.connect("shop");
  await using office = await teams.connect("office");
  const held = await shop.lock("shop-report");
  await expect(office.lock("shop-report", { waitMs: 0 })).rejects.toMatchObject({ code: "LOCKED" });
  const next = rival.lock("shop-report");
  await eventually(async () =>
    expect(await succeed("shop", "keys", "locks")).toContain(".waiters"),
  );
  await held.release();
  await (await next).release();
  await using _lead = await shop.election("shop-scheduler").campaign("a");
  await using display = await teams.connect("display");
  for (const name of ["shop-scheduler", "free"])
    await expect(display.election(name).campaign("b")).rejects.toMatchObject({
      ...FORBIDDEN,
      inDoubt: false,
    });
  await using _payroll = await office.lock("payroll");
  await expect(shop.lock("payroll")).rejects.toThrow('"locks/payroll"');
  await expect(shop.election("board").campaign("a")).rejects.toMatchObject(FORBIDDEN);
  const locks = shop.bucket("locks", { mode: "linearizable" });
  await expect(locks.atomic().put("shop-x", 1).delete("payroll").commit()).rejects.toMatchObject(
    FORBIDDEN,
  );
  expect(await succeed("shop", "keys", "locks")).not.toContain("payroll");
});

test("a team runs, lists, resets and removes its own consumer, and another team cannot", async () => {
  await using shop = await teams.connect("shop");
  const orders = shop.bucket("orders", { mode: "lww" });
  await orders.put("1", "tea");
  const stop = new AbortController();
  await orders.consume("mailer", () => stop.abort(), { signal: stop.signal });
  expect(await succeed("shop", "consumer", "list")).toContain("mailer");
  expect(await succeed("office", "consumer", "list")).not.toContain("mailer");
  for (const words of ["reset orders mailer --from start --yes", "remove orders mailer --yes"]) {
    const { stderr } = await teams.run("office", "consumer", ...words.split(" "));
    expect(stderr).toContain('no permission to read bucket "orders"');
    await succeed("shop", "consumer", ...words.split(" "));
  }
});

test("a lock with the name of a consumer is like any other, until such a consumer exists", async () => {
  await using office = await teams.connect("office");
  await using shop = await teams.connect("shop");
  // The first bucket does not exist, and the second belongs to another team.
  for (const name of ["consumer/queue/3", "consumer/orders/3"]) {
    const held = await office.lock(name);
    const next = office.lock(name);
    await eventually(async () =>
      expect(await succeed("admin", "keys", "locks")).toContain(`.waiters/${name}`),
    );
    await held.release();
    await (await next).release();
  }
  await expect(shop.lock("consumer/queue/3")).rejects.toMatchObject(FORBIDDEN);

  const stop = new AbortController();
  await shop
    .bucket("orders", { mode: "lww" })
    .consume("3", () => stop.abort(), { signal: stop.signal });
  const locks = office.bucket("locks", { mode: "linearizable" });
  for (const call of [
    () => office.lock("consumer/orders/3"),
    () => office.lease("consumer/orders/3").holder(),
    () => locks.get(".waiters/consumer/orders/3"),
    () => locks.atomic().put("consumer/queue/3", 1).delete("consumer/orders/3").commit(),
    () => locks.put("consumer/orders/4:place", {}),
    () => locks.group("consumers").put("consumer/orders/4", {}),
  ])
    await expect(call()).rejects.toThrow('no permission to read bucket "orders"');
  await succeed("shop", "consumer", "remove", "orders", "3", "--yes");
});

test("a user who may only write learns that its bucket is absent, and nothing of other buckets", async () => {
  const flags = ["--listen", "127.0.0.1:0", "--json", "--cluster", cluster.addresses];
  const { flags: ofUser, headers } = teams.gatewayOf("collector");
  const gateway = new CoterieProcess(["http", ...flags, ...ofUser]);
  onTestFinished(async () => {
    gateway.signal("SIGTERM");
    await gateway.finished;
  });
  const [url] = /http:[^"]+/.exec(await gateway.firstLine())!;
  const statusOf = async (path: string, init?: RequestInit): Promise<number> =>
    (await fetch(new URL(`/v1/buckets/${path}`, url), { headers, ...init })).status;
  const commit = {
    method: "POST",
    headers: { ...headers, "content-type": "application/json" },
    body: JSON.stringify([{ put: "k", value: 1 }]),
  };
  expect(await statusOf("events-monday")).toBe(404);
  expect(await statusOf("events-monday/commit", commit)).toBe(404);
  expect((await teams.run("collector", "export", "events-monday")).stderr).toContain("no bucket");
  expect(cluster.nodes.map(({ id }) => cluster.log(id)).join()).not.toContain("user collector");
  for (const name of ["orders", "no-orders"]) {
    expect(await statusOf(name)).toBe(403);
    expect(await statusOf(`${name}/commit`, commit)).toBe(403);
    expect((await teams.run("collector", "export", name)).stderr).toContain("no permission to");
  }
});

test.skipIf(withoutRelease !== undefined)(
  "the last release meets the same locks and positions with these permissions",
  async () => {
    const { client } = await releasedBuild();
    await using earlier = await client.connect(cluster.addresses, {
      tls: teams.tlsOf("shop"),
      timeoutMs: 60_000,
    });
    await using present = await teams.connect("shop");
    await using _lock = await earlier.lock("shop-old");
    await expect(present.lock("shop-old", { waitMs: 0 })).rejects.toMatchObject({ code: "LOCKED" });
    const handled: string[] = [];
    for (const [store, key] of [
      [earlier, "1"],
      [present, "2"],
    ] as const) {
      const orders = store.bucket("orders", { mode: "lww" });
      await orders.put(key, "tea");
      const stop = new AbortController();
      const handle = (entry: { key: string }) => {
        handled.push(entry.key);
        if (entry.key === key) stop.abort();
      };
      await orders.consume("billing", handle, { signal: stop.signal });
    }
    // The key whose handler has aborted the consumer comes again.
    expect(handled).toEqual(["1", "1", "2"]);
    const names = await succeed("admin", "keys", "locks", "--prefix", "consumer/orders/billing");
    expect(names.match(/:place$/gm)).toHaveLength(1);
  },
);

test("whether an increment is taken tells a user who may not read nothing of the count", async () => {
  const incrementAs = async (user: string, value: number) => {
    const client = kvClient(cluster.node("n1").address, {
      credentials: teams.credentialsOf(user),
      timeoutMs: 60_000,
    });
    const changes = [{ act: { case: "increment", value } } as const];
    const { type } = await client.update({ bucket: "votes", key: encodeUtf8("yes"), changes });
    client.close();
    return type;
  };
  expect(await incrementAs("admin", 1_000)).toBe("ok");
  expect(await incrementAs("admin", Number.MAX_SAFE_INTEGER)).toBe("failed");
  expect(await incrementAs("voter", Number.MAX_SAFE_INTEGER)).toBe("ok");
});

test("a user who may only write can write linearizable keys, also after a pause and in a commit", async () => {
  await using voter = await teams.connect("voter");
  await using admin = await teams.connect("admin");
  const ballots = voter.bucket<number>("ballots", { mode: "linearizable" });
  const counted = admin.bucket<number>("ballots", { mode: "linearizable" });
  await ballots.put("first", 1);
  for (const key of ["taken", "gone", "changed"]) await counted.put(key, 0);
  // After this pause, a store tries to read a key before it writes it.
  await sleep(2_100);
  await ballots.put("new", 1);
  for (let i = 0; i < 2; i++)
    await expect(ballots.put("taken", 1, { ifVersion: 0 })).rejects.toMatchObject({
      code: "VERSION_MISMATCH",
    });
  await ballots.delete("gone");
  await ballots.atomic().put("changed", 1).commit();
  await expect(ballots.atomic().put("taken", 1, { ifVersion: 0 }).commit()).rejects.toMatchObject({
    code: "VERSION_MISMATCH",
    mismatches: [{ key: "taken" }],
  });
  await expect(ballots.get("new")).rejects.toMatchObject(FORBIDDEN);
  const reads = await Promise.all(["new", "taken", "gone", "changed"].map((k) => counted.get(k)));
  expect(reads).toMatchObject([{ value: 1 }, { value: 0 }, { kind: "absent" }, { value: 1 }]);
});

test("a long name in a refused hello is cut in the log", async () => {
  const before = cluster.log("n1").length;
  const dialer = new GrpcDialer(ReplicaService.method.exchange, {
    credentials: teams.credentialsOf("voter"),
  });
  await new Promise((closed) => {
    const hello = create(NodeHelloSchema, { protocolVersion: 1, nodeId: "x".repeat(1e6) });
    const channel = dialer.dial(cluster.node("n1").address, { frame: () => {}, closed });
    channel.send({ hello, requests: [] }, () => {});
  });
  await eventually(() => expect(cluster.log("n1").slice(before)).toContain("xxx…"));
  expect(cluster.log("n1").length - before).toBeLessThan(20_000);
});

test("a backup job changes nothing, and the administrator of a bucket undoes and restores only that", async () => {
  await using shop = await teams.connect("shop");
  await using admin = await teams.connect("admin");
  const orders = shop.bucket("orders", { mode: "lww" });
  const bank = shop.bucket("shop-bank", { mode: "linearizable" });
  await admin
    .bucket("staff", { mode: "lww" })
    .putMany(Array.from({ length: 150 }, (_, i) => ({ key: `${i}`, value: "x".repeat(200_000) })));
  const keys = Array.from({ length: 40 }, (_, i) => `k${i}`);
  const putAll = (value: string) =>
    Promise.all(keys.flatMap((key) => [orders.put(key, value), bank.put(key, value)]));
  const expectAll = async (value: string) => {
    for (const bucket of [orders, bank])
      expect(await Promise.all(keys.map((key) => bucket.get(key)))).toMatchObject(
        keys.map(() => ({ value })),
      );
  };
  await putAll("right");
  const backup = join(cluster.directory, "backup");
  await succeed("nightly", "backup", "--whole-cluster", backup);
  for (const words of [
    "put orders k v",
    "bucket drop orders --yes",
    "user revoke shop",
    `restore ${backup} --merge`,
  ])
    expect((await teams.run("nightly", ...words.split(" "))).code, words).toBe(4);

  await putAll("wrong");
  for (const bucket of ["orders", "shop-bank"])
    await succeed("shop", "undo", backup, "--bucket", bucket, "--yes");
  await expectAll("right");
  for (const bucket of ["orders", "shop-bank"]) {
    await succeed("shop", "bucket", "drop", bucket, "--yes");
    await succeed("shop", "restore", backup, "--bucket", bucket);
  }
  await expectAll("right");
  for (const words of [
    `restore ${backup} --bucket staff --merge`,
    `undo ${backup} --bucket staff --yes`,
  ])
    expect((await teams.run("shop", ...words.split(" "))).stderr).toMatch(/no permission to/);
  const higher = await teams.run(
    "shop",
    "restore",
    backup,
    "--bucket=shop-bank",
    "--merge",
    "--above-token",
    `${2 ** 45}`,
  );
  expect(higher.stderr).toContain("no administrator");

  const client = adminClient(cluster.node("n1").address, {
    credentials: teams.credentialsOf("shop"),
    timeoutMs: 60_000,
  });
  onTestFinished(() => client.close());
  let rows = 0;
  for (let at = { partition: 0, from: new Uint8Array() as Uint8Array }; at.partition < 16;) {
    const read = await client.readClusterBackup({ bucket: "orders", end: 16, ...at });
    if (read.type === "failed") throw new Error(read.error.message);
    expect(Buffer.from(read.response.next).toString("latin1")).not.toContain("staff");
    rows += read.response.rows.length;
    at = { partition: read.response.nextPartition, from: read.response.next };
  }
  expect(rows).toBe(keys.length + 2);
});

test("a backup job follows the cluster", async () => {
  const directory = join(cluster.directory, "followed");
  const words = ["backup", "--whole-cluster", directory, "--cluster", cluster.addresses];
  const follower = new CoterieProcess([...words, "--follow", ...teams.flagsOf("nightly")]);
  await eventually(() => succeed("admin", "restore", directory, "--bucket=orders", "--merge"));
  follower.signal("SIGTERM");
  expect(await follower.finished).toMatchObject({ code: 0 });
  await succeed("nightly", ...words, "--unfollow");
});
