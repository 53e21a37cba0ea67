import { readFileSync } from "node:fs";
import { Error_Code as Code, KvService } from "@coterie/wire";
import { Client, credentials, Metadata, ServerCredentials, status as Status } from "@grpc/grpc-js";
import { afterEach, describe, expect, test } from "vitest";
import { Cable } from "../../test/cable.ts";
import { canIsolate, runIsolated } from "../../test/isolated.ts";
import { linkTo, merge, TestNode } from "../../test/node.ts";
import { until } from "../../test/until.ts";
import { GrpcServer } from "../grpc-server.ts";
import { OwnCertificates } from "../tls/certificates.ts";
import { DialCredentials } from "../tls/dial-credentials.ts";
import { kvClient } from "../unary-client.ts";

const cleanup: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const step of cleanup.splice(0).reverse()) await step();
});

const file = (name: string): Buffer =>
  readFileSync(new URL(`../../test/tls/localhost-${name}.pem`, import.meta.url));
const certificate = file("certificate");

/** Uses a name, because Node warns of an IP address as a server name. */
const named = (address: string): string => address.replace("127.0.0.1", "localhost");

/** A node that speaks TLS, and a cable to it. */
async function secureNode(at?: string): Promise<{ address: string; cable: Cable }> {
  const node = new TestNode({
    credentials: ServerCredentials.createSsl(null, [
      { private_key: file("key"), cert_chain: certificate },
    ]),
  });
  const address = await node.listen(at);
  const cable = await Cable.to(() => address);
  cleanup.push(
    () => node.stop(),
    () => cable.close(),
  );
  return { address, cable };
}

describe("with credentials for TLS", () => {
  test("links and unary clients work, and clients without certificates are refused", async () => {
    const { address } = await secureNode();
    const secure = credentials.createSsl(certificate);
    const link = linkTo(named(address), { credentials: secure });
    const client = kvClient(named(address), { credentials: secure });
    const plain = kvClient(address, { timeoutMs: 500 });
    cleanup.push(
      () => link.close(),
      () => client.close(),
      () => plain.close(),
    );
    expect(await link.call(merge(new Uint8Array(10)), 10_000)).toMatchObject({ type: "reply" });
    expect(await client.getTopology({})).toMatchObject({ type: "ok" });
    expect(await plain.getTopology({})).toMatchObject({ type: "failed" });
  });

  test("they reach an IP address, but only if the certificate names it", async () => {
    const askAt = async (at: string) => {
      const { address } = await secureNode(at);
      const client = kvClient(address, { credentials: credentials.createSsl(certificate) });
      cleanup.push(() => client.close());
      return client.getTopology({});
    };
    expect(await askAt("127.0.0.1:0")).toMatchObject({ type: "ok" });
    expect(await askAt("[::1]:0")).toMatchObject({
      error: { message: expect.stringMatching(/::1.* is not in the cert's/) },
    });
  });

  test("credentials need not be of our class, as those of another copy of grpc-js are not", async () => {
    const { address } = await secureNode();
    const own = credentials.createSsl(certificate);
    const foreign = { _createSecureConnector: own._createSecureConnector.bind(own) } as typeof own;
    const client = kvClient(named(address), { credentials: foreign });
    cleanup.push(() => client.close());
    expect(await client.getTopology({})).toMatchObject({ type: "ok" });
  });

  test("what credentials add to a call reaches the server", async () => {
    const pair = { private_key: file("key"), cert_chain: certificate };
    const server = new GrpcServer({ credentials: ServerCredentials.createSsl(null, [pair]) });
    server.addService(KvService, {
      getTopology: async (_, { metadata }) => ({ epoch: Number(metadata.get("token")) }),
    });
    await server.bind("127.0.0.1:0");
    const token = credentials.createFromMetadataGenerator((_, done) =>
      done(null, Metadata.fromHttp2Headers({ token: "7" })),
    );
    const client = kvClient(named(server.address!), {
      credentials: credentials.createSsl(certificate).compose(token),
    });
    cleanup.push(
      () => server.stop(),
      () => client.close(),
    );
    expect(await client.getTopology({})).toMatchObject({ response: { epoch: 7 } });
  });

  test("if the credentials of a call fail, it is not sent and is UNAUTHENTICATED", async () => {
    const { address } = await secureNode();
    const token = credentials.createFromMetadataGenerator((_, done) => done(new Error("no token")));
    const client = kvClient(named(address), {
      credentials: credentials.createSsl(certificate).compose(token),
    });
    cleanup.push(() => client.close());
    expect(await client.put({})).toMatchObject({
      status: Status.UNAUTHENTICATED,
      error: { code: Code.UNAVAILABLE, message: "no token" },
    });
  });

  test("a client of grpc-js can use our credentials", async () => {
    const cert = new URL("../../test/tls/shop/n1.crt", import.meta.url).pathname;
    const certificates = new OwnCertificates({ cert });
    const node = new TestNode({ tls: { certificates } });
    const client = new Client(await node.listen(), new DialCredentials(certificates));
    cleanup.push(
      () => node.stop(),
      () => client.close(),
    );
    const same = (bytes: Buffer): Buffer => bytes;
    const path = `/${KvService.typeName}/GetTopology`;
    const error = await new Promise((resolve) =>
      client.makeUnaryRequest(path, same, same, Buffer.alloc(0), resolve),
    );
    expect(error).toBeNull();
  });

  test("a connection that is stuck in its handshake is cut, and a later one works", async () => {
    const { cable } = await secureNode();
    cable.deafen(true);
    const link = linkTo(named(cable.address), {
      credentials: credentials.createSsl(certificate),
      limits: { connectTimeoutMs: 100, backoffMaxMs: 50 },
    });
    cleanup.push(() => link.close());
    const call = link.call(merge(new Uint8Array(10)), 10_000);
    await until(() => cable.taken >= 3, "several attempts");
    cable.deafen(false);
    expect(await call).toMatchObject({ type: "reply" });
    await until(() => cable.open === 1, "the stuck connections to be closed");
  });
});

describe("without", () => {
  test.skipIf(!canIsolate)(
    "a program ends when it closes clients whose machine is off (needs Linux)",
    async () => {
      // Packets to this address vanish inside the test's own network.
      const setup = "ip addr add 10.9.9.1/32 dev lo; ip route add 10.9.9.9 dev lo";
      expect(await runIsolated(setup, "close-while-connecting.ts", "10.9.9.9:7400")).toBe(
        "2 sockets, then 0",
      );
    },
  );

  test("closing a client that is still connecting leaves no connection behind", async () => {
    const cable = await Cable.to(() => undefined);
    cleanup.push(() => cable.close());
    const client = kvClient(cable.address);
    const call = client.getTopology({}, { timeoutMs: 200 });
    await until(() => cable.open === 1, "the connection");
    client.close();
    await call;
    await until(() => cable.open === 0, "the connection to be closed");
  });
});
