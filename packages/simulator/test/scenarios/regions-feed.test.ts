import { decodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { create } from "@coterie/wire";
import { ReadFeedRequestSchema, SetFeedRequestSchema } from "@coterie/wire/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Scenario } from "../../src/scenario/scenario.ts";
import { operatorAt, until } from "./ring-operator.ts";

const bucket = "story";
let s: Scenario;
let cursor: Uint8Array;

/** The keys of the next page, or the error. */
async function next(via: string) {
  const request = create(ReadFeedRequestSchema, { bucket, cursor, fromNow: cursor.length === 0 });
  const page = await s.world.until(s.machine(via).storageNode!.feeds.read(request), 60_000);
  if (isFailure(page)) return page.message;
  cursor = page.cursor;
  return { keys: page.entries.map(({ entry }) => decodeUtf8(entry!.key)), caughtUp: page.caughtUp };
}

beforeEach(async () => {
  s = await Scenario.begin({ regions: { eu: 4, us: 3 }, roundTripMs: 80 });
  await s.via("eu1").put("before", "x");
  await s.run(500);
  const enable = create(SetFeedRequestSchema, { bucket, enabled: true });
  await s.world.until(s.machine("eu1").storageNode!.operators.buckets.setFeed(enable), 60_000);
  cursor = new Uint8Array();
  await next("eu1");
});
afterEach(() => s.close());

it("a consumer catches up with a local write of the far region, while a node of each is down", async () => {
  s.crash("us3", "eu4");
  await s.run(10_000);
  await s.via("us1").put("far", "x", { strict: true });
  expect(await next("eu1")).toEqual({ keys: ["far"], caughtUp: true });
});

it("a consumer goes on in one side of a cut, and gets the other side's writes afterwards", async () => {
  s.cutRegion("us");
  await s.via("us1").put("near", "x");
  await s.via("eu1").put("far", "x");
  await s.run(10_000);
  expect(await next("us2")).toEqual({ keys: ["near"], caughtUp: false });
  expect(await next("us2")).toEqual({ keys: [], caughtUp: false });
  expect(await next("eu1")).toEqual(expect.stringContaining("ask region us"));
  s.heal();
  await s.run(15_000);
  expect(await next("eu1")).toEqual({ keys: expect.arrayContaining(["far"]), caughtUp: true });
});

it("a cursor expires with the region that alone had what it delivered", async () => {
  const before = cursor;
  s.cutRegion("us");
  await s.via("us1").put("lost", "x");
  await s.run(10_000);
  expect(await next("us2")).toMatchObject({ keys: ["lost"] });
  const nodes = ["us1", "us2", "us3"];
  s.crash(...nodes);
  await s.run(30_000);
  await s.changeRing("eu1", { kind: "remove", nodes }, true);
  await until(s, operatorAt(s, "eu1"), ({ id }) => id === "");
  expect(await next("eu1")).toEqual(expect.stringContaining("expired: region us"));
  cursor = before;
  expect(await next("eu1")).toEqual({ keys: [], caughtUp: true });
});
