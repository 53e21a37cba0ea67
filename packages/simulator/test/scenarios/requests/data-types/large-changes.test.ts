// The simulated network refuses the frames that the gRPC transport would refuse.
import { type CoterieError, counter, record, set } from "@coterie/client/core";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../../src/clients/sdk-process.ts";
import { orError } from "../../../../src/clients/single-writes.ts";
import { Scenario } from "../../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: SdkProcess["store"];

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  ({ store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random }));
});
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const failure = async (call: Promise<unknown>) => (await done(orError(call))) as CoterieError;
const namesOf = (count: number, from = 0) => Array.from({ length: count }, (_, i) => `${from + i}`);

it("a record that is full of counters can be deleted", { tags: "long" }, async () => {
  const views = store.bucket("views", { type: record(counter()) });
  let fields = 0;
  const add = () =>
    views.update("monday", (pages) =>
      namesOf(1_000, fields).map((name) => pages.at(name).increment()),
    );
  while (!((await failure(add())) instanceof Error)) fields += 1_000;
  expect(fields).toBeGreaterThan(10_000);
  await done(views.delete("monday"));
  expect((await done(views.get("monday"))).value).toEqual({});
});

it("a record with more counters than one request may change can be deleted", async () => {
  const views = store.bucket("views", { type: record(counter()) });
  for (let from = 0; from < 4_000; from += 1_000) {
    const names = namesOf(1_000, from);
    await done(views.update("monday", (pages) => names.map((name) => pages.at(name).increment())));
  }
  await done(views.delete("monday"));
  expect((await done(views.get("monday"))).value).toEqual({});
});

it("an update with far too many changes is refused with the limit", async () => {
  const followers = store.bucket("followers", { type: set() });
  expect(await failure(followers.update("ada", (all) => all.add(...namesOf(9_000))))).toMatchObject(
    {
      code: "INVALID",
      inDoubt: false,
      message: expect.stringContaining("the limit is 1000"),
    },
  );
});

it("a call beyond the limits of a message fails without doubt, and the writes beside it succeed", async () => {
  const followers = store.bucket("followers", { type: set() });
  const names = namesOf(100_000);
  await done(followers.add("ada", "first"));
  const calls = [
    followers.add("ada", "before"),
    followers.update("bob", (all) => [all.add(...names), all.add(...names)]),
    followers.add("ada", "after"),
  ];
  const ends = await done(Promise.all(calls.map(orError)));
  expect(ends).toMatchObject([
    { kind: "written" },
    { code: "INVALID", inDoubt: false, message: expect.stringContaining("split the work") },
    { kind: "written" },
  ]);
});
