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
    expect(await storedWith(-1)).toEqual([]);
  });

  test("a list may have more keys than the store takes calls at once", async () => {
    await using small = await connect(addresses, { callsMax: 100, timeoutMs: PATIENCE_MS });
    const cache = open({ namespace: "many" }, small);
    const keys = Array.from({ length: 150 }, (_, i) => `k${i}`);
    await cache.setMany(keys.map((key) => ({ key, value: key })));
    expect(await cache.getMany(keys)).toEqual(keys);
  });
}
