import type { MessageInitShape } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import {
  type Change,
  ChangeSchema,
  create,
  Error_Code,
  GetRequestSchema,
  UpdateRequestSchema,
  type UpdateResponse,
  WriteEffect,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const PLACE = { bucket: "types", key: encodeUtf8("hot") };

type Request = MessageInitShape<typeof UpdateRequestSchema>;

let scenario: Scenario;

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3, otherKeys: new Map([["hot", "types"]]) });
  await atOnce([add("first")]);
});

afterEach(() => scenario.close());

const change = (act: Change["act"]): Change => create(ChangeSchema, { act });
const json = (item: string): Uint8Array => encodeUtf8(JSON.stringify(item));
const add = (item: string) => ({ changes: [change({ case: "add", value: json(item) })] });
const remove = (item: string) => ({ changes: [change({ case: "remove", value: json(item) })] });
const clients = () => scenario.machine("n1").storageNode!.clients;

function atOnce(requests: readonly Request[]) {
  const answers = requests.map((each) =>
    clients().serve("update", Object.assign(create(UpdateRequestSchema, each), PLACE)),
  );
  return scenario.world.until(Promise.all(answers), 60_000);
}

async function outcomesOf(requests: readonly Request[]): Promise<string[]> {
  return (await atOnce(requests)).map((each) =>
    "code" in each ? Error_Code[each.code] : WriteEffect[each.effect],
  );
}

async function items(): Promise<string[]> {
  const answer = await scenario.world.until(
    clients().serve("get", create(GetRequestSchema, PLACE)),
    60_000,
  );
  if ("code" in answer) throw new Error(answer.message);
  return JSON.parse(decodeUtf8(answer.siblings[0]!.value));
}

it("hundreds of additions at once, and then of removals, all take effect", async () => {
  const many = Array.from({ length: 300 }, (_, i) => `item ${i}`);
  expect(new Set(await outcomesOf(many.map(add)))).toEqual(new Set(["WRITTEN"]));
  expect(await items()).toHaveLength(301);
  expect(new Set(await outcomesOf(many.map(remove)))).toEqual(new Set(["WRITTEN"]));
  expect(await items()).toEqual(["first"]);
});

it("an update that is refused halfway leaves nothing, and those that waited with it are written", async () => {
  const clash = { changes: [...add("half").changes, change({ case: "enable", value: true })] };
  expect(await outcomesOf([add("a"), clash, add("b"), clash, add("c")])).toEqual([
    "WRITTEN",
    "INVALID",
    "WRITTEN",
    "INVALID",
    "WRITTEN",
  ]);
  expect(await outcomesOf([clash, clash, clash])).toEqual(["INVALID", "INVALID", "INVALID"]);
  expect(await items()).toEqual(["a", "b", "c", "first"]);
});

it("of updates that wait together, only those that do not fit into the key are refused", async () => {
  const large = (letter: string) => add(letter.repeat(600_000));
  expect(await outcomesOf([add("a"), large("x"), large("y"), add("b")])).toEqual([
    "WRITTEN",
    "WRITTEN",
    "INVALID",
    "WRITTEN",
  ]);
  expect((await items()).map((item) => item[0])).toEqual(["a", "b", "f", "x"]);
});

it("two attempts of one operation that wait together take effect once", async () => {
  const twice = { ...add("b"), operationId: new Uint8Array(16).fill(7), retry: true };
  expect(await outcomesOf([add("a"), twice, twice])).toEqual(["WRITTEN", "WRITTEN", "UNCHANGED"]);
});

it("the context of an update does not cover the updates that were written with it", async () => {
  const [, , written] = await atOnce(["a", "b", "c", "d"].map(add));
  const { context } = written as UpdateResponse;
  await atOnce([{ changes: [change({ case: "clear", value: true })], context }]);
  expect(await items()).toEqual(["a", "b", "d", "first"]);
});

it.each([
  [1_001, add("a"), "the limit is 1000"],
  [3_001, remove("a"), "3000 after a look-up"],
])(
  "an update of %d changes is refused even if they claim to be looked up",
  async (length, { changes }, why) => {
    const many = Array.from({ length }, () => ({ ...changes[0]!, removed: Uint8Array.of(1) }));
    expect(await atOnce([{ changes: many }])).toMatchObject([
      { code: Error_Code.INVALID, message: expect.stringContaining(why) },
    ]);
  },
);

it("removals that share a read do not each copy what earlier tombstones remember", async () => {
  const many = Array.from({ length: 200 }, (_, i) => `item ${i}`);
  await atOnce(many.map(add));
  await atOnce(many.slice(100).map(remove));
  const found = await atOnce(many.slice(0, 100).map((item) => ({ ...remove(item), lookUp: true })));
  const changes = (found as UpdateResponse[]).flatMap((each) => each.changes);
  expect(changes.reduce((sum, { removed }) => sum + removed.length, 0)).toBeLessThan(10_000);
});

it("a long update knows its own earlier changes, and is recognised when it is sent again", async () => {
  const changes = Array.from({ length: 100 }, (_, i) => add(`item ${i % 70}`).changes[0]!);
  const long = { changes, operationId: new Uint8Array(16).fill(7) };
  const again = { ...long, retry: true };
  const clash = { changes: [...changes, change({ case: "enable", value: true })] };
  expect(await outcomesOf([long, again, clash])).toEqual(["WRITTEN", "UNCHANGED", "INVALID"]);
  expect(await items()).toHaveLength(71);
  await atOnce([{ changes: changes.flatMap((_, i) => remove(`item ${i}`).changes) }]);
  await atOnce([again]);
  expect(await items()).toEqual(["first"]);
});
