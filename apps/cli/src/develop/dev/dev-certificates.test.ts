import { X509Certificate } from "node:crypto";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { certificatesFor } from "./dev-certificates.ts";

let path: string;
beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), "coterie-dev-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(path, { recursive: true });
});

const file = (name: string) => join(path, "certs", name);
const read = (name: string) => new X509Certificate(readFileSync(file(`${name}.crt`)));
const isTrusted = (certificate: X509Certificate) => certificate.verify(read("ca").publicKey);

async function start(): Promise<X509Certificate> {
  await certificatesFor({ path }, ["n1"]);
  return read("admin");
}

test("a certificate that was signed before a restart is still trusted", async () => {
  const earlier = await start();
  expect([await start(), earlier].map(isTrusted)).toEqual([true, true]);
});

test.each([
  ["is near its end", () => vi.setSystemTime(Date.now() + 340 * 86_400_000)],
  ["has lost its key", () => rmSync(file("ca.key"))],
  ["has a wrong key", () => copyFileSync(file("n1.key"), file("ca.key"))],
])("an authority that %s is replaced", async (_, spoil) => {
  const earlier = await start();
  spoil();
  expect([await start(), earlier].map(isTrusted)).toEqual([true, false]);
});
