import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CoterieProcess, command, coterie, type Finished } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start(3);
  expect((await cluster.run(["put", "carts", "alice", "milk"])).code).toBe(0);
  expect((await cluster.run(["bucket", "create", "ids", "--mode", "linearizable"])).code).toBe(0);
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const at = (name: string): string => join(directory.path, name);

async function freeAddress(): Promise<string> {
  const [port] = await freePorts(1);
  return `127.0.0.1:${port}`;
}

/** Starts a copy at another address of this machine, as if it ran on a machine for staging. */
async function startCopy(data: string, ...args: string[]): Promise<CoterieProcess> {
  return new CoterieProcess(["node", "--listen", await freeAddress(), "--data", data, ...args]);
}

/** Expects that all nodes are there and complete, and that nothing was lost. */
async function expectIntact(): Promise<void> {
  await cluster.settled({ recovered: true });
  const read = await cluster.run(["get", "carts", "alice", "--strict"]);
  expect(read.stdout).toBe("milk");
}

describe("a copy for staging never takes a node's place in production:", () => {
  test("a copy of the volume, started while the node restarts", async () => {
    await cluster.kill("n2");
    cpSync(cluster.node("n2").dataDirectory, at("volume"), { recursive: true });
    const copy = await startCopy(at("volume"));
    await eventually(() => expect(copy.stderr).toContain("listens elsewhere than before"));
    // The copy gives its original some seconds to come back. A busy machine needs more.
    copy.signal("SIGSTOP");
    await cluster.restart("n2");
    copy.signal("SIGCONT");
    const ended = await copy.finished;
    expect(ended.code).toBe(6);
    expect(ended.stderr).toMatch(/copied|older copy/);
    expect(ended.stderr).toContain("coterie restore --new-cluster");
    await expectIntact();
  });

  test("a clone of the machine that advertises the address of the node, with its data or without", async () => {
    const { address } = cluster.node("n2");
    cpSync(at("volume"), at("clone"), { recursive: true });
    const settings = ["--id", "n2", "--advertise", address, "--join", cluster.addresses];
    for (const data of ["clone", "clone-without-data"]) {
      const ended = await (await startCopy(at(data), ...settings)).finished;
      expect(ended.code).toBe(6);
      expect(ended.stderr).toContain(`another process runs as node n2 at ${address}`);
    }
    await expectIntact();
  });

  test("a copy of an older life, started while the node is down", async () => {
    await cluster.kill("n2");
    const copy = await startCopy(at("volume"));
    const ended = await copy.finished;
    expect(ended.code).toBe(6);
    expect(ended.stderr).toMatch(/older copy/);
    await cluster.restart("n2");
    await expectIntact();
  });

  test("a backup, restored and started while the node restarts", async () => {
    const { address } = cluster.node("n2");
    await cluster.changeUser("revoke", "eve");
    expect((await command(["backup", "--one-node", at("backup"), "--cluster", address])).code).toBe(
      0,
    );
    expect((await command(["restore", at("backup"), at("staging")])).code).toBe(0);
    await cluster.kill("n2");
    const ended = await (await startCopy(at("staging"))).finished;
    expect(ended.code).toBe(2);
    expect(ended.stderr).toMatch(/--join.*--new-cluster/);
    await cluster.restart("n2");
    await expectIntact();
  });

  test("a backup restored with --new-cluster: it serves what it has, and cannot join production", async () => {
    const restored = await command(["restore", at("backup"), at("new"), "--new-cluster", "--json"]);
    const { id } = JSON.parse(restored.stdout) as { id: string };
    expect(id).not.toBe("n2");
    const barred = await startCopy(at("new"), "--join", cluster.addresses);
    expect(await barred.finished).toMatchObject({
      code: 6,
      stderr: expect.stringMatching(/belongs to another cluster/),
    });
    const node = await startCopy(at("new"), "--json");
    const { address } = (JSON.parse(await node.firstLine()) as { node: { address: string } }).node;
    // A hook that asks a service to reload does not stop it.
    node.signal("SIGHUP");
    const read = await command(["get", "carts", "alice", "--r", "1", "--cluster", address]);
    expect(read.stdout).toBe("milk");
    const { stdout: users } = await command(["user", "list", "--json", "--cluster", address]);
    expect(JSON.parse(users).users).toEqual([{ name: "eve", read: [], write: [], admin: [] }]);
    const written = await command(["put", "carts", "bob", "x", "--w", "1", "--cluster", address]);
    expect(written.code).toBe(0);
    const versionAt = async (nodes: string): Promise<number> =>
      JSON.parse((await command(["put", "ids", "a", "1", "--json", "--cluster", nodes])).stdout)
        .version;
    expect(await versionAt(address)).toBeGreaterThan(await versionAt(cluster.addresses));
    node.signal("SIGTERM");
    expect((await node.finished).code).toBe(0);
    await expectIntact();
  });
});

test("a node whose place a copy took in earnest comes back when its operator says so", async () => {
  await cluster.kill("n3");
  cpSync(cluster.node("n3").dataDirectory, at("usurper"), { recursive: true });
  const copy = await startCopy(at("usurper"));
  await copy.firstLine();
  const { address, dataDirectory } = cluster.node("n3");
  const args = ["node", "--listen", address, "--data", dataDirectory];
  const refused = await coterie(args);
  expect(refused.code).toBe(6);
  expect(refused.stderr).toContain("coterie reclaim");
  copy.signal("SIGTERM");
  await copy.finished;
  expect((await coterie(["reclaim", dataDirectory])).code).toBe(0);
  await cluster.restart("n3");
  await expectIntact();
});

test("a node whose directory was rolled back in place recovers without an operator", async () => {
  const { dataDirectory } = cluster.node("n2");
  await cluster.kill("n2");
  cpSync(dataDirectory, at("snapshot"), { recursive: true });
  await cluster.restart("n2");
  expect((await cluster.run(["put", "ids", "b", "2"])).code).toBe(0);
  await cluster.kill("n2");
  rmSync(dataDirectory, { recursive: true });
  cpSync(at("snapshot"), dataDirectory, { recursive: true });
  await cluster.restart("n2");
  expect(cluster.log("n2")).toContain("the data directory is an older copy");
  await expectIntact();
  expect((await cluster.run(["get", "ids", "b"])).stdout).toBe("2");
});

describe("a bootstrap node whose disk was lost, started by a service file that says --init,", () => {
  const bootstrapNode = (): string[] => {
    const { id, address, dataDirectory } = cluster.node("n1");
    const where = ["--id", id, "--listen", address, "--data", dataDirectory];
    return ["node", "--json", ...where, "--init", "--owners", "n1,n2,n3"];
  };

  test("comes back to its cluster as one that lost its data", async () => {
    await cluster.kill("n1");
    rmSync(cluster.node("n1").dataDirectory, { recursive: true });
    const again = new CoterieProcess(bootstrapNode());
    await again.firstLine();
    expect(again.stderr).toMatch(/"recovering":true/);
    await expectIntact();
    again.signal("SIGTERM");
    await again.finished;
  });

  test("founds a second cluster when nobody answers, and the others go on with the first", async () => {
    await cluster.kill("n2", "n3");
    rmSync(cluster.node("n1").dataDirectory, { recursive: true });
    const second = new CoterieProcess(bootstrapNode());
    await second.firstLine();
    const { address } = cluster.node("n1");
    const others = ["n2", "n3"].map((id) => {
      const { address: listen, dataDirectory } = cluster.node(id);
      return new CoterieProcess([
        "node",
        "--json",
        "--listen",
        listen,
        "--data",
        dataDirectory,
        "--join",
        address,
      ]);
    });
    for (const other of others) await other.firstLine();
    await eventually(() => {
      for (const { stderr } of others) {
        expect(stderr).toMatch(/a node at a member's address belongs to another cluster/);
        expect(stderr).toMatch(/--id n1 --join 127/);
      }
    });
    const { address: two } = cluster.node("n2");
    const read = await command(["get", "carts", "alice", "--strict", "--cluster", two]);
    expect(read.stdout).toBe("milk");
    second.signal("SIGTERM");
    await second.finished;
    rmSync(cluster.node("n1").dataDirectory, { recursive: true });
    for (const other of others) other.signal("SIGTERM");
    await Promise.all(others.map((other) => other.finished));
    await cluster.restart("n1", "n2", "n3");
    await expectIntact();
  });
});

test("a bootstrap node without --id whose disk was lost comes back to its cluster, too", async () => {
  const [address, other] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [
    string,
    string,
  ];
  const founding = ["node", "--json", "--listen", address, "--data", at("unnamed"), "--init"];
  const clusterOf = async (cluster: string): Promise<unknown> => {
    await using store = await connect(cluster, { discover: false, connectTimeoutMs: PATIENCE_MS });
    return store.clusterId;
  };
  const first = new CoterieProcess(founding);
  await first.firstLine();
  const member = new CoterieProcess([
    "node",
    "--id",
    "member",
    "--listen",
    other,
    "--data",
    at("member"),
    "--join",
    address,
  ]);
  await member.firstLine();
  expect(
    (await command(["ring", "join", "member", "--cluster", address, "--timeout-ms", "120000"]))
      .code,
  ).toBe(0);
  first.signal("SIGKILL");
  await first.finished;
  rmSync(at("unnamed"), { recursive: true });
  const again = new CoterieProcess([...founding, "--init-wait-ms", "30000"]);
  await eventually(async () => expect(await clusterOf(address)).toBe(await clusterOf(other)));
  for (const node of [again, member]) node.signal("SIGKILL");
  await Promise.all([again.finished, member.finished]);
});

describe.concurrent("a cluster is founded once:", () => {
  const launch = async (names: readonly string[], init: readonly string[]) => {
    const addresses = await Promise.all(names.map(freeAddress));
    const list = addresses.join(",");
    const nodes = names.map(
      (id, i) =>
        new CoterieProcess([
          "node",
          "--json",
          "--id",
          id,
          "--listen",
          addresses[i]!,
          "--data",
          at(id),
          "--join",
          list,
          ...init,
        ]),
    );
    return { list, nodes };
  };
  const stop = async (nodes: readonly CoterieProcess[]): Promise<Finished[]> => {
    for (const node of nodes) node.signal("SIGTERM");
    return Promise.all(nodes.map((node) => node.finished));
  };

  test("by `coterie init`, which may run again, of nodes that wait and say so", async () => {
    const { list, nodes } = await launch(["a", "b", "c"], []);
    await eventually(() => expect(nodes[0]!.stderr).toContain("coterie init --cluster"));
    const first = await command(["init", "--cluster", list, "--json"]);
    expect(JSON.parse(first.stdout)).toMatchObject({ owners: ["a", "b", "c"], existed: false });
    for (const node of nodes) await node.firstLine();
    const again = await command(["init", "--cluster", list, "--json"]);
    const { clusterId } = JSON.parse(first.stdout) as { clusterId: string };
    expect(JSON.parse(again.stdout)).toMatchObject({ clusterId, existed: true });
    await stop(nodes);
  });

  test("by nodes that all start at once with --init and the same --join", async () => {
    const { list, nodes } = await launch(["d", "e", "f"], ["--init"]);
    for (const node of nodes) await node.firstLine();
    const ring = await command(["ring", "--cluster", list, "--json"]);
    const { owners } = JSON.parse(ring.stdout) as { owners: { id: string }[] };
    expect(owners.map(({ id }) => id)).toEqual(["d", "e", "f"]);
    await stop(nodes);
  });
});
