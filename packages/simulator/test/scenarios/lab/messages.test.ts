import { expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

async function watched(options = {}) {
  const messages: Message[] = [];
  const scenario = await Scenario.begin({
    seed: 21,
    ...options,
    onMessage: (message) => void messages.push(message),
  });
  messages.splice(0);
  return { scenario, messages };
}

function told(messages: readonly Message[], key: string): string[] {
  return messages
    .filter((message) => message.key === key)
    .map(({ from, to, work, isReply }) => `${from} ${isReply ? "answers" : work} ${to}`);
}

it("tells each message of a write: who sends it to whom, why, when it arrives and what it carries", async () => {
  const { scenario, messages } = await watched();
  const [a, b, c] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk", { w: 3 });
  expect(told(messages, "cart").sort()).toEqual(
    [
      `alice client ${a}`,
      `${a} write ${b}`,
      `${a} write ${c}`,
      `${b} answers ${a}`,
      `${c} answers ${a}`,
      `${a} answers alice`,
    ].sort(),
  );
  const copy = messages.find(({ work, isReply }) => work === "write" && !isReply)!;
  expect(copy.operations.map((id) => scenario.valueOf(id))).toEqual(["milk"]);
  expect(copy.carrier.dueMs).toBeGreaterThan(copy.carrier.sentMs);
  expect(copy.carrier.state).toBe("delivered");
});

it("tells a hint, its way home, and a repair apart", async () => {
  // With some seeds, a hint mends the replica before the read finds it stale.
  const { scenario, messages } = await watched({ seed: 22 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.crash(c!);
  await scenario.run(300);
  await scenario.via(a!).put("cart", "milk");
  await scenario.run(300);
  const hint = messages.find(({ work }) => work === "hint");
  expect(hint?.hintFor).toEqual([c]);
  expect(scenario.stored(hint!.to)).toMatchObject([{ key: "cart", hintFor: [c] }]);
  await scenario.start(c!);
  await scenario.run(2_000);
  expect(messages.filter(({ work }) => work === "handoff").map(({ to }) => to)).toContain(c);
  expect(scenario.stored(c!)).toMatchObject([{ key: "cart", hintFor: [] }]);

  scenario.machine(b!).disk.failNextCommit();
  await scenario.via(a!).put("cart", "eggs");
  messages.splice(0);
  await scenario.via(a!).get("cart", { r: 3 });
  await scenario.run(300);
  expect(messages.filter(({ work }) => work === "repair").map(({ to }) => to)).toContain(b);
});

it("a held message waits alone with those behind it, and arrives when it is released", async () => {
  const { scenario, messages } = await watched();
  const [a, b] = scenario.nodesOf("cart");
  scenario.world.network.delay(a!, b!, 5);
  const client = scenario.via(a!).inBackground;
  const written = client.put("cart", "milk", { w: 2 });
  await scenario.run(4);
  const copy = messages.find(({ to, work }) => to === b && work === "write")!;
  copy.carrier.hold();
  await scenario.run(100);
  expect(scenario.stored(b!)).toEqual([]);
  expect((await written).outcome).toBe("ok");
  copy.carrier.release();
  await scenario.run(10);
  expect(copy.carrier.state).toBe("delivered");
  expect(scenario.stored(b!)).toHaveLength(1);
});

it("messages to a machine without power are lost", async () => {
  const { scenario, messages } = await watched();
  const [a, b] = scenario.nodesOf("cart");
  scenario.world.network.delay(a!, b!, 20);
  void scenario.via(a!).inBackground.put("cart", "milk", { w: 1 });
  await scenario.run(10);
  scenario.machine(b!).crash(true);
  const copy = messages.find(({ to, work }) => to === b && work === "write")!;
  expect(copy.carrier.state).toBe("lost");
  scenario.close();
});
