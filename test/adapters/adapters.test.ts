// One cluster serves all adapters. The cases of each are in a file of their own.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Store } from "@coterie/client";
import { CoterieSessionStore } from "@coterie/express-session";
import { KeyvCoterie } from "@coterie/keyv";
import { CoterieProvider } from "@coterie/yjs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Doc } from "yjs";
import { PATIENCE_MS } from "../support/eventually.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";
import { keyvCases } from "./keyv-cases.ts";
import { overloadCases } from "./overload-cases.ts";
import { sessionCases } from "./session-cases.ts";
import { yjsCases } from "./yjs-cases.ts";

let cluster: MemoryCluster;
let store: Store;
let otherStore: Store;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
  [store, otherStore] = await Promise.all([cluster.connect(), cluster.connect()]);
});
afterAll(() => {
  store.close();
  otherStore.close();
  return cluster.stop();
});

describe("Keyv", () => keyvCases(() => [store, cluster.addresses]));
describe("express-session", () => sessionCases(() => [store, otherStore]));
describe("Yjs", () => yjsCases(() => [store, otherStore, cluster.node("n1").address]));
describe("in a store that takes few calls at once", () =>
  overloadCases(() => [store, cluster.addresses]));

test("each adapter names a wrong argument", () => {
  const promise = Promise.resolve(store) as never;
  expect(() => new KeyvCoterie(promise)).toThrow("await connect()");
  expect(() => new CoterieSessionStore(promise)).toThrow("await connect()");
  expect(() => new CoterieSessionStore(store, { ttlMs: 0 })).toThrow("ttlMs");
  expect(() => new CoterieProvider(promise, "a", new Doc())).toThrow("await connect()");
  expect(() => new CoterieProvider(store, new Doc() as never, "a" as never)).toThrow("name");
});

/** Opens each adapter, and makes its first call. */
const FIRST_CALLS: Record<string, (options: object) => Promise<unknown>> = {
  keyv: (options) => new KeyvCoterie(store, options).get("k"),
  sessions: (options) =>
    promisify(CoterieSessionStore.prototype.get).call(new CoterieSessionStore(store, options), "k"),
  yjs: (options) => {
    const provider = new CoterieProvider(store, "k", new Doc(), { onError() {}, ...options });
    return provider.sync().finally(() => provider.close());
  },
};

describe.each(Object.entries(FIRST_CALLS))("%s", (name, firstCall) => {
  test("refuses an unknown option, and unknown regions", () => {
    expect(() => firstCall({ ttl: 60 })).toThrow('has no option "ttl"');
    expect(() => firstCall({ regions: "all" })).toThrow("regions");
  });

  test.each([name === "yjs" ? "lww" : "siblings", "types", "linearizable"])(
    "refuses a bucket of mode %s",
    async (mode) => {
      await cluster.run(["bucket", "create", mode, "--mode", mode]);
      await expect(firstCall({ bucket: mode })).rejects.toMatchObject({ code: "MODE_MISMATCH" });
    },
  );
});

const OUTPUTS = {
  "keyv-cache.ts": "tea: { cents: 350 } 12\nwithout prices: undefined 12\n",
  "bookmark-cookie.ts": `cookies after a read and two writes at once: 2
cookies after the next write: 1
the other server: ["First!","Second!","Third!"]
with a damaged cookie: 200
`,
  "express-login.ts": "/login: welcome\n/me: ada\n/logout: bye\n/me: nobody\n",
  "shared-text.ts": `live: buy tea | buy tea
offline: buy green tea | buy tea and milk
back: buy green tea and milk | buy green tea and milk
`,
  "hot-keys.ts": `200 likes in 8 keys
cold: 200 visitors see rain, reads so far: 1
stale: 200 visitors see rain, reads so far: 2
refreshed: sun
`,
};

test.each(Object.entries(OUTPUTS))("the example %s does what it says", async (name, stdout) => {
  const ran = await promisify(execFile)(process.execPath, ["--import", "tsx", name], {
    cwd: join(import.meta.dirname, "../../examples"),
    env: { ...process.env, COTERIE_CLUSTER: cluster.addresses },
    timeout: PATIENCE_MS,
  });
  expect(ran.stdout).toBe(stdout);
});
