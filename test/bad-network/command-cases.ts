// One case for each command. Each runs as a process of its own, unless its `Way` says otherwise.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readPages } from "@coterie/backup";
import { counter, set } from "@coterie/client";
import type { ClusterLook } from "@coterie/lab/console";
import { parseRowKey } from "@coterie/shard-engine";
import { localDirectory } from "../../apps/cli/src/backup/local-directory.ts";
import { CoterieProcess, command, coterie, type Finished } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { SPARE, type Testbed } from "./testbed.ts";
import {
  type Attempt,
  filled,
  indexed,
  KEYS,
  keysOf,
  type Outcome,
  type Trial,
  valueIn,
} from "./trial.ts";

/** These ask no cluster at an address. They work on files, or start nodes of their own. */
export const WITHOUT_NETWORK: readonly string[] = [
  ...["dev", "node", "chaos", "simulate", "lab", "bench compare"],
  ...["reclaim", "quarantine", "compact"],
  ...["ca", "node", "client", "show", "check"].map((name) => `certs ${name}`),
];

export type CommandCase = (trial: Trial, bed: Testbed) => Promise<void>;

const HOUR_MS = 3_600_000;

function environmentOf({ way }: Trial): Record<string, string> {
  return { ...way.env, COTERIE_CLUSTER: way.address, COTERIE_TIMEOUT_MS: String(way.timeoutMs) };
}

/** Throws if a command has crashed, or gives a reason that no network can cause. */
function outcomeOf<T>({ code, stdout, stderr }: Finished, read: (stdout: string) => T): Outcome<T> {
  assert.doesNotMatch(stderr, /bug in coterie|^\s+at /m, stderr);
  if (code === 0) return { type: "done", value: read(stdout) };
  assert(code === 4 || code === 5, `exit code ${code}: ${stderr}`);
  return { type: code === 4 ? "failed" : "inDoubt", message: stderr };
}

/** Runs a command through the bad network. Its answer is what `read` makes of its output. */
function cli<T = string>(
  trial: Trial,
  line: string,
  read: (stdout: string) => T = (stdout) => stdout as T,
  stdin = "",
): Attempt<T> {
  return async () => outcomeOf(await run(trial, line, stdin), read);
}

function run(trial: Trial, line: string, stdin = ""): Promise<Finished> {
  const words = line.split(" ");
  return trial.way.isInProcess && words[0] !== "lock"
    ? command([...words, "--cluster", trial.way.address], "", stdin)
    : coterie(line.startsWith("feed read") ? [...words, "cat"] : words, {
        env: environmentOf(trial),
        stdin,
      });
}

const linesOf = (text: string): string[] => text.trim().split("\n");
const idsOf = (nodes: readonly { id: string }[]): string[] => nodes.map(({ id }) => id).sort();
const memberIds = (bed: Testbed): string[] => [...bed.members];
const lww = ({ judge }: Trial) => judge.bucket("lww", { merge: "lww", encoding: "utf8" });
const sets = ({ judge }: Trial) => judge.bucket("types", { type: set<string>() });
const inLww = (trial: Trial) => async () =>
  valueIn(await lww(trial).get(trial.name, trial.everywhere));
const inSet = (trial: Trial) => async () =>
  valueIn(await sets(trial).get(trial.name, trial.everywhere));

/** A case for a command that reads, and prints JSON. */
function shows<T>(
  line: string,
  pick: (json: ReturnType<typeof JSON.parse>) => T,
  expected: T | ((bed: Testbed) => T),
): CommandCase {
  return (trial, bed) =>
    trial.reads(
      cli(trial, `${line} --json`, (out) => pick(JSON.parse(out))),
      expected instanceof Function ? expected(bed) : expected,
    );
}

/** A case for a command that the cluster refuses in its present state, if it hears of it. */
function isRefused(line: string, reason: RegExp): CommandCase {
  return (trial) =>
    trial.reads(async () => {
      const ended = await run(trial, line);
      if (reason.test(ended.stderr)) return { type: "done", value: true };
      const outcome = outcomeOf(ended, () => false);
      // The command cannot know that the order which it has sent is refused.
      return outcome.type === "inDoubt" ? { ...outcome, type: "failed" } : outcome;
    }, true);
}

async function bucketOf({ name }: Trial, bed: Testbed) {
  const { buckets } = await bed.json("bucket list");
  return buckets.find((bucket: { name: string }) => bucket.name === name);
}

async function userOf({ name }: Trial, bed: Testbed) {
  return (await bed.json("user list")).users.find((user: { name: string }) => user.name === name);
}

async function hasFeed(trial: Trial, bed: Testbed): Promise<boolean> {
  return Boolean((await bucketOf(trial, bed)).feedKeepMs);
}

/** Leaves the consumer "case" stuck at a key of a new bucket. Returns a look at its state. */
async function stuckConsumer(trial: Trial, bed: Testbed): Promise<() => Promise<unknown>> {
  const stop = new AbortController();
  await (await filled(trial)).consume("case", () => Promise.reject(new Error("broken")), {
    signal: stop.signal,
    onRetry: (_, key) => key && stop.abort(),
  });
  return async () =>
    (await eventually(() => bed.json(`consumer list ${trial.name}`))).consumers[0]?.state;
}

function changesConsumer(verb: string, after: string | undefined): CommandCase {
  return async (trial, bed) => {
    const change = cli(trial, `consumer ${verb} ${trial.name} case --yes`);
    await trial.changes(change, await stuckConsumer(trial, bed), after);
  };
}

export const COMMAND_CASES: Readonly<Record<string, CommandCase>> = {
  put: (trial) => {
    const value = trial.largeValue("new");
    return trial.changes(cli(trial, `put lww ${trial.name} -`, String, value), inLww(trial), value);
  },
  get: async (trial) => {
    await lww(trial).put(trial.name, trial.largeValue("old"));
    await trial.reads(cli(trial, `get lww ${trial.name}`), trial.largeValue("old"));
  },
  delete: async (trial) => {
    await lww(trial).put(trial.name, "old");
    await trial.changes(cli(trial, `delete lww ${trial.name}`), inLww(trial), undefined);
  },
  commit: async (trial) => {
    const { judge, name } = trial;
    const value = trial.largeValue("new");
    const exact = judge.bucket("exact", { mode: "linearizable", encoding: "utf8" });
    const { version } = await exact.put(name, "old");
    const entries = [
      { put: name, value, ifVersion: version },
      { put: "other", group: name, value },
    ];
    const look = () =>
      exact.transact((tx) => Promise.all([tx.get(name), tx.get("other", { group: name })]));
    const commit = cli(trial, "commit exact", String, JSON.stringify(entries));
    await trial.changes(commit, look, [value, value]);
  },
  touch: async (trial) => {
    await lww(trial).put(trial.name, "old", { ttlMs: HOUR_MS });
    const isExtended = async (): Promise<boolean> => {
      const read = await lww(trial).get(trial.name, trial.everywhere);
      return read.kind === "value" && read.expiresAtMs! > Date.now() + 2 * HOUR_MS;
    };
    await trial.changes(cli(trial, `touch lww ${trial.name} --ttl 3h`), isExtended, true);
  },
  add: (trial) => trial.changes(cli(trial, `add types ${trial.name} new`), inSet(trial), ["new"]),
  remove: async (trial) => {
    await sets(trial).add(trial.name, "old");
    await trial.changes(cli(trial, `remove types ${trial.name} old`), inSet(trial), undefined);
  },
  incr: (trial) => {
    const counters = trial.judge.bucket("types", { type: counter() });
    const look = async () => (await counters.get(trial.name, trial.everywhere)).value;
    return trial.changes(cli(trial, `incr types ${trial.name} 2`), look, 2);
  },
  keys: async (trial) => {
    await filled(trial);
    await trial.reads(cli(trial, `keys ${trial.name}`, linesOf), [...KEYS]);
  },
  count: async (trial) => {
    await filled(trial);
    await trial.reads(cli(trial, `count ${trial.name}`, Number), KEYS.length);
  },
  groups: async (trial) => {
    await filled(trial, "group");
    await trial.reads(cli(trial, `groups ${trial.name}`, linesOf), ["group"]);
  },
  range: async (trial) => {
    await filled(trial, "group");
    const lines = KEYS.map((key) => `${key}\t${trial.value(key)}`);
    await trial.reads(cli(trial, `range ${trial.name} group`, linesOf), lines);
  },
  query: async (trial) => {
    await indexed(trial);
    const keys = (out: string) => linesOf(out).map((line) => line.split("\t")[0]);
    await trial.reads(cli(trial, `query ${trial.name} byRank --reverse`, keys), [...KEYS]);
  },
  "index add": async (trial, bed) => {
    await filled(trial);
    await trial.completes(
      cli(trial, `index add ${trial.name} byName name`),
      async () => (await bucketOf(trial, bed)).indexes,
      { byName: ["name"] },
    );
  },
  "index drop": async (trial, bed) => {
    await indexed(trial);
    await trial.changes(
      cli(trial, `index drop ${trial.name} byRank`),
      async () => (await bucketOf(trial, bed)).indexes,
      undefined,
    );
  },
  watch: async (trial) => {
    await lww(trial).put(trial.name, "old");
    const watch = cli(trial, `watch lww ${trial.name} --count 1`, (out) => out.includes("old"));
    await trial.reads(watch, true);
  },
  lock: (trial, bed) => {
    const file = join(bed.directory, trial.name);
    const lock = cli(trial, `lock ${trial.name} --ttl 1h -- touch ${file}`);
    return trial.changes(lock, async () => existsSync(file), true);
  },
  import: (trial) => {
    const table = `id,text\n${KEYS.map((key) => `${key},${trial.value(key)}\n`).join("")}`;
    const load = cli(trial, `import ${trial.name} - --key id --format csv`, String, table);
    return trial.completes(load, () => keysOf(trial.judge.rawBucket(trial.name)), [...KEYS]);
  },
  export: async (trial) => {
    await filled(trial);
    const records = (out: string) =>
      linesOf(out)
        .map((line) => JSON.parse(line))
        .filter(({ key }) => key !== undefined)
        .map(({ key, values }) => [key, values])
        .sort();
    const expected = KEYS.map((key) => [key, [trial.value(key)]]);
    await trial.reads(cli(trial, `export ${trial.name}`, records), expected);
  },

  "bucket create": (trial, bed) =>
    trial.changes(
      cli(trial, `bucket create ${trial.name} --ttl 1h`),
      async () => (await bucketOf(trial, bed))?.ttlMs,
      HOUR_MS,
    ),
  "bucket list": shows(
    "bucket list",
    ({ buckets }) => buckets.some(({ name }: { name: string }) => name === "lww"),
    true,
  ),
  "bucket show": shows("bucket show lww", ({ bucket }) => bucket.mode, "lww"),
  "bucket set": async (trial, bed) => {
    await filled(trial);
    await trial.changes(
      cli(trial, `bucket set ${trial.name} --ttl 1h`),
      async () => (await bucketOf(trial, bed)).ttlMs,
      HOUR_MS,
    );
  },
  "bucket clear": async (trial) => {
    const bucket = await filled(trial);
    await trial.completes(cli(trial, `bucket clear ${trial.name} --yes`), () => keysOf(bucket), []);
  },
  "bucket drop": async (trial, bed) => {
    await filled(trial);
    await trial.changes(
      cli(trial, `bucket drop ${trial.name} --yes`),
      async () => (await bucketOf(trial, bed))?.name,
      undefined,
    );
  },
  "feed enable": async (trial, bed) => {
    await filled(trial);
    await trial.changes(cli(trial, `feed enable ${trial.name}`), () => hasFeed(trial, bed), true);
  },
  "feed disable": async (trial, bed) => {
    await (await filled(trial)).enableFeed();
    await trial.changes(cli(trial, `feed disable ${trial.name}`), () => hasFeed(trial, bed), false);
  },
  "feed read": async (trial, bed) => {
    const bucket = trial.judge.bucket(trial.name, { merge: "lww", encoding: "utf8" });
    await bucket.enableFeed();
    const file = join(bed.directory, trial.name);
    writeFileSync(file, await bucket.feedCursor());
    await filled(trial);
    const keys = (out: string) =>
      [...new Set(linesOf(out).map((line) => JSON.parse(line).key))].sort();
    await trial.reads(cli(trial, `feed read ${trial.name} --cursor-file ${file}`, keys), [...KEYS]);
  },
  "consumer list": async (trial, bed) => {
    await stuckConsumer(trial, bed);
    const line = `consumer list ${trial.name}`;
    await shows(line, ({ consumers }) => consumers[0].at.error, "broken")(trial, bed);
  },
  "consumer skip": changesConsumer("skip", "stopped"),
  "consumer reset": changesConsumer("reset --from now", "stopped"),
  "consumer remove": changesConsumer("remove", undefined),

  status: shows("status", ({ nodes }) => idsOf(nodes), memberIds),
  members: shows("members", ({ members }) => idsOf(members), memberIds),
  top: shows("top", ({ reads }) => Array.isArray(reads.keys), true),
  explain: shows(
    "explain lww key",
    ({ replicas }) => replicas.length,
    (bed) => Math.min(3, bed.owners.length),
  ),
  "log-level": shows("log-level", ({ nodes }) => idsOf(nodes), memberIds),
  "hints list": (trial, bed) =>
    shows(
      `hints list --node ${bed.owners.at(-1)}`,
      ({ nodes }) => idsOf(nodes),
      memberIds,
    )(trial, bed),
  "hints drain": (trial, bed) => {
    const node = bed.owners.at(-1);
    const drain = cli(trial, `hints drain --node ${node} --json`, (out) =>
      assert.equal(JSON.parse(out).node, node),
    );
    return trial.completes(drain, async () => true, true);
  },
  "ring shares": shows(
    "ring shares",
    ({ owners }) => idsOf(owners),
    (bed) => bed.owners,
  ),
  "ring status": shows("ring status", ({ phase }) => phase, "stable"),
  "upgrade status": shows("upgrade status", ({ nodes }) => idsOf(nodes), memberIds),
  "upgrade finalize": (trial) => {
    const finalize = cli(trial, "upgrade finalize --json", (out) =>
      assert(JSON.parse(out).existed),
    );
    return trial.completes(finalize, async () => true, true);
  },
  init: shows(
    "init",
    ({ existed, owners }) => [existed, owners.sort()],
    (bed) => [true, bed.owners],
  ),
  "user list": shows("user list", ({ users }) => Array.isArray(users), true),
  "user set": (trial, bed) =>
    trial.changes(
      cli(trial, `user set ${trial.name} --read lww`),
      async () => (await userOf(trial, bed))?.read,
      ["lww"],
    ),
  "user revoke": async (trial, bed) => {
    await bed.json(`user set ${trial.name} --read lww`);
    await trial.changes(
      cli(trial, `user revoke ${trial.name}`),
      async () => (await userOf(trial, bed)).read,
      [],
    );
  },
  "certs revoke": (trial, bed) => {
    const id = `user/${trial.name}/AB12`;
    const isRevoked = async () =>
      ((await bed.json("user list")).revokedCertificates ?? []).includes(id);
    return trial.changes(cli(trial, `certs revoke ${id}`), isRevoked, true);
  },

  backup: async (trial, bed) => {
    await filled(trial);
    const node = bed.owners.at(-1);
    const [whole, single] = [
      join(bed.directory, trial.name),
      join(bed.directory, `${trial.name}-${node}`),
    ];
    const backUp = cli(trial, `backup --whole-cluster ${whole}`);
    await trial.completes(backUp, () => keysInBackup(whole, trial.name), [...KEYS]);
    const copy = cli(trial, `backup ${single} --one-node --node ${node} --json`, (out) =>
      assert.equal(JSON.parse(out).node, node),
    );
    await trial.completes(copy, async () => existsSync(single), true);
  },
  restore: async (trial, bed) => {
    const backup = await bed.backupOfStranger(trial);
    const restore = cli(trial, `restore ${backup} --merge --bucket ${trial.name}`);
    await trial.completes(restore, () => keysOf(trial.judge.rawBucket(trial.name)), [...KEYS]);
  },
  undo: async (trial, bed) => {
    await filled(trial);
    const backup = join(bed.directory, trial.name);
    await eventually(() => bed.json(`backup --whole-cluster ${backup} --once`));
    const bucket = trial.judge.rawBucket(trial.name);
    await bucket.delete(KEYS[0]!, await bucket.get(KEYS[0]!), trial.everywhere);
    const undo = cli(trial, `undo ${backup} --bucket ${trial.name} --yes`);
    await trial.completes(undo, () => keysOf(bucket), [...KEYS]);
  },
  repair: (trial, bed) => {
    const repair = cli(trial, "repair --partition 1 --json", (out) =>
      assert.deepEqual(idsOf(JSON.parse(out).nodes), bed.owners),
    );
    return trial.completes(repair, async () => true, true);
  },
  bench: (trial) => {
    const load = `--bucket ${trial.name} --records 12 --seconds 1 --warmup 0 --rate 20 --json`;
    const bench = cli(trial, `bench ${load} --timeout-ms ${trial.way.timeoutMs}`, (out) =>
      assert(trial.way.isLossy || JSON.parse(out).errors === 0, out),
    );
    return trial.completes(
      bench,
      async () => (await keysOf(trial.judge.rawBucket(trial.name))).length,
      12,
    );
  },
  console: async (trial, bed) => {
    await filled(trial);
    await trial.reads(() => visitConsole(trial, bed), { seenBy: memberIds(bed), keys: [...KEYS] });
  },

  http: (trial) => trial.changes(() => putOverHttp(trial), inLww(trial), trial.value("new")),

  "ring force": isRefused("ring force n1 --yes", /nothing has to be forced/),
  "ring regroup": isRefused("ring regroup nobody/c1", /nobody is not an owner/),
  "ring remove": isRefused("ring remove n1", /n1/),
  "ring replace": isRefused(`ring replace n1 ${SPARE}`, /n1/),
};

const owners = async (bed: Testbed) => (await bed.json("ring shares")).owners;

/** Tries a change of the ring, and then sees to it that it is made, because the next case builds on it. */
async function changesRing(
  trial: Trial,
  bed: Testbed,
  line: string,
  isMade: () => Promise<boolean>,
) {
  await trial.changes(cli(trial, line), isMade, true, { lasts: false });
  await makeSure(bed, line, isMade);
}

async function makeSure(bed: Testbed, line: string, isMade: () => Promise<boolean>): Promise<void> {
  await eventually(async () => {
    if (!(await isMade())) await bed.json(line);
  });
}

/** These change the ring, so they run one after the other. */
export const RING_CASES: Readonly<Record<string, CommandCase>> = {
  "ring join": async (trial, bed) => {
    const [{ region }] = await owners(bed);
    const line = `ring join ${SPARE} --throttle 1KB --no-wait${region ? ` --region ${region}` : ""}`;
    await changesRing(trial, bed, line, async () => (await bed.ringChange())?.kind === "join");
  },
  "ring throttle": (trial, bed) =>
    changesRing(
      trial,
      bed,
      "ring throttle 2KB",
      async () => (await bed.ringChange())!.throttle > 1_500,
    ),
  "ring pause": (trial, bed) =>
    changesRing(trial, bed, "ring pause", async () => (await bed.ringChange())!.paused),
  "ring resume": (trial, bed) =>
    changesRing(trial, bed, "ring resume", async () => !(await bed.ringChange())!.paused),
  "ring abort": async (trial, bed) => {
    await changesRing(
      trial,
      bed,
      "ring abort",
      async () => (await bed.ringChange())?.aborting ?? true,
    );
    await bed.json("ring status --follow");
  },
  "ring weight": async (trial, bed) => {
    const weightOf = async () =>
      (await owners(bed)).find(({ id }: { id: string }) => id === "n1").weight;
    const weight = 3 - (await weightOf());
    const line = `ring weight n1 ${weight}`;
    await trial.completes(cli(trial, line), weightOf, weight);
    await makeSure(bed, line, async () => (await weightOf()) === weight);
    await bed.json("ring status --follow");
  },
  "ring leave": (trial) => {
    const leave = cli(trial, "ring leave n4 --plan --json", (out) =>
      JSON.parse(out).plan.nodes.some(({ id }: { id: string }) => id === "n4"),
    );
    return trial.reads(leave, true);
  },
  "ring name-region": (trial, bed) =>
    changesRing(
      trial,
      bed,
      `ring name-region ${trial.name}`,
      async () => (await owners(bed))[0].region === trial.name,
    ),
};

async function keysInBackup(directory: string, bucket: string): Promise<string[]> {
  const keys = new Set<string>();
  for (const file of readdirSync(directory).filter((name) => name.startsWith("rows-"))) {
    for await (const { rows } of readPages(localDirectory(directory), file)) {
      for (const row of rows.map((each) => parseRowKey(each.row)))
        if (row.bucket === bucket) keys.add(Buffer.from(row.key).toString());
    }
  }
  return [...keys].sort();
}

/** Starts the console, and asks what its page asks: the view of each node, and the keys of the trial's bucket. */
async function visitConsole(
  trial: Trial,
  bed: Testbed,
): Promise<Outcome<{ seenBy: string[]; keys: string[] }>> {
  const server = new CoterieProcess(["console", "--port", "0", "--no-open"], {
    env: environmentOf(trial),
  });
  const line = await server.firstLine().catch(() => undefined);
  if (line === undefined)
    return outcomeOf(await server.finished, () => assert.fail("it has ended"));
  try {
    const { origin, hash } = new URL(/http:\S+/.exec(line)![0]);
    const ask = async (path: string) => {
      const response = await fetch(`${origin}/${path}`, {
        headers: { authorization: `Bearer ${hash.slice(1)}` },
      });
      assert(response.ok, await response.clone().text());
      return response.json() as Promise<ReturnType<typeof JSON.parse>>;
    };
    const seenBy = new Set<string>();
    // As the page does, this asks again after a failure.
    await eventually(async () => {
      const { links, nodes }: ClusterLook = await ask("cluster.json");
      for (const { from } of links) seenBy.add(from);
      // A single node has no links.
      if (nodes.length === 1 && nodes[0]!.isAnswering) seenBy.add(nodes[0]!.id);
      assert.equal(seenBy.size, bed.members.length, `the console has the views of ${[...seenBy]}`);
    });
    const { rows } = await eventually(() => ask(`keys.json?bucket=${trial.name}`));
    const keys = rows.map(({ name }: { name: { text: string } }) => name.text).sort();
    return { type: "done", value: { seenBy: [...seenBy].sort(), keys } };
  } finally {
    server.signal("SIGINT");
    outcomeOf(await server.finished, String);
  }
}

/** Starts a gateway, and writes through it. */
async function putOverHttp(trial: Trial): Promise<Outcome<unknown>> {
  const directory = temporaryDirectory();
  const file = join(directory.path, "token");
  const gateway = new CoterieProcess(["http", "--listen", "127.0.0.1:0", "--token-file", file], {
    env: environmentOf(trial),
  });
  try {
    const timeout = `${Math.min(trial.way.timeoutMs, 30_000)}ms`;
    const query = new URLSearchParams({ key: trial.name, timeout });
    const url = `${await gateway.firstLine()}/v1/buckets/lww/key?${query}`;
    const headers = { authorization: `Bearer ${readFileSync(file, "utf8").trim()}` };
    const response = await fetch(url, { method: "PUT", headers, body: trial.value("new") });
    const { inDoubt, detail } = (await response.json()) as { inDoubt: boolean; detail: string };
    if (response.ok) return { type: "done", value: undefined };
    assert(response.status === 503 || response.status === 504, detail);
    return { type: inDoubt ? "inDoubt" : "failed", message: detail };
  } finally {
    gateway.signal("SIGTERM");
    await gateway.finished;
    directory.remove();
  }
}
