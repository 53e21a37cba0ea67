import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createSecureServer, createServer, type Http2Session } from "node:http2";
import type { AddressInfo } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { linkTo, TestNode } from "../test/node.ts";
import { WINDOW_BYTES } from "./channel-options.ts";
import { OwnCertificates } from "./tls/certificates.ts";
import { DialCredentials } from "./tls/dial-credentials.ts";

const folder = new URL("../test/tls/shop/", import.meta.url).pathname;
const certificates = new OwnCertificates({ cert: `${folder}n1.crt` });
const [ca, cert, key] = ["ca.crt", "n2.crt", "n2.key"].map((name) => readFileSync(folder + name));

/** Looks at the windows that the other end of a plain HTTP/2 session has announced. */
async function expectWideWindows(session: Http2Session): Promise<void> {
  session.on("error", () => {});
  onTestFinished(() => session.destroy());
  await expect.poll(() => session.state.remoteWindowSize, { timeout: 20_000 }).toBe(WINDOW_BYTES);
  expect(session.remoteSettings.initialWindowSize).toBe(WINDOW_BYTES);
}

describe.each(["http", "https"])("over %s, the windows of stream and connection", (scheme) => {
  const isSecure = scheme === "https";

  test("are raised by a server", async () => {
    const node = new TestNode(isSecure ? { tls: { certificates } } : {});
    onTestFinished(() => node.stop());
    const options = { ca, cert, key, servername: "n1", checkServerIdentity: () => undefined };
    await expectWideWindows(connect(`${scheme}://${await node.listen()}`, options));
  });

  test("are raised by a client", async () => {
    const server = isSecure ? createSecureServer({ cert, key }) : createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    const link = linkTo(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
      limits: { connectTimeoutMs: 60_000 },
      ...(isSecure && { credentials: new DialCredentials(certificates) }),
    });
    onTestFinished(() => {
      link.close();
      server.close();
    });
    link.connect();
    const [session] = await once(server, "session");
    await expectWideWindows(session);
  });
});
