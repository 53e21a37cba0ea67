// One event in a large cluster must not make every node call every other.
import { afterEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const OWNERS = 20;
let scenario: Scenario;
/** For each kind of call since `begin`, the sender of each. */
let senders: Record<string, string[]> = {};
afterEach(() => scenario.close());

async function begin(idleMs: number): Promise<void> {
  scenario = await Scenario.begin({
    nodes: OWNERS + 1,
    owners: OWNERS,
    onMessage: ({ kind, from, isReply }) => {
      if (isReply) return;
      senders[kind] ??= [];
      senders[kind].push(from);
    },
  });
  await scenario.run(idleMs);
  senders = {};
}

it("a node that stops in good order does not wake the links between the others", async () => {
  await begin(10_000);
  await scenario.world.until(scenario.machine("n7").storageNode!.stop(), 10_000);
  scenario.crash("n7");
  await scenario.run(6_000);
  expect(senders["heartbeat"]?.length ?? 0).toBeLessThan(OWNERS ** 2);
});

it("after a long rest, the owners do not all try at once to give a new disk its vote", {
  tags: "long",
}, async () => {
  await begin(45_000);
  const machine = scenario.machine("n7");
  machine.crash();
  machine.wipe();
  await scenario.start("n7");
  await scenario.run(5_000);
  const { register, acceptor } = machine.storageNode!;
  expect(register!.value.acceptors.get("n7")).toBe(acceptor.id);
  expect(new Set(senders["register"]).size).toBeLessThanOrEqual(OWNERS / 4);
});

it("during a long join, a node exchanges buckets with about two others a second", {
  tags: "long",
}, async () => {
  await begin(0);
  const nodes = [{ id: "n21", zone: "", weight: 1 }];
  scenario.machine("n21").disk.isFull = true;
  await scenario.world.until(
    scenario.cluster.changeRing("n1", { kind: "join", nodes }, false),
    10_000,
  );
  await scenario.run(2_000);
  senders = {};
  await scenario.run(20_000);
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  expect(senders["buckets"]!.length / OWNERS / 20).toBeLessThan(2.5);
});
