import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ConnectOptions, CoterieError, connect, type Store } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import { credentials } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { issue } from "../../../apps/cli/src/cluster/access/authority.ts";
import { CoterieProcess, coterie } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { type Load, startLoad } from "../../support/load.ts";
import { RealCluster } from "../../support/real-cluster.ts";

// The tests use one cluster, and each goes on where the previous one has ended. The cluster begins without TLS.
let cluster: RealCluster;
let plain: Store;
let load: Load;
beforeAll(async () => {
  cluster = await RealCluster.start();
  // Before the load: the first of these commands block this process, on a busy machine for longer than a call may take.
  await make("ca --cluster-name shop");
  await make("node n1 n2 n3");
  await make("client admin --admin");
  await make("client till");
  plain = await connect(cluster.addresses, { timeoutMs: 15_000 });
  load = startLoad({ via: plain, bucket: "carts", pace: { perSecond: 50 } });
});
afterAll(async () => {
  await load.stop();
  plain.close();
  await cluster.stop();
});

const certs = () => join(cluster.directory, "certs");
const certificate = (name: string) => join(certs(), `${name}.crt`);

/** Makes certificates for the cluster, as an operator does. */
async function make(words: string, folder = certs()): Promise<void> {
  const { code, stderr } = await cluster.run(["certs", ...words.split(" "), "--dir", folder]);
  expect(code, stderr).toBe(0);
}

/** Restarts the nodes one by one. */
async function roll(): Promise<void> {
  for (const { id } of cluster.nodes) {
    await cluster.end(id);
    await cluster.restart(id);
    await cluster.settled({ recovered: true });
  }
}

/** Ends the load, and expects that none of its calls has failed. */
async function expectNoFailure(): Promise<void> {
  await load.stop();
  expect(load.calls.length).toBeGreaterThan(100);
  expect(load.calls.filter(({ error }) => error !== undefined)).toEqual([]);
}

/** Why a client cannot connect or read. */
async function refusal(options: ConnectOptions, bucket = "carts"): Promise<string> {
  try {
    const patience = { failFast: true, connectTimeoutMs: 30_000, timeoutMs: 30_000 };
    // gRPC's own credentials check the name of the node, which must not be an IP address.
    const address = cluster.node("n1").address.replace("127.0.0.1", "localhost");
    await using store = await connect(address, { discover: false, ...patience, ...options });
    await store.bucket(bucket).get("alice");
    return "none";
  } catch (error) {
    if (!(error instanceof CoterieError)) throw error;
    return `${error.code}: ${error.message}`;
  }
}

test("a running cluster changes over to TLS by restarts of single nodes, and no call fails", async () => {
  cluster.certificates = certs();
  cluster.options = ["--tls-optional"];
  await roll();
  await expectNoFailure();
  plain.close();

  const secure = await connect(cluster.addresses, {
    tls: { cert: certificate("till") },
    timeoutMs: 15_000,
  });
  plain = secure;
  load = startLoad({ via: secure, bucket: "carts", pace: { perSecond: 50 } });
  // Nobody is refused yet, but the log says who would be.
  await eventually(() => {
    const logs = cluster.nodes.map(({ id }) => cluster.log(id)).join("");
    expect(logs).toMatch(/does not know user till.*"isEnforced":false/);
  });
  const admin = ["--tls-cert", certificate("admin")];
  const permissions = ["--write", "carts", "--read", "carts"];
  const printed = await cluster.changeUser("set", "till", ...permissions, ...admin);
  expect(printed).toBe("user till may read carts; write carts\n");
  cluster.options = [];
  await roll();
});

test("certificates and their authority are replaced while the cluster runs, and no call fails", async () => {
  const readAgain = async (count: number): Promise<void> => {
    await eventually(() => {
      for (const { id } of cluster.nodes) {
        expect(cluster.log(id).split('"msg":"uses a new certificate"').length - 1).toBe(count);
      }
    });
  };
  const before = cluster.log("n1").split('"msg":"uses a new certificate"').length - 1;
  await make("ca --renew");
  await readAgain(before + 1);
  await make("node n1 n2 n3 --renew");
  await readAgain(before + 2);
  const authorities = readFileSync(certificate("ca"), "utf8");
  const end = "-----END CERTIFICATE-----";
  await make("client till --renew");
  writeFileSync(certificate("ca"), authorities.slice(0, authorities.indexOf(end) + end.length));
  await readAgain(before + 3);
  // New connections of nodes and clients now rest on the new authority alone.
  await cluster.end("n2");
  await cluster.restart("n2");
  await cluster.settled({ recovered: true });
  await expectNoFailure();
});

test("a user without the right is refused with a sentence that names the cause", async () => {
  expect(await refusal({ credentials: { cert: certificate("till") } as never })).toMatch(
    /^INVALID: .* for the files of a certificate, use the option tls$/,
  );
  expect(await refusal({ tls: { cert: certificate("till") } })).toBe("none");
  expect(await refusal({ tls: { cert: certificate("till") } }, "salaries")).toBe(
    'FORBIDDEN: user till has no permission to read bucket "salaries"',
  );
  expect(await refusal({ tls: false })).toMatch(/^FORBIDDEN: .* accepts only connections with TLS/);
  expect(await refusal({ tls: true })).toMatch(/Nodes need a certificate of the client/);
  expect(await refusal({ tls: { ca: certificate("ca") } })).toMatch(
    /^FORBIDDEN: .* who have a certificate/,
  );
  const authority = {
    certificate: readFileSync(certificate("ca"), "utf8"),
    key: readFileSync(join(certs(), "ca.key"), "utf8"),
  };
  const late = { cluster: "shop", kind: "user", name: "till", isAdmin: false } as const;
  const expired = await issue(authority, late, [], -1);
  const [ca, key, cert] = [authority.certificate, expired.key, expired.certificate].map(
    Buffer.from,
  );
  expect(await refusal({ credentials: credentials.createSsl(ca, key, cert) })).toMatch(
    /^FORBIDDEN: .* certificate of user till of cluster shop has expired/,
  );
  await make("client eve");
  expect(await refusal({ tls: { cert: certificate("eve") } })).toMatch(
    /^FORBIDDEN: .* does not know user eve/,
  );
});

test("who may only read creates no bucket", async () => {
  await make("client guest");
  await make("client boss --admin");
  const admin = ["--tls-cert", certificate("boss")];
  await cluster.changeUser("set", "guest", "--read", "*", ...admin);
  const guest = ["--tls-cert", certificate("guest")];
  const absent = await cluster.run(["get", "plans", "k", ...guest]);
  expect(absent.code, absent.stderr).toBe(3);
  expect((await cluster.run(["bucket", "list", ...admin])).stdout).not.toContain("plans");
  expect(await cluster.run(["put", "plans", "k", "v", ...admin])).toMatchObject({ code: 0 });
  expect(await cluster.run(["get", "plans", "k", ...guest])).toMatchObject({ stdout: "v" });
});

test("a node that has lost its certificate from its settings does not open the data of a cluster with users", async () => {
  await cluster.end("n3");
  const [port] = await freePorts(1);
  const { code, stderr } = await coterie([
    ...["node", "--listen", `0.0.0.0:${port}`, "--advertise", cluster.node("n3").address],
    ...["--data", cluster.node("n3").dataDirectory, "--insecure", "--log-level", "silent"],
  ]);
  expect(code).toBe(2);
  expect(stderr).toMatch(/^coterie: the cluster has users with permissions, .* --ignore-users/);
  await cluster.restart("n3");
});

test("a node of another cluster does not get in, and says why", async () => {
  const other = join(cluster.directory, "other");
  await make("ca --cluster-name shop", other);
  await make("node n4", other);
  const [port] = await freePorts(1);
  const stranger = new CoterieProcess([
    ...["node", "--listen", `127.0.0.1:${port}`, "--data", join(cluster.directory, "n4")],
    ...["--tls-cert", join(other, "n4.crt"), "--join", cluster.node("n1").address],
  ]);
  await eventually(() => {
    expect(stranger.stderr).toMatch(/node n1 of cluster shop was signed by an unknown authority/);
  });
  stranger.signal("SIGTERM");
  await stranger.finished;
});
