import type { MessageInitShape } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8, toHex } from "@coterie/core";
import { followInContextToken } from "@coterie/versions";
import {
  type Change,
  ChangeSchema,
  create,
  Error_Code,
  GetRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Scenario } from "../../../../src/scenario/scenario.ts";

const PLACE = { bucket: "types", key: encodeUtf8("post") };
const OPERATION = new Uint8Array(16).fill(7);

let scenario: Scenario;

beforeEach(async () => {
  scenario = await Scenario.begin({
    nodes: 3,
    otherKeys: new Map([["post", "types"]]),
  });
});

afterEach(() => scenario.close());

function change(field: string, act: Change["act"]): Change {
  return create(ChangeSchema, { path: field === "" ? [] : [field], act });
}

const json = (value: string): Uint8Array => encodeUtf8(JSON.stringify(value));
const set = (field: string, value: string) => change(field, { case: "set", value: json(value) });
const add = (field: string, value: string) => change(field, { case: "add", value: json(value) });
const remove = (field: string, value: string) =>
  change(field, { case: "remove", value: json(value) });
const count = (field: string, value: number) => change(field, { case: "increment", value });
const clear = (field = "") => change(field, { case: "clear", value: true });

function send(at: string, request: MessageInitShape<typeof UpdateRequestSchema>) {
  const { clients } = scenario.machine(at).storageNode!;
  const answer = clients.serve("update", create(UpdateRequestSchema, { ...PLACE, ...request }));
  return scenario.world.until(answer, 60_000);
}

async function update(at: string, request: MessageInitShape<typeof UpdateRequestSchema>) {
  const answer = await send(at, request);
  if ("code" in answer) throw new Error(answer.message);
  return answer;
}

async function textAt(at: string): Promise<string | undefined> {
  const asked = scenario
    .machine(at)
    .storageNode!.clients.serve("get", create(GetRequestSchema, PLACE));
  const answer = await scenario.world.until(asked, 60_000);
  if ("code" in answer) throw new Error(answer.message);
  return answer.siblings.map(({ value }) => decodeUtf8(value))[0];
}

const valueAt = async (at: string): Promise<unknown> => JSON.parse((await textAt(at)) ?? "null");

/** Writes something that n1 alone stores. */
async function writeAtN1Alone(changes: Change[]): Promise<void> {
  scenario.isolate("n1");
  await update("n1", { changes, w: 1 });
}

it("two attempts of one delete that have found the counters in another order leave them right", async () => {
  await update("n1", { changes: [count("likes", 5)], w: 3 });
  await update("n1", { changes: [count("views", 100)], w: 3 });
  const asked = { changes: [clear()], operationId: OPERATION, lookUp: true };
  const first = await update("n1", asked);
  await update("n1", { changes: [count("likes", 1)], w: 3 });
  const second = await update("n2", asked);
  scenario.isolate("n1");
  await update("n1", { changes: first.changes, operationId: OPERATION, retry: true, w: 1 });
  await update("n2", { changes: second.changes, operationId: OPERATION, retry: true });
  scenario.heal();
  await scenario.run(20_000);
  await update("n1", { changes: [clear("views")], w: 3 });
  await update("n1", { changes: [count("likes", 1), count("views", 1)], w: 3 });
  expect(await valueAt("n3")).toEqual({ likes: 1, views: 1 });
  await update("n1", { changes: [clear("views")], w: 3 });
  expect(await valueAt("n3")).toEqual({ likes: 1 });
});

it("the second of two attempts of one delete takes a counter that the first has not found", async () => {
  await update("n1", { changes: [count("likes", 5)], w: 3 });
  const asked = { changes: [clear()], operationId: OPERATION, lookUp: true };
  const first = await update("n1", asked);
  await update("n1", { changes: [count("views", 100)], w: 3 });
  await update("n1", { changes: [count("likes", 1)], w: 3 });
  const second = await update("n1", asked);
  for (const { changes } of [first, second])
    await update("n1", { changes, operationId: OPERATION, retry: true, w: 3 });
  // The delete counts as done between the last two increments.
  expect(await valueAt("n3")).toEqual({ likes: 1 });
});

it("of two values for one register in a request that arrives late, the second one counts", async () => {
  const begunAtMs = scenario.machine("n1").clock.nowMs();
  await scenario.run(5);
  const { context } = await update("n1", { changes: [add("tags", "new")] });
  await scenario.run(5);
  const changes = [set("title", "draft"), set("title", "final")];
  await update("n1", { changes, context, begunAtMs, retry: true });
  expect(await valueAt("n2")).toEqual({ tags: ["new"], title: "final" });
});

it("a value of a register that arrives late does not replace one that was set after it began", async () => {
  const begunAtMs = scenario.machine("n1").clock.nowMs();
  await scenario.run(500);
  await update("n1", { changes: [set("title", "second")] });
  await scenario.run(500);
  await update("n1", { changes: [set("title", "first")], begunAtMs, retry: true });
  expect(await valueAt("n2")).toEqual({ title: "second" });
});

it("a late copy of several additions does not bring back one that was added again and then removed", async () => {
  const additions = { changes: [add("tags", "x"), add("tags", "y")], operationId: OPERATION };
  const { context } = await update("n1", additions);
  // The client knows that a copy is still on its way.
  const naming = followInContextToken(context, toHex(OPERATION));
  await update("n1", { changes: [add("tags", "y")], context: naming });
  await update("n1", { changes: [remove("tags", "y")], w: 3 });
  await update("n2", { ...additions, retry: true });
  expect(await valueAt("n3")).toEqual({ tags: ["x"] });
});

/** Looks a request up at n1 and n2, while n2 takes no repairs. Then n2 and n3 carry it out, and n1 is gone. */
async function lookUpWithN1ThenLoseIt(
  request: MessageInitShape<typeof UpdateRequestSchema>,
): Promise<"carried out" | "refused"> {
  scenario.heal();
  scenario.splitNetwork(["n3"], ["n1", "n2"]);
  scenario.machine("n2").disk.isFull = true;
  await scenario.run(3_000);
  const found = await send("n1", { ...request, lookUp: true });
  await scenario.run(100);
  scenario.crash("n1");
  scenario.machine("n2").disk.heal();
  scenario.heal();
  await scenario.run(1_200);
  if ("code" in found) return "refused";
  // A node of release 0.2.0 ignores `atLeast`, and fetches nothing first. Then only the look-up protects the key.
  const changes = found.changes.map(({ atLeast: _, ...change }) => change);
  await update("n3", { ...request, changes });
  return "carried out";
}

it("a removal that is sent again does not take a value whose successor only one replica has", async () => {
  await update("n1", { changes: [set("title", "old"), add("tags", "x")], w: 3 });
  const removal = { changes: [remove("tags", "x")], operationId: OPERATION };
  scenario.isolate("n3");
  await update("n1", removal);
  await writeAtN1Alone([set("title", "new")]);
  await lookUpWithN1ThenLoseIt({ ...removal, retry: true });
  expect(await valueAt("n2")).toEqual({ title: "old" });
});

it("a strict removal is not acknowledged while it would uncover the value before the one that it takes", async () => {
  await update("n1", { changes: [set("title", "old")], w: 3 });
  await writeAtN1Alone([set("title", "new")]);
  const outcome = await lookUpWithN1ThenLoseIt({ changes: [clear("title")], strict: true });
  expect([outcome, await valueAt("n2")]).toEqual(["refused", { title: "old" }]);
});

it("a removal that is sent again and finds too few primaries is in doubt, because it was carried out", async () => {
  await update("n1", { changes: [add("tags", "x")], w: 3 });
  const removal = { changes: [remove("tags", "x")], operationId: OPERATION };
  scenario.isolate("n1");
  const { changes } = await update("n2", { ...removal, lookUp: true });
  await update("n1", { changes, operationId: OPERATION, w: 1 });
  for (const node of ["n2", "n3"]) scenario.machine(node).disk.isFull = true;
  scenario.heal();
  await scenario.run(3_000);
  expect(await send("n1", { ...removal, retry: true })).toMatchObject({
    code: Error_Code.IN_DOUBT,
    operationId: OPERATION,
  });
});

it("increments of one request add up exactly, also if their sum passes 2^53 on its way", async () => {
  const changes = [Number.MAX_SAFE_INTEGER, 2, -Number.MAX_SAFE_INTEGER].map((by) => count("", by));
  await update("n1", { changes });
  expect(await valueAt("n2")).toBe(2);
});

it("what several nodes have counted adds up exactly, also beyond 2^53", async () => {
  await update("n1", { changes: [count("", Number.MAX_SAFE_INTEGER)], w: 3 });
  await update("n2", { changes: [count("", 2)], w: 3 });
  expect(await textAt("n3")).toBe("9007199254740993");
});

it("an increment in doubt that was read still counts after the next one", async () => {
  await update("n1", { changes: [count("likes", 1)], w: 3 });
  scenario.isolate("n1");
  expect(await send("n1", { changes: [count("likes", 10)] })).toMatchObject({
    code: Error_Code.IN_DOUBT,
  });
  scenario.heal();
  await scenario.run(10_000);
  expect(await valueAt("n1")).toEqual({ likes: 11 });
  await update("n1", { changes: [count("likes", 100)] });
  expect(await valueAt("n1")).toEqual({ likes: 111 });
});
