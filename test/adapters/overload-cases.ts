import { promisify } from "node:util";
import { CoterieError, connect, type Store } from "@coterie/client";
import { CoterieSessionStore } from "@coterie/express-session";
import { KeyvCoterie } from "@coterie/keyv";
import { CoterieProvider } from "@coterie/yjs";
import { Cookie, type SessionData } from "express-session";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Doc } from "yjs";
import { PATIENCE_MS } from "../support/eventually.ts";

const NAMES = Array.from({ length: 40 }, (_, i) => `k${i}`);

/** `shared` gives a store without a low limit, and the addresses of its cluster. */
export function overloadCases(shared: () => [Store, string]): void {
  let store: Store;
  let small: Store;
  beforeAll(async () => {
    store = shared()[0];
    small = await connect(shared()[1], { timeoutMs: PATIENCE_MS, callsMax: 4 });
  });
  afterAll(() => small.close());

  test("documents that close at once save their last changes", async () => {
    const editors = NAMES.map((name) => {
      const doc = new Doc();
      return { doc, provider: new CoterieProvider(small, name, doc, { bucket: "closing" }) };
    });
    await Promise.all(editors.map(({ provider }) => provider.sync()));
    for (const { doc } of editors) doc.getText().insert(0, "the last words");
    await Promise.all(editors.map(({ provider }) => provider.close()));
    const reads = await store.bucket("closing", { encoding: "bytes" }).getMany(NAMES);
    expect([...reads.values()].map(({ kind }) => kind)).toEqual(NAMES.map(() => "value"));
  });

  test("Keyv writes, reads and deletes a burst of keys", async () => {
    const cache = new KeyvCoterie(small, { bucket: "burst" });
    await cache.get("first");
    await Promise.all(NAMES.map((name) => cache.set(name, name)));
    expect(await Promise.all(NAMES.map((name) => cache.get(name)))).toEqual(NAMES);
    expect(await cache.deleteMany(NAMES)).toBe(true);
    expect(await cache.hasMany(NAMES)).not.toContain(true);
  });

  test.each([
    ["set", "new"],
    ["delete", undefined],
  ] as const)("a set of Keyv that has waited does not undo a later %s", async (later, value) => {
    // The first put is refused only when the later write is done.
    let refuse = (): void => {};
    const refused = new Promise<never>((_, reject) => {
      refuse = () => reject(new CoterieError("OVERLOADED", "no room"));
    });
    const bucket = store.bucket("overtaken", { merge: "lww", encoding: "utf8" });
    let puts = 0;
    const cache = new KeyvCoterie({
      callQueue: (name) => store.callQueue(name),
      bucket: () => ({
        get: (key, options) => bucket.get(key, options),
        put: (key, text, options) => (puts++ === 0 ? refused : bucket.put(key, text, options)),
        delete: (key) => bucket.delete(key),
        clear: (options) => bucket.clear(options),
        entries: (options) => bucket.entries(options),
      }),
    });
    const waiting = cache.set(later, "old");
    await (later === "set" ? cache.set(later, "new") : cache.delete(later));
    refuse();
    await waiting;
    expect(await cache.get(later)).toBe(value);
  });

  test("a burst of sessions is saved, loaded, saved again, touched and ended", async () => {
    const sessions = new CoterieSessionStore(small, { bucket: "crowd" });
    const set = promisify(sessions.set).bind(sessions);
    const touch = promisify(sessions.touch).bind(sessions);
    const destroy = promisify(sessions.destroy).bind(sessions);
    const get = promisify(sessions.get).bind(sessions);
    const loadAll = () => Promise.all(NAMES.map((id) => get(id)));
    await get("first");
    await Promise.all(NAMES.map((id) => set(id, { cookie: new Cookie(), user: id })));
    const loaded = (await loadAll()) as SessionData[];
    expect(loaded.map(({ user }) => user)).toEqual(NAMES);
    await Promise.all(NAMES.map((id, i) => (i % 2 ? set : touch)(id, loaded[i]!)));
    await Promise.all(NAMES.map((id) => destroy(id)));
    expect(await loadAll()).toEqual(NAMES.map(() => null));
  });
}
