// An error that nobody catches would end a process. Here it fails the run of this file.
import { expect, onTestFinished, test } from "vitest";
import { Cable } from "../test/cable.ts";
import { linkTo, merge, TestNode } from "../test/node.ts";
import { until } from "../test/until.ts";
import { OwnCertificates } from "./tls/certificates.ts";
import { DialCredentials } from "./tls/dial-credentials.ts";
import { kvClient } from "./unary-client.ts";

/** Resets come at the end of each chunk, and after every so many bytes. */
const STEP_BYTES = Number(process.env["RESET_STEP_BYTES"] ?? 199);

const cert = new URL("../test/tls/shop/n1.crt", import.meta.url).pathname;
const certificates = new OwnCertificates({ cert });
const credentials = new DialCredentials(certificates);
const optional = new DialCredentials(certificates, true);

test.each([
  ["without TLS", {}, {}, true],
  ["with TLS", { tls: { certificates } }, { credentials }, true],
  ["with optional TLS to a node without it", {}, { credentials: optional }, true],
  ["of a client that is refused", { tls: { certificates } }, {}, false],
])(
  "a reset at any byte of a connection %s ends only its calls",
  async (_, serving, dialling, isServed) => {
    const node = new TestNode(serving);
    const address = await node.listen();
    const cable = await Cable.to(() => address);
    onTestFinished(() => {
      node.stop();
      return cable.close();
    });
    const inSession = async (): Promise<boolean> => {
      const link = linkTo(cable.address, {
        ...dialling,
        failFast: true,
        limits: { connectTimeoutMs: 60_000 },
      });
      const result = await link.call(merge(new Uint8Array(300)), 60_000);
      link.close();
      expect(JSON.stringify(result)).not.toMatch(/within 60000/);
      return result.type === "reply";
    };
    const alone = async (): Promise<boolean> => {
      const client = kvClient(cable.address, { ...dialling, timeoutMs: 60_000 });
      const result = await client.getTopology({});
      client.close();
      expect(JSON.stringify(result)).not.toMatch(/within 60/);
      return result.type === "ok";
    };
    for (const call of [inSession, alone]) {
      cable.resetAfter(Number.POSITIVE_INFINITY);
      expect(await call()).toBe(isServed);
      const ends = [...cable.chunkEnds];
      const steps = Array.from({ length: ends.at(-1)! / STEP_BYTES }, (_, i) => 1 + i * STEP_BYTES);
      const results: boolean[] = [];
      for (const bytes of [...ends, ...steps]) {
        cable.resetAfter(bytes);
        results.push(await call());
      }
      expect(results).toContain(false);
      cable.resetAfter(Number.POSITIVE_INFINITY);
      expect(await call()).toBe(isServed);
    }
    await until(() => cable.open + node.sessions.sessions.length === 0, "all connections to end");
  },
);
