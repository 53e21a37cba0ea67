import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect as connectTcp } from "node:net";
import { createServer, type Server } from "node:tls";
import { fileURLToPath } from "node:url";
import { type ConnectOptions, connect } from "@coterie/client";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";

const pem = (name: string): string =>
  fileURLToPath(
    new URL(`../../../packages/transport-grpc/test/tls/localhost-${name}.pem`, import.meta.url),
  );
const CA = pem("certificate");

let cluster: MemoryCluster;
const proxies: Server[] = [];
let address: string;

/** Starts a proxy for the first node, and returns its port. */
async function startProxy(host: string): Promise<number> {
  const port = Number(cluster.node("n1").address.split(":")[1]);
  const own = { cert: readFileSync(CA), key: readFileSync(pem("key")), ALPNProtocols: ["h2"] };
  const proxy = createServer(own, (secured) => {
    const plain = connectTcp(port, "127.0.0.1");
    secured.pipe(plain).pipe(secured);
    secured.on("error", () => {}).on("close", () => plain.destroy());
    plain.on("error", () => {}).on("close", () => secured.destroy());
  });
  proxies.push(proxy);
  await once(proxy.listen(0, host), "listening");
  return (proxy.address() as AddressInfo).port;
}

beforeAll(async () => {
  cluster = await MemoryCluster.start();
  address = `localhost:${await startProxy("127.0.0.1")}`;
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => {
  for (const proxy of proxies) proxy.close();
  return cluster.stop();
});

const PATIENT = { connectTimeoutMs: 30_000, timeoutMs: 30_000 };

async function expectToWork(options: ConnectOptions): Promise<void> {
  await using store = await connect(address, { ...PATIENT, ...options });
  const notes = store.bucket<number>("notes", { merge: "lww" });
  const value = Math.random();
  await notes.put("k", value, { strict: true });
  expect(await notes.get("k", { strict: true })).toMatchObject({ value });
}

test.each([
  ["a path", { tls: { ca: CA } }],
  ["text", { tls: { ca: readFileSync(CA, "utf8") }, discover: false }],
  ["bytes", { tls: { ca: readFileSync(CA) }, discover: false }],
])("a client works through a proxy that ends TLS, with the authority as %s", (_, options) =>
  expectToWork(options),
);

test("`tls: true` trusts the authority that the environment names", async () => {
  vi.stubEnv("COTERIE_TLS_CA", CA);
  await expectToWork({ tls: true, discover: false });
});

test("`tls: true` trusts no unknown authority, and says what to pass", async () => {
  await expect(connect(address, { ...PATIENT, tls: true, failFast: true })).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: expect.stringMatching(/self.signed certificate.*pass its authority as tls: \{ ca \}/),
  });
});

test.runIf(process.platform === "linux")(
  "a proxy whose certificate is for another host is refused (needs Linux)",
  async () => {
    const other = `127.0.0.2:${await startProxy("127.0.0.2")}`;
    const connecting = connect(other, { ...PATIENT, tls: { ca: CA }, failFast: true });
    await expect(connecting).rejects.toThrow(/does not match certificate's altnames/);
  },
);

test("`tls: true` never connects without encryption", async () => {
  const node = cluster.node("n1").address;
  await expect(connect(node, { ...PATIENT, tls: true, failFast: true })).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: expect.stringContaining("does not speak TLS"),
  });
});
