import { connect, type Store } from "@coterie/client";
import { KeyvCoterie } from "@coterie/keyv";
import {
  keyvApiTests,
  keyvIteratorTests,
  keyvNamespaceTest,
  keyvValueTests,
} from "@keyv/test-suite";
import Keyv, { type KeyvOptions } from "keyv";
import * as vitest from "vitest";
import { PATIENCE_MS } from "../support/eventually.ts";

const { beforeAll, beforeEach, describe, expect, test } = vitest;

export function keyvCases(shared: () => [Store, string]): void {
  let store: Store;
  let addresses: string;
  beforeAll(() => {
    [store, addresses] = shared();
  });

  const parts = { keyvApiTests, keyvValueTests, keyvNamespaceTest, keyvIteratorTests };
  // Apart, because each part clears the bucket before every test of its block.
  describe.each(Object.entries(parts))("%s", (name, part) => {
    // Some cases do not await their writes, so each gets its own bucket.
    let cases = 0;
    beforeEach(() => void cases++);
    part(vitest, Keyv, () => new KeyvCoterie(store, { bucket: `${name}-${cases}` }));
  });

  const open = (options: KeyvOptions, on = store) =>
    new Keyv({ store: new KeyvCoterie(on), throwOnErrors: true, ...options });

  test.each([true, false])(
    "clear spares similar namespaces (useKeyPrefix: %s)",
    async (useKeyPrefix) => {
      const caches = ["a", "a:b", "a/b"].map((namespace) => open({ namespace, useKeyPrefix }));
      for (const cache of caches) await cache.set("k", cache.namespace);
      await caches[0]!.clear();
      expect(await Promise.all(caches.map((each) => each.get("k")))).toEqual([
        undefined,
        "a:b",
        "a/b",
      ]);
    },
  );

  test("the nodes get the time to live, also an odd one", async () => {
    const storedWith = async (ttlMs: number) => {
      await open({ namespace: "ttl" }).set("k", 1, ttlMs);
      return (await store.rawBucket("keyv").get("ttl/ttl:k")).siblings;
    };
    const [expiring] = await storedWith(86_400_000.5);
    expect((expiring!.expiresAtMs! - Date.now()) / 86_400_000).toBeCloseTo(1);
    expect((await storedWith(Infinity))[0]!.expiresAtMs).toBeUndefined();
    expect((await storedWith(Number.MAX_SAFE_INTEGER))[0]!.expiresAtMs).toBeGreaterThan(4e12);
    expect(await storedWith(-1)).toEqual([]);
  });

  test("a list may have more keys than the store takes calls at once", async () => {
    await using small = await connect(addresses, { callsMax: 100, timeoutMs: PATIENCE_MS });
    const cache = open({ namespace: "many" }, small);
    const keys = Array.from({ length: 150 }, (_, i) => `k${i}`);
    await cache.setMany(keys.map((key) => ({ key, value: key })));
    expect(await cache.getMany(keys)).toEqual(keys);
  });

  test("calls after a delete that is not awaited take effect after it", async () => {
    const cache = open({ namespace: "order" });
    await cache.set("k", "old");
    expect(await Promise.all([cache.delete("k"), cache.get("k")])).toEqual([true, undefined]);
    await Promise.all([cache.delete("k"), cache.set("k", "new")]);
    expect(await cache.get("k")).toBe("new");
  });

  test("a Keyv can be renamed, and keeps its values when a second one gets its adapter", async () => {
    const prices = open({ namespace: "prices" });
    await prices.set("tea", 1);
    prices.namespace = "new prices";
    await prices.clear();
    await prices.set("tea", 2);
    await open({ store: prices.store, namespace: "carts" }).set("tea", 3);
    expect(await prices.get("tea")).toBe(2);
  });

  test("an adapter that is shared from the start refuses only the calls that would mix namespaces", async () => {
    const adapter = new KeyvCoterie(store);
    const one = open({ store: adapter, namespace: "one" });
    const two = open({ store: adapter, namespace: "two" });
    const bare = open({ store: adapter, namespace: "bare", useKeyPrefix: false });
    await Promise.all([one.set("k", 1), two.set("k", 2)]);
    await expect(one.clear()).rejects.toThrow("namespaces");
    await expect(one.iterator!(undefined).next()).rejects.toThrow("namespaces");
    await expect(bare.set("k", 3)).rejects.toThrow("namespaces");
    expect([await one.get("k"), await two.get("k")]).toEqual([1, 2]);
  });

  test("a Keyv that asks for capabilities, as version 6 does, gets a result for each deleted key", async () => {
    const adapter = new KeyvCoterie(store);
    expect(adapter.capabilities.expires).toBe(false);
    await adapter.set("there", "1");
    expect(await adapter.deleteMany(["there", "absent"])).toEqual([true, false]);
  });
}
