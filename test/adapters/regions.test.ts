// The adapters in a simulated cluster with two regions.
import { promisify } from "node:util";
import type { Store } from "@coterie/client";
import { CoterieSessionStore, type CoterieSessionStoreOptions } from "@coterie/express-session";
import { KeyvCoterie } from "@coterie/keyv";
import { Scenario } from "@coterie/simulator";
import { SdkProcess } from "@coterie/simulator/scenario";
import { BucketMode, CreateBucketRequestSchema, create } from "@coterie/wire";
import { CoterieProvider } from "@coterie/yjs";
import type { Request } from "express";
import session from "express-session";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Doc } from "yjs";

let scenario: Scenario;
let eu: Store;
let us: Store;

async function connectIn(region: string): Promise<Store> {
  const { world, cluster } = scenario;
  const where = { name: `app-${region}`, world, cluster, random: world.random, region };
  return (await SdkProcess.start({ ...where, storeOptions: { timeoutMs: 5_000 } })).store;
}

beforeEach(async () => {
  scenario = await Scenario.begin({ regions: { eu: 3, us: 3 }, roundTripMs: 200 });
  [eu, us] = [await connectIn("eu"), await connectIn("us")];
});
afterEach(() => scenario.close());

const until = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);

function serverOf(store: Store, options: CoterieSessionStoreOptions = {}) {
  const sessions = new CoterieSessionStore(store, options);
  session({ store: sessions, secret: "test", resave: false, saveUninitialized: false });
  const data = () => ({ user: "ada", cookie: { originalMaxAge: 600_000 } });
  const get = () => until(promisify(sessions.get).call(sessions, "id"));
  return {
    get,
    login: () => until(promisify(sessions.set).call(sessions, "id", data())),
    destroy: () => until(promisify(sessions.destroy).call(sessions, "id")),
    clear: () => until(promisify(sessions.clear).call(sessions)),
    async regenerate() {
      const req = { sessionID: "id", session: (await get()) ?? data(), sessionStore: sessions };
      await until(promisify(sessions.regenerate).call(sessions, req as unknown as Request));
      return req.sessionID;
    },
  };
}

test.each(["destroy", "regenerate", "clear"] as const)(
  "%s ends a session in the other region",
  async (logout) => {
    const [here, there] = [serverOf(eu), serverOf(us)];
    await here.login();
    await scenario.run(1_000);
    expect(await there.get()).not.toBeNull();
    await here[logout]();
    expect(await there.get()).toBeNull();
  },
);

test("a server finds a login that has not reached its region yet", async () => {
  const [here, there] = [serverOf(eu), serverOf(us)];
  await here.get();
  await there.get();
  await here.login();
  expect(await there.get()).toMatchObject({ user: "ada" });
});

test("during a cut, a login works, and a logout holds in its region but reports the other one", async () => {
  const here = serverOf(eu);
  await here.get();
  scenario.cutRegion("us");
  await scenario.run(20_000);
  expect(await here.regenerate()).not.toBe("id");
  await here.login();
  await expect(here.destroy()).rejects.toThrow(/\bus\b/);
  expect(await here.get()).toBeNull();
  await expect(serverOf(eu, { regions: "local" }).destroy()).resolves.toBeUndefined();
});

test.each([
  [1, false],
  [2, true],
])("with r-min %i and a replica down, a logout is confirmed: %s", async (rMin, isConfirmed) => {
  const bucket = { name: "weak", mode: BucketMode.LWW, n: 3, r: 1, w: 1, rMin, wMin: 1 };
  const { operators } = scenario.machine("eu1").storageNode!;
  await until(operators.createBucket(create(CreateBucketRequestSchema, { bucket })));
  const here = serverOf(eu, { bucket: "weak" });
  await here.login();
  scenario.crash("eu3");
  expect(
    await here.destroy().then(
      () => true,
      () => false,
    ),
  ).toBe(isConfirmed);
});

test("with regions: each, the other region has each write when it is confirmed, and reads during a cut", async () => {
  const each = { regions: "each" } as const;
  const [written, read] = [new Doc(), new Doc()];
  const writer = new CoterieProvider(eu, "note", written, each);
  const reader = new CoterieProvider(us, "note", read, each);
  const [cache, there] = [new KeyvCoterie(us, each), serverOf(us, each)];
  await until(Promise.all([cache.get("k"), reader.sync()]));
  await there.get();
  await until(new KeyvCoterie(eu, each).set("k", "v"));
  expect(await until(cache.get("k"))).toBe("v");
  await serverOf(eu, each).login();
  expect(await there.get()).not.toBeNull();
  written.getText().insert(0, "tea");
  await until(writer.close());
  scenario.cutRegion("us");
  await until(reader.sync().then(() => reader.close()));
  expect([`${read.getText()}`, await until(cache.get("k")), await there.get()]).toMatchObject([
    "tea",
    "v",
    { user: "ada" },
  ]);
});
