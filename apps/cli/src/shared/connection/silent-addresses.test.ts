import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { GrpcServer } from "@coterie/transport-grpc";
import { AdminService } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runHere } from "../../../test/run-here.ts";
import { ClusterWatcher } from "../../cluster/console/cluster-watcher.ts";

const sockets: Socket[] = [];
const silent = Array.from({ length: 33 }, () => createServer((socket) => sockets.push(socket)));
const addresses: string[] = [];
const server = new GrpcServer().addService(AdminService, {
  listBuckets: async () => ({}),
  listConsumers: async () => ({}),
  getRing: async () => ({}),
  getRingChange: async () => ({}),
  getStatus: async () => ({
    answeredBy: "n33",
    placement: {},
    nodes: addresses.map((address, i) => ({ id: `n${i}`, address, uptimeMs: i < 33 ? 0 : 1 })),
  }),
});

beforeAll(async () => {
  for (const each of silent) {
    await once(each.listen(0, "127.0.0.1"), "listening");
    addresses.push(`127.0.0.1:${(each.address() as AddressInfo).port}`);
  }
  await server.bind("127.0.0.1:0");
  addresses.push(server.address!);
});

afterAll(() => {
  server.stop();
  for (const socket of sockets) socket.destroy();
  for (const each of silent) each.close();
});

test("a command finds the node that answers behind 33 silent addresses", async () => {
  const flags = ["--cluster", addresses.join(), "--timeout-ms", "20000"];
  const { stdout } = await runHere(["status", "--json", ...flags]);
  expect(JSON.parse(stdout).answeredBy).toBe("n33");
}, 60_000);

test("so does the console", async () => {
  const watcher = new ClusterWatcher({ cluster: addresses.join(), timeoutMs: 20_000 }, process);
  const { look } = await watcher.look().finally(() => watcher.close());
  expect(look.nodes.filter(({ isAnswering }) => isAnswering)).toMatchObject([{ id: "n33" }]);
}, 60_000);

test("status does not wait for the first of two addresses if that is silent", async () => {
  const before = sockets.length;
  const { stdout } = await runHere([
    "status",
    "--cluster",
    addresses.slice(-2).join(),
    "--timeout-ms",
    "20000",
  ]);
  expect(stdout).toContain("answered by n33");
  // Each of its three requests would have opened a connection there.
  expect(sockets.length - before).toBe(1);
}, 60_000);
