// What `bad-network/` cannot show with its one running cluster: its foundation, and the permissions of relayed calls.
import { join } from "node:path";
import { connect } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import { DialCredentials, kvClient, OwnCertificates } from "@coterie/transport-grpc";
import { CommitKey_Action as Action, Error_Code } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { FaultyProxy } from "../../failures/faulty-proxy.ts";
import { CoterieProcess, command } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const IDS = ["n1", "n2", "n3"];
const directory = temporaryDirectory();
const certificate = (name: string): string => join(directory.path, `${name}.crt`);
let nodes: CoterieProcess[];
let tunnel: FaultyProxy;
let entry: string;

const run = (line: string, user = "admin") =>
  command([...line.split(" "), "--json", "--cluster", entry, "--tls-cert", certificate(user)]);

beforeAll(async () => {
  for (const words of ["ca", `node ${IDS.join(" ")}`, "client admin --admin", "client till"])
    await command(["certs", ...words.split(" "), "--dir", directory.path]);
  const ports = await freePorts(IDS.length);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  nodes = IDS.map((id, index) => {
    const place = ["--listen", addresses[index]!, "--data", join(directory.path, id)];
    const cluster = ["--join", addresses.join(), "--tls-cert", certificate(id)];
    return new CoterieProcess(["node", "--id", id, ...place, ...cluster]);
  });
  tunnel = await FaultyProxy.before({ host: "127.0.0.1", port: ports[1]! }, "127.0.0.1");
  entry = `127.0.0.1:${tunnel.port}`;
  for (const node of nodes)
    await eventually(() => expect(node.stdout + node.stderr).toContain("no cluster yet"));
});
afterAll(async () => {
  tunnel.close();
  for (const node of nodes) node.signal("SIGKILL");
  await Promise.all(nodes.map(({ finished }) => finished));
  directory.remove();
});

test("init through a tunnel founds a cluster whose owners have nothing to recover", async () => {
  const { stdout, stderr } = await run("init --owners n1:1:a,n2:1:b,n3:1:c --partitions 16");
  expect(JSON.parse(stdout || stderr)).toMatchObject({ existed: false, owners: IDS });
  const status = JSON.parse(
    await eventually(async () => {
      const { stdout: text } = await run("status");
      expect(JSON.parse(text).nodes.map(({ answers }: { answers: boolean }) => answers)).toEqual([
        true,
        true,
        true,
      ]);
      return text;
    }),
  );
  expect(status.nodes).toMatchObject(IDS.map(() => ({ recoveringPartitions: 0 })));
  for (const node of nodes) expect(node.stdout + node.stderr).not.toContain('"recovering":true');
});

test("a relayed call has the permissions of its user, and not those of the node that relays it", async () => {
  await eventually(async () => expect((await run("user set till --read carts")).code).toBe(0));
  for (const bucket of ["carts", "secrets"])
    expect((await run(`put ${bucket} alice milk`)).code).toBe(0);
  const tls = { cert: certificate("till") };
  await using store = await connect(entry, { tls, discover: false, timeoutMs: PATIENCE_MS });
  expect((await store.rawBucket("carts").keys({ level: "all" }).next()).value).toMatchObject({
    key: "alice",
  });

  const refused = await run("hints drain --node n3", "till");
  expect(JSON.parse(refused.stderr).error).toMatchObject({ code: "forbidden" });
  expect(JSON.parse((await run("hints drain --node n3")).stdout)).toMatchObject({ node: "n3" });
  const log = () => nodes[2]!.stdout + nodes[2]!.stderr;
  await eventually(() =>
    expect(log()).toMatch(/user admin.*through n2.*DrainHints|DrainHints.*user admin.*through n2/),
  );
});

test("a relayed commit writes only in the buckets of its user", async () => {
  for (const name of ["bank", "vault"])
    await eventually(async () =>
      expect((await run(`bucket create ${name} --mode linearizable`)).code).toBe(0),
    );
  await eventually(async () =>
    expect((await run("user set till --write bank --read vault")).code).toBe(0),
  );
  const credentials = new DialCredentials(new OwnCertificates({ cert: certificate("till") }));
  const client = kvClient(entry, { credentials, timeoutMs: PATIENCE_MS });
  const keys = ["a", "b"].map((key) => ({
    action: Action.PUT,
    key: Buffer.from(key),
    ifVersion: 0,
  }));
  const commit = (bucket: string) => client.commit({ bucket, keys }, { nodeId: "n3" });
  const results = [await commit("bank"), await commit("bank"), await commit("vault")];
  client.close();
  expect(results).toMatchObject([
    { type: "ok" },
    { error: { code: Error_Code.VERSION_MISMATCH, mismatches: [{ index: 1 }] } },
    { error: { code: Error_Code.FORBIDDEN } },
  ]);
  expect((await run("get bank b")).code).toBe(0);
  expect((await run("keys vault")).stdout).toBe("");
});

test("a command names the nodes if --node is none of them", async () => {
  const { code, stderr } = await run("backup /nowhere --one-node --node n9");
  expect([code, JSON.parse(stderr).error.message]).toEqual([
    2,
    'there is no node "n9"; the nodes are n1, n2, n3',
  ]);
});
