import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { GrpcServer } from "@coterie/transport-grpc";
import { AdminService } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runHere } from "../../../test/run-here.ts";

const directory = mkdtempSync(join(tmpdir(), "access-"));
const file = join(directory, "node.yaml");
const server = new GrpcServer().addService(AdminService, {
  listUsers: async () => ({ users: [{ name: "ann", read: ["carts"] }] }),
});
beforeAll(async () => void (await server.bind("127.0.0.1:0")));
afterAll(() => {
  server.stop();
  rmSync(directory, { recursive: true });
});

const users = (...words: string[]) =>
  runHere(["user", "list", "--json", "--config", file, ...words]);

test("a command takes the cluster from a node's settings, and its options have priority", async () => {
  writeFileSync(file, `id: n1\nlisten: ${server.address!.replace("127.0.0.1", "0.0.0.0")}\n`);
  expect(await users()).toMatchObject({ code: 0, stdout: expect.stringContaining('"ann"') });
  writeFileSync(file, "listen: 10.0.0.1:no\n");
  expect(await users()).toMatchObject({ code: 2 });
  expect(await users("--cluster", server.address!)).toMatchObject({ code: 0 });
});

test("it takes the certificate from there as well", async () => {
  writeFileSync(file, `cluster: ${server.address}\ntls-cert: ${directory}/none.crt\n`);
  const { code, stderr } = await users();
  expect(code).toBe(2);
  expect(stderr).toMatch(/--tls-cert: the certificate cannot be read.*none\.crt/);
});
