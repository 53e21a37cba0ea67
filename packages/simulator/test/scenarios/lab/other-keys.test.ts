import { expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const otherKeys = new Map([
  ["tags", "types"],
  ["likes", "types"],
  ["score", "linearizable"],
] as const);

it("a key with a data type is changed without a read, and shown on each disk as readers see it", async () => {
  const scenario = await Scenario.begin({ otherKeys });
  const [a, b, c, d, e] = scenario.nodesOf("tags") as [string, string, string, string, string];
  const [ann, ben] = [
    scenario.client("ann", "tags").via(a),
    scenario.client("ben", "tags").via(b),
  ] as const;
  await ann.update("tags", { type: "add", item: "fün" });
  scenario.splitNetwork([a, d], [b, c, e]);
  await scenario.run(8_000);
  expect(await ann.update("tags", { type: "remove", item: "fün" })).toMatchObject({
    outcome: "ok",
  });
  await ben.update("tags", { type: "add", item: "music" });
  for (const client of [ann, ben]) await client.update("likes", { type: "increment", by: 10 });
  expect((await ben.get("tags")).values).toEqual(['["fün","music"]']);
  scenario.heal();
  await scenario.run(5_000);
  for (const node of [a, b, c]) {
    const [row] = scenario.stored(node).filter(({ key }) => key === "tags");
    expect(row!.versions).toMatchObject([{ json: '["music"]', isDeleted: false }]);
  }
  expect((await ann.get("likes")).values).toEqual(["20"]);
  scenario.close();
});

it("a linearizable key has one value, and tells its messages as those of other keys", async () => {
  const messages: Message[] = [];
  const scenario = await Scenario.begin({
    otherKeys,
    onMessage: (message) => void messages.push(message),
  });
  const [a, b, c] = scenario.nodesOf("score") as [string, string, string];
  const client = scenario.client("ann", "score").via(a);
  await client.put("score", "1:0", { fence: 2 });
  messages.splice(0);
  expect(await client.put("score", "2:0", { fence: 2 })).toMatchObject({ outcome: "ok" });
  const copies = messages.filter(({ work, isReply }) => work === "write" && !isReply);
  expect(copies.map(({ from, to }) => [from, to])).toEqual([
    [a, b],
    [a, c],
  ]);
  expect(copies[0]).toMatchObject({ key: "score", phase: "accept" });
  expect(copies[0]!.operations.map((id) => scenario.valueOf(id))).toEqual(["2:0"]);
  expect(await client.put("score", "3:0", { fence: 1 })).toMatchObject({
    outcome: "failed",
    reason: expect.stringContaining("a write or delete with fence 2 came before this one"),
  });
  expect((await client.get("score")).values).toEqual(["2:0"]);
  await scenario.run(1_000);
  for (const node of [a, b, c]) {
    const [row] = scenario.stored(node).filter(({ key }) => key === "score");
    expect(row!.versions.map(({ operation }) => scenario.valueOf(operation))).toEqual(["2:0"]);
  }
  scenario.close();
});
