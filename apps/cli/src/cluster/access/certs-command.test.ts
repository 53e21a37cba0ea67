import { X509Certificate } from "node:crypto";
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OwnCertificates } from "@coterie/transport-grpc/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runHere } from "../../../test/run-here.ts";

const directory = mkdtempSync(join(tmpdir(), "certs-"));
const folder = join(directory, "own");
afterAll(() => rmSync(directory, { recursive: true }));

const certs = (...words: string[]) => runHere(["certs", ...words, "--dir", folder]);

beforeAll(async () => {
  for (const line of ["ca --cluster-name shop", "node n1 n2 --host db1", "client ann --admin"]) {
    const { code, stderr } = await certs(...line.split(" "));
    expect(code, stderr).toBe(0);
  }
});

test("three commands make certificates that nodes and users can use", () => {
  const identityIn = (name: string) =>
    new OwnCertificates({ cert: join(folder, `${name}.crt`) }).current.identity;
  expect(identityIn("n2")).toEqual({ cluster: "shop", kind: "node", name: "n2", isAdmin: false });
  expect(identityIn("ann")).toEqual({ cluster: "shop", kind: "user", name: "ann", isAdmin: true });
});

test("only the owner can read keys", () => {
  const keys = readdirSync(folder).filter((file) => file.endsWith(".key"));
  expect(keys).toHaveLength(4);
  for (const key of keys) expect(statSync(join(folder, key)).mode & 0o777).toBe(0o600);
});

test("existing files are replaced only on request", async () => {
  const path = join(folder, "n1.crt");
  const before = readFileSync(path, "utf8");
  for (const line of ["ca", "node n3 n1", "client ann"]) {
    const { code, stderr } = await certs(...line.split(" "));
    expect({ line, code }).toEqual({ line, code: 2 });
    expect(stderr).toMatch(/exists: add --renew to replace it/);
  }
  expect(readdirSync(folder)).not.toContain("n3.crt");
  expect(readFileSync(path, "utf8")).toBe(before);
  expect(await certs("node", "n1", "--renew")).toMatchObject({ code: 0 });
  expect(readFileSync(path, "utf8")).not.toBe(before);
  expect(new X509Certificate(readFileSync(path)).subjectAltName).toBe(
    new X509Certificate(before).subjectAltName,
  );
  expect(await certs("client", "ann", "--renew")).toMatchObject({
    stdout: expect.stringMatching(/user ann \(administrator\)/),
  });
});

test("the certificate of a node is never replaced by one of a user, nor the other way round", async () => {
  for (const line of ["client n1", "client n1 --renew", "node ann --renew"]) {
    const before = readFileSync(join(folder, "n1.key"), "utf8");
    const { code, stderr } = await certs(...line.split(" "));
    expect({ line, code }).toEqual({ line, code: 2 });
    expect(stderr).toMatch(/belongs to the (node "n1"|user "ann"): choose another name/);
    expect(readFileSync(join(folder, "n1.key"), "utf8")).toBe(before);
  }
});

test("a certificate behind a link is renewed where it is", async () => {
  const [link, real] = [join(folder, "n2.crt"), join(directory, "n2.crt")];
  renameSync(link, real);
  symlinkSync(real, link);
  const before = readFileSync(real, "utf8");
  expect(await certs("node", "n2", "--renew")).toMatchObject({ code: 0 });
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readFileSync(real, "utf8")).not.toBe(before);
});

test("a renewed authority is trusted beside the old one, so that nodes can change one by one", async () => {
  expect(await certs("ca", "--renew")).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(
      /first copy .*ca\.crt to all machines.*certs node n1 .*--renew\n$/,
    ),
  });
  const authorities = readFileSync(join(folder, "ca.crt"), "utf8").match(/BEGIN CERTIFICATE/g);
  expect(authorities).toHaveLength(2);
  expect(await certs("node", "n4")).toMatchObject({ code: 0 });
  const { current } = new OwnCertificates({ cert: join(folder, "n4.crt") });
  expect(current.identity.cluster).toBe("shop");
  const { stdout } = await certs("show", "--json");
  expect(JSON.parse(stdout).certificates).toContainEqual({
    name: "n4",
    certificate: join(folder, "n4.crt"),
    owner: "node n4",
    expires: expect.any(String),
  });
});

test("without the key of the authority, no new one is proposed", async () => {
  renameSync(join(folder, "ca.key"), join(directory, "safe.key"));
  const refused = await certs("node", "n5");
  renameSync(join(directory, "safe.key"), join(folder, "ca.key"));
  expect(refused).toMatchObject({ code: 2 });
  expect(refused.stderr).toMatch(/ca\.key is missing.* copy it there from its safe place/);
});

test("an invalid name, or a certificate without an authority, is refused with a sentence", async () => {
  expect((await certs("client", "an ann")).stderr).toMatch(/"an ann" is not 1 to 64 characters/);
  expect((await certs("node", "ca")).stderr).toMatch(/name of the authority's files/);
  const elsewhere = await runHere(["certs", "node", "n1", "--dir", join(directory, "empty")]);
  expect(elsewhere).toMatchObject({ code: 2 });
  expect(elsewhere.stderr).toMatch(/`coterie certs ca` creates one/);
});

test.each(["db1:7400", "10.0.0.1:7400", "[::1]:7400", "10.0.0.256", "db..shop", "fe80::1%eth0"])(
  "--host %s is refused",
  async (host) => {
    const { code, stderr } = await certs("node", "n8", "--host", host);
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("--host") });
    expect(readdirSync(folder)).not.toContain("n8.crt");
  },
);

test("permissions to read and write are proposed for a new user, and none after a renewal", async () => {
  expect((await certs("client", "kiosk")).stderr).toContain(
    "user set kiosk --read BUCKET --write BUCKET",
  );
  expect(await certs("client", "kiosk", "--renew")).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining("user set"),
  });
});
