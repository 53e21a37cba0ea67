import { counter } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import type { GetTopResponse, TopEntry } from "@coterie/wire";
import { create, GetRangeRequestSchema, PutRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { type OtherMode, Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const node = (id: string) => scenario.machine(id).storageNode!;
const counts = (entries: TopEntry[]) =>
  entries.map(({ key, group, requests }) => `${decodeUtf8(key ?? group!)}=${requests}`).sort();

async function top(): Promise<GetTopResponse> {
  const answer = await done(node("n1").operators.top(() => true));
  return isFailure(answer) ? expect.fail(answer.message) : answer;
}

// n4 owns nothing, so it forwards every request.
beforeEach(async () => {
  const otherKeys = new Map<string, OtherMode>([
    ["lock", "linearizable"],
    ["likes", "types"],
  ]);
  scenario = await Scenario.begin({ nodes: 4, owners: 3, otherKeys });
});
afterEach(() => scenario.close());

it("counts a request once, whether it is forwarded or not", async () => {
  for (const via of ["n2", "n4"]) {
    await scenario.via(via).put("cart", "milk");
    for (const key of ["cart", "lock", "likes"])
      await scenario.client("bob", key).via(via).get(key);
  }
  const { reads, writes } = await top();
  expect(counts(reads!.keys)).toEqual(["cart=2", "likes=2", "lock=2"]);
  expect(counts(writes!.keys)).toEqual(["cart=2"]);
});

it("counts the change of a data type as a write", async () => {
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await done(store.bucket("types", { type: counter() }).increment("likes"));
  expect(counts((await top()).writes!.keys)).toEqual(["likes=1"]);
});

it("finds a hot group without a hot key, and counts a range for its group", async () => {
  const [bucket, group, { clients }] = ["story", encodeUtf8("room"), node("n4")];
  for (let i = 0; i < 30; i++)
    await done(
      clients.serve(
        "put",
        create(PutRequestSchema, { bucket, groupedKey: { group, key: encodeUtf8(`${i}`) } }),
      ),
    );
  await done(
    clients.serve("getRange", create(GetRangeRequestSchema, { bucket, group }), undefined),
  );
  const { reads, writes } = await top();
  const hot = [{ requests: 30, hot: true }];
  expect(writes).toMatchObject({
    groups: hot,
    partitions: hot,
    keys: Array(30).fill({ hot: false }),
  });
  expect([reads!.keys, counts(reads!.groups)]).toEqual([[], ["room=1"]]);
});

it("keeps a request for 10 seconds, and forgets it within 20", async () => {
  await scenario.via("n2").get("cart");
  await scenario.run(9_900);
  expect((await top()).reads!.requests).toBe(1);
  await scenario.run(10_100);
  expect((await top()).reads!.requests).toBe(0);
});

it("names a node that is silent, and one whose clock is wrong", async () => {
  scenario.isolate("n2");
  scenario.machine("n3").clock.offsetMs = 60_000;
  expect((await top()).uncounted).toMatchObject([
    { id: "n2", reason: expect.stringContaining("does not answer") },
    { id: "n3", reason: expect.stringContaining("clock") },
  ]);
});
