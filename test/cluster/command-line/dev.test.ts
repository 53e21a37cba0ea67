import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { CoterieProcess, command, coterie } from "../../support/coterie-process.ts";
import { eventually, isAlive } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
const data = join(directory.path, "dev");
const started = new Set<CoterieProcess>();

afterAll(async () => {
  for (const each of started) each.signal("SIGTERM");
  await Promise.all([...started].map((each) => each.finished));
  directory.remove();
});

interface DevNode {
  readonly id: string;
  readonly pid: number;
  readonly address: string;
  readonly dataDir: string;
  readonly metrics?: string;
}

// All tests use one directory, with one cluster at a time. Each test continues where the previous one has ended.
let dev: CoterieProcess;
let nodes: readonly DevNode[];

/** Resolves when the cluster is ready. */
async function start(...args: string[]): Promise<void> {
  dev = new CoterieProcess(["dev", "--json", "--base-port", "0", "--data", data, ...args]);
  started.add(dev);
  nodes = (JSON.parse(await dev.firstLine()) as { nodes: DevNode[] }).nodes;
}

/** Carries out a command against the cluster. */
const run = (...args: string[]) => command(args, nodes.map(({ address }) => address).join(","));

/** Returns the content of the second line. */
function demo(): Promise<{ records: number; written: number; reads: number }> {
  return eventually(() => {
    const line = dev.stdout.split("\n")[1];
    if (line === undefined || line === "") throw new Error(dev.stderr);
    return JSON.parse(line).demo;
  });
}

const locksIn = (path: string) => readdirSync(path).filter((name) => name.startsWith("lock"));

test("dev says when it is ready and who its nodes are; with --demo it loads a public data set and reads it back through every node", async () => {
  await start("--demo", "--status-listen", "127.0.0.1:0");
  expect(nodes).toEqual(
    ["n1", "n2", "n3"].map((id) => ({
      id,
      pid: expect.any(Number),
      address: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
      dataDir: join(data, id),
      metrics: expect.any(String),
    })),
  );
  expect(new Set(nodes.map(({ pid }) => pid)).size).toBe(3);
  const { records, written, reads } = await demo();
  expect(records).toBeGreaterThan(7_000);
  expect(written).toBe(records);
  expect(reads).toBe(3 * records);
  const get = await run("get", "languages", "nld", "--json");
  expect(JSON.parse(get.stdout).values).toEqual([expect.objectContaining({ name: "Dutch" })]);
});

test("with --status-listen each node serves its own metrics", async () => {
  for (const { id, metrics } of nodes)
    expect(await (await fetch(metrics!)).text()).toContain(`"${id}"`);
});

test("a node's log stands beside its data", () => {
  expect(readFileSync(join(data, "n1.log"), "utf8")).toContain('"msg":"serving"');
});

test("a node that is killed is reported, and started again with its data", async () => {
  const killed = nodes[1]!;
  await run("put", "carts", "bob", "milk", "--level", "all");
  process.kill(killed.pid, "SIGKILL");
  await eventually(() => expect(dev.stderr).toContain('"event":"died","id":"n2"'));
  expect((await run("put", "carts", "carol", "eggs")).code).toBe(0);
  await eventually(() => expect(dev.stderr).toContain('"event":"back","id":"n2"'));
  const get = ["get", "carts", "bob", "--r", "1", "--cluster", killed.address];
  await eventually(async () => expect((await run(...get)).stdout).toBe("milk"));
});

describe("dev is refused with a sentence", () => {
  test("when another dev has the directory, also with --fresh", async () => {
    const second = await coterie(["dev", "--data", data, "--fresh", "--base-port", "0"]);
    expect(second.code).toBe(4);
    expect(second.stderr).toMatch(/in use by process/);
    expect(existsSync(nodes[0]!.dataDir)).toBe(true);
  });

  test("when a port is taken, and stops the nodes that came up", async () => {
    // The ports after it are free.
    const port = Math.max(...nodes.map(({ address }) => Number(address.split(":")[1])));
    const other = join(directory.path, "other");
    const refused = await coterie(["dev", "--data", other, "--base-port", String(port)]);
    expect(refused.code).toBe(4);
    expect(refused.stderr).toMatch(/node n1 did not start: port \d+ .*in use/);
    for (const id of ["n2", "n3"]) {
      if (existsSync(join(other, id))) expect(locksIn(join(other, id))).toEqual([]);
    }
  });

  test("when the directory is not one of its own, and leaves it alone", async () => {
    const foreign = join(directory.path, "foreign");
    mkdirSync(foreign);
    writeFileSync(join(foreign, "thesis.txt"), "years of work");
    for (const more of [[], ["--fresh"]]) {
      const refused = await coterie(["dev", "--data", foreign, "--base-port", "0", ...more]);
      expect(refused.code).toBe(2);
      expect(refused.stderr).toMatch(/^coterie: .* not made by `coterie dev`.*\n$/);
    }
    expect(readdirSync(foreign)).toEqual(["thesis.txt"]);
  });
});

test("Ctrl-C ends it and all nodes, and leaves no lock", async () => {
  dev.signal("SIGINT");
  expect((await dev.finished).code).toBe(0);
  for (const { pid, dataDir } of nodes) {
    expect(isAlive(pid)).toBe(false);
    expect(locksIn(dataDir)).toEqual([]);
  }
  expect(locksIn(data)).toEqual([]);
});

test("the next start has the data, also that of --demo, and refuses another number of nodes", async () => {
  const other = await coterie(["dev", "--data", data, "--nodes", "4", "--base-port", "0"]);
  expect(other.code).toBe(2);
  expect(other.stderr).toMatch(/has 3 nodes/);
  await start();
  expect((await run("get", "carts", "carol")).stdout).toBe("eggs");
  expect((await run("get", "languages", "nld")).stdout).toContain("Dutch");
});

test("when dev itself is killed, its nodes end by themselves", async () => {
  dev.signal("SIGKILL");
  await dev.finished;
  await eventually(() => {
    for (const { pid } of nodes) expect(isAlive(pid)).toBe(false);
  });
});

test("--fresh erases what was there, and --nodes takes what is asked for", async () => {
  await start("--fresh", "--nodes", "4", "--no-restart", "--tls");
  expect(nodes.map(({ id }) => id)).toEqual(["n1", "n2", "n3", "n4"]);
  const certificate = ["--tls-cert", join(data, "certs", "admin.crt")];
  expect((await run("get", "carts", "carol", ...certificate)).code).toBe(3);
});

test("with --tls nobody gets in without a certificate", async () => {
  const { code, stderr } = await run("get", "carts", "carol");
  expect({ code, stderr }).toEqual({ code: 4, stderr: expect.stringMatching(/only .* with TLS/) });
});

test("with --no-restart a dead node stays dead, and the command that brings it back is told and works", async () => {
  process.kill(nodes[2]!.pid, "SIGKILL");
  await eventually(() => expect(dev.stderr).toContain('"event":"died"'));
  const line = dev.stderr.split("\n").find((text) => text.includes('"event":"died"'))!;
  const { restarts, command: again } = JSON.parse(line);
  expect(restarts).toBe(false);
  const back = new CoterieProcess([...(again as string[]), "--json"]);
  started.add(back);
  expect(JSON.parse(await back.firstLine())).toMatchObject({ node: { id: "n3" } });
});

test.each([
  ["--regions eu", "2 to 10 different regions"],
  ["--regions eu,../us", "2 to 10 different regions"],
  ["--regions eu,us --nodes 5", "use --nodes 6 or more"],
  ["--regions eu,us --delay 2s", "0ms to 500ms"],
])("dev %s is refused, and creates nothing", async (flags, why) => {
  const path = join(directory.path, "refused");
  const { code, stderr } = await coterie(["dev", "--data", path, ...flags.split(" ")]);
  expect([code, stderr, existsSync(path)]).toEqual([2, expect.stringContaining(why), false]);
});

test("the regions of dev go on alone while SIGUSR2 cuts them apart, and catch up afterwards", async () => {
  await start("--data", join(directory.path, "regions"), "--regions", "eu, us", "--delay", "80ms");
  expect(nodes.map(({ id }) => id)).toEqual(["eu1", "eu2", "eu3", "us1", "us2", "us3"]);
  const at = (node: number, ...args: string[]) => command(args, nodes[node]!.address);
  const reaches = (key: string) =>
    eventually(async () => expect((await at(3, "get", "carts", key)).stdout).toContain("milk"));
  await at(0, "put", "carts", "before", "milk");
  await reaches("before");
  dev.signal("SIGUSR2");
  await eventually(() => expect(dev.stderr).toContain('"cut":true'));
  expect((await at(0, "put", "carts", "during", "milk", "--strict")).code).toBe(0);
  expect((await at(0, "status")).stdout).toMatch(/us +0 of 3/);
  expect((await at(3, "get", "carts", "during", "--strict")).code).toBe(3);
  dev.signal("SIGUSR2");
  await reaches("during");
});

test("regions at the two ends of the earth work with TLS, and meet again after a cut", {
  tags: "long",
}, async () => {
  for (const each of started) each.signal("SIGTERM");
  await Promise.all([...started].map((each) => each.finished));
  const far = join(directory.path, "far");
  await start("--data", far, "--regions", "eu,us", "--delay", "500ms", "--tls");
  const cert = join(far, "certs", "admin.crt");
  const at = async (node: number, line: string): Promise<string> => {
    const ended = await command([...line.split(" "), "--tls-cert", cert], nodes[node]!.address);
    expect(ended.code, `${line}: ${ended.stderr}`).toBe(0);
    return ended.stdout;
  };
  await at(0, "bucket create carts");
  await at(3, "bucket create accounts --mode linearizable --home all");
  await at(4, "feed enable carts");
  await at(0, "put carts alice milk --each-region");
  expect(await at(3, "get carts alice --strict")).toContain("milk");
  await at(1, "put accounts ada 100");
  expect(await at(5, "get accounts ada")).toContain("100");

  dev.signal("SIGUSR2");
  await eventually(async () => expect(await at(0, "members")).toContain("dead"));
  await at(0, "put carts bob tea --strict");
  dev.signal("SIGUSR2");
  await eventually(async () => expect(await at(3, "get carts bob")).toContain("tea"));
  await eventually(async () => expect(await at(0, "status")).toMatch(/us +3 of 3/));
});
