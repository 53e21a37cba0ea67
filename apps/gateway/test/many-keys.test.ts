import { CoterieError } from "@coterie/client";
import { describe, expect, test, vi } from "vitest";
import { LIMITS } from "../src/limits.ts";
import { JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const post = (path: string, body?: string | object, headers = {}) =>
  world.one.send(`POST ${path}`, { ...(body && JSON_BODY), ...headers }, body);
const valuesOf = async (bucket: string, keys: object[]) =>
  (await post(`${bucket}/read`, keys)).json.entries.map(({ value }: { value: unknown }) => value);

describe.each(["siblings", "lww", "linearizable"])("in a bucket with the mode %s", (bucket) => {
  test("many keys are written, replaced, deleted and read in the order of the request", async () => {
    const keys = Array.from({ length: 100 }, (_, i) => ({
      key: `k${i}`,
      group: i % 2 ? "g" : undefined,
    }));
    await post(
      `${bucket}/write`,
      keys.map(({ key, group }, value) => ({ put: key, group, value })),
    );
    const { json } = await post(
      `${bucket}/write`,
      '[{"delete": "k0"}, {"put": "k2", "value": 12345678901234567890, "ttl": "5m0s"}]',
    );
    expect(json.results).toMatchObject([{ status: 200 }, { status: 200 }]);
    const read = await post(`${bucket}/read`, keys);
    expect(read.json.unread).toEqual([]);
    expect(read.json.entries[0]).toMatchObject({ key: "k0", kind: "absent" });
    expect(read.text).toContain('"value":12345678901234567890,"encoding":"json","expiresAt"');
    expect(read.json.entries.slice(3)).toMatchObject(
      keys.map(({ key }, value) => ({ key, value })).slice(3),
    );
  });

  test("a clear deletes its range, prefix or bucket, and nothing else", async () => {
    const name = `clear-${bucket}`;
    await world.one.send(`PUT ${name}?mode=${bucket}`);
    const keys = [undefined, "g"].flatMap((group) =>
      ["a", "b", "c"].map((key) => ({ key, group })),
    );
    await post(
      `${name}/write`,
      keys.map(({ key, group }) => ({ put: key, group, value: key })),
    );
    const left = async () => (await valuesOf(name, keys)).map((value = "-") => value).join("");
    for (const query of [
      "",
      "prefix=",
      "group=g&from=",
      "from=a",
      "groupPrefix=",
      "group=g&groupPrefix=g",
      "confirm=other&group=g",
      "group=g&limit=1",
    ])
      expect((await post(`${name}/clear?${query}`)).status, query).toBe(400);
    expect([(await post(`${name}/clear?group=g&from=b&to=c`)).json, await left()]).toEqual([
      { deleted: 1 },
      "abca-c",
    ]);
    expect([(await post(`${name}/clear?prefix=a`)).json, await left()]).toEqual([
      { deleted: 2 },
      "-bc--c",
    ]);
    expect([(await post(`${name}/clear?confirm=${name}`)).json, await left()]).toEqual([
      { deleted: 3 },
      "------",
    ]);
  });

  test("a clear deletes a prefix of groups, or a range in each group", async () => {
    const name = `tenants-${bucket}`;
    await world.one.send(`PUT ${name}?mode=${bucket}`);
    const keys = [undefined, "t/1", "t/2", "u"].flatMap((group) =>
      ["a", "t/"].map((key) => ({ key, group })),
    );
    await post(
      `${name}/write`,
      keys.map(({ key, group }) => ({ put: key, group, value: "x" })),
    );
    const leftBy = async (query: string) => {
      await post(`${name}/clear?${query}`);
      return (await valuesOf(name, keys)).map((value = "-") => value).join("");
    };
    expect(await leftBy("groupPrefix=t/")).toBe("xx----xx");
    expect(await leftBy(`from=b&confirm=${name}`)).toBe("x-----x-");
  });
});

test("a batch in which one entry fails is an error that says what became of each", async () => {
  const entries = [
    { put: "one", value: 1, ifVersion: 0 },
    { put: "two", value: 2, ifVersion: 7 },
  ];
  expect((await post("linearizable/write", entries)).json).toMatchObject({
    status: 409,
    code: "INCOMPLETE",
    retryable: false,
    results: [{ status: 200 }, { status: 412, version: 0 }],
  });
  expect(await valuesOf("linearizable", [{ key: "one" }, { key: "two" }])).toEqual([1, undefined]);
});

test.each([
  ["lww", [{ put: "x", value: 1, ifVersion: 3 }], /\[1\]: ifVersion needs a bucket/],
  ["lww", [{ check: "x", ifVersion: 3 }], /one of "put", "delete"/],
  ["lww", [{ delete: { base64: "Zmlyc3Q=" } }], /the key of body\[0\]/],
  ["siblings", [{ delete: "x", context: null }], /its "context"/],
  ["types", [], /PATCH/],
  ["lww", Array.from({ length: LIMITS.keys }, () => ({})), /at most 1000 keys/],
])("a batch with a wrong entry writes none, case %#", async (bucket, more, detail) => {
  const { json } = await post(`${bucket}/write`, [{ put: "first", value: 1 }, ...more]);
  expect(json).toMatchObject({ status: 400, detail: expect.stringMatching(detail) });
  expect(await valuesOf(bucket, [{ key: "first" }])).toEqual([undefined]);
});

test("a batch with an Idempotency-Key that comes again undoes no later write", async () => {
  const entries = ["r1", "r2"].map((put) => ({ put, value: "old", context: "unseen" }));
  await post("siblings/write", entries, { "idempotency-key": "a" });
  await post("siblings/write", [{ put: "r1", value: "new" }]);
  expect(
    (await world.other.send("POST siblings/write", { "idempotency-key": "a" }, entries)).status,
  ).toBe(200);
  expect(await valuesOf("siblings", [{ key: "r1" }, { key: "r2" }])).toEqual(["new", "old"]);
  expect((await post("lww/write", entries, { "idempotency-key": "a" })).status).toBe(422);
});

test("a read of large values ends early, and names the keys that are left", async () => {
  const keys = ["l0", "l1", "l2", "l3", "l4"].map((key) => ({ key }));
  await post(
    "lww/write",
    keys.map(({ key }) => ({ put: key, value: "x".repeat(800_000) })),
  );
  const { entries, unread } = (await post("lww/read", keys)).json;
  expect([entries.length, unread]).toEqual([3, keys.slice(3)]);
});

test("with base64Keys, keys of any bytes are strings", async () => {
  const [key, group] = ["/w==", "Zw=="];
  await post("linearizable/write?base64Keys", [{ put: key, group, value: "tea" }]);
  expect((await world.one.send("GET linearizable/keys/%FF?group=g")).text).toBe("tea");
  expect((await post("linearizable/read?base64Keys", [{ key, group }])).json.entries).toMatchObject(
    [{ key, group, value: "tea" }],
  );
  expect(
    (await world.one.send("GET linearizable/keys?group=g&prefix=%FF&base64Keys")).json.entries,
  ).toMatchObject([{ key }]);
  expect(
    (await post("linearizable/commit?base64Keys", [{ check: key, group, ifVersion: 0 }])).json,
  ).toMatchObject({ inDoubt: false, mismatches: [{ key, group }] });
  expect((await post("linearizable/read?base64Keys", [{ key: "?" }])).status).toBe(400);
});

test("a clear that the cluster does not finish never says that nothing was deleted", async () => {
  const alone = await world.start({ store: await world.cluster.via("a") });
  await post("lww/write?level=all", [{ put: "a", group: "cut", value: 1 }]);
  world.cluster.partition(["a"], ["b", "c"]);
  const { json } = await alone.send("POST lww/clear?group=cut&timeout=300ms");
  world.cluster.heal();
  expect(json).toMatchObject({ code: "INCOMPLETE", inDoubt: true, retryable: true, deleted: 0 });
});

test.each([
  ["PUT lww/keys/a", [1]],
  ["POST lww/write", [{ put: "a", value: 1 }]],
  ["POST lww/read", [{ key: "a" }]],
])("%s passes on the pause that overloaded nodes ask for", async (line, body) => {
  const store = await world.cluster.via(...world.cluster.nodes);
  const bucket = store.rawBucket("lww");
  const refusal = new CoterieError("OVERLOADED", "no room", { retryAfterMs: 2_500 });
  vi.spyOn(bucket, "get").mockRejectedValue(refusal);
  vi.spyOn(bucket, "put").mockRejectedValue(refusal);
  vi.spyOn(store, "rawBucket").mockReturnValue(bucket);
  const client = await world.start({ store });
  expect(await client.send(`${line}?timeout=2s`, JSON_BODY, body)).toMatchObject({
    status: 503,
    headers: { "retry-after": "3" },
    json: { code: "OVERLOADED", inDoubt: false, retryable: true },
  });
});
