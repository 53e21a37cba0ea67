import {
  CoterieError,
  counter,
  flag,
  map,
  record,
  register,
  type SetBucket,
  type Store,
  set,
} from "@coterie/client/core";
import { type TestCluster, testCluster } from "@coterie/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

let cluster: TestCluster;
let store: Store;
let carts: SetBucket<string>;

beforeAll(async () => {
  cluster = await testCluster();
  store = cluster.store;
  carts = store.bucket("carts", { type: set<string>() });
});
afterAll(() => cluster.close());

async function refusal(call: () => Promise<unknown>): Promise<string> {
  const error = await call().then(
    () => expect.fail("the call should have failed"),
    (error: unknown) => error,
  );
  expect(error).toBeInstanceOf(CoterieError);
  return `${(error as CoterieError).code}: ${(error as CoterieError).message}`;
}

describe("a set", () => {
  test("is changed without a read, and what was removed stays away", async () => {
    await carts.add("alice", "milk");
    await carts.add("alice", "eggs");
    expect(await carts.get("alice")).toMatchObject({ kind: "value", value: ["eggs", "milk"] });
    await carts.remove("alice", "eggs");
    expect((await carts.get("alice")).value).toEqual(["milk"]);
    await carts.remove("alice", "milk");
    expect(await carts.get("alice")).toMatchObject({ kind: "absent", value: [] });
  });

  test("loses by a removal with a context only what that has seen", async () => {
    await carts.add("bob", "milk");
    const seen = await carts.get("bob");
    await carts.remove("bob", "milk");
    await carts.add("bob", "milk");
    await carts.remove("bob", "milk", { seen });
    expect((await carts.get("bob")).value).toEqual(["milk"]);
  });

  test("has what both sides of a network partition add, and nothing that one of them has removed", async () => {
    const left = (await cluster.via("a")).bucket("carts", { type: set<string>() });
    const right = (await cluster.via("c")).bucket("carts", { type: set<string>() });
    await carts.add("carol", "milk", { level: "all" });
    cluster.partition(["a"], ["b", "c"]);
    await left.add("carol", "eggs", { w: 1 });
    await right.remove("carol", "milk");
    await right.add("carol", "tea");
    cluster.heal();
    await expect
      .poll(async () => (await carts.get("carol", { level: "all" })).value)
      .toEqual(["eggs", "tea"]);
  });

  test("loses by a removal with the level all what only one replica has", async () => {
    const options = { type: set<string>(), definition: { r: 1, w: 1 } };
    await store.bucket("quick", options).add("other", "tea", { level: "all" });
    const here = (await cluster.via("a")).bucket("quick", options);
    const there = (await cluster.via("b")).bucket("quick", options);
    cluster.partition(["a"], ["b", "c"]);
    await here.add("frank", "milk");
    const removal = there.remove("frank", "milk", { level: "all", timeoutMs: 60_000 });
    // The removal has had the time to look at its own side.
    await there.get("frank", { r: 2 });
    cluster.heal();
    await removal;
    expect((await there.get("frank", { level: "all" })).value).toEqual([]);
  });

  test("keeps few entries of an element that many clients add", async () => {
    await using small = await testCluster({ valueBytesMax: 2_000 });
    const type = set<string>();
    const add = async (key: string, item: string): Promise<void> => {
      await using other = await small.via("b");
      await other.bucket("carts", { type }).add(key, item.padEnd(100));
    };
    const twenty = async (key: string, itemOf: (i: number) => string): Promise<void> => {
      for (let i = 0; i < 20; i++) await add(key, itemOf(i));
    };
    // A key has no room for twenty such entries.
    expect(await refusal(() => twenty("dave", String))).toContain("INVALID");
    await twenty("erin", () => "milk");
    const tiny = small.store.bucket("carts", { type });
    await tiny.remove("erin", "milk".padEnd(100));
    expect((await tiny.get("erin")).kind).toBe("absent");
  });
});

test("a map changes several fields at once, and a program in any language reads it as JSON", async () => {
  const type = map({
    title: register<string>(),
    tags: set<string>(),
    open: flag(),
    author: map({ name: register<string>() }),
  });
  const posts = store.bucket("posts", { type });
  const empty = { title: undefined, tags: [], open: false, author: { name: undefined } };
  expect(await posts.get("p1")).toMatchObject({ kind: "absent", value: empty });
  await posts.update("p1", (post) => {
    post.title.set("Hello");
    post.tags.add("a", "b");
    post.open.enable();
    post.author.name.set("Ada");
  });
  await posts.update("p1", (post) => {
    post.tags.remove("a");
    post.open.disable();
  });
  const value = { title: "Hello", tags: ["b"], open: false, author: { name: "Ada" } };
  expect((await posts.get("p1")).value).toEqual(value);
  const [sibling] = (await store.rawBucket("posts").get("p1")).siblings;
  expect(new TextDecoder().decode(sibling?.bytes)).toBe(
    '{"author":{"name":"Ada"},"tags":["b"],"title":"Hello"}',
  );
  await posts.delete("p1");
  expect(await posts.get("p1")).toMatchObject({ kind: "absent" });
});

describe("a counter", () => {
  test("counts every increment of many clients, and goes on from 0 when it was cleared", async () => {
    const hits = store.bucket("hits", { type: counter() });
    expect((await hits.get("/")).value).toBe(0);
    const others = await Promise.all(["a", "b", "c"].map((node) => cluster.via(node)));
    const increments = others.flatMap((other) =>
      Array.from({ length: 20 }, () => other.bucket("hits", { type: counter() }).increment("/", 2)),
    );
    await Promise.all(increments);
    expect((await hits.get("/")).value).toBe(120);
    await hits.update("/", (value) => value.decrement(20));
    expect((await hits.get("/")).value).toBe(100);
    await hits.delete("/");
    expect(await hits.get("/")).toMatchObject({ kind: "absent", value: 0 });
    await hits.increment("/");
    expect((await hits.get("/")).value).toBe(1);
  });

  test("has the likes that were given on both sides of a network partition", async () => {
    const left = (await cluster.via("a")).bucket("likes", { type: counter() });
    const right = (await cluster.via("c")).bucket("likes", { type: counter() });
    await left.increment("p1", 5, { level: "all" });
    cluster.partition(["a"], ["b", "c"]);
    await left.increment("p1", 10, { w: 1 });
    await right.increment("p1", 10);
    cluster.heal();
    await expect.poll(async () => (await left.get("p1", { level: "all" })).value).toBe(25);
  });

  test("can be a field, which is cleared and incremented in one update", async () => {
    const posts = store.bucket("liked", { type: map({ likes: counter(), tags: set<string>() }) });
    await posts.update("p1", (post) => {
      post.likes.increment(7);
      post.tags.add("a");
    });
    await posts.update("p1", (post) => {
      post.likes.clear();
      post.likes.increment(2);
    });
    expect((await posts.get("p1")).value).toEqual({ likes: 2, tags: ["a"] });
  });

  test("takes whole numbers, and no operation id", async () => {
    // The limit is for what one node has counted, and a client of three may change its node.
    await using single = await testCluster({ nodes: 1 });
    const hits = single.store.bucket("hits", { type: counter() });
    expect(await refusal(() => hits.increment("x", 0.5))).toContain("takes whole numbers");
    const operationId = "cd".repeat(16);
    expect(await refusal(() => hits.increment("x", 1, { operationId }))).toContain("operationId");
    await hits.increment("x", Number.MAX_SAFE_INTEGER);
    expect(await refusal(() => hits.increment("x", 1))).toContain("up to 2^53");
  });
});

test("a register shows what was set last, through any node", async () => {
  const names = store.bucket("names", { type: register<string>() });
  for (const name of ["Ada", "Grace", "Barbara"]) await names.set("n1", name);
  expect((await names.get("n1")).value).toBe("Barbara");
});

test("a repeated call with the same operation id removes no more than the first one", async () => {
  const operationId = "ab".repeat(16);
  await carts.add("erin", "milk");
  await carts.remove("erin", "milk", { operationId });
  await carts.add("erin", "milk");
  await carts.remove("erin", "milk", { operationId });
  expect((await carts.get("erin")).value).toEqual(["milk"]);
});

describe("refused is", () => {
  test("a put, with the way to go", async () => {
    const put = () =>
      store.rawBucket("carts").put("x", { bytes: new Uint8Array(), encoding: "bytes" }, "unseen");
    expect(await refusal(put)).toContain(
      "INVALID: bucket carts has data types, which merge: change the key with Update",
    );
  });

  test("an update of a bucket without data types", async () => {
    await store.bucket("notes").put("n", 1, "unseen");
    const notes = store.bucket("notes", { type: set<string>() });
    expect(await refusal(() => notes.add("n", "x"))).toContain("MODE_MISMATCH");
  });

  test("a bucket with a type that is opened without one", async () => {
    const plain = store.bucket("carts");
    expect(await refusal(() => plain.get("alice"))).toContain("open it with a type");
  });

  test("another type than before", async () => {
    const flags = store.bucket("carts", { type: flag() });
    await carts.add("frank", "milk");
    expect(await refusal(() => flags.enable("frank"))).toContain("the key is a set, not a flag");
    expect(await refusal(() => flags.get("frank"))).toMatch(
      /^UNREADABLE: .*"frank".*the key is no flag/,
    );
  });

  test("a function that waits, or changes nothing", async () => {
    expect(await refusal(() => carts.update("x", async () => {}))).toContain("must not be async");
    expect(await refusal(() => carts.update("x", () => {}))).toContain("has made no change");
  });
});

describe("a record", () => {
  const polls = () => store.bucket("polls", { type: record(counter()) });

  test("creates a field at its first change, and starts a removed one afresh", async () => {
    const vote = (name: string) => polls().update("lunch", (votes) => votes.at(name).increment());
    await Promise.all(["pizza", "soup", "pizza"].map(vote));
    expect((await polls().get("lunch")).value).toEqual({ pizza: 2, soup: 1 });
    await polls().update("lunch", (votes) => votes.remove("pizza"));
    expect((await polls().get("lunch")).value).toEqual({ soup: 1 });
    await vote("pizza");
    expect((await polls().get("lunch")).value).toEqual({ pizza: 1, soup: 1 });
  });

  test("treats the names of JavaScript's own properties as text", async () => {
    await polls().update("odd", (votes) => votes.at("__proto__").increment(2));
    const { value } = await polls().get("odd");
    expect(Object.entries(value)).toEqual([["__proto__", 2]]);
    expect(value.constructor).toBeUndefined();
  });

  test("removes a field that is a map as a whole", async () => {
    const type = map({ members: record(map({ roles: set<string>(), active: flag() })) });
    const teams = store.bucket("teams", { type });
    await teams.update("core", ({ members }) => {
      members.at("a").roles.add("admin");
      members.at("a").active.enable();
      members.at("b").active.enable();
    });
    await teams.update("core", ({ members }) => members.remove("a"));
    expect((await teams.get("core")).value).toEqual({
      members: { b: { roles: [], active: true } },
    });
  });

  test.each([
    ["", "an empty name"],
    ["\ud800", "lone surrogate"],
    [7, "must be a string"],
  ])("refuses the name %j", async (name, cause) => {
    const call = () => polls().update("bad", (votes) => votes.at(name as string).increment());
    expect(await refusal(call)).toMatch(new RegExp(`^INVALID: .*${cause}`));
    expect((await polls().get("bad")).kind).toBe("absent");
  });
});
