import type { Store } from "@coterie/client/core";
import {
  type ClientCall,
  type ClientReply,
  weighClientCall,
  weighClientReply,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";

/** 5 Mbit/s. */
const THIN = 625_000;
const ROUND_TRIP_MS = 200;
/** The largest value that a node takes by default. It needs 1.7 of the 5 seconds of a call. */
const LARGE = 1 << 20;
const COUNT = 12;

let scenario: Scenario;
afterEach(() => scenario.close());

const nowMs = (): number => scenario.world.time.monotonicMs();
const done = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 900_000);
const keysOf = (count: number, prefix = "k"): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`);
const entriesOf = (keys: readonly string[], bytes: number) =>
  keys.map((key) => ({ key, value: new Uint8Array(bytes) }));
const filesOf = (store: Store) => store.bucket("files", { mode: "lww", encoding: "bytes" });

async function countOf(items: AsyncIterable<unknown>): Promise<number> {
  let count = 0;
  for await (const _ of items) count++;
  return count;
}

function weigh(frame: unknown): number {
  const { requests = [], responses = [] } = frame as {
    requests?: ClientCall[];
    responses?: ClientReply[];
  };
  const sizes = [...requests.map(weighClientCall), ...responses.map(weighClientReply)];
  return sizes.reduce((sum, bytes) => sum + bytes, 50);
}

/** Starts a cluster, a program beside it, and one that is far away. The far one knows one node, and so never hedges. */
async function begin(bytesPerSecond = THIN): Promise<{ near: Store; far: Store }> {
  scenario = await Scenario.begin({ nodes: 3, timeoutMs: 5_000 });
  const { world, cluster } = scenario;
  const { address, clientAddress } = scenario.machine("n1");
  const storeOptions = { timeoutMs: 5_000, limits: {} };
  const app = { world, cluster, random: world.random, storeOptions };
  const near = await SdkProcess.start({ name: "near", ...app });
  await done(filesOf(near.store).get("absent"));
  const routes: [string, string][] = [
    ["far", clientAddress],
    [clientAddress, "far"],
  ];
  for (const route of routes) {
    world.network.narrow([route], bytesPerSecond, weigh);
    world.network.delay(...route, ROUND_TRIP_MS / 2);
  }
  const alone = { ...storeOptions, discover: false };
  const far = await SdkProcess.start({ ...app, name: "far", address, storeOptions: alone });
  return { near: near.store, far: far.store };
}

async function timed<T>(work: Promise<T>): Promise<[T, number]> {
  const beganMs = nowMs();
  return [await done(work), nowMs() - beganMs];
}

/** Waits for work that moves these bytes, and expects that they have filled most of the link. */
async function fillingLink<T>(bytes: number, work: Promise<T>, shareMin = 0.7): Promise<T> {
  const [failure, tookMs] = await timed(work.then(() => undefined, String));
  expect(failure).toBeUndefined();
  const share = (1_000 * bytes) / tookMs / THIN;
  expect(share).toBeGreaterThan(shareMin);
  expect(share, "the bytes have crossed the link").toBeLessThan(1.05);
  return work;
}

/** Waits for work, and expects that it has ended long before these bytes could have crossed the link. */
async function sparingLink<T>(bytes: number, work: Promise<T>): Promise<T> {
  const [result, tookMs] = await timed(work);
  expect(tookMs).toBeLessThan((100 * bytes) / THIN);
  return result;
}

for (const bytes of [100_000, LARGE]) {
  describe(`values of ${bytes} bytes cross a thin link`, longIf(bytes < LARGE), () => {
    const keys = keysOf(Math.round((COUNT * LARGE) / bytes));
    const total = keys.length * bytes;

    it("in putMany and getMany", async () => {
      const files = filesOf((await begin()).far);
      await fillingLink(total, files.putMany(entriesOf(keys, bytes)));
      const reads = await fillingLink(total, files.getMany(keys));
      expect([...reads.values()].map((read) => read.kind === "value" && read.value.length)).toEqual(
        keys.map(() => bytes),
      );
    });

    it("in a listing, but not for its keys or for clear", async () => {
      const { near, far } = await begin();
      await done(filesOf(near).putMany(entriesOf(keys, bytes)));
      expect(await fillingLink(total, countOf(filesOf(far).entries()))).toBe(keys.length);
      expect(await sparingLink(total, countOf(filesOf(far).keys()))).toBe(keys.length);
      expect(await sparingLink(total, filesOf(far).clear())).toBe(keys.length);
    });

    it("in a listing of many groups", { tags: "long" }, async () => {
      const { near, far } = await begin();
      const entries = entriesOf(keys, bytes).map((entry) => ({ ...entry, group: entry.key }));
      await done(filesOf(near).putMany(entries));
      expect(await fillingLink(total, countOf(filesOf(far).entries()))).toBe(keys.length);
    });

    it("in the pages of a group", { tags: "long" }, async () => {
      const { near, far } = await begin();
      await done(filesOf(near).group("g").putMany(entriesOf(keys, bytes)));
      const group = filesOf(far).group("g");
      expect(await fillingLink(total, countOf(group.entries()))).toBe(keys.length);
      const page = await fillingLink(total, group.range({ limit: 1_000 }));
      expect(page.entries).toHaveLength(keys.length);
    });

    it("in a query", { tags: "long" }, async () => {
      const { near, far } = await begin();
      const options = { mode: "lww", indexes: { byKind: ["kind"] } } as const;
      const docsOf = (store: Store) =>
        store.bucket<{ kind: string; text: string }>("docs", options);
      const value = { kind: "a", text: "x".repeat(bytes - 30) };
      await done(docsOf(near).putMany(keys.map((key) => ({ key, value }))));
      await done(docsOf(near).index("byKind").ready());
      const index = docsOf(far).index("byKind");
      for (const monotonic of [false, true]) {
        const found = countOf(index.entries({ equals: ["a"], monotonic }));
        expect(await fillingLink(total, found)).toBe(keys.length);
      }
    });

    it("in a feed", async () => {
      const { near, far } = await begin();
      await done(filesOf(near).enableFeed());
      const cursor = await done(filesOf(near).feedCursor());
      await done(filesOf(near).putMany(entriesOf(keys, bytes)));
      const seen = new Set<string>();
      const follow = async (): Promise<void> => {
        for await (const { entries } of filesOf(far).feed({ cursor })) {
          for (const { key } of entries) seen.add(key);
          if (seen.size === keys.length) return;
        }
      };
      await fillingLink(total, follow(), 0.25);
    });

    it("when writes read them first", async () => {
      const { near, far } = await begin();
      const mergedOf = (store: Store) =>
        store.bucket("merged", { encoding: "bytes", merge: (a) => a });
      await done(mergedOf(near).putMany(entriesOf(keys, bytes)));
      await fillingLink(total, mergedOf(far).deleteMany(keys), 0.5);
    });
  });
}

describe("large values that follow many small ones", () => {
  const [small, large] = [keysOf(1_000, "small"), keysOf(60, "large")];
  const entries = [...entriesOf(small, 10), ...entriesOf(large, LARGE)];
  const total = large.length * LARGE;

  it("leave no write in doubt, and are read although their first calls run out of time", async () => {
    const files = filesOf((await begin()).far);
    await fillingLink(total, files.putMany(entries));
    const reads = await fillingLink(total, files.getMany([...small, ...large]), 0.3);
    expect([...reads.values()].filter(({ kind }) => kind === "value")).toHaveLength(1_060);
  });

  it("leave other calls of the program their time", async () => {
    const files = filesOf((await begin()).far);
    const writing = files.putMany([...entriesOf(small, 10), ...entriesOf(keysOf(COUNT), LARGE)]);
    await scenario.run(8_000);
    expect((await timed(files.put("other", new Uint8Array(1))))[1]).toBeLessThan(2_500);
    await done(writing);
  });

  it("are listed and cleared", async () => {
    const { near, far } = await begin();
    await done(filesOf(near).putMany(entries));
    expect(await fillingLink(total, countOf(filesOf(far).entries()), 0.3)).toBe(1_060);
    expect(await sparingLink(total, filesOf(far).clear())).toBe(1_060);
  });
});

it("getMany of 50 small keys takes two round trips at first, and then one", async () => {
  const { near, far } = await begin();
  const [keys, files] = [keysOf(50), filesOf(far)];
  await done(filesOf(near).putMany(entriesOf(keys, 100)));
  await done(files.get("absent"));
  expect((await timed(files.getMany(keys)))[1]).toBeLessThan(2.5 * ROUND_TRIP_MS);
  expect((await timed(files.getMany(keys)))[1]).toBeLessThan(1.5 * ROUND_TRIP_MS);
  expect((await timed(files.putMany(entriesOf(keys, 100))))[1]).toBeLessThan(1.5 * ROUND_TRIP_MS);
});

it("64 large values cross a long fast link within a dozen round trips", async () => {
  const files = filesOf((await begin(200 * THIN)).far);
  const keys = keysOf(64);
  await done(files.get("absent"));
  const [, putMs] = await timed(files.putMany(entriesOf(keys, 500_000)));
  const [, getMs] = await timed(files.getMany(keys));
  expect(Math.max(putMs, getMs)).toBeLessThan(12 * ROUND_TRIP_MS);
});

it("a program paces its own calls with the queue of a bucket's name", async () => {
  const { far } = await begin();
  const [files, queue] = [filesOf(far), far.callQueue("files")];
  const put = (key: string) =>
    queue.run(() => files.put(key, new Uint8Array(LARGE)), { sentBytes: LARGE });
  await fillingLink(COUNT * LARGE, Promise.all(keysOf(COUNT).map(put)));
  expect(() => far.callQueue(files as never)).toThrow("the name of a bucket");
});

it("a listing that is left does not read what it had not begun", async () => {
  const { near, far } = await begin();
  await done(filesOf(near).putMany(entriesOf(keysOf(COUNT), LARGE)));
  const first = async (): Promise<void> => {
    for await (const _ of filesOf(far).keys()) return;
  };
  expect((await timed(first()))[1]).toBeLessThan(6_000);
});

it("a value that cannot cross the link within a call fails the read", async () => {
  const { near, far } = await begin(THIN / 5);
  const keys = keysOf(COUNT);
  await done(filesOf(near).putMany(entriesOf(keys, LARGE)));
  const [error, tookMs] = await timed(
    filesOf(far)
      .getMany(keys)
      .catch((error) => error),
  );
  expect(error).toMatchObject({ code: "UNAVAILABLE" });
  expect(tookMs).toBeLessThan(30_000);
});

it("without a cluster, getMany fails after one time limit, and large writes after a few", async () => {
  const files = filesOf((await begin()).far);
  const keys = keysOf(64);
  await done(files.get("absent"));
  scenario.crash("n1", "n2", "n3");
  const [error, readMs] = await timed(files.getMany(keys).catch((error) => error));
  expect(error).toMatchObject({ code: "UNAVAILABLE" });
  expect(readMs).toBeLessThan(5_100);
  const writing = files.putMany(entriesOf(keys, 500_000));
  const [{ failures }, writeMs] = await timed(writing.catch((error) => error));
  expect(failures).toHaveLength(64);
  expect(writeMs).toBeLessThan(10 * 5_000);
});
