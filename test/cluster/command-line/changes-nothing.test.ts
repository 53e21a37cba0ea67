// A command that inspects changes nothing, and neither does a start that is refused.

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { promisedWrite } from "@coterie/shard-engine";
import { type RunningNode, startStorageNode } from "@coterie/storage-node";
import { resolveConfig } from "@coterie/storage-node/config";
import { openShards } from "@coterie/storage-sqlite";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  decodeRingRegisterState,
  encodeRingRegisterState,
} from "../../../packages/node/src/local/storage/ring-register-state.ts";
import { CoterieProcess, coterie, program } from "../../support/coterie-process.ts";
import { fingerprint } from "../../support/data-directory.ts";
import { eventually } from "../../support/eventually.ts";
import { everyCommand } from "../../support/every-command.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

/** Command lines that only read files. `@` stands for the directory with the files of the user. */
const READ_FILES = [
  "restore @/node-backup --check",
  "restore @/cluster-backup --check",
  "import people @/people --key id --dry-run",
  "certs show --dir @/certs",
  "certs check @/certs/n1.crt",
  "bench compare @/bench.json @/bench.json",
  "node --data @/new --print-config",
];
/** Command lines that only ask the cluster. There is no bucket `absent`, and a write would create it. */
const ASK = [
  ...["get B k", "keys B", "range B g", "explain B k", "export B", "bucket show B"].flatMap(
    (line) => ["kept", "absent"].map((bucket) => line.replace("B", bucket)),
  ),
  ...["range B", "count B --bytes", "groups B", "bucket clear B"].flatMap((line) =>
    ["kept", "absent"].map((bucket) => line.replace("B", bucket)),
  ),
  ...["join n3", "leave n2", "replace n2 n3", "remove n2", "weight n1 2", "regroup"].map(
    (change) => `ring ${change} --plan`,
  ),
  ...["watch kept k --count 1", "watch absent k --count 1", "feed read absent"],
  ...["query kept byName", "query absent byName", "query kept byName --count"],
  ...["status", "top", "members", "log-level", "bucket list", "user list", "hints", "hints list"],
  ...["ring shares", "ring status", "upgrade status", "consumer list"],
  "undo @/cluster-backup --bucket kept --dry-run",
];
/** They inspect until Ctrl-C. */
const FOLLOW = ["watch kept k", "console"];
/** Their purpose is a change. `quarantine` changes nothing if it finds nothing: its package tests that. */
const CHANGE = [
  ...["put", "delete", "add", "remove", "incr", "commit", "touch", "lock", "http", "bench"],
  ...["create", "set", "clear", "drop"].map((name) => `bucket ${name}`),
  ...["pause", "resume", "throttle", "abort", "name-region", "force"].map((name) => `ring ${name}`),
  ...["ca", "node", "client", "revoke"].map((name) => `certs ${name}`),
  ...["feed enable", "feed disable", "user set", "user revoke", "hints drain", "upgrade finalize"],
  ...["index add", "index drop", "consumer skip", "consumer reset", "consumer remove"],
  ...["init", "backup", "repair", "reclaim", "quarantine", "compact"],
  // These have clusters of their own.
  ...["dev", "lab", "simulate", "chaos"],
];

const directory = temporaryDirectory();
const at = (name: string): string => join(directory.path, name);
const files = at("files");
const wordsOf = (line: string): string[] => line.split(" ").map((word) => word.replace("@", files));
let cluster: RealCluster;

async function must(line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(wordsOf(line));
  if (code !== 0) throw new Error(`${line}: ${stderr}`);
  return stdout;
}

beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--replicas-default", "1", "--shards", "2"], 2);
  mkdirSync(join(files, "people"), { recursive: true });
  for (const name of ["a.csv", "b.csv"]) writeFileSync(join(files, "people", name), "id\n1\n");
  await cluster.changeUser("set", "ada", "--read", "kept");
  for (const line of [
    "put kept k v",
    "index add kept byName name",
    `backup @/node-backup --one-node --cluster ${cluster.node("n1").address}`,
    "backup @/cluster-backup --whole-cluster",
    "certs ca --dir @/certs",
    "certs node n1 --dir @/certs",
    "bench --seconds 1 --warmup 0 --records 10 --rate 20 --processes 1 --out @/bench.json",
  ]) {
    await must(line);
  }
  await cluster.kill("n1");
  cpSync(cluster.node("n1").dataDirectory, at("killed"), { recursive: true });
  // The lock of a killed node means nothing, and the next process deletes its files.
  for (const name of ["lock", "lock.pid"]) rmSync(join(at("killed"), name));
  await cluster.restart("n1");
  await cluster.settled();
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

test("each command, and each option that only tries something, is in one of the lists", async () => {
  const lines = [...READ_FILES, ...ASK, ...FOLLOW].map((line) => `${line} `);
  const unlisted = [...(await everyCommand())].flatMap(([name, { commands, options }]) => {
    const own = lines.filter((line) => line.startsWith(`${name} `));
    const flags = options
      .map(({ long }) => long!)
      .filter((flag) => /^--(dry|check|plan|print)/.test(flag));
    const isListed = commands.length > 0 || own.length > 0 || CHANGE.includes(name);
    return [
      ...(isListed ? [] : [name]),
      ...flags.flatMap((flag) => (own.join().includes(flag) ? [] : `${name} ${flag}`)),
    ];
  });
  expect(unlisted).toEqual([]);
});

describe("a command that inspects", () => {
  test.each(READ_FILES)(
    "writes no file at any moment, so Ctrl-C can leave none: %s",
    async (line) => {
      const before = fingerprint(files, true);
      const { code, stderr } = await coterie(wordsOf(line), { cwd: files, env: { HOME: files } });
      expect(code, stderr).toBe(0);
      expect(fingerprint(files, true)).toEqual(before);
    },
  );

  const mayMount = spawnSync("unshare", ["-rm", "true"]).status === 0;
  test.skipIf(!mayMount)("checks backups on a read-only mount (Linux only)", async () => {
    const checks = READ_FILES.filter((line) => line.startsWith("restore"));
    const script = [
      `mount --bind ${files} ${files} && mount -o remount,ro,bind ${files}`,
      ...checks.map((line) => `${program} ${wordsOf(line).join(" ")}`),
    ].join(" && ");
    const ended = await coterie([], { via: ["unshare", "-rm", "sh", "-c"], program: script });
    expect(ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/^sound.*\nsound/) });
  });

  test("leaves buckets, values, users and the ring as they are, also after Ctrl-C", async () => {
    const state = async () => {
      const store = await cluster.connect();
      const buckets = await store.buckets().finally(() => store.close());
      const { epoch } = JSON.parse(await must("ring shares --json"));
      expect(epoch).toBeGreaterThan(0);
      const [values, users] = [await must("export kept"), await must("user list --json")];
      return { buckets, epoch, values, users, files: fingerprint(files, true) };
    };
    const before = await eventually(state);
    for (const line of ASK) {
      const { stderr } = await cluster.run(wordsOf(line));
      expect(stderr, line).not.toMatch(/unknown (option|command)|argument|bug in coterie/);
    }
    for (const line of FOLLOW) {
      const env = { COTERIE_CLUSTER: cluster.addresses, HOME: files };
      const following = new CoterieProcess(wordsOf(line), { cwd: files, env });
      await following.firstLine();
      following.signal("SIGINT");
      await following.finished;
    }
    expect(await eventually(state)).toEqual(before);
  });
});

describe("a start that is refused", () => {
  let copies = 0;
  type Prepare = (data: string) => unknown;
  const killed: Prepare = (data) => cpSync(at("killed"), data, { recursive: true });
  const restored: Prepare = (data) => must(`restore @/node-backup ${data}`);
  const unused: Prepare = async (directory) => (await openShards({ directory })).close();
  const withFact =
    (key: string, change: (stored: Uint8Array) => Uint8Array): Prepare =>
    async (directory) => {
      killed(directory);
      const { mailboxes, close } = await openShards({ directory });
      const found = await mailboxes[0]!.ask("meta", key);
      const stored = "entries" in found ? found.entries[0]?.value : undefined;
      const value = change(stored ?? new Uint8Array());
      await promisedWrite(mailboxes[0]!, { type: "putMeta", key, value }).committed;
      await close();
    };
  const ofLaterRelease = (stored: Uint8Array): Uint8Array => {
    const state = decodeRingRegisterState(stored);
    const record = { ...state.value.record, featureLevel: 99 };
    return encodeRingRegisterState({ ...state, value: { ...state.value, record } });
  };
  const damaged: Prepare = (data) => {
    killed(data);
    writeFileSync(join(data, "shard-1-of-2.sqlite"), "no database ".repeat(1_000));
  };

  /** Starts a node in this process. `SELF` stands for its own address, `ORIGINAL` for n1's, and `TAKEN` for n2's. */
  async function launch(data: string, settings: Readonly<Record<string, string>>) {
    const listen = `127.0.0.1:${(await freePorts(1))[0]}`;
    const given = Object.entries(settings).map(([name, value]) => [
      name,
      value
        .replace("SELF", listen)
        .replace("TAKEN", cluster.node("n2").address)
        .replace("ORIGINAL", cluster.node("n1").address),
    ]);
    const flags = { data, listen, ...Object.fromEntries(given) };
    const resolved = resolveConfig({ flags, environment: {} });
    if (resolved.type === "invalid") throw new Error(resolved.problems.join());
    return startStorageNode(resolved.config, { onEvent: () => {} });
  }

  async function start(data: string, settings: Readonly<Record<string, string>>): Promise<void> {
    const node = await launch(data, settings);
    await node.serving.finally(node.stop);
  }

  test.each<[string, Prepare, Record<string, string>]>([
    ["belongs to node n1, not n9", killed, { id: "n9" }],
    ["their number is fixed", killed, { shards: "3" }],
    ["in use", killed, { listen: "TAKEN" }],
    ["status-listen", killed, { "status-listen": "TAKEN" }],
    ["--tls-cert", killed, { "tls-cert": "/nowhere.crt" }],
    ["has users with permissions", killed, { listen: "192.0.2.1:7400", insecure: "true" }],
    ["is damaged", damaged, {}],
    ["was removed", withFact("node/removed", (stored) => stored), {}],
    ["belongs to a newer release", withFact("node/birth", () => Uint8Array.of(99)), {}],
    ["a ring that this release cannot read", withFact("node/register", ofLaterRelease), {}],
    ["was restored, and does not know", restored, {}],
    ["belongs to no cluster yet", unused, {}],
    ["no member to join", unused, { join: "SELF" }],
    ["do not include this node", unused, { init: "true", id: "a", owners: "b,c,d" }],
  ])('with "%s" leaves all files as they are', async (sentence, prepare, settings) => {
    const data = at(`data-${copies++}`);
    await prepare(data);
    const before = fingerprint(data);
    await expect(start(data, settings)).rejects.toThrow(sentence);
    expect(fingerprint(data)).toEqual(before);
  });

  const ofOtherCluster: Prepare = (data) => start(data, { init: "true", "init-wait-ms": "0" });
  const stopAtOnce = (node: RunningNode) => Promise.all([node.serving, node.stop()]);
  const hasWaited: Prepare = async (data) => {
    const [own, nobody] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    await stopAtOnce(await launch(data, { id: "n1", listen: own!, join: nobody! }));
  };

  test.concurrent.each<[string, Prepare, Record<string, string>]>([
    ["copied\\?|older copy", killed, {}],
    ["another process runs as node n1", killed, { advertise: "ORIGINAL" }],
    ["belongs to another cluster", ofOtherCluster, { join: "TAKEN" }],
    ["its id is taken", hasWaited, { join: "TAKEN" }],
  ])('by other nodes with "%s" leaves all files as they are', (sentence, prepare, settings) =>
    // On a busy machine, the answers may come too late for that.
    eventually(async () => {
      const data = at(`data-${copies++}`);
      await prepare(data);
      const before = fingerprint(data);
      await expect(launch(data, settings).then(stopAtOnce)).rejects.toMatchObject({
        kind: "refused",
        message: expect.stringMatching(sentence),
      });
      expect(fingerprint(data)).toEqual(before);
    }),
  );

  test.concurrent("by other nodes ends the right of a restored copy to replace its original", async () => {
    const directory = at("spent");
    await restored(directory);
    const marks = async () => {
      const { mailboxes, close } = await openShards({ directory });
      return mailboxes[0]!.ask("meta", "replaced").finally(close);
    };
    expect(await marks()).toMatchObject({ entries: { length: 1 } });
    await expect(start(directory, { advertise: "ORIGINAL", join: "TAKEN" })).rejects.toThrow("n1");
    expect(await marks()).toMatchObject({ entries: [] });
  });

  test("creates no directory", async () => {
    await expect(start(at("new"), { id: "a" })).rejects.toThrow("belongs to no cluster yet");
    expect(existsSync(at("new"))).toBe(false);
  });

  test("by the cluster leaves a new directory empty, so that it can get another id", async () => {
    await expect(start(at("twin"), { id: "n1", join: "TAKEN" })).rejects.toMatchObject({
      kind: "refused",
    });
    expect(readdirSync(at("twin"))).toEqual([]);
  });
});

test("the keys of a node that has only lost its last-commit file are not called lost", async () => {
  const one = await RealCluster.start(1, ["--replicas-default", "1", "--shards", "1"]);
  try {
    await one.run(["put", "b", "k", "v"]);
    await one.end("n1");
    rmSync(join(one.node("n1").dataDirectory, "shard-0-of-1.sqlite-witness"));
    await one.restart("n1");
    await eventually(async () => {
      const { stdout, stderr } = await one.run(["status"]);
      expect(stdout + stderr).toContain("b: the keys that the recovering nodes still have stay");
    });
  } finally {
    await one.stop();
  }
});
