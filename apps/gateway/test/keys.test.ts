import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const TEXT = { "content-type": "text/plain" };
const FORM = { "content-type": "application/x-www-form-urlencoded" };
const UNSEEN = { "coterie-context": "unseen" };
const escaped = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex").replace(/../g, "%$&");

describe("values", () => {
  test.each([
    [
      "JSON with all its digits",
      JSON_BODY,
      '{ "id": 12345678901234567890,\r\n "x": 1.10 }',
      "application/json",
    ],
    ["text", TEXT, "grüß dich\n", "text/plain; charset=utf-8"],
    ["empty text", TEXT, "", "text/plain; charset=utf-8"],
    ["what curl -d sends", FORM, "milk", "text/plain; charset=utf-8"],
    ["a number from curl -d", FORM, "5", "application/json"],
    ["a release from curl -d", FORM, "1.10", "text/plain; charset=utf-8"],
    ["a number as text", TEXT, "5", "text/plain; charset=utf-8"],
    [
      "a page, as text",
      { "content-type": "text/html" },
      "<script>1</script>",
      "text/plain; charset=utf-8",
    ],
    [
      "a picture, as bytes",
      { "content-type": "image/svg+xml" },
      "<svg/>",
      "application/octet-stream",
    ],
    ["bytes without a type", {}, Buffer.from([0, 255, 10]), "application/octet-stream"],
  ])("%s comes back as it was sent", async (_, headers, body, type) => {
    await world.one.send("PUT lww/keys/value", headers, body);
    const read = await world.other.send("GET lww/keys/value");
    expect(read.bytes).toEqual(Buffer.from(body));
    expect(read.headers).toMatchObject({
      "content-type": type,
      "x-content-type-options": "nosniff",
      "content-security-policy": expect.stringContaining("sandbox"),
    });
  });

  test.each([
    [JSON_BODY, '{"celsius": NaN}', 400, /no NaN/],
    [JSON_BODY, "\ufeff{}", 400, /byte order mark/],
    [JSON_BODY, Buffer.from("{}", "utf16le"), 400, /not JSON/],
    [JSON_BODY, "[".repeat(1_001) + "]".repeat(1_001), 400, /1000 levels/],
    [FORM, '{"a": 1}', 415, /Content-Type: application\/json/],
    [{ "content-type": "text/plain; charset=latin1" }, Buffer.from("ü", "latin1"), 415, /UTF-8/],
    [{ "content-encoding": "gzip" }, "x", 400, /content-encoding/],
    [TEXT, "x".repeat((1 << 20) + 1), 400, /bytes/],
  ])("a body that would be misread is refused, case %#", async (headers, body, status, detail) => {
    const { json } = await world.one.send("PUT lww/keys/refused", headers, body);
    expect(json).toMatchObject({ status, detail: expect.stringMatching(detail), inDoubt: false });
    expect((await world.one.send("GET lww/keys/refused")).json.code).toBe("NOT_FOUND");
  });

  test("the SDK reads what HTTP has written, and the other way round", async () => {
    const bucket = world.cluster.store.bucket<unknown>("lww", { merge: "lww" }).group("a b");
    await world.one.send("PUT lww/keys/x+y/z?group=a+b", {}, { tea: 2 });
    expect(await bucket.get("x+y/z")).toMatchObject({ value: { tea: 2 } });
    await bucket.put("..", [1]);
    expect((await world.one.send("GET lww/key?key=..&group=a%20b")).json).toEqual([1]);
  });

  test("a key of any bytes is the same in the path, in the query and in the SDK", async () => {
    const keys = await fc.sample(fc.uint8Array({ minLength: 1, maxLength: 12 }), {
      seed: 1,
      numRuns: 30,
    });
    const odd = ["%", "%25", "a//b/", "?#;", ".", "é\n"].map((key) => Buffer.from(key));
    for (const key of [...keys, ...odd, Buffer.alloc(4_096, 0xfe)]) {
      await world.one.send(`PUT lww/keys/${escaped(key)}`, {}, Buffer.from(key));
      expect((await world.one.send(`GET lww/key?key=${escaped(key)}`)).bytes).toEqual(
        Buffer.from(key),
      );
      expect((await world.cluster.store.rawBucket("lww").get(key)).siblings).toHaveLength(1);
    }
  });

  test("an expiry needs a unit or a date, comes back in a header, and can be moved", async () => {
    const expiry = async () =>
      (await world.one.send("HEAD lww/keys/brief")).headers["coterie-expires-at"];
    expect((await world.one.send("PUT lww/keys/brief?ttl=60", TEXT, "a")).json.detail).toMatch(
      /unit/,
    );
    expect(
      (await world.one.send("PUT lww/keys/brief?expiresAt=1893456000", TEXT, "a")).status,
    ).toBe(400);
    await world.one.send("PUT lww/keys/brief?expiresAt=2090-01-01T01:00:00%2B01:00", TEXT, "a");
    expect(await expiry()).toBe("2090-01-01T00:00:00.000Z");
    const touched = await world.one.send("POST lww/touch?key=brief&expiresAt=2091-01-01T00:00:00Z");
    expect([touched.json, await expiry()]).toEqual([{ found: true }, "2091-01-01T00:00:00.000Z"]);
    const asHeader = { ...TEXT, "coterie-expires-at": "2090-01-01T00:00:00Z" };
    const refused = await world.one.send("PUT lww/keys/brief", asHeader, "a");
    expect(refused.json.detail).toContain("?expiresAt=");
    await world.one.send("PUT lww/keys/brief?ttl=1ms", TEXT, "a");
    await expect.poll(async () => (await world.one.send("GET lww/keys/brief")).status).toBe(404);
    expect((await world.one.send("POST lww/touch?key=brief&ttl=1h")).json.code).toBe("NOT_FOUND");
  });
});

describe("siblings", () => {
  test("concurrent values come as an error, and a write with their context replaces them", async () => {
    const absent = await world.one.send("GET siblings/keys/cart");
    const seen = { "coterie-context": absent.headers["coterie-context"] };
    await world.one.send(
      "PUT siblings/keys/cart",
      { ...seen, ...JSON_BODY },
      "[12345678901234567890]",
    );
    await world.other.send("PUT siblings/keys/cart", seen, Buffer.from([255]));
    const both = await world.one.send("GET siblings/keys/cart");
    expect(both.json).toMatchObject({ status: 409, code: "SIBLINGS", retryable: false });
    expect(both.headers["coterie-context"]).toBe(both.json.context);
    expect(both.text).toContain('"value":[12345678901234567890],"encoding":"json"');
    expect(both.json.siblings).toContainEqual({ value: { base64: "/w==" }, encoding: "bytes" });
    await world.other.send("PUT siblings/keys/cart", { "coterie-context": both.json.context }, [
      "tea",
    ]);
    expect((await world.one.send("GET siblings/keys/cart")).json).toEqual(["tea"]);
  });

  test("a write or a delete without a context replaces all values, and says how many", async () => {
    const replaced = async (line: string, body?: object) =>
      (await world.one.send(line, {}, body)).json.replaced;
    expect(await replaced("PUT siblings/keys/blind", [1])).toBe(0);
    await world.one.send("PUT siblings/keys/blind", UNSEEN, [2]);
    expect(await replaced("PUT siblings/keys/blind", [3])).toBe(2);
    expect((await world.one.send("GET siblings/keys/blind")).json).toEqual([3]);
    expect((await world.one.send("DELETE siblings/keys/blind", UNSEEN)).status).toBe(400);
    expect(await replaced("DELETE siblings/keys/blind")).toBe(1);
    expect((await world.one.send("GET siblings/keys/blind")).status).toBe(404);
  });

  test("the first write creates a bucket, and a read or a delete does not", async () => {
    expect((await world.one.send("GET fresh/keys/a")).json.detail).toMatch(/no bucket "fresh"/);
    expect((await world.one.send("DELETE fresh/keys/a")).json.code).toBe("BUCKET_UNKNOWN");
    expect((await world.one.send("GET fresh")).status).toBe(404);
    await world.one.send("PUT fresh/keys/a", {}, [1]);
    expect((await world.one.send("GET fresh")).json).toMatchObject({ mode: "siblings", n: 3 });
  });
});

describe("conditions", () => {
  test("a linearizable key is created once, and replaced or deleted only at its ETag", async () => {
    const create = () =>
      world.one.send("PUT linearizable/keys/name", { "if-none-match": "*" }, [1]);
    const {
      status,
      headers: { etag },
    } = await create();
    expect(status).toBe(201);
    expect(await create()).toMatchObject({ status: 412, headers: { etag } });
    expect(
      (await world.other.send("GET linearizable/keys/name", { "if-none-match": etag })).status,
    ).toBe(304);
    const next = await world.other.send("PUT linearizable/keys/name", { "if-match": etag }, [2]);
    for (const method of ["GET", "DELETE"])
      expect(
        (await world.one.send(`${method} linearizable/keys/name`, { "if-match": etag })).status,
      ).toBe(412);
    const either = { "if-match": `${etag}, ${next.headers.etag}` };
    expect((await world.one.send("PUT linearizable/keys/name", either, [3])).status).toBe(200);
    expect(
      (await world.one.send("DELETE linearizable/keys/name", { "if-match": "*" })).status,
    ).toBe(200);
    expect(
      (await world.one.send("PUT linearizable/keys/name", { "if-match": "*" }, [4])).json,
    ).toMatchObject({ status: 412, version: 0 });
  });

  test.each([
    ["PUT siblings/keys/kept", { "if-match": '"5"' }],
    ["PUT lww/keys/kept", { "if-none-match": "*" }],
    ["PUT lww/keys/kept?fence=3", {}],
    ["PUT unknown/keys/kept", { "if-none-match": "*" }],
    ["PUT linearizable/keys/kept", { "if-match": '"5-six"' }],
    ["PUT linearizable/keys/kept", { "if-match": "" }],
    ["PUT linearizable/keys/kept", { "if-none-match": '"5"' }],
    ["PUT linearizable/keys/kept", { "if-unmodified-since": "Tue, 01 Jan 2030 00:00:00 GMT" }],
    ["PUT linearizable/keys/kept", UNSEEN],
    ["PUT linearizable/keys/kept?ifVersion=5", {}],
    ["PUT linearizable/keys/kept?w=1", {}],
    ["PUT siblings/keys/kept", { "coterie-contxt": "unseen" }],
    ["PUT siblings/keys/kept", { "coterie-context": "AAAA" }],
    ["PUT siblings/keys/kept", { "coterie-context": '""' }],
    ["PUT siblings/keys/kept?w=1&w=3", {}],
    ["PUT siblings/keys/kept?group=", {}],
    ["PUT siblings/keys/kept?group=100%", {}],
    ["PATCH types/keys/kept", { "if-match": '"5"' }],
    ["PUT types/keys/kept", {}],
  ])("%s with %j is refused, and writes nothing", async (line, headers) => {
    const { json } = await world.one.send(line, headers, [{ add: 1 }]);
    expect(json.code).toMatch(/^(INVALID|BUCKET_UNKNOWN)$/);
    expect((await world.one.send(`GET ${/ (.*kept)/.exec(line)![1]}`)).status).toBe(404);
  });

  test("a gateway follows a bucket that was dropped and created with another mode elsewhere", async () => {
    await world.other.send("PUT reborn/keys/a", {}, [1]);
    await world.other.send("GET reborn/keys/a");
    expect((await world.one.send("DELETE reborn")).json.detail).toMatch(/confirm is missing/);
    await world.one.send("DELETE reborn?confirm=reborn");
    await world.one.send("PUT reborn?mode=linearizable");
    expect(
      (await world.other.send("PUT reborn/keys/a", { "if-none-match": "*" }, [2])).status,
    ).toBe(201);
    await world.one.send("DELETE reborn?confirm=reborn");
    await world.one.send("PUT reborn?mode=lww");
    expect(
      (await world.other.send("PUT reborn/keys/a", { "if-none-match": "*" }, [3])).status,
    ).toBe(400);
    expect((await world.other.send("PUT reborn/keys/a", {}, [4])).status).toBe(200);
    expect((await world.one.send("GET reborn/keys/a")).json).toEqual([4]);
  });
});

test("a bucket is created once, and changed", async () => {
  const made = { name: "own", mode: "lww", n: 2, r: 1, w: 2, ttl: "30m" };
  const create = (query: string) => world.one.send(`PUT own?${query}`);
  expect(await create("mode=lww&n=2&r=1&ttl=30m")).toMatchObject({ status: 201, json: made });
  expect(await create("mode=lww&n=2")).toMatchObject({ status: 200, json: made });
  for (const other of ["mode=siblings", "mode=lww&ttl=1h"])
    expect((await create(other)).json.code).toBe("BUCKET_EXISTS");
  expect((await world.one.send("PUT wrong?mode=lww&n=2&w=3")).status).toBe(400);
  await world.one.send("PATCH own?ttl=none&r=2");
  expect((await world.one.send("GET /v1/buckets")).json.buckets).toContainEqual({
    ...made,
    r: 2,
    ttl: undefined,
  });
});

test("a bookmark lets another gateway see a write that its own replica has missed", async () => {
  const { cluster } = world;
  const [here, there] = [
    await world.start({ store: await cluster.via("a") }),
    await world.start({ store: await cluster.via("c") }),
  ];
  cluster.partition(["a"], ["b", "c"]);
  const written = await here.send(
    "PUT siblings/keys/marked?w=1&timeout=20s",
    { "coterie-bookmark": "new" },
    [1],
  );
  const marked = { "coterie-bookmark": written.headers["coterie-bookmark"] };
  expect((await there.send("GET siblings/keys/marked?r=1")).status).toBe(404);
  expect((await there.send("GET siblings/keys/marked?r=1&timeout=300ms", marked)).status).toBe(503);
  cluster.heal();
  expect((await there.send("GET siblings/keys/marked?r=1&timeout=20s", marked)).json).toEqual([1]);
});
