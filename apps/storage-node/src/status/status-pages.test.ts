import type { NodeCondition, StorageNode } from "@coterie/node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { resolveConfig } from "../config/layered-config.ts";
import { StatusPages } from "./status-pages.ts";

const IDLE: NodeCondition = {
  troubles: { disk: undefined, clock: undefined, slow: undefined },
  others: [],
  ring: undefined,
  requests: 0,
  oldestHintMs: 0,
  comparisonAgeMs: 0,
  tombstones: { grace: 0, queued: 0, ring_change: 0, unequal: 0, blocked: 0 },
  collectedRows: 0,
};
let status: StatusPages;

beforeAll(async () => {
  const resolved = resolveConfig({ flags: { data: "." }, environment: {} });
  if (resolved.type === "invalid") throw new Error(resolved.problems.join("; "));
  status = await StatusPages.open(resolved.config, "127.0.0.1:0", () => {}, 10);
});

afterAll(() => status.close());

const read = async (path: string) => (await fetch(`http://${status.address}${path}`)).text();

test("before the node has read its data, its process is alive and has metrics", async () => {
  expect(await read("/livez")).toBe("ok\n");
  expect(await read("/readyz")).toBe("this node is reading its data\n");
  expect(await read("/metrics")).toMatch(/^process_resident_memory_bytes \d+$/m);
});

test("a node that lacks data is ready for clients, and not for the restart of another node", async () => {
  const storage = { recoveringPartitions: 3 };
  const monitoring = { whyNotReady: undefined, storage: async () => storage };
  status.show({ id: "n1", monitoring } as unknown as StorageNode);
  expect(await read("/readyz")).toBe("ok\n");
  await expect.poll(() => read("/readyz/data")).toMatch(/^3 partitions of this node still lack/);
  storage.recoveringPartitions = 0;
  await expect.poll(() => read("/readyz/data")).toBe("ok\n");
});

test("while the disk hangs, scrapes are answered and share one question to it", async () => {
  let asked = 0;
  const monitoring = {
    whyNotReady: undefined,
    consumers: async () => [],
    node: () => IDLE,
    storage: () => {
      asked++;
      return new Promise(() => {});
    },
  };
  status.show({ id: "n1", monitoring } as unknown as StorageNode);
  const scrapes = [await read("/metrics"), await read("/metrics")];
  for (const text of scrapes) expect(text).toMatch(/^coterie_storage_responding 0$/m);
  expect(asked).toBe(1);
});
