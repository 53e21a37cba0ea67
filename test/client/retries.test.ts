import type { Store } from "@coterie/client/core";
import { type Counter, count, counter, total } from "@coterie/client/merge";
import { Scenario } from "@coterie/simulator";
import { expect, test } from "vitest";
import { openClient } from "./virtual-client.ts";

const NODES = ["n1", "n2", "n3"];

/** Carries out a write while no node's answer arrives. Returns its operation id. */
async function withoutAnswer(
  scenario: Scenario,
  name: string,
  write: () => Promise<unknown>,
): Promise<string> {
  const call = write().catch((error: unknown) => error);
  await scenario.run(0.1);
  for (const id of NODES) scenario.world.network.hold(`${id}/clients`, name);
  const error = await scenario.world.until(call, 10_000);
  expect(error).toMatchObject({ code: "IN_DOUBT" });
  for (const id of NODES) scenario.world.network.release(`${id}/clients`, name);
  await scenario.run(3_000);
  return (error as { operationId: string }).operationId;
}

test("a put that was in doubt, was seen and deleted, does not come back when it is retried", async () => {
  const scenario = await Scenario.begin({ nodes: 3, timeoutMs: 1_000 });
  const { world } = scenario;
  const bucket = (await openClient(scenario, "alice")).rawBucket("story");
  const milk = { bytes: new TextEncoder().encode("milk"), encoding: "utf8" } as const;
  const read = () => world.until(bucket.get("cart"), 10_000);
  await read();
  const put = () => bucket.put("cart", milk, "unseen", { timeoutMs: 100 });
  const operationId = await withoutAnswer(scenario, "alice", put);
  const seen = await read();
  expect(seen.siblings).toHaveLength(1);
  await world.until(bucket.delete("cart", seen), 10_000);
  const again = await world.until(bucket.put("cart", milk, "unseen", { operationId }), 10_000);
  expect(again.effect).toBe("superseded");
  expect((await read()).siblings).toEqual([]);
});

test("a put of a bucket that merges replaces no more when it is retried than it did at first", async () => {
  const scenario = await Scenario.begin({ nodes: 3, timeoutMs: 1_000 });
  const { world } = scenario;
  const merge = (a: string[], b: string[]) => [...new Set([...a, ...b])].sort();
  const cartsOf = (store: Store) => store.bucket<string[]>("story", { merge });
  const alice = cartsOf(await openClient(scenario, "alice"));
  const bob = cartsOf(await openClient(scenario, "bob"));
  await world.until(alice.get("cart"), 10_000);
  const put = () => alice.put("cart", ["milk"], { timeoutMs: 100, basis: "unseen" });
  const operationId = await withoutAnswer(scenario, "alice", put);
  await world.until(
    bob.update("cart", (cart = []) => [...cart, "eggs"]),
    10_000,
  );
  await world.until(alice.put("cart", ["milk"], { operationId }), 10_000);
  const { value } = (await world.until(bob.get("cart"), 10_000)) as { value: string[] };
  expect(value).toEqual(["eggs", "milk"]);
});

test("one writer's counts all stay, though the node that took one is cut off and away for a while", async () => {
  const scenario = await Scenario.begin({ nodes: 5, timeoutMs: 1_000 });
  const { world } = scenario;
  const hits = (await openClient(scenario, "alice")).bucket<Counter>("story", { merge: counter });
  const add = () =>
    world.until(
      hits.update("page", (sums) => count(sums, "alice", 1)),
      30_000,
    );
  const ids = scenario.cluster.nodes.map(({ id }) => id);
  const first = (await add()).receipt.coordinator;
  let added = 1;
  // With only one other node, the node reaches no second primary, so a fallback takes its place.
  for (const beside of ids.filter((id) => id !== first)) {
    const others = ids.filter((id) => id !== first && id !== beside);
    scenario.splitNetwork([first, beside], others);
    for (const id of others) world.network.hold("alice", `${id}/clients`);
    await add();
    for (const id of others) world.network.release("alice", `${id}/clients`);
    scenario.crash(first);
    await add();
    added += 2;
    scenario.heal();
    await scenario.start(first);
    await scenario.run(5_000);
    const read = await world.until(hits.get("page", { r: 3 }), 10_000);
    expect(read.kind === "value" && total(read.value)).toBe(added);
  }
});

test("two updates of one counter at once, in one process, are both counted", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const hits = (await openClient(scenario, "alice")).bucket<Counter>("story", { merge: counter });
  const add = () => hits.update("page", (sums) => count(sums, "alice", 1));
  await scenario.world.until(Promise.all([add(), add(), add()]), 10_000);
  const read = await scenario.world.until(hits.get("page"), 10_000);
  expect(read.kind === "value" && total(read.value)).toBe(3);
});
