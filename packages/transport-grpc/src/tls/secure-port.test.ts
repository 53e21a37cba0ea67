import { execFile } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { promisify } from "node:util";
import { type Identity, parseAddress } from "@coterie/core";
import { type ChannelCredentials, credentials } from "@grpc/grpc-js";
import { afterEach, describe, expect, test, vi } from "vitest";
import { linkTo, merge, readResult, TestNode, type TestNodeOptions } from "../../test/node.ts";
import { kvClient } from "../unary-client.ts";
import { type CertificateFiles, OwnCertificates } from "./certificates.ts";
import { DialCredentials } from "./dial-credentials.ts";
import { OpenConnections } from "./open-connections.ts";

/**
 * Certificates that `coterie certs` has made, valid for 100 years: of nodes and a user of the cluster `shop`,
 * `expired`, and `stray`, which the same authority has signed for the cluster `bank`. `bank/n9` has another authority.
 */
const folder = new URL("../../test/tls/", import.meta.url).pathname;
const certificateOf = (name: string): CertificateFiles => ({ cert: `${folder}${name}.crt` });
const read = (name: string): Buffer => readFileSync(`${folder}${name}`);

const cleanup: (() => void)[] = [];
afterEach(() => {
  for (const step of cleanup.splice(0).reverse()) step();
});

async function listen(options: TestNodeOptions): Promise<string> {
  const node = new TestNode(options);
  cleanup.push(() => node.stop());
  return node.listen();
}

async function secureNode(options: TestNodeOptions = {}, isPlainAllowed = false) {
  const refused: string[] = [];
  const from: string[] = [];
  const tls = {
    certificates: new OwnCertificates(certificateOf("shop/n1")),
    isPlainAllowed,
    onRefused: (address: string, reason: string) => {
      from.push(address);
      refused.push(reason);
    },
  };
  return { address: await listen({ ...options, tls }), refused, from };
}

/** What a client with these credentials gets: "ok", or why not. */
async function outcome(address: string, secure?: ChannelCredentials): Promise<string> {
  const client = kvClient(address, { timeoutMs: 10_000, ...(secure && { credentials: secure }) });
  const link = linkTo(address, { ...(secure && { credentials: secure }), failFast: true });
  cleanup.push(
    () => client.close(),
    () => link.close(),
  );
  const unary = await client.getTopology({});
  const streamed = await link.call(merge(new Uint8Array(10)), 10_000);
  const said = unary.type === "ok" ? "ok" : unary.error.message;
  // Sessions and unary calls are told the same.
  expect(streamed.type === "reply" ? "ok" : streamed.reason).toBe(said);
  return said;
}

const dialWith = (name: string, isPlainAllowed = false): DialCredentials =>
  new DialCredentials(new OwnCertificates(certificateOf(name)), isPlainAllowed);

describe("a node with a certificate", () => {
  test("serves nodes and users of its cluster, and both ends know each other's identity", async () => {
    const seen: (Identity | undefined)[] = [];
    const { address, refused } = await secureNode({
      onOpen: ({ identity }) => void seen.push(identity),
    });
    for (const name of ["shop/n2", "shop/ann"]) {
      expect(await outcome(address, dialWith(name))).toBe("ok");
    }
    const link = linkTo(address, {
      credentials: dialWith("shop/n2"),
      check: (_, identity) => void seen.push(identity),
    });
    cleanup.push(() => link.close());
    await link.call(merge(new Uint8Array(10)), 10_000);
    const shop = { cluster: "shop", isAdmin: false };
    expect(seen.slice(0, 2)).toEqual([
      { ...shop, kind: "node", name: "n2" },
      { ...shop, kind: "user", name: "ann" },
    ]);
    expect(seen).toContainEqual({ ...shop, kind: "node", name: "n1" });
    expect(refused).toEqual([]);
  });

  test("tells each client that it refuses what is wrong", async () => {
    const { address, refused } = await secureNode();
    const named = address.replace("127.0.0.1", "localhost");
    const ca = read("shop/ca.crt");
    const by = (name: string) =>
      credentials.createSsl(ca, read(`${name}.key`), read(`${name}.crt`));
    expect(await outcome(address)).toMatch(/accepts only connections with TLS.*--tls-cert/);
    expect(await outcome(named, credentials.createSsl(ca))).toMatch(/who have a certificate/);
    expect(await outcome(named, by("shop/expired"))).toMatch(
      /certificate of user old of cluster shop has expired on 2\d{3}-.*renew it/,
    );
    expect(await outcome(named, by("bank/n9"))).toMatch(
      /node n9 of cluster bank was signed by an unknown authority/,
    );
    expect(await outcome(named, by("shop/stray"))).toMatch(
      /node n9 is for cluster bank, and node n1 belongs to cluster shop/,
    );
    expect(new Set(refused).size).toBe(5);
  });

  test("reports from where a client came that does not trust it", async () => {
    const { address, refused, from } = await secureNode();
    expect(await outcome(address, dialWith("bank/n9"))).toMatch(/signed by an unknown authority/);
    await expect.poll(() => refused.length).toBeGreaterThan(0);
    expect(refused[0]).toMatch(/ended the connection during the TLS handshake/);
    expect(from[0]).toMatch(/^127\.0\.0\.1:\d+$/);
  });

  test.each(["TLSv1.2", "TLSv1.3"] as const)(
    "resumes no session of %s, so it checks each certificate",
    async (maxVersion) => {
      const { address } = await secureNode();
      const files = {
        ca: read("shop/ca.crt"),
        cert: read("shop/ann.crt"),
        key: read("shop/ann.key"),
      };
      const options = { ...parseAddress(address)!, ...files, maxVersion };
      const first = connect(options).resume();
      const [session] = await once(first, "session");
      const second = connect({ ...options, session });
      cleanup.push(
        () => first.destroy(),
        () => second.destroy(),
      );
      await once(second, "secureConnect");
      expect(second.isSessionReused()).toBe(false);
    },
  );

  test("accepts connections without TLS while the cluster changes over", async () => {
    const { address } = await secureNode({}, true);
    expect(await outcome(address)).toBe("ok");
    expect(await outcome(address, dialWith("shop/n2"))).toBe("ok");
  });

  test("serves clients in other languages, which check its name", async () => {
    const { address } = await secureNode();
    const buf = new URL("../../node_modules/.bin/buf", import.meta.url).pathname;
    const own = ["--cert", `${folder}shop/ann.crt`, "--key", `${folder}shop/ann.key`];
    const trusted = ["--cacert", `${folder}shop/ca.crt`, "--protocol", "grpc"];
    const { stdout } = await promisify(execFile)(
      buf,
      ["curl", ...trusted, ...own, "--list-services", `https://${address}`],
      { timeout: 20_000 },
    );
    expect(stdout).toContain("grpc.health.v1.Health");
  });
});

describe("a client with a certificate", () => {
  test("refuses a server that is no node of its cluster", async () => {
    const as = (name: string): Promise<string> =>
      listen({ tls: { certificates: new OwnCertificates(certificateOf(name)) } });
    const client = dialWith("shop/ann");
    expect(await outcome(await as("bank/n9"), client)).toMatch(/signed by an unknown authority/);
    expect(await outcome(await as("shop/stray"), client)).toMatch(/belongs to cluster bank/);
    // A user's certificate is not made for servers, so OpenSSL refuses it before its name is looked at.
    expect(await outcome(await as("shop/ann"), client)).toMatch(/certificate of user ann/);
  });

  test("reports a node without TLS, unless TLS is optional", async () => {
    const address = await listen({});
    expect(await outcome(address, dialWith("shop/n2"))).toMatch(/the node does not speak TLS/);
    expect(await outcome(address, dialWith("shop/n2", true))).toBe("ok");
  });
});

describe("an open connection", () => {
  /** A call of `client` that waits in the node. The end named by `side` watches its connections. */
  async function runningCall(side: "accepted" | "dialled", client = "shop/n2") {
    const directory = mkdtempSync(join(tmpdir(), "certificates-"));
    const ca = join(directory, "ca.crt");
    writeFileSync(ca, `${read("shop/ca.crt")}\n${read("bank/ca.crt")}`);
    const ofNode = new OwnCertificates({
      ...certificateOf(client === "bank/n9" ? "shop/stray" : "shop/n1"),
      ca,
    });
    const ofClient = new OwnCertificates({ ...certificateOf(client), ca });
    const certificates = side === "accepted" ? ofNode : ofClient;
    const revoked = new Set<string>();
    const connections = new OpenConnections({
      certificates,
      whyRevoked: ({ name }) => (revoked.has(name) ? `${name} is revoked` : undefined),
    });
    const answers: (() => void)[] = [];
    const address = await listen({
      tls: { certificates: ofNode, ...(side === "accepted" && { connections }) },
      handle: () =>
        new Promise((resolve) => answers.push(() => resolve(readResult(new Uint8Array())))),
    });
    const secure = new DialCredentials(
      ofClient,
      false,
      side === "dialled" ? connections : undefined,
    );
    const link = linkTo(address, { credentials: secure });
    cleanup.push(
      () => link.close(),
      () => rmSync(directory, { recursive: true }),
    );
    const call = () => link.call(merge(new Uint8Array(1)), 60_000);
    const running = call();
    await expect.poll(() => answers.length, { timeout: 30_000 }).toBe(1);
    const endMs = Math.min(...[ofNode, ofClient].map(({ current }) => current.expires.getTime()));
    /** Whether the connection still carries the answer. */
    const isAnswered = async (): Promise<boolean> => {
      answers[0]!();
      return (await running).type === "reply";
    };
    return { address, secure, ca, certificates, connections, revoked, endMs, call, isAnswered };
  }

  describe.each(["accepted", "dialled"] as const)("that was %s", (side) => {
    test("stays while its certificates are valid", async () => {
      const { connections, endMs, isAnswered } = await runningCall(side);
      connections.review();
      connections.review(endMs - 60_000);
      expect(await isAnswered()).toBe(true);
    });

    test("is cut when a certificate expires", async () => {
      const { connections, endMs, isAnswered } = await runningCall(side);
      connections.review(endMs);
      expect(await isAnswered()).toBe(false);
    });

    test("is cut when the other end is revoked, and the next one is refused", async () => {
      const { address, secure, connections, revoked, isAnswered } = await runningCall(side);
      revoked.add(side === "accepted" ? "n2" : "n1");
      connections.review();
      expect(await isAnswered()).toBe(false);
      expect(await outcome(address, secure)).toMatch(/n. is revoked/);
    });

    test("is cut when the authority of the other end is dropped", async () => {
      const { ca, certificates, connections, isAnswered } = await runningCall(side, "bank/n9");
      connections.review();
      writeFileSync(ca, read(side === "accepted" ? "shop/ca.crt" : "bank/ca.crt"));
      certificates.refresh();
      connections.review();
      connections.review(Date.now() + 30_000);
      expect(await isAnswered()).toBe(false);
    });
  });

  test("tells a plain client to leave before its certificate expires", async () => {
    const random = vi.spyOn(Math, "random").mockReturnValue(0);
    cleanup.push(() => random.mockRestore());
    const { address, connections, endMs } = await runningCall("accepted");
    const [ca, key, cert] = ["ca.crt", "n2.key", "n2.crt"].map((name) => read(`shop/${name}`));
    const client = connectHttp2(`https://${address}`, {
      ca,
      key,
      cert,
      checkServerIdentity: () => undefined,
    });
    cleanup.push(() => client.destroy());
    await once(client, "remoteSettings");
    const told = once(client, "goaway");
    connections.review(endMs - 1_000);
    expect((await told)[0]).toBe(0);
  });

  test("turns new calls away and answers running ones before its certificate expires", async () => {
    const random = vi.spyOn(Math, "random").mockReturnValue(0);
    cleanup.push(() => random.mockRestore());
    const { connections, endMs, call, isAnswered } = await runningCall("accepted");
    connections.review(endMs - 1_000);
    expect(await call()).toMatchObject({ reply: { body: { case: "error" } } });
    expect(await isAnswered()).toBe(true);
  });
});

/** When the certificate expires that a new connection to the node gets to see. */
function expiryAt(address: string): Promise<string> {
  const { host, port } = parseAddress(address)!;
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, ca: read("shop/ca.crt") }, () => {
      resolve(socket.getPeerCertificate().valid_to);
      socket.destroy();
    });
    socket.once("error", reject);
  });
}

describe("OwnCertificates", () => {
  const copy = (from: string, to: string): void => {
    for (const kind of ["crt", "key"]) copyFileSync(`${folder}${from}.${kind}`, `${to}.${kind}`);
  };

  test("takes over replaced files for new connections, and keeps the old ones while the new are broken", async () => {
    const directory = mkdtempSync(join(tmpdir(), "certificates-"));
    cleanup.push(() => rmSync(directory, { recursive: true }));
    const own = join(directory, "node");
    copy("shop/n1", own);
    copyFileSync(`${folder}shop/ca.crt`, join(directory, "ca.crt"));
    const faults: string[] = [];
    const certificates = new OwnCertificates(
      { cert: `${own}.crt` },
      { fault: (reason) => void faults.push(reason) },
    );
    const address = await listen({ tls: { certificates } });
    const first = await expiryAt(address);
    copy("shop/renewed", own);
    certificates.refresh();
    const second = await expiryAt(address);
    expect(second).not.toBe(first);
    writeFileSync(`${own}.key`, read("shop/n1.key"));
    for (let looks = 0; looks < 3; looks++) certificates.refresh();
    expect(faults).toEqual([
      expect.stringMatching(/its private key belongs to another certificate/),
    ]);
    expect(await expiryAt(address)).toBe(second);
  });

  test("goes on when the files cannot be reached, and reads them when only their permissions have changed", () => {
    const directory = mkdtempSync(join(tmpdir(), "certificates-"));
    cleanup.push(() => rmSync(directory, { recursive: true }));
    const own = join(directory, "node");
    copy("shop/n1", own);
    const faults: string[] = [];
    let reads = 0;
    const certificates = new OwnCertificates(
      { cert: `${own}.crt`, ca: `${folder}shop/ca.crt` },
      { fault: (reason) => void faults.push(reason), read: () => void reads++ },
    );
    rmSync(`${own}.crt`);
    symlinkSync(`${own}.crt`, `${own}.crt`);
    for (let looks = 0; looks < 3; looks++) certificates.refresh();
    expect(faults).toEqual([expect.stringMatching(/certificate cannot be read: ELOOP/)]);
    rmSync(`${own}.crt`);
    copy("shop/n1", own);
    certificates.refresh();
    expect(reads).toBe(1);
    chmodSync(`${own}.key`, 0o640);
    certificates.refresh();
    expect(reads).toBe(2);
  });

  test("a node refuses authorities that did not issue its own certificate", () => {
    const files = { ...certificateOf("shop/n1"), ca: `${folder}bank/ca.crt` };
    expect(() => new OwnCertificates(files)).toThrow(/does not have the authority of .*n1.crt/);
  });

  test("never takes over the certificate of another node", async () => {
    const directory = mkdtempSync(join(tmpdir(), "certificates-"));
    cleanup.push(() => rmSync(directory, { recursive: true }));
    const own = join(directory, "node");
    copy("shop/n1", own);
    const faults: string[] = [];
    const certificates = new OwnCertificates(
      { cert: `${own}.crt`, ca: `${folder}shop/ca.crt` },
      { fault: (reason) => void faults.push(reason) },
    );
    copy("shop/n2", own);
    for (let looks = 0; looks < 3; looks++) certificates.refresh();
    expect(faults).toEqual(["the new certificate is for node n2, and this is node n1"]);
    expect(certificates.current.identity.name).toBe("n1");
  });

  test.each([
    ["shop/none", /certificate cannot be read: ENOENT/],
    ["shop/expired", /user old in .* expired on .*certs client old --renew/],
  ])("says what is wrong with %s", (name, sentence) => {
    expect(() => new OwnCertificates(certificateOf(name))).toThrow(sentence);
  });
});
