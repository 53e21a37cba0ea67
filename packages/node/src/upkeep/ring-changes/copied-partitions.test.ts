import { expect, test } from "vitest";
import type { RecoveringPartition } from "../../local/storage/node-store.ts";
import { CopiedPartitions } from "./copied-partitions.ts";

/** The part of a node's store that keeps facts. Set `fails` to let the next writes fail. */
function disk() {
  const entries = new Map<string, Uint8Array>();
  const state = { fails: false, recovering: [] as RecoveringPartition[] };
  const store = {
    meta: async (prefix: string) =>
      [...entries]
        .filter(([key]) => key.startsWith(prefix))
        .map(([key, value]) => ({ key, value })),
    putMeta: async (key: string, value: Uint8Array | undefined) => {
      if (state.fails) throw new Error("no space");
      if (value === undefined) entries.delete(key);
      else entries.set(key, value);
    },
    recoveringPartitions: async () => state.recovering,
  };
  return { entries, state, store };
}

const CHANGE = "00c0ffee00c0ffee";

async function begun({ store }: ReturnType<typeof disk>): Promise<CopiedPartitions> {
  const copies = new CopiedPartitions(store);
  await copies.load();
  await copies.begin(CHANGE);
  return copies;
}

test("after a restart, a node still knows which partitions it has copied from whom", async () => {
  const data = disk();
  const copies = await begun(data);
  await copies.add(7, { whole: ["n1"], partial: ["n2"] });
  await copies.addMany(
    new Map([
      [8, ["n1", "n3"]],
      [9, ["n2", "n3"]],
    ]),
  );
  // Another bucket needs a third source of a partition that was recorded with others.
  await copies.add(8, { whole: ["n2"], partial: [] });
  const report = await (await begun(data)).report("n4");
  expect(report).toEqual(await copies.report("n4"));
  expect(report).toMatchObject({
    change: CHANGE,
    whole: new Map([
      ["n1", new Set([7, 8])],
      ["n2", new Set([8, 9])],
      ["n3", new Set([8, 9])],
    ]),
    partial: new Map([["n2", new Set([7])]]),
  });
});

test("many partitions take one entry", async () => {
  const data = disk();
  const copies = await begun(data);
  await copies.addMany(new Map(Array.from({ length: 800 }, (_, each) => [each, ["n1", "n2"]])));
  expect(data.entries.size).toBe(1);
  expect((await copies.report("n4"))!.whole.get("n2")!.size).toBe(800);
});

test("copies for one change do not count for the next, even if the disk fails between the two", async () => {
  const data = disk();
  const copies = await begun(data);
  await copies.add(7, { whole: ["n1"], partial: [] });
  await copies.addMany(new Map([[8, ["n1"]]]));
  data.state.fails = true;
  await expect(copies.begin("next")).rejects.toThrow("no space");
  expect((await copies.report("n4"))!.change).toBe(CHANGE);
  data.state.fails = false;
  await copies.begin("next");
  expect(await copies.report("n4")).toMatchObject({ change: "next", whole: new Map() });
  expect(data.entries.size).toBe(0);
});

test("a copied partition is not reported while it recovers, also after a restart", async () => {
  const data = disk();
  await (await begun(data)).addMany(new Map([7, 8].map((partition) => [partition, ["n1"]])));
  const restarted = await begun(data);
  data.state.recovering = [{ partition: 7 } as RecoveringPartition];
  expect((await restarted.report("n4"))!.whole.get("n1")).toEqual(new Set([8]));
  data.state.recovering = [];
  expect((await restarted.report("n4"))!.whole.get("n1")).toEqual(new Set([7, 8]));
});
