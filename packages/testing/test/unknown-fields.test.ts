// An old program changes values to which a new program has added fields.
import { fields, max, union } from "@coterie/client/merge";
import { afterAll, beforeAll, expect, test } from "vitest";
import * as z from "zod";
import { type TestCluster, testCluster } from "../src/index.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster();
});
afterAll(() => cluster.close());

const schema = z.object({ n: z.number(), address: z.object({ city: z.string() }) });
const STORED = { n: 1, plan: "pro", address: { city: "Oslo", zip: "0150" } };
const CHANGED = { n: 2, address: { city: "Oslo" } };
const KEPT = { ...STORED, n: 2 };

const linearizable = <T>(of?: z.ZodType<T>) =>
  cluster.store.bucket<T>("users", { mode: "linearizable", ...(of && { schema: of }) });

/** What is stored after a program with this schema has updated the value. */
async function updated<T>(
  of: z.ZodType<T>,
  stored: unknown,
  change: (value: T) => T,
): Promise<unknown> {
  await linearizable().put("k", stored);
  await linearizable(of).update("k", (value) => change(value!));
  return ((await linearizable().get("k")) as { value: unknown }).value;
}

type Users = ReturnType<typeof linearizable<z.infer<typeof schema>>>;

test.each<[string, (users: Users) => Promise<unknown>]>([
  ["update", (users) => users.update("k", () => CHANGED)],
  [
    "transact",
    (users) => users.transact(async (tx) => tx.put("k", { ...(await tx.get("k"))!, n: 2 })),
  ],
  [
    "a put with ifVersion",
    async (users) => users.put("k", CHANGED, { ifVersion: (await users.get("k")).version }),
  ],
  [
    "a commit with ifVersion",
    async (users) =>
      users
        .atomic()
        .put("k", CHANGED, { ifVersion: (await users.get("k")).version })
        .commit(),
  ],
])("%s keeps the unknown fields of a linearizable value", async (_, change) => {
  await linearizable().put("k", STORED);
  await change(linearizable(schema));
  expect(await linearizable().get("k")).toHaveProperty("value", KEPT);
});

test("an update and a put that is based on a read keep them in the other modes, and a plain put does not", async () => {
  const { store } = cluster;
  const [all, old] = [
    store.bucket("lww", { mode: "lww" }),
    store.bucket("lww", { mode: "lww", schema }),
  ];
  await all.putMany(["a", "b", "c"].map((key) => ({ key, value: STORED })));
  await old.update("a", (user) => {
    expect(user).toEqual({ ...CHANGED, n: 1 });
    return CHANGED;
  });
  await old.put("b", CHANGED, { basis: await old.get("b") });
  await old.put("c", CHANGED);
  for (const [key, value] of Object.entries({ a: KEPT, b: KEPT, c: CHANGED }))
    expect(await all.get(key)).toHaveProperty("value", value);

  const [notes, oldNotes] = [store.bucket("notes"), store.bucket("notes", { schema })];
  for (const key of ["a", "b"]) {
    await notes.put(key, STORED, "unseen");
    await notes.put(key, { ...CHANGED, age: 3 }, "unseen");
  }
  await oldNotes.update("a", () => CHANGED);
  await oldNotes.put("b", CHANGED, await oldNotes.get("b"));
  for (const key of ["a", "b"])
    expect(await notes.get(key)).toHaveProperty("value", { ...KEPT, age: 3 });
});

test.each(["lww", "siblings", "linearizable"])(
  "a backfill of a bucket with mode %s keeps them",
  async (mode) => {
    const open = (more = {}) =>
      cluster.store.bucket(`backfill-${mode}`, { mode: mode as "lww", ...more });
    const based = (basis: object | "unseen"): object => (mode === "siblings" ? { basis } : {});
    await open().putMany([{ key: "k", value: STORED, ...based("unseen") }]);
    const old = open({ schema });
    for await (const entry of old.entries())
      await old.putMany([{ ...entry, value: CHANGED, ...based(entry) }]);
    expect(await open().get("k")).toHaveProperty("value", KEPT);
  },
);

test("the merge of fields keeps a field for which it has no merge", () => {
  const merge = fields<{ n: number; tags: string[] }>({ n: max(), tags: union() });
  const newer = { n: 1, tags: [], plan: "pro" };
  expect(merge({ n: 2, tags: [] }, newer)).toEqual({ ...newer, n: 2 });
});

test("a field that the schema knows can be removed, and takes its unknown fields with it", async () => {
  const optional = schema.partial();
  expect(await updated(optional, STORED, () => ({ n: 2 }))).toEqual({ n: 2, plan: "pro" });
});

test("the old name of a field that the schema renames does not return", async () => {
  const renaming = z
    .object({ name: z.string().optional(), title: z.string().optional() })
    .transform(({ name, title }) => ({ title: name ?? title ?? "" }));
  for (const name of ["old", ""]) {
    const stored = await updated(renaming, { name, plan: "pro" }, () => ({ title: "new" }));
    expect(stored).toEqual({ title: "new", plan: "pro" });
  }
  const moving = z.union([
    z.object({ title: z.string() }),
    z.object({ name: z.string() }).transform(({ name }) => ({ title: name })),
  ]);
  expect(await updated(moving, { name: "old" }, () => ({ title: "new" }))).toEqual({
    title: "new",
  });
});

test("dates, defaults that differ each time, and odd names do not get in the way", async () => {
  const dated = z.object({
    at: z.coerce.date(),
    id: z.string().default(() => crypto.randomUUID()),
  });
  const stored = JSON.parse('{"at":"2030-01-01T00:00:00.000Z","__proto__":{"a":1},"toString":2}');
  const after = await updated(dated, stored, (value) => ({ ...value, id: "x" }));
  expect(Object.entries(after as object).sort()).toEqual(
    [...Object.entries(stored), ["id", "x"]].sort(),
  );
});

test("the items of a list keep theirs when they move, and with an id also when they change", async () => {
  const list = z.array(z.object({ id: z.number().optional(), n: z.number() }));
  const [a, b, c] = [1, 2, 3].map((n) => ({ n, note: `of ${n}` }));
  expect(await updated(list, [a, b, c], (items) => items.slice(1).reverse())).toEqual([c, b]);
  expect(await updated(list, [a], (items) => [{ n: 0 }, ...items])).toEqual([{ n: 0 }, a]);
  const withIds = [
    { id: 1, ...a },
    { id: 2, ...b },
  ];
  expect(
    await updated(list, withIds, () => [
      { id: 3, n: 1 },
      { id: 2, n: 9 },
    ]),
  ).toEqual([
    { id: 3, n: 1 },
    { id: 2, n: 9, note: "of 2" },
  ]);
});

test("a change is refused if it would lose the unknown fields of an item without an id", async () => {
  const list = z.array(z.object({ n: z.number() }));
  const changing = updated(list, [{ n: 1, note: "x" }], () => [{ n: 2 }]);
  await expect(changing).rejects.toMatchObject({
    code: "SCHEMA",
    message: expect.stringContaining("does not know"),
  });
  expect(await linearizable().get("k")).toHaveProperty("value", [{ n: 1, note: "x" }]);
});
