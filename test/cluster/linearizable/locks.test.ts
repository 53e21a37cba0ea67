import { execSync } from "node:child_process";
import { join } from "node:path";
import type { LinearizableBucket, VersionedWrite } from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CoterieProcess, type SpawnOptions } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
});
afterAll(() => cluster.stop());

async function json(...args: string[]) {
  const { code, stdout, stderr } = await cluster.run([...args, "--json"]);
  return {
    code,
    ...(stdout === "" ? {} : JSON.parse(stdout)),
    ...(code ? JSON.parse(stderr) : {}),
  };
}

/** `coterie lock` in a process of its own. */
function lock(args: readonly string[], options: SpawnOptions = {}): CoterieProcess {
  const env = { COTERIE_CLUSTER: cluster.addresses };
  return new CoterieProcess(["lock", ...args], { env, ...options });
}

test("a linearizable bucket is created once, without the options that it does not have", async () => {
  const create = ["bucket", "create", "accounts", "--mode", "linearizable"];
  expect(await json(...create)).toMatchObject({
    ...{ code: 0, bucket: { name: "accounts", n: 3, mode: "linearizable" }, existed: false },
  });
  expect(await json(...create)).toMatchObject({ code: 0, existed: true });
  for (const option of ["--r", "--w", "--r-min", "--w-min"]) {
    const refused = await json(...create, option, "2");
    expect(refused).toMatchObject({ code: 2, error: { code: "usage" } });
    expect(refused.error.message).toContain(`${option} cannot be used with --mode linearizable`);
  }
});

test("a write names the version that it replaces, and says which one is there instead", async () => {
  await json("bucket", "create", "accounts", "--mode", "linearizable");
  const { version } = await json("put", "accounts", "alice", "10", "--if-version", "0");
  expect(version).toBeGreaterThan(0);
  expect(await json("get", "accounts", "alice")).toMatchObject({ values: [10], version });
  expect((await cluster.run(["get", "accounts", "alice"])).stderr).toContain(`version ${version}`);
  expect(await json("put", "accounts", "alice", "11", "--if-version", "0")).toMatchObject({
    ...{ code: 4, error: { code: "version_mismatch", version } },
  });
  expect(await json("delete", "accounts", "alice", "--if-version", "1")).toMatchObject({
    ...{ code: 4, error: { code: "version_mismatch", version } },
  });
  expect(await json("delete", "accounts", "alice", "--if-version", String(version))).toMatchObject({
    code: 0,
  });
  expect(await json("get", "accounts", "alice")).toMatchObject({ code: 3, values: [] });
  expect(await json("put", "accounts", "alice", "1", "--w", "2")).toMatchObject({ code: 2 });
  expect(await json("delete", "accounts", "nobody", "--fence", "20")).toMatchObject({
    error: { code: "not_found" },
  });
  expect(await json("put", "accounts", "nobody", "1", "--fence", "10")).toMatchObject({
    error: { code: "fenced" },
  });
  expect(await json("put", "carts", "alice", "milk", "--if-version", "0")).toMatchObject({
    code: 2,
  });
});

test("explain shows what each replica of a linearizable key has, and status counts the keys", async () => {
  await json("bucket", "create", "accounts", "--mode", "linearizable");
  const { version } = await json("put", "accounts", "carol", "100", "--text-value");
  const { replicas } = await json("explain", "accounts", "carol");
  expect(replicas).toHaveLength(3);
  expect(replicas[0].versions).toMatchObject([{ version, valueBytes: 3 }]);
  const shown = await cluster.run(["explain", "accounts", "carol"]);
  expect(shown.stdout).toContain(`version ${version}  3 B of text`);
  const { nodes } = await json("status");
  for (const { rows, linearizableKeys } of nodes) {
    expect(linearizableKeys).toBeGreaterThan(0);
    expect(rows).toBeGreaterThanOrEqual(linearizableKeys);
  }
  expect((await cluster.run(["status"])).stdout).toContain("linearizable key");
});

test("linearizable keys are listed, exported and imported again, without writing over others", async () => {
  const names = () => json("keys", "names").then(({ code, ...keys }) => keys);
  await json("bucket", "create", "names", "--mode", "linearizable");
  await json("put", "names", "ada", "1");
  const file = join(cluster.directory, "names.ndjson");
  expect(await json("export", "names", file)).toMatchObject({ code: 0, records: 1 });
  expect(await names()).toEqual({ key: "ada" });
  expect(await json("import", "copy", file)).toMatchObject({ code: 0, written: 1 });
  expect(await json("bucket", "show", "copy")).toMatchObject({ bucket: { mode: "linearizable" } });
  expect(await json("import", "copy", file)).toMatchObject({ code: 0, unchanged: 1, written: 0 });
  await json("put", "copy", "ada", "2");
  const { code, stdout } = await cluster.run(["import", "copy", file, "--json"]);
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 2, skipped: 1 });
  expect(await json("get", "copy", "ada")).toMatchObject({ values: [2] });
  expect(await json("import", "copy", file, "--replace")).toMatchObject({ code: 0, written: 1 });
  expect(await json("get", "copy", "ada")).toMatchObject({ values: [1] });
  await using store = await cluster.connect();
  const keys = [];
  for await (const { key } of store.bucket("copy", { mode: "linearizable" }).keys()) keys.push(key);
  expect(keys).toEqual(["ada"]);
});

test("updates from several clients all count, also while a node is killed and comes back", async () => {
  const stores = await Promise.all([1, 2, 3].map(() => cluster.connect()));
  const counters = stores.map(
    (store): LinearizableBucket<number> => store.bucket("counters", { mode: "linearizable" }),
  );
  const add = (each: LinearizableBucket<number>): Promise<VersionedWrite> =>
    each.update("views", (count = 0) => count + 1, { timeoutMs: 30_000 });
  await add(counters[0]!);
  const adding = counters.map(async (each) => {
    for (let i = 0; i < 40; i++) await add(each);
  });
  await cluster.kill("n2");
  await cluster.restart("n2");
  await Promise.all(adding);
  expect(await counters[0]!.get("views")).toMatchObject({ kind: "value", value: 121 });
  await Promise.all(stores.map((store) => store.close()));
  await cluster.settled({ recovered: true });
});

test("when a leader's process ends without a word, another one leads and fences it off", async () => {
  const first = await cluster.connect();
  await using second = await cluster.connect();
  const old = await first.election("scheduler", { ttlMs: 5_000 }).campaign("db1");
  const election = second.election("scheduler");
  expect(await election.leader()).toEqual({ about: "db1", token: old.token });
  first.close();
  await using lead = await election.campaign("db2");
  expect(await election.leader()).toEqual({ about: "db2", token: lead.token });
  const plans = second.bucket<string>("plans", { mode: "linearizable" });
  await plans.put("today", "of db2", { fence: lead.token });
  const late = plans.put("today", "of db1", { fence: old.token });
  await expect(late).rejects.toMatchObject({ code: "FENCED" });
});

test("a command under a lock gets a token, and its exit code is that of `coterie lock`", async () => {
  const run = await lock(["job", "--", "sh", "-c", "echo $COTERIE_TOKEN; exit 7"]).finished;
  expect(run).toMatchObject({ code: 7, stderr: "" });
  const next = await lock(["job", "--", "sh", "-c", "echo $COTERIE_TOKEN --json"]).finished;
  expect(Number.parseInt(next.stdout, 10)).toBeGreaterThan(Number(run.stdout));
  for (const program of ["no-such-program", "", "/dev/null/program"]) {
    expect(await lock(["job", "--", program]).finished).toMatchObject({ code: 127 });
  }
});

test("who waits for a lock is told for whom, and gets it when the holder is told to stop", async () => {
  const script = "trap 'echo stopped; exit 9' QUIT; echo started; while :; do sleep 0.1; done";
  const first = lock(["shift", "--about", "db1", "--", "sh", "-c", script]);
  await first.firstLine();
  expect(await lock(["shift", "--no-wait", "--", "true"]).finished).toMatchObject({
    ...{ code: 4, stderr: expect.stringContaining('db1 holds lock "shift"') },
  });
  const second = lock(["shift", "--", "echo", "second"]);
  await eventually(() => expect(second.stderr).toBe('waiting for lock "shift": db1 has it\n'));
  first.signal("SIGQUIT");
  expect(await first.finished).toMatchObject({ code: 9, stdout: "started\nstopped\n" });
  expect(await second.finished).toMatchObject({ code: 0, stdout: "second\n" });
});

test("what a shell has started keeps the lock until it has ended, although the shell ends at once", async () => {
  const file = join(cluster.directory, "ended");
  const child = `trap 'sleep 1; echo child > ${file}; exit' TERM; while :; do sleep 0.1; done`;
  const first = lock(["wrapped", "--", "sh", "-c", `(${child}) & echo started; wait`]);
  await first.firstLine();
  const second = lock(["wrapped", "--", "cat", file]);
  await eventually(() => expect(second.stderr).toContain("waiting for lock"));
  first.signal("SIGTERM");
  expect(await second.finished).toMatchObject({ code: 0, stdout: "child\n" });
  expect(await first.finished).toMatchObject({ code: 143 });
});

test("after a holder was killed, a command that does not wait takes over", async () => {
  const untilOrphaned = "echo started; while kill -0 $PPID 2>/dev/null; do sleep 0.1; done";
  const holder = lock(["cron", "--ttl", "2s", "--about", "db1", "--", "sh", "-c", untilOrphaned]);
  await holder.firstLine();
  holder.signal("SIGKILL");
  const told = await eventually(async () => {
    const run = await lock(["cron", "--no-wait", "--", "echo", "taken over"]).finished;
    expect(run).toMatchObject({ code: 0, stdout: "taken over\n" });
    return run.stderr;
  });
  expect(told).toMatch(/^waiting for lock "cron": .* has it, and seems to have crashed\n$/);
});

/** A job with three processes that ignore SIGTERM, each of which can be traced in another way. It prints their ids. */
const SCATTERED = `trap '' TERM
  orphan=$(env -i sleep 100 >/dev/null & echo $!)
  daemon=$(setsid sleep 100 >/dev/null & echo $!)
  env -i setsid sleep 100 &
  echo $orphan,$daemon,$!; wait`;

test.skipIf(process.platform !== "linux").concurrent.for(["SIGKILL", "SIGSTOP"] as const)(
  "after %s to the holder, all processes of its job end before the next holder runs (needs Linux)",
  async (signal) => {
    const holder = lock([signal, "--ttl", "8s", "--", "sh", "-c", SCATTERED]);
    const count = `ps -o stat= -p ${await holder.firstLine()} | grep -vc Z`;
    expect(execSync(count, { encoding: "utf8" })).toBe("3\n");
    holder.signal(signal);
    const next = await lock([signal, "--", "sh", "-c", count]).finished;
    holder.signal("SIGCONT");
    expect(next.stdout).toBe("0\n");
    const { stderr } = await holder.finished;
    expect(stderr.includes("the lock may be lost")).toBe(signal === "SIGSTOP");
  },
);

test("under nohup SIGHUP ends nothing, and a signal that the command uses reaches it", async () => {
  const script = "trap 'sleep 0.3; exit 3' USR2; echo started; while :; do sleep 0.1; done";
  const holder = lock(["logout", "--", "sh", "-c", script], { via: ["nohup"] });
  await holder.firstLine();
  holder.signal("SIGHUP");
  holder.signal("SIGUSR2");
  expect(await holder.finished).toMatchObject({ code: 3 });
});

test("the lock is kept until a process that the command leaves running has ended", async () => {
  const holder = lock(["deploy", "--", "sh", "-c", "sleep 100 >&- 2>&- & echo $!"]);
  const pid = Number.parseInt(await holder.firstLine(), 10);
  await eventually(() => expect(holder.stderr).toContain(`of the command to end: ${pid}`));
  expect(await lock(["deploy", "--no-wait", "--", "true"]).finished).toMatchObject({ code: 4 });
  process.kill(pid);
  expect(await holder.finished).toMatchObject({ code: 0 });
});

test("the options behind the name of a program are its own, also without `--`", async () => {
  const words = ["ran", "-h", "db1", "--version", "--ttl", "--", "x"];
  const { stdout } = await lock(["options", "--ttl", "20s", "echo", ...words]).finished;
  expect(stdout).toBe(`${words.join(" ")}\n`);
});

test("without a majority, the command is stopped before anybody else has the lock", async () => {
  const ignoring = "trap '' TERM; echo $$; while :; do sleep 0.1; done";
  const holder = lock(["lost", "--ttl", "5s", "--", "sh", "-c", ignoring]);
  const pid = (await holder.firstLine()).trim();
  const look = `kill -0 ${pid} 2>/dev/null && echo both || echo alone`;
  const contender = lock(["lost", "--", "sh", "-c", look]);
  await eventually(() => expect(contender.stderr).toContain("waiting for lock"));
  await cluster.kill("n2", "n3");
  await eventually(() => expect(holder.stderr).toContain("the lock may be lost"));
  await cluster.restart("n2", "n3");
  expect(await holder.finished).toMatchObject({ code: 137 });
  expect(await contender.finished).toMatchObject({ code: 0, stdout: "alone\n" });
});
