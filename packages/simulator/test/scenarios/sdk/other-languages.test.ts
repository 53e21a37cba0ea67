// Values and expiries as programs in other languages write them.
import { inspect } from "node:util";
import type { CoterieError, Store } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import {
  CommitKey_Action,
  CommitRequestSchema,
  create,
  Encoding,
  Error_Code,
  PutRequestSchema,
  TouchRequestSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000 };
  ({ store } = await SdkProcess.start({
    name: "app",
    world,
    cluster,
    random: world.random,
    storeOptions,
  }));
  await done(Promise.all([notes().get("k"), last().get("k"), bank().get("k")]));
  await scenario.run(1_000);
});
afterEach(() => scenario.close());

type Doc = Record<string, unknown>;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const saying = (code: unknown, words: string) => ({
  code,
  message: expect.stringContaining(words),
});
const notes = () => store.bucket<Doc>("notes");
const merged = () => store.bucket<Doc>("notes", { merge: (a, b) => ({ ...a, ...b }) });
const last = () => store.bucket<Doc>("last", { mode: "lww" });
const bank = () => store.bucket<Doc>("bank", { mode: "linearizable" });
const json = (text: string) => ({ bytes: encodeUtf8(text), encoding: "json" }) as const;

describe("a number that JavaScript cannot hold", () => {
  const ID = "1234567890123456789";
  const TEXT = `{"id":${ID}}`;
  const seen = (doc?: Doc): Doc => ({ ...doc, seen: true });

  beforeEach(async () => {
    for (const name of ["notes", "last", "bank"])
      await done(store.rawBucket(name).group("g").put("k", json(TEXT), "unseen"));
  });

  const refusal = saying("UNREADABLE", `${ID} would become 1234567890123456800`);

  it("fails each read, and each write that begins with one", async () => {
    const calls = [notes(), merged(), last(), bank()].flatMap((bucket) => {
      const group = bucket.group("g") as ReturnType<typeof last>;
      return [
        () => group.get("k"),
        () => group.getMany(["k"]),
        () => group.range(),
        () => group.entries().next(),
        () => group.watch("k").next(),
        () => group.update("k", seen),
      ];
    });
    const copy = () =>
      bank().transact(async (tx) => tx.put("copy", seen(await tx.get("k", { group: "g" }))));
    for (const call of [...calls, copy])
      expect(await done(orError<unknown>(call())), String(call)).toMatchObject(refusal);
    for (const name of ["notes", "last", "bank"]) {
      const raw = await done(store.rawBucket(name).group("g").get("k"));
      expect(raw.siblings.map(({ bytes }) => decodeUtf8(bytes))).toEqual([TEXT]);
    }
  });

  it("can be read as text, and replaced", async () => {
    const texts = store.bucket("last", { mode: "lww", encoding: "utf8" });
    expect(await done(texts.group("g").get("k"))).toMatchObject({ value: TEXT });
    await done(last().group("g").put("k", { id: ID }));
    expect(await done(last().group("g").get("k"))).toMatchObject({ value: { id: ID } });
  });
});

describe("a node", () => {
  const clients = () => scenario.machine(scenario.cluster.nodes[0]!.id).storageNode!.clients;
  const key = encodeUtf8("k");
  const writesOf = (content: { value?: Uint8Array; encoding?: Encoding; expiresAtMs?: number }) => [
    ...["notes", "last", "bank"].map((bucket) =>
      clients().serve("put", create(PutRequestSchema, { bucket, key, ...content })),
    ),
    clients().commit(
      create(CommitRequestSchema, {
        bucket: "bank",
        keys: [{ action: CommitKey_Action.PUT, key, ...content }],
      }),
    ),
  ];

  it("refuses a value that is marked as JSON and is none, and takes it as bytes", async () => {
    const value = encodeUtf8('{"celsius": NaN}');
    for (const answer of await done(Promise.all(writesOf({ value, encoding: Encoding.JSON }))))
      expect(answer).toMatchObject(saying(Error_Code.INVALID, "NaN at byte 13"));
    for (const answer of await done(Promise.all(writesOf({ value, encoding: Encoding.BYTES }))))
      expect(answer).not.toHaveProperty("code");
  });

  it("refuses an expiry in seconds, and lets a value expire at once at the time 1", async () => {
    const expiresAtMs = Math.floor(scenario.world.time.nowMs() / 1000) + 60;
    const touch = clients().serve(
      "touch",
      create(TouchRequestSchema, { bucket: "last", key, expiresAtMs }),
      undefined,
    );
    for (const answer of await done(Promise.all([...writesOf({ expiresAtMs }), touch])))
      expect(answer).toMatchObject(saying(Error_Code.INVALID, "multiply it by 1000"));
    await done(last().put("k", {}));
    await done(last().put("k", {}, { expiresAtMs: 1 }));
    expect(await done(last().get("k"))).toMatchObject({ kind: "absent" });
  });
});

it.each([
  ["last", last],
  ["bank", bank],
])(
  "the lists and the feed of %s go on after an unreadable value, as their error says",
  async (name, open) => {
    const bucket = open() as ReturnType<typeof last>;
    const group = bucket.group("g");
    await done(bucket.enableFeed());
    const cursor = await done(bucket.feedCursor());
    await done(
      store
        .rawBucket(name)
        .group("g")
        .put("a", { bytes: Uint8Array.of(255), encoding: "bytes" }, "unseen"),
    );
    await done(group.put("b", {}));
    await scenario.run(3_000);
    const lists: ((options: object) => Promise<readonly { key: string }[]>)[] = [
      async (options) => (await group.range(options)).entries,
      async (options) => (await group.watchRange(options).next()).value!.entries,
      async (options) => [(await bucket.entries(options).next()).value!],
      async (options) => {
        const entries = [];
        for await (const page of bucket.feed({ cursor, ...options })) {
          entries.push(...page.entries);
          if (page.caughtUp) break;
        }
        return entries;
      },
    ];
    for (const list of lists) {
      expect(await done(orError(list({})))).toMatchObject(
        saying("UNREADABLE", "pass { onUnreadable"),
      );
      const skipped: string[] = [];
      const onUnreadable = ({ code }: CoterieError, { key }: { key: string }) =>
        skipped.push(`${code} ${key}`);
      expect(await done(list({ onUnreadable }))).toMatchObject([{ key: "b" }]);
      expect(skipped).toEqual(["UNREADABLE a"]);
    }
  },
);

it("results are printed with their values, and copies of them have all fields", async () => {
  const value = { tags: ["tea"] };
  await done(last().enableFeed());
  const cursor = await done(last().feedCursor());
  for (const group of [last().group("g"), bank().group("g")]) {
    const written = await done<object>(group.put("k", value));
    const read = await done<object>(group.get("k"));
    const page = await done<object>(group.range());
    for (const result of [written, read, page]) {
      expect(inspect(result)).not.toMatch(/receipt|context|Bytes/);
      expect(JSON.stringify(result)).toContain("receipt");
      expect(result).toStrictEqual({ ...result });
      expect(JSON.stringify(Object.keys(structuredClone(result)))).toBe(
        JSON.stringify(Object.keys(result)),
      );
    }
    for (const result of [read, page]) expect(inspect(result)).toContain("tags: [ 'tea' ]");
  }
  await scenario.run(3_000);
  expect(inspect((await done(last().feed({ cursor }).next())).value)).toContain("tags: [ 'tea' ]");
});
