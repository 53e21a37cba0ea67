import { spawnSync } from "node:child_process";
import { mkdirSync, openSync, readdirSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CoterieProcess, command, coterie, type Finished } from "../../support/coterie-process.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start(1);
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const at = (name: string) => join(directory.path, name);

/** Starts a node that must refuse to run. */
async function start(...args: string[]): Promise<Finished> {
  const [port] = await freePorts(1);
  return coterie(["node", "--listen", `127.0.0.1:${port}`, "--log-level", "silent", ...args]);
}

function expectSentence({ stderr, stdout }: Finished, sentence: RegExp): void {
  expect(stdout).toBe("");
  expect(stderr).toMatch(/^coterie: .+\n$/);
  expect(stderr).toMatch(sentence);
}

/** The data directory of a node that ran and was stopped. It may exist from an earlier run. */
async function lived(name: string): Promise<string> {
  const [port] = await freePorts(1);
  const where = ["--listen", `127.0.0.1:${port}`, "--data", at(name)];
  const founding = ["--init", "--init-wait-ms", "0"];
  const node = new CoterieProcess(["node", ...where, "--id", name, ...founding]);
  await node.firstLine();
  node.signal("SIGTERM");
  expect((await node.finished).code).toBe(0);
  return at(name);
}

function shardFile(data: string): string {
  return join(data, readdirSync(data).find((name) => name.endsWith(".sqlite"))!);
}

describe.concurrent("a node does not start, says why in a sentence, and exits with 4:", () => {
  test("when its port is in use", async () => {
    const server = await new Promise<Server>((resolve) => {
      const listening = createServer().listen(0, "127.0.0.1", () => resolve(listening));
    });
    const { port } = server.address() as { port: number };
    const refused = await start("--listen", `127.0.0.1:${port}`, "--data", at("port"), "--init");
    server.close();
    expect(refused.code).toBe(4);
    expectSentence(refused, new RegExp(`port ${port} .* in use`));
  });

  test("when its data directory is in use by a living node", async () => {
    const { dataDirectory } = cluster.node("n1");
    const refused = await start("--data", dataDirectory);
    expect(refused.code).toBe(4);
    expectSentence(refused, new RegExp(`in use by process ${cluster.process("n1").pid}`));
  });

  test("when its data is of a newer format", async () => {
    const data = await lived("newer");
    const file = openSync(shardFile(data), "r+");
    writeSync(file, Buffer.from([0, 0, 0, 99]), 0, 4, 60);
    // The last-commit file of this version would show that the header was damaged.
    rmSync(`${shardFile(data)}-witness`);
    const refused = await start("--data", data);
    expect(refused.code).toBe(4);
    expectSentence(refused, /format 99.*newer version/);
  });

  test("when its database is damaged; put aside, the node starts again", async () => {
    const data = await lived("damaged");
    writeFileSync(shardFile(data), "this was a database once ".repeat(1000));
    const refused = await start("--data", data);
    expect(refused.code).toBe(4);
    expectSentence(refused, /damaged.*coterie quarantine/);
    const aside = await command(["quarantine", data, "--json"]);
    expect(aside.code).toBe(0);
    expect(JSON.parse(aside.stdout).shards).toHaveLength(1);
    await lived("damaged");
  });

  test.skipIf(!mayMount())("when its disk may not be written (Linux only)", async () => {
    const data = at("readonly");
    mkdirSync(data);
    const refused = await onOwnMount(data, "ro", `$COTERIE node --data ${data}/node --init`);
    expect(refused.code).toBe(4);
    expectSentence(refused, /cannot be opened|may not be written/);
  });
});

describe.concurrent("a node is refused with exit code 2 and a sentence:", () => {
  const refused: readonly (readonly [string, readonly string[], RegExp])[] = [
    ["no word of its cluster", [], /--init.*--join/],
    ["a number that is none", ["--shards", "two"], /--shards two .*whole number/],
    ["an id that is none", ["--id", "a/b"], /not a node id/],
    ["an unknown flag", ["--lisen", "127.0.0.1:1"], /--listen/],
    ["a file that is not there", ["--config", "/nowhere.yaml"], /nowhere/],
  ];
  for (const [title, args, sentence] of refused) {
    test(title, async () => {
      const ended = await start("--data", at(`bad-${title.replaceAll(/\W/g, "-")}`), ...args);
      expect(ended.code).toBe(2);
      expectSentence(ended, sentence);
    });
  }
});

test("a flag wins over the environment, that over the file, that over the default, and each origin is told", async () => {
  const file = at("node.yaml");
  writeFileSync(file, "shards: 2\ndurability: normal\nlog-level: debug\n");
  const env = { COTERIE_DURABILITY: "full", COTERIE_LOG_LEVEL: "warn", COTERIE_CONFIG: file };
  const args = ["node", "--log-level", "error", "--print-config"];
  const json = await coterie([...args, "--json"], { env });
  expect(JSON.parse(json.stdout)).toMatchObject({
    "log-level": { value: "error", origin: "flag" },
    durability: { value: "full", origin: "environment" },
    shards: { value: 2, origin: "file" },
    partitions: { value: 1024, origin: "default" },
  });
  const yaml = await coterie(args, { env });
  expect(yaml.stdout).toContain("shards: 2 # file\n");
});

/** Whether this process may mount a file system. */
function mayMount(): boolean {
  if (process.platform !== "linux") return false;
  return spawnSync("unshare", ["-rm", "true"]).status === 0;
}

/** Runs a script with a separate file system mounted on `path`. */
function onOwnMount(path: string, options: string, script: string): Promise<Finished> {
  const node = join(import.meta.dirname, "../../../apps/cli/dist/main.js");
  const setup = `
    mount -t tmpfs -o ${options} none ${path} || exit 99
    COTERIE="${process.execPath} ${node}"
    ${script}`;
  return coterie([], { via: ["unshare", "-rm", "bash", "-c"], program: setup });
}
