import { type CounterBucket, counter } from "@coterie/client/core";
import { create, Error_Code, type UpdateRequest, UpdateRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let hits: CounterBucket;
/** The node that counts for the key. */
let node: string;
/** The updates that this node has got. */
let received: UpdateRequest[];

const until = <T>(call: Promise<T>) => scenario.world.until(call, 60_000);
const total = async () => (await until(hits.get("k", { r: 3, timeoutMs: 20_000 }))).value;
const clients = () => scenario.machine(node).storageNode!.clients;
const send = (request: UpdateRequest, retry: boolean) =>
  until(clients().serve("update", { ...request, retry }));

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await scenario.run(1_000);
  hits = store.bucket("b", { type: counter() });
  node = (await until(hits.increment("k", 0))).receipt.coordinator;
  received = [];
  const { path } = clients();
  const take = path.take.bind(path);
  path.take = (kind, request, call) => {
    if ("changes" in request) received.push({ ...request });
    take(kind, request, call);
  };
});
afterEach(() => scenario.close());

it("each call of a burst gets its own value, and none is in doubt", async () => {
  const all = await until(Promise.all(Array.from({ length: 200 }, () => hits.increment("k"))));
  expect(all.map(({ value }) => value)).toEqual(all.map((_, i) => i + 1));
});

it("the requests for a busy counter do not grow", async () => {
  for (let i = 0; i < 30; i++)
    await until(Promise.all([..."kabcdefghijlmnopq"].map((key) => hits.increment(key))));
  expect(Math.max(...received.map(({ context }) => context.length))).toBeLessThan(50);
});

it.each(["request", "answer"])("an increment whose %s is lost counts once", async (lost) => {
  const { network } = scenario.world;
  const [from, to] = lost === "request" ? ["app", `${node}/clients`] : [`${node}/clients`, "app"];
  network.hold(from, to);
  const call = hits.increment("k");
  await scenario.run(100);
  network.break(from, to);
  network.release(from, to);
  expect((await until(call)).value).toBe(1);
  expect(await total()).toBe(1);
});

it("a repeat succeeds only when enough replicas have the total", async () => {
  scenario.isolate(node);
  const call = await until(orError(hits.increment("k")));
  expect(call).toMatchObject({ code: "IN_DOUBT", operationId: undefined });
  await scenario.run(15_000);
  expect(await send(received[0]!, true)).toMatchObject({ code: Error_Code.IN_DOUBT });
  scenario.heal();
  await scenario.run(15_000);
  expect(await send(received[0]!, true)).toMatchObject({ value: "1" });
  expect(await total()).toBe(1);
});

it("another process does not count a repeat", async () => {
  await until(hits.increment("k"));
  scenario.crash(node);
  await scenario.start(node);
  await scenario.run(3_000);
  expect(await send(received[0]!, true)).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect(await total()).toBe(1);
});

it("no attempt of a call that was forgotten counts again", async () => {
  await until(hits.increment("k"));
  const overtaken = { ...received[0]!, operationId: new Uint8Array(16).fill(7) };
  expect(await send(overtaken, true)).toMatchObject({ value: "2" });
  await scenario.run(70_000);
  expect(await send(received[0]!, true)).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect(await send(overtaken, false)).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect((await until(hits.increment("k"))).value).toBe(3);
});

it("of the increments in one write, only those that ask are told the value", async () => {
  const changes = [{ act: { case: "increment", value: 1 } } as const];
  const calls = [false, false, true].map((wantValue) =>
    clients().serve(
      "update",
      create(UpdateRequestSchema, { bucket: "b", key: Uint8Array.of(1), changes, wantValue }),
    ),
  );
  const values = (await until(Promise.all(calls))).map((each) =>
    "value" in each ? each.value : undefined,
  );
  expect(values).toEqual([undefined, undefined, "3"]);
});
