import { expect, it, onTestFinished } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { type LinkFault, layLink } from "../../../src/faults/link-fault.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

/** It takes a second on 1 Mbit/s. */
const VALUE = new Uint8Array(125_000);
const THIN = { kind: "thinLink", megabitsPerSecond: 1, forMs: 0 } as const;
const LONG = { kind: "longLink", roundTripMs: 100, forMs: 0 } as const;

it.each<[string, LinkFault, number]>([
  ["a thin link of its client", { ...THIN, behind: "client", name: "app" }, 1_000],
  ["a thin link of all clients", { ...THIN, behind: "clients" }, 1_000],
  ["a thin link of one of its replicas", { ...THIN, behind: "node", name: "n3" }, 1_000],
  ["a long link of its client", { ...LONG, behind: "client", name: "app" }, 100],
  ["a long link of one of its replicas", { ...LONG, behind: "node", name: "n3" }, 100],
])("a put to all replicas waits for %s, until that link is removed", async (_, fault, leastMs) => {
  const scenario = await Scenario.begin({ nodes: 3 });
  onTestFinished(() => scenario.close());
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000, discover: false };
  const options = { name: "app", address: "n1", storeOptions };
  const { store } = await SdkProcess.start({ world, cluster, random: world.random, ...options });
  const files = store.bucket("files", { mode: "lww", encoding: "bytes" });
  const putMs = async (key: string): Promise<number> => {
    const beganMs = world.time.monotonicMs();
    await world.until(files.put(key, VALUE, { level: "all" }), 20_000);
    return world.time.monotonicMs() - beganMs;
  };
  await putMs("first");

  const remove = layLink(world, cluster, fault);
  const behindMs = await putMs("behind");
  remove();
  await scenario.run(1_000);

  expect(behindMs).toBeGreaterThanOrEqual(leastMs);
  expect(behindMs).toBeLessThan(1.5 * leastMs);
  expect(await putMs("after")).toBeLessThan(50);
});
