import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { partsOf } from "../src/entries.ts";
import { JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();

/** Reads all pages, each at another gateway than the one before. */
async function pages(path: string) {
  const all: { key: unknown; group?: unknown; value?: unknown }[][] = [];
  for (let cursor = ""; cursor !== null;) {
    const client = all.length % 2 === 0 ? world.one : world.other;
    const { json } = await client.send(`GET ${path}${cursor && `&cursor=${cursor}`}`);
    all.push(json.entries);
    cursor = json.next;
  }
  return all;
}
const keysOf = (all: { key: unknown }[][]) => all.map((page) => page.map(({ key }) => key));

describe("listings", () => {
  test.each(["siblings", "linearizable"])(
    "the keys of a group come in order and in pages, in a %s bucket",
    async (mode) => {
      for (const key of "edcba") await world.one.send(`PUT ${mode}/keys/${key}?group=g`, {}, [key]);
      expect(keysOf(await pages(`${mode}/keys?group=g&limit=2`))).toEqual([
        ["a", "b"],
        ["c", "d"],
        ["e"],
      ]);
      const [page] = await pages(`${mode}/keys?group=g&reverse=true&from=b&to=d&strict=true`);
      const handle =
        mode === "siblings" ? { context: expect.any(String) } : { version: expect.any(Number) };
      expect(page![0]).toEqual({
        key: "c",
        kind: "value",
        value: ["c"],
        encoding: "json",
        ...handle,
      });
    },
  );

  describe.each(["siblings", "lww", "linearizable"])("a whole %s bucket", (mode) => {
    const name = `whole-${mode}`;
    const ORDER = ["a", "b", "%FF", "b?group=t/1", "c?group=t/1", "a?group=t/2", "d?group=%FE"];
    const get = async (rest: string) => (await world.one.send(`GET ${name}/${rest}`)).json;
    /** Each key as its place in `ORDER`, which is also its value. */
    const places = async (query: string) =>
      (await pages(`${name}/keys?limit=2&${query}`)).flat().map(({ value }) => Number(value));
    beforeAll(async () => {
      await world.one.send(`PUT ${name}?mode=${mode}`);
      for (const [at, path] of [...ORDER.entries()].reverse())
        await world.one.send(`PUT ${name}/keys/${path}`, JSON_BODY, `${at}`);
    });

    test.each([
      ["", [0, 1, 2, 3, 4, 5, 6]],
      ["reverse", [6, 5, 4, 3, 2, 1, 0]],
      ["from=b&to=d", [1, 3, 4]],
      ["prefix=a&reverse", [5, 0]],
      ["groupPrefix=t/", [3, 4, 5]],
      ["groupPrefix=%FE", [6]],
      ["after=b&afterGroup=", [2, 3, 4, 5, 6]],
      ["after=b&afterGroup=t/1", [4, 5, 6]],
    ])("is listed in order and in pages with %j", async (query, expected) => {
      expect(await places(query)).toEqual(expected);
    });

    test.each(["", "&group=t/1"])("without values, %j has all else of a page", async (query) => {
      const facts = ({ value: _, encoding: __, ...rest }: Record<string, unknown>) => rest;
      const { entries } = await get(`keys?values=false${query}`);
      expect(entries).toEqual((await get(`keys?values=true${query}`)).entries.map(facts));
    });

    test("names its groups, and keys that are no text", async () => {
      const { entries } = await get("keys?values=false");
      expect([entries[2].key, entries[3].group, entries[6].group, entries[0].value]).toEqual([
        { base64: "/w==" },
        "t/1",
        { base64: "/g==" },
        undefined,
      ]);
    });

    test.each([
      ["", 7],
      ["group=t/1", 2],
      ["group=t/1&from=c", 1],
      ["groupPrefix=t/&to=c", 2],
      ["prefix=z", 0],
    ])("is counted and sized with %j", async (query, keys) => {
      expect(await get(`count?${query}`)).toEqual({ keys });
      expect(await get(`size?${query}`)).toEqual({ keys, bytes: 2 * keys });
    });

    test.each([
      ["limit=3", ["t/1", "t/2", { base64: "/g==" }], false],
      ["limit=1&after=", ["t/1"], true],
      ["prefix=t/&after=t/1", ["t/2"], false],
      ["reverse&limit=2&base64Keys", ["/g==", "dC8y"], true],
    ])("has its groups listed with %j", async (query, groups, more) => {
      expect(await get(`groups?${query}`)).toEqual({ groups, more });
    });

    test("refuses a cursor that does not continue this listing", async () => {
      const { next } = await get("keys?limit=1");
      for (const line of [
        `lww/keys?cursor=${next}`,
        `${name}/keys?cursor=${next.slice(0, -3)}`,
        `${name}/keys?cursor=${next}&reverse`,
        `${name}/keys?cursor=${next}&group=t/1`,
      ])
        expect((await world.one.send(`GET ${line}`)).status, line).toBe(400);
    });
  });

  test.each([
    ["keys?group=g&groupPrefix=g", {}, "not both"],
    ["count?group=g&groupPrefix=g", {}, "not both"],
    ["keys?afterGroup=g", {}, "pass both"],
    ["keys?group=g&after=a&afterGroup=g", {}, "for a whole bucket"],
    ["keys", { "coterie-bookmark": "new" }, "needs the parameter group"],
    ["size?limit=1", {}, "no parameter"],
    ["keys?groupPrefix=", {}, "groupPrefix"],
    ["count?groupPrefix=", {}, "groupPrefix"],
    ["groups?prefix=", {}, "prefix"],
    ["keys?group=", {}, "group"],
    ["keys?groupPrefix=g&after=a", {}, "afterGroup"],
  ])("%s %j is refused", async (rest, headers, words) => {
    const { json } = await world.one.send(`GET lww/${rest}`, headers);
    expect(json).toMatchObject({ status: 400, detail: expect.stringContaining(words) });
  });

  test("a page of large values ends early, unless it is without them", async () => {
    for (let i = 0; i < 8; i++)
      await world.one.send(`PUT large/keys/${i}?group=g`, {}, Buffer.alloc(900_000));
    for (const query of ["group=g", "limit=100"]) {
      const all = keysOf(await pages(`large/keys?${query}`));
      expect(all.flat()).toHaveLength(8);
      expect(all[0]!.length).toBeLessThan(6);
      expect(keysOf(await pages(`large/keys?${query}&values=false`))).toEqual([all.flat()]);
    }
  });
});

describe("transactions", () => {
  const commit = (body: string | object) =>
    world.one.send("POST linearizable/commit", JSON_BODY, body);
  const text = async (path: string) =>
    (await world.other.send(`GET linearizable/keys/${path}`)).text;

  test("a taken key is refused without doubt if the commit has an Idempotency-Key", async () => {
    const { version } = (
      await commit([
        { put: "users", value: 1 },
        { put: "ada", value: 1 },
      ])
    ).json;
    const body = [
      { put: "users", value: 2, ifVersion: version },
      { put: "ada", value: 2, ifVersion: 0 },
    ];
    const headers = { ...JSON_BODY, "idempotency-key": "7f3a9c" };
    for (const gateway of [world.one, world.other]) {
      const { json } = await gateway.send("POST linearizable/commit", headers, body);
      expect(json).toMatchObject({ status: 412, mismatches: [{ key: "ada", version }] });
      expect(json.inDoubt).toBe(false);
    }
  });

  test("all entries take effect, each value as it was written", async () => {
    const { json } = await commit(`[
      {"value": {"id": 12345678901234567890, "value": "]\\"}"}, "put": "t1", "ifVersion": 0},
      {"put": "t2", "group": "g", "value": "tea", "ttl": "1h"},
      {"put": {"base64": "/w=="}, "value": {"base64": "AQI="}},
      {"put": "t4", "value": "tea", "encoding": "json"}, {"check": "none", "ifVersion": 0}]`);
    const texts = await Promise.all(["t1", "t2?group=g", "%FF", "t4"].map(text));
    expect(texts).toEqual([
      '{"id": 12345678901234567890, "value": "]\\"}"}',
      "tea",
      "\x01\x02",
      '"tea"',
    ]);
    const refused = await commit([{ delete: "t4" }, { check: "t1", ifVersion: json.version + 1 }]);
    expect(refused.json).toMatchObject({
      status: 412,
      mismatches: [{ key: "t1", version: json.version }],
    });
    expect(await text("t4")).toBe('"tea"');
    const key = { base64: "/w==" };
    expect((await commit([{ delete: key, ifVersion: 0 }])).json.mismatches).toEqual([
      { key, version: json.version },
    ]);
  });

  test("an entry keeps the expiry that a read has shown", async () => {
    await commit([{ put: "brief", value: 1, ttl: "1h" }]);
    const expiry = async () =>
      (await world.one.send("GET linearizable/keys/brief")).headers["coterie-expires-at"];
    const expiresAt = await expiry();
    await commit([{ put: "brief", value: 2, expiresAt }]);
    expect([await text("brief"), await expiry()]).toEqual(["2", expiresAt]);
    for (const wrong of [{ expiresAt: "2030-02-30T00:00:00Z" }, { expiresAt, ttl: "1h" }])
      expect((await commit([{ put: "brief", value: 3, ...wrong }])).status).toBe(400);
  });

  test("an entry may have what the command line takes, and the last of two fields counts", async () => {
    await commit(
      `[{"put": {"base64": "dDU"}, "value": 1, "value": {"base64": 5}, "group": null, "ttl": null}]`,
    );
    expect(await text("t5")).toBe('{"base64": 5}');
  });

  test.each([
    [[{ put: "u", value: 1, ifversion: 3 }], /ifversion/],
    [[{ put: "u", value: 1, ifVersion: null }], /\[0\]: its "ifVersion"/],
    [[{ put: "u" }], /needs a "value"/],
    [[{ put: "u", value: 1 }, { check: "v" }], /\[1\]: its "ifVersion"/],
    [[{ put: "u", value: 1 }, { delete: "u" }], /twice/],
    [{ put: "u", value: 1 }, /must be a list/],
  ])("%j is refused", async (body, detail) => {
    expect((await commit(body)).json).toMatchObject({
      status: 400,
      detail: expect.stringMatching(detail),
    });
    expect(await text("u")).toContain("NOT_FOUND");
  });

  test("the parts of any JSON list are its items", async () => {
    const property = fc.property(fc.array(fc.jsonValue()), fc.nat(2), (items, indent) => {
      const json = JSON.stringify(items, null, indent);
      expect(partsOf(json).map((part) => JSON.parse(part))).toEqual(JSON.parse(json));
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

describe("data types", () => {
  const change = (key: string, ...changes: object[]) =>
    world.one.send(`PATCH types/keys/${key}`, {}, changes);
  const value = async (key: string) => (await world.other.send(`GET types/keys/${key}`)).json;

  test("counters, sets, registers and flags change, and are deleted", async () => {
    await change("n", { increment: 5 });
    expect((await change("n", { increment: -2 })).json.value).toBe(3);
    await change("s", { add: "milk" }, { add: null }, { add: { id: 1 } });
    await change("s", { remove: "milk" });
    await change("r?group=g", { set: [1] });
    await change("f", { enable: true });
    expect(await Promise.all(["n", "s", "r?group=g", "f"].map(value))).toEqual([
      3,
      [null, { id: 1 }],
      [1],
      true,
    ]);
    await change("s", { clear: true }, { add: "tea" });
    await world.one.send("DELETE types/keys/n");
    await change("r?group=g", { clear: true });
    expect(await Promise.all(["n", "s", "r?group=g"].map(value))).toMatchObject([
      { status: 404 },
      ["tea"],
      { status: 404 },
    ]);
  });

  test("the fields of a map change together, in a bucket that the first change creates", async () => {
    const changes = [
      { path: ["likes"], increment: 1 },
      { path: ["__proto__", "tags"], add: "new" },
      { path: ["title"], set: "Hello" },
    ];
    const { text } = await world.one.send("PATCH posts/keys/p", {}, changes);
    expect(text).toContain('"__proto__":{"tags":["new"]}');
    await world.other.send("PATCH posts/keys/p", {}, [{ path: ["__proto__"], clear: true }]);
    expect((await world.one.send("GET posts/keys/p")).json).toEqual({ likes: 1, title: "Hello" });
  });

  test.each([
    ['[{"add": 12345678901234567890}]', /would become 12345678901234567000/],
    ['[{"increment": 1}, {"add": 1}]', /counter and for a set/],
    ['[{"add": 1, "remove": 2}]', /exactly one/],
    ['[{"increment": 1.5}]', /increment/],
  ])("%s is refused", async (body, detail) => {
    expect((await world.one.send("PATCH types/keys/bad", {}, body)).json.detail).toMatch(detail);
    expect(await value("bad")).toMatchObject({ status: 404 });
  });
});
