// Releases before 0.6.0 know no cells, so they take the wrong nodes for the primaries of most keys.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@coterie/client";
import { beforeAll, describe, expect, test } from "vitest";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";
import { longUnlessOuter, RELEASES } from "./releases.ts";

const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`).sort();
const STRICT = { mode: "strict" } as const;

async function keysOf(listing: AsyncIterable<{ key: string }>): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of listing) keys.push(key);
  return keys.sort();
}

/** Makes each kind of call that the release has. Its feature level is the number of the release. */
async function useEverything(store: Store, name: string, release: number): Promise<void> {
  const carts = store.bucket<number>(name, { merge: "lww" });
  for (const key of KEYS) await carts.put(key, 1, STRICT);
  expect(await keysOf(carts.entries(STRICT))).toEqual(KEYS);
  expect(JSON.stringify([...(await carts.getMany(KEYS, STRICT))])).not.toContain("absent");
  if (release < 2) return;
  expect(await carts.clear()).toBe(KEYS.length);
  const accounts = store.bucket<number>(`${name}-accounts`, { mode: "linearizable" });
  for (const key of KEYS) await accounts.put(key, 1);
  expect(await keysOf(accounts.keys())).toEqual(KEYS);
  await (await store.lock(name, { ttlMs: PATIENCE_MS })).release();
  if (release < 3) return;
  for (const key of KEYS) await carts.group(key).put(key, 1, STRICT);
  expect(await keysOf(carts.keys(STRICT))).toEqual(KEYS);
  expect((await carts.group("k1").range(STRICT)).entries).toMatchObject([{ key: "k1" }]);
  for await (const read of accounts.watch("k1")) {
    if (read.kind === "value" && read.value === 2) break;
    await accounts.put("k1", 2);
  }
  if (release < 4) return;
  await carts.enableFeed();
  const cursor = await carts.feedCursor();
  for (const key of KEYS) await carts.put(key, 2, STRICT);
  const changed = new Set<unknown>();
  for await (const { entries, caughtUp } of carts.feed({ cursor })) {
    for (const { key } of entries) changed.add(key);
    if (caughtUp) break;
  }
  expect([...changed].sort()).toEqual(KEYS);
  if (release < 5) return;
  await accounts.transact(async (tx) => {
    for (const key of ["k2", "k3", "k4"]) tx.put(key, (await tx.get("k1"))!);
  });
  expect(await accounts.get("k4")).toMatchObject({ value: 2 });
}

describe.skipIf(withoutRelease !== undefined)("on a cluster of two cells", () => {
  let cluster: RealCluster;
  let cells: { owners: string[] }[];
  let attempts = 0;

  beforeAll(async () => {
    cluster = await RealCluster.start(6);
    ({ cells } = JSON.parse((await cluster.run(["status", "--json"])).stdout));
    expect(cells).toHaveLength(2);
    await using store = await cluster.connect();
    const notes = store.bucket("notes", { merge: "lww" });
    for (const key of KEYS) await notes.put(key, 1, { level: "all" });
    return () => cluster.stop();
  });

  for (const commit of ["40537d5", "492fe111", "8a2ee48e", "2ed8f48e", "fe0d8e5f"])
    test(`the command line of ${commit} backs up all keys`, longUnlessOuter(commit), async () => {
      const { program } = await releasedBuild(commit);
      const saved = await eventually(async () => {
        const words = ["backup", "--whole-cluster", join(cluster.directory, commit), "--json"];
        const { code, stdout, stderr } = await cluster.run(words, { program });
        if (code !== 0) throw new Error(stderr);
        return JSON.parse(stdout);
      });
      expect(saved).toMatchObject({ rows: KEYS.length });
    });

  describe.each(["all nodes up", "one node of each cell down"])("with %s", (state) => {
    const isWhole = state === "all nodes up";

    beforeAll(async () => {
      if (!isWhole) await cluster.kill(...cells.map(({ owners }) => owners.at(-1)!));
    });

    for (const { commit, featureLevel } of RELEASES)
      describe(`release ${commit}`, longUnlessOuter(commit), () => {
        /** A call may fail while the nodes are slow, or have not noticed who is down. A wrong result is final. */
        async function patiently(
          work: (store: Store, name: string) => Promise<void>,
        ): Promise<void> {
          const { client } = await releasedBuild(commit);
          const wrong = await eventually(async () => {
            const store = await client.connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
            try {
              return await work(store, `b${attempts++}`);
            } catch (error) {
              if (error instanceof client.CoterieError) throw error;
              return error;
            } finally {
              await store.close();
            }
          });
          if (wrong !== undefined) throw wrong;
        }

        test("misses no key in any call of its SDK", async () => {
          await patiently((store, name) => useEverything(store, name, featureLevel));
        });

        if (!isWhole)
          test("exports all keys with its command line", async () => {
            const { program } = await releasedBuild(commit);
            const exported = await eventually(async () => {
              const file = join(cluster.directory, `export-${attempts++}`);
              const { code, stderr } = await cluster.run(["export", "notes", file], { program });
              if (code !== 0) throw new Error(stderr);
              return readFileSync(file, "utf8");
            });
            expect(exported.match(/(?<=")k\d+(?=")/g)?.sort()).toEqual(KEYS);
          });

        if (!isWhole)
          test("fails to list at the level all", async () => {
            await patiently(async (store) => {
              const empty = store.bucket("empty", { merge: "lww" });
              await expect(
                keysOf(empty.entries({ level: "all", timeoutMs: 1_000 })),
              ).rejects.toThrow();
            });
          });
      });
  });
});
