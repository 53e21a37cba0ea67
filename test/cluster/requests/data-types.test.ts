import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
});
afterAll(() => cluster.stop());

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(args);
  return code === 0 ? stdout : `${code}: ${stderr}`;
}

const items = async (key: string): Promise<unknown> =>
  JSON.parse(await run("get", "baskets", key, "--json")).values[0];

describe("data types on the command line", () => {
  test("the first use makes the bucket, and removed items stay away", async () => {
    expect(await run("add", "baskets", "alice", "milk", "eggs")).toMatch(/^added, on disk at n/);
    expect(await run("get", "baskets", "alice")).toBe('["eggs","milk"]');
    expect(await run("remove", "baskets", "alice", "eggs")).toMatch(/^removed, on disk at n/);
    expect(await items("alice")).toEqual(["milk"]);
    expect(await run("bucket", "show", "baskets")).toContain("baskets  types");
  });

  test("a set can be a field of a map, and items can be any JSON value", async () => {
    await run("add", "posts", "p1", "new", "--field", "tags");
    await run("add", "posts", "p1", "7", '{"b":1,"a":2}', "--field", "more.ids", "--json-value");
    await run("remove", "posts", "p1", '{"a":2,"b":1}', "--field", "more.ids", "--json-value");
    expect(await run("get", "posts", "p1")).toBe('{"more":{"ids":[7]},"tags":["new"]}');
  });

  test("a word is a number as for put, and a removal takes the number and the text", async () => {
    await run("add", "baskets", "ids", "7", "8", "1.10", "true");
    await run("add", "baskets", "ids", "7", "8", "9", "--text-value");
    expect(await items("ids")).toEqual(expect.arrayContaining([7, "7", 8, "8", "9", "1.10", true]));
    await run("remove", "baskets", "ids", "8", "9", "1.10", "true");
    await run("remove", "baskets", "ids", "7", "--text-value");
    expect(await items("ids")).toEqual([7]);
  });

  test("a refused increment says when its number expires", async () => {
    await run("bucket", "create", "quotas", "--mode", "linearizable");
    const use = ["incr", "quotas", "ada", "--max", "1", "--ttl", "1h"];
    await run(...use);
    expect(await run(...use)).toMatch(/^4: .*The number expires in (1h|59m)/);
    const { expiresAt } = JSON.parse(await run("get", "quotas", "ada", "--json"));
    expect(await run(...use, "--json")).toContain(`"expiresAt":"${expiresAt}"`);
  });

  test("many additions at once are all there", async () => {
    const all = Array.from({ length: 20 }, (_, i) => `item-${i}`).sort();
    await Promise.all(all.map((item) => run("add", "baskets", "bob", item)));
    expect(await items("bob")).toEqual(all);
  });

  test("a counter has every increment", async () => {
    await Promise.all(Array.from({ length: 10 }, () => run("incr", "hits", "home", "5")));
    expect(await run("incr", "hits", "home", "--", "-20")).toMatch(/^counted, on disk at n/);
    expect(await run("get", "hits", "home")).toBe("30");
    await run("incr", "posts", "p1", "--field", "likes");
    expect(await run("get", "posts", "p1")).toContain('"likes":1');
    expect(await run("incr", "hits", "home", "0.5")).toMatch(/^2: .*whole number/i);
  });

  test("an increment prints the value of its counter", async () => {
    expect(await run("incr", "hits", "about", "2", "--w", "3")).toContain("\nvalue 2");
    const told = await run("incr", "posts", "p2", "3", "--field", "a.b", "--json");
    expect(JSON.parse(told).value).toBe(3);
  });

  test("items and counts expire, as their command or their bucket says", async () => {
    await run("bucket", "create", "brief", "--mode", "types", "--ttl", "1s");
    await run("add", "brief", "k", "stays", "--field", "items", "--ttl", "1h");
    expect(await run("add", "brief", "k", "goes", "--field", "items")).toMatch(/^added/);
    expect(await run("incr", "brief", "k", "--field", "short")).toContain("value 1");
    await run("incr", "brief", "k", "--field", "long", "--ttl", "36000d");
    await expect
      .poll(() => run("get", "brief", "k"), { timeout: 30_000, interval: 300 })
      .toBe('{"items":["stays"],"long":1}');
  });

  test("a bucket of another mode is refused without advice for the SDK", async () => {
    await run("put", "notes", "k", "v");
    expect(await run("add", "notes", "k", "x")).toMatch(
      /^2: .*has mode siblings: its nodes keep concurrent writes\. Take another name/,
    );
  });

  test.each([
    ["an item that is not there", ["remove", "baskets", "alice", "tea"], 3, 'has no "tea"'],
    ["a bucket that is not there", ["remove", "none", "k", "x"], 3, 'no bucket "none"'],
    ["a put", ["put", "baskets", "alice", "x"], 2, '"coterie add"'],
    ["an import", ["import", "baskets", "-", "--key", "sku"], 2, "has data types, which take"],
    ["a field that is a set", ["add", "posts", "p1", "x"], 2, "the key is a map, not a set"],
    ["a removal without its field", ["remove", "posts", "p1", "new"], 2, "--field names a field"],
    ["a time to live of zero", ["incr", "hits", "home", "--ttl", "0s"], 2, "--ttl"],
    ["a negative time to live", ["add", "baskets", "alice", "x", "--ttl=-1m"], 2, "--ttl"],
  ])("refused is %s", async (_, args, code, sentence) => {
    const told = await run(...args);
    expect(told).toContain(`${code}: `);
    expect(told).toContain(sentence);
  });
});
