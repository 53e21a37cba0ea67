import { below, compareBytes, pick, SeededRandom, toHex } from "@coterie/core";
import { create, Error_Code, ListRequestSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { ListedBucket, MODES } from "./listed-bucket.ts";

let listed: ListedBucket;
afterEach(() => listed.scenario.close());

interface Name {
  readonly keyBytes: Uint8Array;
  readonly groupBytes?: Uint8Array | undefined;
}

const NONE = new Uint8Array(0);
const A = Uint8Array.of(97);
const order = (a: Name, b: Name) =>
  compareBytes(a.groupBytes ?? NONE, b.groupBytes ?? NONE) || compareBytes(a.keyBytes, b.keyBytes);
const hex = ({ groupBytes = NONE, keyBytes }: Name) => `${toHex(groupBytes)}/${toHex(keyBytes)}`;
const begins = (name: Uint8Array, prefix: Uint8Array) => toHex(name).startsWith(toHex(prefix));

describe.each(MODES)("a %s bucket", (mode) => {
  it.each([1, 5])("is listed and counted within any bounds, among %i nodes", async (nodes) => {
    listed = await ListedBucket.begin(
      mode,
      nodes === 1
        ? { nodes, replicasDefault: 1, bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } }
        : { nodes },
    );
    const random = new SeededRandom(nodes);
    // These bytes are special in a position, or at the end of a prefix.
    const bytes = (most = 3) =>
      Uint8Array.from({ length: 1 + below(random, most) }, () => pick(random, [0, 1, 97, 255]));
    const sometimes = <T>(value: T) => (below(random, 3) === 0 ? value : undefined);
    const live = new Map<string, Name>();
    for (let left = 150; left > 0; left--) {
      const name = { keyBytes: bytes(), groupBytes: below(random, 3) > 0 ? bytes(2) : undefined };
      if (!live.has(hex(name))) await listed.done(listed.put(name.keyBytes, name.groupBytes));
      live.set(hex(name), name);
      if (below(random, 3) > 0) continue;
      await listed.done(listed.delete(name.keyBytes, name.groupBytes));
      live.delete(hex(name));
    }
    await listed.done(listed.store.bucket("a", { mode: "lww" }).put("other", 1));
    const all = [...live.values()].sort(order);

    for (let left = 40; left > 0; left--) {
      const [from, to] = [sometimes(bytes()), sometimes(pick(random, [NONE, bytes(), bytes()]))];
      const [prefix, groupPrefix] = [sometimes(bytes(1)), sometimes(bytes(2))];
      const groupBytes = groupPrefix ? bytes(2) : sometimes(bytes(2));
      const start = sometimes({ keyBytes: bytes(), groupBytes });
      const reverse = below(random, 2) === 0;
      const within = { from, to, prefix, ...(groupPrefix && { groupPrefix }) };
      const bounds = { ...within, after: start?.keyBytes, afterGroup: start?.groupBytes };
      const selected = (isReversed: boolean, start?: Name) =>
        (isReversed ? all.toReversed() : all).filter(
          (name) =>
            (!from || compareBytes(name.keyBytes, from) >= 0) &&
            (!to || compareBytes(name.keyBytes, to) < 0) &&
            (!prefix || begins(name.keyBytes, prefix)) &&
            (!groupPrefix || (name.groupBytes && begins(name.groupBytes, groupPrefix))) &&
            (!start || order(name, start) * (isReversed ? -1 : 1) > 0),
        );
      const paged: Name[] = [];
      let cursor: string | undefined;
      do {
        const limit = 1 + below(random, 30);
        // A later page may repeat the bounds, or leave them to its cursor.
        const given = cursor === undefined || below(random, 2) === 0 ? bounds : {};
        const page = await listed.done(listed.raw.range({ ...given, reverse, limit, cursor }));
        expect(page.entries.length).toBe(page.next ? limit : Math.min(limit, page.entries.length));
        paged.push(...page.entries);
        cursor = page.next;
      } while (cursor !== undefined);
      expect(paged.map(hex)).toEqual(selected(reverse, start).map(hex));
      expect((await listed.all(listed.raw.keys({ ...bounds, reverse }))).map(hex)).toEqual(
        paged.map(hex),
      );
      expect(await listed.done(listed.raw.count(within))).toBe(selected(false).length);

      const after = start?.groupBytes;
      const groups = await listed.all(
        listed.raw.groups({ ...(groupPrefix && { prefix: groupPrefix }), after, reverse }),
      );
      const wanted = (reverse ? all.toReversed() : all)
        .flatMap(({ groupBytes }) => groupBytes ?? [])
        .filter((name) => begins(name, groupPrefix ?? NONE))
        .filter((name) => !after || compareBytes(name, after) * (reverse ? -1 : 1) > 0);
      expect(groups.map(({ groupBytes }) => toHex(groupBytes))).toEqual([
        ...new Set(wanted.map(toHex)),
      ]);
    }
  });

  it("counts and clears the groups of one tenant, and leaves the others", async () => {
    listed = await ListedBucket.begin(mode);
    for (const group of ["acme/orders", "acme/users", "acme2/users"])
      await listed.fill(3, "k", group);
    await listed.fill(2, "acme/");
    const { raw } = listed;
    expect(await listed.done(raw.count({ groupPrefix: "acme/" }))).toBe(6);
    expect(await listed.done(raw.group("acme/users").count({ from: "k001" }))).toBe(2);
    expect(await listed.done(raw.clear({ groupPrefix: "acme/" }))).toBe(6);
    expect(await listed.all(raw.groups())).toMatchObject([{ group: "acme2/users" }]);
    expect(await listed.done(raw.count())).toBe(5);
  });

  it("keeps the bounds of a page in its cursor, and refuses others", async () => {
    listed = await ListedBucket.begin(mode);
    for (const group of ["acme/users", "beta/users"]) await listed.fill(4, "k", group);
    await listed.done(listed.put("l", "acme/users"));
    for (const [place, bounds, others] of [
      [
        listed.raw,
        { groupPrefix: "acme/", prefix: "k" },
        [{ groupPrefix: "beta/" }, { groupPrefix: "a" }],
      ],
      [listed.raw.group("acme/users"), { to: "k004", prefix: "k" }, [{ to: "l" }, { prefix: "" }]],
    ] as const) {
      const { next: cursor } = await listed.done(place.range({ ...bounds, limit: 1 }));
      const keysWith = async (more: object) =>
        (await listed.done(place.range({ cursor, ...more }))).entries.map(({ key }) => key);
      expect(await keysWith({})).toEqual(["k001", "k002", "k003"]);
      expect(await keysWith({ from: "k002" })).toEqual(["k002", "k003"]);
      const afterGroup = "groupPrefix" in bounds ? "acme/users" : undefined;
      expect(await keysWith({ after: "k002", afterGroup })).toEqual(["k003"]);
      expect(await keysWith({ after: "a", afterGroup })).toEqual(["k001", "k002", "k003"]);
      for (const other of others)
        await expect(keysWith(other)).rejects.toThrow(`another "${Object.keys(other)[0]}"`);
    }
  });

  it("selects no more when a tenant or the group of `after` is missing", async () => {
    listed = await ListedBucket.begin(mode);
    await listed.fill(3, "k", "acme/users");
    const { raw } = listed;
    for (const call of ["range", "keys", "entries", "count", "size", "clear"] as const) {
      const refusalOf = (options: object) => {
        const called = raw[call](options);
        return listed.done<unknown>("next" in called ? called.next() : called).then(String, String);
      };
      for (const groupPrefix of [undefined, "", NONE])
        expect(await refusalOf({ groupPrefix })).toMatch(/groupPrefix is (undefined|"")/);
      expect(await refusalOf({ groupPrefix: "acme/", after: "k001" })).toMatch(
        /as afterGroup|no option "after"/,
      );
    }
    for (const prefix of [undefined, "", null])
      await expect(listed.all(raw.groups({ prefix } as never))).rejects.toThrow("prefix is");
    await expect(raw.clear({ group: undefined } as never)).rejects.toThrow('no option "group"');
    const { clients } = listed.scenario.machine("n1").storageNode!;
    for (const fields of [{ groupPrefix: NONE }, { groupPrefix: A, afterKey: A }]) {
      const request = create(ListRequestSchema, { bucket: raw.name, ...fields });
      expect(await listed.done(clients.list(request))).toMatchObject({ code: Error_Code.INVALID });
    }
    expect(await listed.done(raw.count())).toBe(3);
  });

  it("leaves expired keys, and groups that have no others, out", async () => {
    listed = await ListedBucket.begin(mode);
    for (const [key, group] of [["a"], ["a", "gone"], ["a", "kept"]] as const)
      await listed.done(listed.put(key, group, "v", { ttlMs: 2_000 }));
    await listed.done(listed.put("b", "kept"));
    await listed.scenario.run(5_000);
    expect(await listed.names()).toEqual(["kept/b"]);
    expect(await listed.all(listed.raw.groups())).toMatchObject([{ group: "kept" }]);
    expect(await listed.done(listed.raw.count())).toBe(1);
  });
});

it.each(["lww", "linearizable"] as const)(
  "the size of a %s bucket has the bytes of its keys and values, and large values come whole",
  async (mode) => {
    listed = await ListedBucket.begin(mode);
    const sizes = [10, 600_000, 1_000_000, 300, 900_000];
    for (const [i, size] of sizes.entries())
      await listed.done(listed.put(`k${i}`, "g", "x".repeat(size)));
    const entries = await listed.all(listed.raw.entries());
    const lengths = entries.map(({ siblings }) => siblings[0]!.bytes.length);
    expect(lengths.map((length, i) => length - sizes[i]!)).toEqual(
      sizes.map(() => lengths[0]! - 10),
    );
    const size = { keys: 5, bytes: lengths.reduce((sum, length) => sum + length + 2, 0) };
    expect(await listed.done(listed.raw.size())).toEqual(size);
    expect(await listed.done(listed.raw.group("g").size())).toEqual(size);
  },
);

it("a bucket that does not exist is empty, and a listing does not create it", async () => {
  listed = await ListedBucket.begin("lww");
  expect(await listed.done(listed.store.rawBucket("none").count())).toBe(0);
  expect((await listed.done(listed.store.buckets())).map(({ name }) => name)).not.toContain("none");
});

it.each(["lww", "linearizable"] as const)("a query of a %s bucket is counted", async (mode) => {
  listed = await ListedBucket.begin("lww");
  const people = listed.store.bucket<{ age: number; tags: string[] }>("people", {
    mode: mode as "lww",
    indexes: { byAge: ["age"], byTag: ["tags"] },
  });
  for (let age = 0; age < 30; age++)
    await listed.done(people.put(`p${age}`, { age, tags: ["a", "b"] }));
  await listed.done(people.delete("p12"));
  expect(await listed.done(people.index("byAge").count({ from: 10, to: 20 }))).toBe(9);
  expect(await listed.done(people.index("byTag").count())).toBe(29);
});
