import { counter, map, set } from "@coterie/client/core";
import { rowsOnDisk } from "@coterie/shard-engine";
import { create, RepairRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { BackupCalls } from "../../../src/clients/backup/backup-calls.ts";
import {
  ForgettingStory,
  mergeLate,
  readLate,
  undeleteLate,
  undoLate,
} from "../../../src/clients/backup/forgetting.ts";
import { orError } from "../../../src/clients/single-writes.ts";

const ONE_COPY = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };
const POST = map({ likes: counter(), tags: set<string>() });

let keys: ForgettingStory;
beforeEach(async () => {
  keys = await ForgettingStory.begin(1);
});
afterEach(() => keys.story.harness.close());

const done = <T>(call: Promise<T>): Promise<T> => keys.story.harness.until(call);

it.each<[string, (story: ForgettingStory) => Promise<void>]>([
  ["a merge leaves keys alone that were overwritten and folded", mergeLate],
  ["a restored counter goes on from the value that it shows", undeleteLate],
  ["a repeated undo counts once after a round", (story) => undoLate(story, "views", () => false)],
  ["a bookmark reads a folded key without all nodes", (story) => readLate(story, false)],
  ["a bookmark reads a collected key without all nodes", (story) => readLate(story, true)],
])("%s", async (_, episode) => {
  await episode(keys);
  expect(keys.story.harness.violations).toEqual([]);
});

it("a repeated undo counts once if a round has dropped a note between the read and the write of the first undo", async () => {
  const { cluster, world } = keys.story.harness;
  const hasNote = (): boolean =>
    cluster.nodes
      .flatMap(({ disk }) => rowsOnDisk(disk.copy()))
      .flatMap(({ bucket, versions }) => (bucket === "views" && versions?.siblings) || [])
      .some(({ tombstone }) => !tombstone);
  const { write } = BackupCalls.prototype;
  const spy = vi.spyOn(BackupCalls.prototype, "write");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: BackupCalls, method, fields) {
    if (method === "restoreRows") {
      spy.mockRestore();
      expect(hasNote()).toBe(true);
      while (hasNote()) await world.sleep(200);
    }
    return write.call(this, method, fields);
  });
  await undoLate(keys, "views", () => false);
  expect(keys.story.harness.violations).toEqual([]);
});

it("a merge brings back what the cluster has lost, beside the writes since the loss", async () => {
  const { store, harness } = keys.story;
  const { cluster, world } = harness;
  const definition = { ...ONE_COPY, name: "single", mode: "types" } as const;
  await harness.createBucket(definition.name, definition.mode, ONE_COPY);
  const posts = store.bucket("single", { type: POST });
  const write = (likes: number, tag: string) =>
    done(
      posts.update("k", (post) => [post.likes.increment(likes), post.tags.add(tag)], {
        timeoutMs: 20_000,
      }),
    );
  await write(1_000, "lost");
  const backup = await keys.backUp();
  const node = cluster.node(cluster.primaries(definition, "k")[0]!);
  node.crash();
  node.wipe();
  await done(node.start());
  await world.run(20_000);
  await done(
    node.storageNode!.operators.repairs.begin(create(RepairRequestSchema, { acceptLoss: true })),
  );
  await world.run(20_000);
  await write(1, "new");
  expect((await done(posts.get("k"))).value).toEqual({ likes: 1, tags: ["new"] });
  await keys.merge(backup);
  expect((await done(posts.get("k"))).value).toEqual({ likes: 1_001, tags: ["lost", "new"] });
});

it("after a fold, a repeated undo does not bring back an item that a client has removed since", async () => {
  const { story } = keys;
  const roles = story.store.bucket("roles", { type: set<number>() });
  await done(roles.add("k", -1));
  const from = await keys.moment();
  await done(roles.remove("k", -1));
  const to = await keys.moment();
  await story.undo("roles", from, to);
  expect(await keys.read("roles")).toBe("[-1]");
  await done(roles.remove("k", -1));
  story.machine.kill();
  await keys.age(["roles"]);
  await keys.forget();
  const before = await keys.read("roles");
  expect(await story.undo("roles", from, to)).toBeUndefined();
  expect(await keys.read("roles")).toBe(before);
});

it("a removal with `seen` is refused if it would take a counter", async () => {
  const posts = keys.story.store.bucket("views", { type: POST });
  await done(posts.update("k", ({ likes, tags }) => [likes.increment(10), tags.add("old")]));
  const seen = await done(posts.get("k"));
  await done(posts.update("k", ({ likes, tags }) => [likes.increment(), tags.add("new")]));
  const refused = { code: "INVALID", message: expect.stringContaining("seen") };
  expect(await done(orError(posts.delete("k", { seen })))).toMatchObject(refused);
  const raw = keys.story.store.rawBucket("views");
  expect(await done(orError(raw.delete("k", seen)))).toMatchObject(refused);
  expect(
    await done(orError(posts.update("k", ({ likes }) => likes.clear(), { seen }))),
  ).toMatchObject(refused);
  await done(posts.update("k", ({ tags }) => tags.clear(), { seen }));
  expect((await done(posts.get("k"))).value).toEqual({ likes: 11, tags: ["new"] });
});
